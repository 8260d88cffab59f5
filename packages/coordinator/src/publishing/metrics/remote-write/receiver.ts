/** The remote write endpoint. */
import type { Logger } from 'pino';
import { timeLimit } from '@trustmonitor/timeouts';
import { COORDINATOR_VERSION } from '../../../platform/runtime/version.ts';
import { byLabel, counter, type Family } from '../exposition.ts';
import { writeRequests } from './encode.ts';
import { outside } from '../../../platform/runtime/outside.ts';

export interface RemoteWriteSettings {
  /** Without credentials. */
  readonly url: string;
  readonly authorization: string | null;
  /** For Mimir and Thanos. */
  readonly tenant: string | null;
  readonly intervalMs: number;
}

const TIMEOUT_MS = 30_000;
const MAX_REASON_CHARS = 300;
/**
 * Permanent rejections: samples are too old, duplicated or too many. Other errors, such as a wrong
 * password, can be fixed.
 */
const FINAL_STATUSES = new Set([400, 409, 413]);

export class Receiver {
  readonly #settings: RemoteWriteSettings;
  readonly #network: string;
  readonly #log: Logger;
  readonly #requests = { accepted: 0, rejected: 0, failed: 0 };

  constructor(settings: RemoteWriteSettings, network: string, log: Logger) {
    this.#settings = settings;
    this.#network = network;
    this.#log = log;
  }

  get family(): Family {
    return counter(
      'trustmonitor_remote_write_requests_total',
      'Requests of remote write.',
      byLabel('outcome', this.#requests),
    );
  }

  /** Throws on retryable failures. Rejected samples are logged and dropped. */
  async send(families: Iterable<Family>, atMs: number, signal: AbortSignal): Promise<void> {
    for (const body of writeRequests(
      families,
      { job: 'trustmonitor', network: this.#network },
      atMs,
    )) {
      try {
        const outcome = await this.#post(body, signal);
        this.#requests[outcome] += 1;
      } catch (error) {
        this.#requests.failed += 1;
        throw error;
      }
    }
  }

  async #post(body: Uint8Array, stopping: AbortSignal): Promise<'accepted' | 'rejected'> {
    const { url, authorization, tenant } = this.#settings;
    const response = await outside.setting.request(url, {
      method: 'POST',
      body,
      signal: timeLimit(TIMEOUT_MS, stopping),
      headers: {
        'content-type': 'application/x-protobuf',
        'content-encoding': 'snappy',
        'user-agent': `TrustMonitor/${COORDINATOR_VERSION}`,
        'x-prometheus-remote-write-version': '0.1.0',
        ...(authorization !== null && { authorization }),
        ...(tenant !== null && { 'x-scope-orgid': tenant, 'thanos-tenant': tenant }),
      },
    });
    const reason = `HTTP ${response.status}: ${(await response.start(MAX_REASON_CHARS)).toString().trim()}`;
    if (response.ok) return 'accepted';
    if (!FINAL_STATUSES.has(response.status)) throw new Error(reason);
    this.#log.error({ reason }, 'remote write: the receiver rejected samples, which are dropped');
    return 'rejected';
  }
}
