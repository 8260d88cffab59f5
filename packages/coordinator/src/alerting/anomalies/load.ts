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
import { grouped } from '../../platform/runtime/grouped.ts';
import type { StoredAnomaly } from '../../platform/store/anomalies.ts';
import { selectHourLatencies, selectMinuteLatencies } from './baselines-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { RegionRow } from '../../platform/store/rollups/index.ts';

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
  readonly definition: Monitor;
  readonly sinceMs: number;
  readonly open: StoredAnomaly | null;
}

/** Keyed by monitor, including those without history. */
export async function loadLatencies(
  db: Queryable,
  learners: readonly Learner[],
  regions: number,
  nowMs: number,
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
    learners.map(({ definition, open }) => {
      const stored = rowsOf(definition.id).flatMap(latencyOf);
      const rules = anomalyPolicyOf(definition);
      return [definition.id, restoredLatency(stored, rules, open && openOf(open))];
    }),
  );
}

/** The same hours of earlier days, by monitor and region. */
export async function loadHours(
  db: Queryable,
  since: ReadonlyMap<string, number>,
  hours: readonly number[],
): Promise<Map<string, Map<string, HourlyEstimate[]>>> {
  const times = hours.flatMap((hour) =>
    Array.from({ length: DAYS }, (_, i) => new Date(hour * HOUR_MS - (i + 1) * DAY_MS)),
  );
  const rowsOf = await selectHourLatencies(db, since, times);
  return new Map(
    [...since.keys()].map((monitor) => [
      monitor,
      new Map(
        [...grouped(rowsOf(monitor), ({ region }) => region)].map(([region, ofRegion]) => [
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
function pastOf({ mode, intervalMs }: Monitor, regions: number): number {
  const gapMs = intervalMs * (mode === 'rotate' ? Math.max(1, regions) : 1);
  return Math.min(LONGEST_PAST_MS, Math.max(SHORTEST_PAST_MS, ANSWERS * gapMs));
}

/** The golden ratio's multiples spread evenly, so that minutes show their whole distribution. */
const SPREADING = 0.618_033_988_75;

/** One sample per minute, as in a live baseline. Each minute uses a different quantile. */
function latencyOf(row: RegionRow): StoredLatency[] {
  const { atMs } = row;
  const share = ((atMs / MINUTE_MS) * SPREADING) % 1;
  const latencyUs = quantile(row, Math.max(share, Number.EPSILON));
  return latencyUs === null ? [] : [{ atMs, region: row.region, latencyUs }];
}

function openOf({ beganAtMs, regions }: StoredAnomaly): OpenAnomaly {
  const known = Object.entries(regions).flatMap(([region, estimate]) =>
    estimate === null ? [] : [[region, estimate] as const],
  );
  return { beganAtMs, usual: new Map(known) };
}
