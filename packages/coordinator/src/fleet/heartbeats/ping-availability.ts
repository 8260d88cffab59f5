/**
 * Tracks gaps in which pings could not be stored because the coordinator or database was down. Jobs
 * are not blamed for these.
 *
 *     short gap --> deadlines are postponed by its length; a frequent job whose ping was due gets
 *                   until its next one, and so does a rare job if no coordinator ran
 *     long gap ---> the same, and every job whose ping may have fallen into it gets a full period
 *
 * A rare job that misses its old deadline gets a warning, because it may not have run.
 */
import { LONG_GAP_MS } from './expected.ts';
import {
  extendListening,
  postponeDeadlines,
  noteListening,
  selectListening,
} from './heartbeats-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { backgroundJob, type PlainJob } from '../../platform/runtime/background-job.ts';
import { together } from '../../platform/store/ask-together.ts';
import type { Queryable } from '../../platform/store/database.ts';

const NOTE_EVERY_MS = 5_000;
/** The margin keeps a slow statement from counting as a gap. */
const GAP_MS = NOTE_EVERY_MS + 2_000;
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
  /** When this process last ran, and since when it has run without a pause. */
  #ranAtMs = -Infinity;
  #runsSinceMs = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#job = backgroundJob(deps.log, PLAN, () => this.#note(GAP_MS, together(deps.database)));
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

  async #note(shortestGapMs: number, db: Queryable = this.#deps.database): Promise<void> {
    const { database, clock, log } = this.#deps;
    const toMs = clock();
    if (toMs - this.#ranAtMs >= GAP_MS) this.#runsSinceMs = toMs;
    this.#ranAtMs = toMs;
    if (await extendListening(db, toMs - shortestGapMs, toMs)) return;
    const gapMs = await database.transaction(async (tx) => {
      const fromMs = await noteListening(tx, toMs);
      const lengthMs = toMs - fromMs;
      const gap = {
        fromMs,
        toMs,
        restart: lengthMs >= LONG_GAP_MS,
        isUnattended: this.#runsSinceMs > fromMs,
      };
      if (lengthMs >= shortestGapMs) await postponeDeadlines(tx, gap);
      return lengthMs;
    });
    if (gapMs >= GAP_MS) log.warn({ gapMs }, 'pings could not be stored; extending the deadlines');
  }
}
