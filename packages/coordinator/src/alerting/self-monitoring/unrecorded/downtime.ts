/**
 * Adds the outages that fallback rounds confirmed to their timelines, once the database is back. Otherwise the last
 * stored verdict would stand, and time that was paged as down would count as up. They wait in memory until then.
 */
import type { Span } from '@trustmonitor/evidence';
import { formatTimestamp, HOUR_MS, uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectLastRounds, selectRoundPage } from '../../../platform/store/rounds/index.ts';
import { overwriteSpan, selectOpenSpans } from '../../../platform/store/timeline.ts';

const ROUNDS_AT_ONCE = 1_000;

export interface Downtime extends Span {
  readonly monitor: string;
}

export class DowntimeWriter extends BackgroundJob<Pick<TaskDeps, 'database' | 'log'>> {
  protected readonly plan = { name: 'store-unrecorded-downtime', everyMs: 5_000 };
  readonly #waiting = new Set<Downtime>();

  add(all: Iterable<Downtime>): void {
    for (const downtime of all) this.#waiting.add(downtime);
    this.wake();
  }

  override async stop(): Promise<void> {
    await super.stop();
    this.abandon(this.#waiting);
  }

  /** For a coordinator that stops first. Its log is then the only trace. */
  abandon(all: Iterable<Downtime>): void {
    for (const { monitor, fromMs, toMs } of all) {
      const span = { from: formatTimestamp(fromMs), toAtLatest: formatTimestamp(toMs) };
      this.deps.log.warn(
        { monitor, ...span },
        'stopping before this downtime is stored; reports will lack it',
      );
    }
  }

  async run(): Promise<number> {
    for (const downtime of this.#waiting) {
      if (this.isStopping) break;
      const isDone = await this.deps.database.transaction((tx) => storeDowntime(tx, downtime));
      if (isDone) this.#waiting.delete(downtime);
    }
    return this.#waiting.size === 0 ? HOUR_MS : this.plan.everyMs;
  }
}

/** It ends early at a pause or a stored verdict. False while the loop may still write to that part of the timeline. */
async function storeDowntime(tx: Queryable, downtime: Downtime): Promise<boolean> {
  const { monitor, fromMs } = downtime;
  const [last] = await selectLastRounds(tx, [monitor]);
  const endMs = (await findFirstVerdictMs(tx, downtime)) ?? downtime.toMs;
  const toMs = (await findPauseMs(tx, monitor, endMs)) ?? endMs;
  const isPast = last !== undefined && uuid7Time(last.id) >= toMs;
  if (!isPast && (await findPauseMs(tx, monitor, Number.MAX_SAFE_INTEGER)) === null) return false;
  if (toMs > fromMs) await overwriteSpan(tx, monitor, { verdict: 'down', fromMs, toMs });
  return true;
}

/** Since when the monitor is paused or deleted at this time, if it is. */
async function findPauseMs(db: Queryable, monitor: string, atMs: number): Promise<number | null> {
  const [span] = await selectOpenSpans(db, [monitor], atMs);
  return span?.state === 'paused' ? span.atMs : null;
}

/** There may be many: another coordinator may have taken the monitor over, and recorded the outage. */
async function findFirstVerdictMs(
  db: Queryable,
  { monitor, fromMs, toMs }: Downtime,
): Promise<number | null> {
  const range = { from: new Date(fromMs), to: new Date(toMs) };
  let first: Uuid7 | undefined;
  let before: Uuid7 | null = null;
  do {
    const page = await selectRoundPage(db, monitor, { ...range, before }, ROUNDS_AT_ONCE);
    first = page.findLast(({ verdict }) => verdict !== 'unknown')?.id ?? first;
    before = page[ROUNDS_AT_ONCE - 1]?.id ?? null;
  } while (before !== null);
  return first === undefined ? null : uuid7Time(first);
}
