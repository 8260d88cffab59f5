/** Builds a monitor's recent and hour-of-day baselines from the rollups. */
import {
  estimateOfHour,
  restoredLatency,
  type HourlyEstimate,
  type LatencyState,
  type OpenAnomaly,
  type StoredLatency,
  countOf,
  quantile,
} from '@trustmonitor/alerting';
import { anomalyPolicyOf, type Monitor } from '@trustmonitor/protocol';
import type { Task } from '../../platform/offload/task.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import type { StoredAnomaly } from '../../platform/store/anomalies.ts';
import { selectHourLatencies, selectMinuteLatencies } from './baselines-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { longestOf, type RegionRow } from '../../platform/store/rollups/index.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const DAY_MS = 86_400_000;

/** Days of history behind an hour-of-day baseline. */
const DAYS = 14;
/** Bounds on how far back a baseline's window reaches. */
const SHORTEST_PAST_MS = 30 * MINUTE_MS;
const LONGEST_PAST_MS = 360 * MINUTE_MS;
/** Samples needed to fill a region's window. */
const ANSWERS = 15;

/** A monitor whose baseline is to be loaded. `sinceMs` is when its current check was defined. */
export interface Learner {
  readonly definition: Pick<Monitor, 'id' | 'mode' | 'intervalMs' | 'anomalies'>;
  readonly sinceMs: number;
  readonly open: StoredAnomaly | null;
}

interface LatenciesWanted {
  readonly learners: readonly Learner[];
  readonly regions: number;
  readonly nowMs: number;
}

interface HoursWanted {
  readonly since: ReadonlyMap<string, number>;
  readonly hours: readonly number[];
}

type HoursByRegion = Map<string, HourlyEstimate[]>;

export const LOAD_LATENCIES: Task<LatenciesWanted, Map<string, LatencyState>> = {
  name: 'load-latencies',
  run: loadLatencies,
};

export const LOAD_HOURS: Task<HoursWanted, Map<string, HoursByRegion>> = {
  name: 'load-hours',
  run: loadHours,
};

/** Keyed by monitor, including those without history. */
export async function loadLatencies(
  db: Queryable,
  { learners, regions, nowMs }: LatenciesWanted,
): Promise<Map<string, LatencyState>> {
  const rowsOf = await selectMinuteLatencies(
    db,
    new Map(
      learners.map(({ definition, sinceMs }) => [
        definition.id,
        Math.max(sinceMs, nowMs - pastOf(definition, regions)),
      ]),
    ),
    nowMs + MINUTE_MS,
  );
  return new Map(
    await mapInSlices(learners, ({ definition, open }): [string, LatencyState] => {
      const stored = rowsOf(definition.id)
        .map(latencyOf)
        .filter((one) => one !== null);
      const rules = anomalyPolicyOf(definition);
      return [definition.id, restoredLatency(stored, rules, open && openOf(open))];
    }),
  );
}

/** The same hours of earlier days, by monitor and region. */
export async function loadHours(
  db: Queryable,
  { since, hours }: HoursWanted,
): Promise<Map<string, HoursByRegion>> {
  const times = hours.flatMap((hour) =>
    Array.from({ length: DAYS }, (_, i) => new Date(hour * HOUR_MS - (i + 1) * DAY_MS)),
  );
  const rowsOf = await selectHourLatencies(db, since, times);
  return new Map(
    await mapInSlices(since.keys(), (monitor): [string, HoursByRegion] => [
      monitor,
      new Map(
        [...Map.groupBy(rowsOf(monitor), ({ region }) => region)].map(([region, ofRegion]) => [
          region,
          hours.flatMap((hour) => hourOf(ofRegion, hour)),
        ]),
      ),
    ]),
  );
}

function hourOf(rows: readonly RegionRow[], hour: number): HourlyEstimate[] {
  const days = rows
    .filter(({ atMs }) => (atMs / HOUR_MS) % 24 === hour % 24)
    .map(longestOf)
    .map((row) => {
      const at = (q: number): number => quantile(row, q) ?? 0;
      const samples = countOf(row);
      const [medianUs, p84Us, p95Us] = [at(0.5), at(0.84), at(0.95)];
      return { medianUs, p84Us, p95Us, meanUs: row.totalUs / samples, samples };
    });
  const estimate = estimateOfHour(days);
  return estimate === null ? [] : [{ hour, estimate }];
}

/** Enough history to fill a window at the monitor's rate, and at least half an hour. */
function pastOf({ mode, intervalMs }: Learner['definition'], regions: number): number {
  const gapMs = intervalMs * (mode === 'rotate' ? Math.max(1, regions) : 1);
  return Math.min(LONGEST_PAST_MS, Math.max(SHORTEST_PAST_MS, ANSWERS * gapMs));
}

/** The golden ratio's multiples spread evenly, so that minutes show their whole distribution. */
const SPREADING = 0.618_033_988_75;

/** One sample per minute, as in a live baseline. Each minute uses a different quantile. */
function latencyOf(row: RegionRow): StoredLatency | null {
  const { atMs } = row;
  const share = ((atMs / MINUTE_MS) * SPREADING) % 1;
  const latencyUs = quantile(longestOf(row), Math.max(share, Number.EPSILON));
  return latencyUs === null ? null : { atMs, region: row.region, latencyUs };
}

function openOf({ beganAtMs, regions }: StoredAnomaly): OpenAnomaly {
  const known = Object.entries(regions).flatMap(([region, estimate]) =>
    estimate === null ? [] : [[region, estimate] as const],
  );
  return { beganAtMs, usual: new Map(known) };
}
