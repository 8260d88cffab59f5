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
import {
  extendListening,
  postponeDeadlines,
  noteListening,
  selectListening,
} from './heartbeats-table.ts';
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

interface Deps extends TaskDeps {
  /** This coordinator's id. */
  readonly me: string;
}

export class PingAvailability {
  readonly #deps: Deps;
  readonly #job: PlainJob;
  #isListening = false;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#job = backgroundJob(deps.log, PLAN, () => this.#note(GAP_MS));
  }

  /** Call once the API listens. The restart of a lone coordinator is a gap however short it was. */
  async start(): Promise<void> {
    const before = await selectListening(this.#deps.database, this.#deps.me);
    await this.#note(before?.hasPeer === false ? 0 : GAP_MS);
    this.#isListening = true;
    this.#job.start(NOTE_EVERY_MS);
  }

  stop(): Promise<void> {
    this.#isListening = false;
    return this.#job.stop();
  }

  /** The time as of which jobs may be judged: the deadlines allow for every gap before it. */
  async settle(): Promise<number> {
    const { database, me, clock } = this.#deps;
    const nowMs = clock();
    if (!this.#isListening)
      return Math.min(nowMs, (await selectListening(database, me))?.untilMs ?? nowMs);
    await this.#note(GAP_MS);
    return nowMs;
  }

  async #note(shortestGapMs: number): Promise<void> {
    const { database, clock, log } = this.#deps;
    const toMs = clock();
    if (await extendListening(database, toMs - shortestGapMs, toMs)) return;
    const gapMs = await database.transaction(async (tx) => {
      const fromMs = await noteListening(tx, toMs);
      if (toMs - fromMs >= shortestGapMs) {
        await postponeDeadlines(tx, { fromMs, toMs, restart: toMs - fromMs >= LONG_GAP_MS });
      }
      return toMs - fromMs;
    });
    if (gapMs >= GAP_MS) log.warn({ gapMs }, 'pings could not be stored; extending the deadlines');
  }
}
