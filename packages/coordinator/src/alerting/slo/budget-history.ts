/** The error budget over time: how the failures of the present window have added up. */
import { gridOf } from '@trustmonitor/alerting';
import { MINUTE_MS, formatTimestamp, type SloBudgetHistory } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { measure, settledMs, slisOf } from './measurement.ts';
import type { Objective } from './objectives.ts';
import { inFull, spentOf } from './status.ts';

const MAX_POINTS = 90;
const MIN_POINTS = 10;
/** Each point reads one sum for each monitor. */
const MAX_SUMS = 30_000;

export async function budgetHistory(
  db: Queryable,
  objective: Objective,
  nowMs: number,
): Promise<SloBudgetHistory> {
  const toMs = settledMs(nowMs);
  const { startsMs } = gridOf(toMs, spansOf(objective, toMs));
  const spansMs = startsMs.map((startMs) => toMs - startMs);
  const measurement = await measure(db, [inFull(objective)], { nowMs, withBudgets: true, spansMs });
  return {
    times: [...startsMs, measurement.period(objective, 'availability', 0).toMs].map((atMs) =>
      formatTimestamp(atMs),
    ),
    indicators: slisOf(objective.level).map((sli) => {
      const { measured, budget } = spentOf(objective, sli, measurement);
      const within = measurement.measured(objective, sli);
      // Bad time, answers and requests each spend an equal part, so the line ends at the status.
      const leftBefore = (badSince: number): number =>
        measured.bad === 0
          ? 1
          : 1 - (1 - budget.leftRatio) * Math.max(0, 1 - badSince / measured.bad);
      const endMs = measurement.period(objective, sli, 0).toMs;
      const earlier = startsMs.map((startMs) => leftBefore(within(endMs - startMs).bad));
      return { sli, leftRatios: [...earlier, budget.leftRatio] };
    }),
  };
}

/** Even steps back to the start of the window, or to the creation of the oldest monitor. */
function spansOf({ members, level }: Objective, toMs: number): number[] {
  const oldestMs = members.reduce((least, one) => Math.min(least, one.createdAtMs), toMs);
  const minutes = Math.max(1, Math.min(level.windowMs, toMs - oldestMs) / MINUTE_MS);
  const points = Math.max(MIN_POINTS, Math.min(MAX_POINTS, Math.floor(MAX_SUMS / members.length)));
  return Array.from(
    { length: points },
    (_, i) => Math.ceil((minutes * (i + 1)) / points) * MINUTE_MS,
  );
}
