/** What each region saw in the last day, and in the last 30. */
import { quantile } from '@trustmonitor/alerting';
import {
  DAY_MS,
  HOUR_MS,
  formatTimestamp,
  type RegionComparison,
  type RegionHour,
} from '@trustmonitor/protocol';
import { partsOf } from '../../platform/runtime/parts.ts';
import { startSlices } from '../../platform/runtime/yield.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  WIDTH_MS,
  longestOf,
  readStored,
  replaceDue,
  type CoarseLevel,
  type RegionRow,
} from '../../platform/store/rollups/index.ts';
import { regionHistory } from '../rollups/summary.ts';
import { addRegions } from '../rollups/sums.ts';
import { readTimelines } from '../timeline/timelines.ts';
import { tabulate, type Compared, type Figures } from './compared.ts';

/** Limits the rows in memory. */
const MONITORS_AT_ONCE = 100;
const MONTH_DAYS = 30;

/** The 95th percentile of the latency, and each region's hours. */
export async function compareDay(
  db: Queryable,
  monitors: readonly Compared[],
  nowMs: number,
): Promise<RegionComparison> {
  const hours = new Map<string, RegionHour>();
  const figures = new Map<string, Figures>();
  for await (const [monitor, rows] of readLast(db, monitors, 'hour', DAY_MS / HOUR_MS, nowMs)) {
    addToHours(hours, rows);
    for (const [region, own] of byRegion(rows)) {
      const latencyUs = quantile(longestOf(addRegions(own)), 0.95);
      if (latencyUs !== null) figures.set(`${monitor} ${region}`, { latencyUs });
    }
  }
  return { data: await tabulate(monitors, lookUpIn(figures)), hours: [...hours.values()] };
}

/** Uptime, as a monitor's own history gives it for each region. */
export async function compareMonth(
  db: Queryable,
  monitors: readonly Compared[],
  nowMs: number,
): Promise<RegionComparison> {
  const ids = monitors.map(({ monitor }) => monitor);
  const period = { fromMs: nowMs - MONTH_DAYS * DAY_MS, toMs: nowMs };
  const { measure, qualify } = await readTimelines(db, ids, period, nowMs, {
    byRegion: ids,
  });
  const figures = new Map<string, Figures>();
  for await (const [monitor, rows] of readLast(db, monitors, 'day', MONTH_DAYS, nowMs)) {
    for (const [region, own] of byRegion(rows)) {
      const uptime = regionHistory(own, measure(monitor, period, [region]))?.uptime ?? null;
      if (uptime !== null)
        figures.set(`${monitor} ${region}`, { uptime, ...qualify([monitor], period, [region]) });
    }
  }
  return { data: await tabulate(monitors, lookUpIn(figures)) };
}

const byRegion = (rows: readonly RegionRow[]) => Map.groupBy(rows, ({ region }) => region);

const lookUpIn =
  (figures: ReadonlyMap<string, Figures>) =>
  ({ monitor }: Compared, region: string): Figures =>
    figures.get(`${monitor} ${region}`) ?? {};

/** Each monitor with the rows of its last buckets, the current one included. */
async function* readLast(
  db: Queryable,
  monitors: readonly Compared[],
  level: CoarseLevel,
  buckets: number,
  nowMs: number,
): AsyncGenerator<[string, RegionRow[]]> {
  const toMs = (Math.floor(nowMs / WIDTH_MS[level]) + 1) * WIDTH_MS[level];
  const fromMs = toMs - buckets * WIDTH_MS[level];
  for (const some of partsOf(monitors, MONITORS_AT_ONCE)) {
    const rows = new Map(some.map(({ monitor }) => [monitor, [] as RegionRow[]]));
    const stretches = await replaceDue(
      db,
      some.map(({ monitor }) => ({ monitor, level, fromMs, toMs })),
    );
    for await (const { monitor, regions } of readStored(db, stretches, 'regions'))
      rows.get(monitor)?.push(...regions);
    const pause = startSlices();
    for (const entry of rows) {
      await pause();
      yield entry;
    }
  }
}

/** `rows` are those of one monitor. */
function addToHours(hours: Map<string, RegionHour>, rows: readonly RegionRow[]): void {
  for (const [hourMs, own] of Map.groupBy(rows, ({ atMs }) => atMs - (atMs % HOUR_MS))) {
    const seen = [...byRegion(own)].map(([region, some]) => ({ ...addRegions(some), region }));
    const upElsewhere = Math.max(0, ...seen.map(({ up, down }) => (down === 0 ? up : 0)));
    for (const { region, up, down, abstain } of seen) {
      const key = `${region} ${hourMs}`;
      const sum = hours.get(key) ?? {
        region,
        at: formatTimestamp(hourMs),
        up: 0,
        down: 0,
        differing: 0,
        abstain: 0,
      };
      hours.set(key, sum);
      sum.up += up;
      sum.down += down;
      sum.abstain += abstain;
      // Only further passes contradict a failure: a region that was offline saw none either.
      sum.differing += Math.min(down, Math.max(0, upElsewhere - up));
    }
  }
}
