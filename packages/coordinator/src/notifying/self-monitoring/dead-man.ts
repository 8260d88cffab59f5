/**
 * The dead man's switch: pings an external service while this coordinator is deciding. If the whole
 * system is dead, cut off or stuck, the pings stop and that service alerts.
 */
import { OutboundError } from '@trustmonitor/outbound';
import type { Logger } from 'pino';
import { timeLimit } from '@trustmonitor/timeouts';
import type { Endpoint } from '../../platform/runtime/environment.ts';
import { outside } from '../../platform/runtime/outside.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

/** The timeout for the ping. */
const LIMIT_MS = 10_000;

export interface DeadManDeps {
  /** Null while no switch is set up. */
  readonly target: () => Endpoint | null;
  readonly intervalMs: number;
  /** Null while this coordinator decides; otherwise why it does not. */
  readonly whyIdle: () => Promise<string | null>;
  readonly log: Logger;
}

export class DeadMan extends BackgroundJob<DeadManDeps> {
  protected readonly plan = {
    name: 'ping-dead-man-switch',
    failure: "the dead man's switch was not pinged; check its address",
    everyMs: this.deps.intervalMs,
  };

  /** The first run is at once, so that a wrong URL shows at startup. */
  async run(): Promise<number> {
    const { whyIdle, intervalMs, log } = this.deps;
    const target = this.deps.target();
    if (target === null) return intervalMs;
    const nextAtMs = performance.now() + intervalMs;
    const idle = await whyIdle();
    if (this.isStopping) return 0;
    if (idle === null) await this.#send(target);
    else log.warn({ why: idle }, "dead man's switch not pinged: this coordinator is not deciding");
    return nextAtMs - performance.now();
  }

  async #send(target: Endpoint): Promise<void> {
    const failure = await pingSwitch(target, this.stopSignal);
    if (failure !== null && !this.isStopping) this.fail(failure.error, this.plan.failure, failure);
  }
}

/** Null if the ping was accepted. A failure names the host and the cause, never the rest of the URL, which is a secret. */
export async function pingSwitch(
  { url, authorization }: Endpoint,
  stop: AbortSignal = new AbortController().signal,
): Promise<{ error: string; code: string | null } | null> {
  try {
    const response = await outside.setting.request(url, {
      method: 'POST',
      headers: { ...(authorization !== null && { authorization }) },
      signal: timeLimit(LIMIT_MS, stop),
      followRedirects: true,
    });
    response.discard();
    return response.ok ? null : { error: `HTTP ${response.status}`, code: null };
  } catch (error) {
    return error instanceof OutboundError
      ? { error: error.message, code: error.code }
      : { error: 'internal error', code: null };
  }
}
