/**
 * Tracks gaps in which pings could not be stored because the coordinator or database was down. Jobs
 * are not blamed for these.
 *
 *     short gap --> deadlines are postponed by its length; a frequent job whose ping was due gets
 *                   until its next one
 *     long gap ---> deadlines restart with a full period
 *
 * A job that retries (`curl --retry 8` does for about four minutes) outlasts a short gap, so a
 * restart delays an alert only by its own length. In a long gap a daily job's ping may be lost, and
 * the next comes a day later.
 */
import { extendListening, postponeDeadlines, noteListening } from './heartbeats-table.ts';
import type { TaskDeps } from '../../platform/leases/periodic-task.ts';
import { onTicks, type Ticker } from '../../platform/runtime/tick.ts';

const NOTE_EVERY_MS = 5_000;
/** The margin keeps a slow statement from counting as a gap. */
const GAP_MS = NOTE_EVERY_MS + 2_000;
const LONG_GAP_MS = 240_000;

export class PingAvailability {
  readonly #deps: TaskDeps;
  #ticker: Ticker | null = null;
  #noting: Promise<void> = Promise.resolve();

  constructor(deps: TaskDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    await this.note();
    this.#ticker = onTicks(NOTE_EVERY_MS, () => {
      // A database outage shows up as a gap afterwards.
      this.#noting = this.note().catch(() => undefined);
    });
  }

  async stop(): Promise<void> {
    this.#ticker?.stop();
    await this.#noting;
  }

  /** Also called before each vote, so that none misses a gap. */
  async note(): Promise<void> {
    const { database, clock, log } = this.#deps;
    const toMs = clock();
    if (await extendListening(database, toMs - GAP_MS, toMs)) return;
    const gapMs = await database.transaction(async (tx) => {
      const fromMs = await noteListening(tx, toMs);
      if (toMs - fromMs >= GAP_MS) {
        await postponeDeadlines(tx, { fromMs, toMs, restart: toMs - fromMs >= LONG_GAP_MS });
      }
      return toMs - fromMs;
    });
    if (gapMs >= GAP_MS) log.warn({ gapMs }, 'pings could not be stored; extending the deadlines');
  }
}
