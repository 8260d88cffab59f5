/** Each monitor's uptime and mean latency over the windows that Uptime Kuma reports. */
import { gridOf, startOf } from '@trustmonitor/alerting';
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { readTimelines } from '../../history/timeline/timelines.ts';
import { selectLatencySums, type LatencySums } from '../../history/uptime/slo-sums.ts';
import { partsOf } from '../../platform/runtime/parts.ts';
import type { Queryable } from '../../platform/store/database.ts';

export interface KumaWindow {
  readonly monitor: string;
  /** Kuma's label, such as `30d`. */
  readonly window: string;
  /** From 0 to 1; null where nothing was measured. */
  readonly uptime: number | null;
  /** Null without an answer. */
  readonly meanSeconds: number | null;
}

const WINDOW_DAYS = [1, 30, 365];
/** A statement sums a year of rollups for each. */
const MONITORS_AT_ONCE = 100;

export async function kumaWindows(
  db: Queryable,
  ids: readonly string[],
  nowMs: number,
): Promise<KumaWindow[]> {
  const toMs = Math.floor(nowMs / MINUTE_MS) * MINUTE_MS;
  const spansMs = WINDOW_DAYS.map((days) => days * DAY_MS);
  const grid = gridOf(toMs, spansMs);
  const period = { fromMs: grid.startsMs[0] ?? toMs, toMs: nowMs };
  const cutsMs = () => spansMs.map((spanMs) => nowMs - spanMs);
  const { excluded, measure } = await readTimelines(db, ids, period, nowMs, { cutsMs });
  const latencies: LatencySums[] = [];
  for (const some of partsOf(ids, MONITORS_AT_ONCE)) {
    latencies.push(...(await selectLatencySums(db, some, { grid, excluded })));
  }
  return WINDOW_DAYS.flatMap((days) => {
    const first = grid.startsMs.indexOf(startOf(grid, days * DAY_MS));
    const answers = totals(latencies, first, (row) => row.answers);
    const totalUs = totals(latencies, first, (row) => row.totalUs);
    return ids.map((monitor) => ({
      monitor,
      window: `${days}d`,
      uptime: measure(monitor, { fromMs: nowMs - days * DAY_MS, toMs: nowMs }).uptime,
      meanSeconds:
        answers(monitor) === 0 ? null : Math.round(totalUs(monitor) / answers(monitor)) / 1e6,
    }));
  });
}

/** Sums the segments from `first` on, and returns a lookup by monitor. */
function totals<T extends { readonly monitor: string; readonly segment: number }>(
  rows: readonly T[],
  first: number,
  read: (row: T) => number,
): (monitor: string) => number {
  const sums = new Map<string, number>();
  for (const row of rows) {
    if (row.segment >= first) sums.set(row.monitor, (sums.get(row.monitor) ?? 0) + read(row));
  }
  return (monitor) => sums.get(monitor) ?? 0;
}
