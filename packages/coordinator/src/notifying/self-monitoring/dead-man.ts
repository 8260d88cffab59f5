/**
 * The dead man's switch: pings an external service while this coordinator is deciding. If the whole
 * system is dead, cut off or stuck, the pings stop and that service alerts.
 */
import { OutboundError } from '@trustmonitor/outbound';
import type { Logger } from 'pino';
import { timeLimit } from '@trustmonitor/timeouts';
import { outside } from '../../platform/runtime/outside.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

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

export class DeadMan extends BackgroundJob<DeadManDeps> {
  protected readonly plan = {
    name: 'ping-dead-man-switch',
    failure: "the dead man's switch was not pinged; see TM_DEADMAN_URL",
    everyMs: this.deps.intervalMs,
  };

  /** The first run is at once, so that a wrong URL shows at startup. */
  async run(): Promise<number> {
    const { whyIdle, intervalMs, log } = this.deps;
    const nextAtMs = performance.now() + intervalMs;
    const idle = await whyIdle();
    if (this.isStopping) return 0;
    if (idle === null) await this.#send();
    else log.warn({ why: idle }, "dead man's switch not pinged: this coordinator is not deciding");
    return nextAtMs - performance.now();
  }

  /** The URL may contain a secret, so it is not logged. */
  async #send(): Promise<void> {
    const { url, authorization } = this.deps;
    try {
      const signal = timeLimit(LIMIT_MS, this.stopSignal);
      const headers = { ...(authorization !== null && { authorization }) };
      const response = await outside.setting.request(url, {
        method: 'POST',
        headers,
        signal,
        followRedirects: true,
      });
      response.discard();
      const { ok, status } = response;
      if (!ok) this.fail(`HTTP ${status}`, "the dead man's switch refused the ping", { status });
    } catch (error) {
      if (this.isStopping) return;
      const fields = describeFailure(error);
      this.fail(fields.error, this.plan.failure, fields);
    }
  }
}

/** The client's errors name the host and the cause, never the rest of the URL. */
function describeFailure(error: unknown): { error: string; code: string | null } {
  return error instanceof OutboundError
    ? { error: error.message, code: error.code }
    : { error: 'internal error', code: null };
}
