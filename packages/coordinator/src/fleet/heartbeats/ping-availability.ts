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
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { backgroundJob, type PlainJob } from '../../platform/runtime/background-job.ts';

const NOTE_EVERY_MS = 5_000;
/** The margin keeps a slow statement from counting as a gap. */
const GAP_MS = NOTE_EVERY_MS + 2_000;
const LONG_GAP_MS = 240_000;
const PLAN = {
  name: 'note-ping-availability',
  /** A database outage shows up as a gap afterwards. */
  level: 'debug',
  everyMs: NOTE_EVERY_MS,
  mayOverlap: true,
} as const;

export class PingAvailability {
  readonly #deps: TaskDeps;
  readonly #job: PlainJob;

  constructor(deps: TaskDeps) {
    this.#deps = deps;
    this.#job = backgroundJob(deps.log, PLAN, () => this.note());
  }

  async start(): Promise<void> {
    await this.note();
    this.#job.start(NOTE_EVERY_MS);
  }

  stop(): Promise<void> {
    return this.#job.stop();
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
