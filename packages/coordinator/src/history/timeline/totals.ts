/**
 * Sums the timelines of past days, so that a figure over a long period need not read every change.
 *
 * A total covers one day in UTC, or several quiet ones, so a steady monitor has none. It ignores maintenance, which
 * readers subtract. Totals only save time: a reader takes the changes wherever one is missing or outdated.
 *
 *     any statement writes a timeline  -> a trigger notes an edit, which outdates the totals that end after it
 *     the day of an edit is over       -> one transaction deletes the edit and those totals, and sums again
 *
 * An edit that commits during that transaction stays, so no lock stands between a writer and this job.
 */
import { DAY_MS } from '@trustmonitor/protocol';
import { yieldToChecks } from '../../platform/runtime/yield.ts';
import { tryLock } from '../../platform/store/advisory-locks.ts';
import type { Database, Queryable } from '../../platform/store/database.ts';
import { FULL_SPEED } from '../../platform/offload/task.ts';
import { readPieces } from './pieces.ts';
import { Tally, VERDICTS } from './tally.ts';
import {
  countChangesByDay,
  deleteOutdated,
  insertTotals,
  selectEditedMonitors,
  selectSummedUntilMs,
  type DayCount,
  type Total,
} from './totals-table.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { polled } from '../../platform/store/has-rows.ts';

/** A total of several days replaces at most this many changes. */
const FEW_CHANGES = 64;
const LONGEST_YIELD_MS = 500;

export class TimelineSummer extends BackgroundJob<TaskDeps & { readonly lagMs: () => number }> {
  protected readonly plan = {
    name: 'sum-timelines',
    failure: 'cannot sum the timelines of past days',
    everyMs: 60_000,
  };

  run(): Promise<void> {
    const { database, clock, lagMs } = this.deps;
    const pace = () => yieldToChecks(lagMs, LONGEST_YIELD_MS).then(() => !this.isStopping);
    return sumTimelines(database, clock(), pace);
  }
}

export async function sumTimelines(
  database: Database,
  nowMs: number,
  pace = FULL_SPEED,
): Promise<void> {
  const todayMs = Math.floor(nowMs / DAY_MS) * DAY_MS;
  for (const monitor of await selectEditedMonitors(polled(database), todayMs)) {
    await database.transaction(async (tx) => {
      // A former leader could store totals that lack an edit which this one has taken.
      if (await tryLock(tx, 'timelineTotals')) await sumTimeline(tx, monitor, todayMs);
    });
    if (!(await pace())) return;
  }
}

async function sumTimeline(tx: Queryable, monitor: string, todayMs: number): Promise<void> {
  await deleteOutdated(tx, monitor, todayMs);
  const fromMs = await selectSummedUntilMs(tx, monitor);
  const endsMs = chooseEnds(await countChangesByDay(tx, monitor, { fromMs, toMs: todayMs }));
  const period = { fromMs, toMs: endsMs.at(-1) ?? fromMs };
  const tally = new Tally(period, endsMs);
  for await (const { spans } of readPieces(tx, [{ monitor, ...period }])) tally.addSpans(spans, []);
  const totals = tally.segments.map((days): Total => {
    const timeMs = tally.sum(days);
    return [days.fromMs, days.toMs, ...VERDICTS.map((verdict) => timeMs[verdict])];
  });
  await insertTotals(tx, monitor, totals);
}

/** A busy day gets a total to itself. The last few changes wait for more. */
function chooseEnds(days: readonly DayCount[]): number[] {
  const endsMs: number[] = [];
  let gathered = 0;
  for (const { dayMs, changes } of days) {
    gathered += changes;
    if (gathered <= FEW_CHANGES) continue;
    const isBusy = changes > FEW_CHANGES;
    endsMs.push(...(isBusy ? [dayMs, dayMs + DAY_MS] : [dayMs]));
    gathered = isBusy ? 0 : changes;
  }
  return endsMs;
}
