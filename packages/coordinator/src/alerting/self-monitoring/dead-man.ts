/**
 * The dead man's switch: pings an external service while this coordinator is deciding. If the whole
 * system is dead, cut off or stuck, the pings stop and that service alerts.
 */
import { OutboundError } from '@trustmonitor/outbound';
import type { Logger } from 'pino';
import { timeLimit } from '@trustmonitor/timeouts';
import { Repeater } from '../../platform/runtime/repeater.ts';
import { outside } from '../../platform/runtime/outside.ts';

/** The timeout for the health check, and for the ping. */
const LIMIT_MS = 10_000;

export interface DeadManSettings {
  readonly url: string;
  /** The `Authorization` header, if any. */
  readonly authorization: string | null;
  readonly intervalMs: number;
}

export interface DeadManDeps extends DeadManSettings {
  /** Null while this coordinator decides; otherwise why it does not. */
  readonly whyIdle: () => Promise<string | null>;
  readonly log: Logger;
}

export class DeadMan {
  readonly #deps: DeadManDeps;
  readonly #stopped = new AbortController();
  readonly #repeater = new Repeater(async () => {
    const nextAtMs = performance.now() + this.#deps.intervalMs;
    await this.#beat();
    return nextAtMs - performance.now();
  });

  constructor(deps: DeadManDeps) {
    this.#deps = deps;
  }

  /** Pings at once, so that a wrong URL shows at startup. */
  start(): void {
    this.#repeater.start();
  }

  stop(): Promise<void> {
    this.#stopped.abort();
    return this.#repeater.stop();
  }

  async #beat(): Promise<void> {
    const { whyIdle, log } = this.#deps;
    const idle = await whyIdle();
    if (this.#stopped.signal.aborted) return;
    if (idle === null) await this.#send();
    else log.warn({ why: idle }, "dead man's switch not pinged: this coordinator is not deciding");
  }

  /** The URL may contain a secret, so it is not logged. */
  async #send(): Promise<void> {
    const { url, authorization, log } = this.#deps;
    try {
      const signal = timeLimit(LIMIT_MS, this.#stopped.signal);
      const headers = { ...(authorization !== null && { authorization }) };
      const response = await outside.setting.request(url, {
        method: 'POST',
        headers,
        signal,
        followRedirects: true,
      });
      response.discard();
      if (!response.ok)
        log.warn({ status: response.status }, "the dead man's switch refused the ping");
    } catch (error) {
      if (this.#stopped.signal.aborted) return;
      // The text of 0.1.0, which its tests and operators' log alerts match.
      log.warn(describeFailure(error), 'the heartbeat outside was not taken; see TM_DEADMAN_URL');
    }
  }
}

/** The client's errors name the host and the cause, never the rest of the URL. */
function describeFailure(error: unknown): { error: string; code: string | null } {
  return error instanceof OutboundError
    ? { error: error.message, code: error.code }
    : { error: 'internal error', code: null };
}
