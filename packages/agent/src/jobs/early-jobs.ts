/** Keeps the jobs that a coordinator has sent early until their start, so that probes stay spread. */
import { LONGEST_LEAD_MS, parseTimestamp, type Job } from '@trustmonitor/protocol';

/** `coordinatorNow` is null while that clock is unknown. The job then counts as just sent. */
export function findWaitMs(
  { leadMs, issuedAt }: Pick<Job, 'leadMs' | 'issuedAt'>,
  coordinatorNow: number | null,
): number {
  if (leadMs === undefined) return 0;
  const leftMs = coordinatorNow === null ? leadMs : parseTimestamp(issuedAt) - coordinatorNow;
  return Math.ceil(Math.min(leftMs, leadMs, LONGEST_LEAD_MS));
}

export class EarlyJobs {
  #waiting = 0;
  #onStarted: (() => void) | undefined;

  startAfter(waitMs: number, start: () => void): void {
    this.#waiting += 1;
    setTimeout(() => {
      this.#waiting -= 1;
      start();
      if (this.#waiting === 0) this.#onStarted?.();
    }, waitMs);
  }

  /** Resolves when all have started. No other agent has them, so one that stops must not drop them. */
  started(): Promise<void> {
    return this.#waiting === 0 ? Promise.resolve() : new Promise((end) => (this.#onStarted = end));
  }
}
