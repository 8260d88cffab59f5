/** Daily verdict totals, for a page's bars and uptime. */
import { HOUR_MS, DAY_MS, type Verdict } from '@trustmonitor/protocol';
import { excludedTimes } from '../../../history/uptime/excluded-times.ts';
import { selectImportedHistory } from '../../../history/imported/imported-table.ts';
import { selectVerdictSums } from '../../../history/uptime/slo-sums-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';

/** The time in each verdict on one day (UTC), in milliseconds. */
export type VerdictDay = Readonly<Record<Verdict, number>> & {
  readonly monitor: string;
  readonly day: Date;
  /** For another tool's day, which has no time in any verdict: the share of its checks that failed. */
  readonly importedDown?: number;
};

/** The most recent days in order, without excluded maintenance; then the imported ones. */
export async function readVerdictDays(
  db: Queryable,
  monitors: readonly string[],
  { days, nowMs }: { readonly days: number; readonly nowMs: number },
): Promise<VerdictDay[]> {
  const todayMs = Math.floor(nowMs / DAY_MS) * DAY_MS;
  const startsMs = Array.from({ length: days }, (_, i) => todayMs - (days - 1 - i) * DAY_MS);
  const fromMs = startsMs[0] ?? todayMs;
  const minutesFromMs = Math.floor(nowMs / HOUR_MS) * HOUR_MS;
  const grid = { toMs: nowMs, minutesFromMs, hoursFromMs: todayMs, startsMs };
  const excluded = await excludedTimes(db, monitors, { fromMs, toMs: nowMs });
  const sums = await selectVerdictSums(db, monitors, { grid, excluded });
  const own = sums
    .toSorted((a, b) => a.segment - b.segment)
    .map(({ monitor, segment, ...sum }) => ({
      monitor,
      day: new Date(startsMs[segment] ?? todayMs),
      up: sum.up_ms,
      degraded: sum.degraded_ms,
      partial: sum.partial_ms,
      down: sum.down_ms,
      unknown: sum.unknown_ms,
    }));
  return [...own, ...(await readImportedDays(db, monitors, fromMs))];
}

const NO_TIME = { up: 0, degraded: 0, partial: 0, down: 0, unknown: 0 };

async function readImportedDays(
  db: Queryable,
  monitors: readonly string[],
  fromMs: number,
): Promise<VerdictDay[]> {
  const stored = await selectImportedHistory(
    db,
    monitors,
    new Date(fromMs).toISOString().slice(0, 10),
  );
  return stored.flatMap(({ monitor, days }) =>
    days
      .filter(({ up, down }) => up + down > 0)
      .map(({ day, up, down }) => ({
        monitor,
        day: new Date(day),
        ...NO_TIME,
        importedDown: down / (up + down),
      })),
  );
}
