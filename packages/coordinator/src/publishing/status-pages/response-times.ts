/** The response times that a page shows: medians over all regions. */
import { countOf, mergeHistograms, quantile, type Histogram } from '@trustmonitor/alerting';
import { DAY_MS, HOUR_MS } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { longestOf, readRows, readStored, replaceDue } from '../../platform/store/rollups/index.ts';

export const HOURS = 24;
/** Whole days would add too much to a shorter period. */
const MAX_HOURLY_DAYS = 7;

export interface ResponseTimes {
  readonly medianUs: number;
  /** Of each hour, ending with this one; null without an answer. */
  readonly hoursUs: readonly (number | null)[];
}

const roundUp = (atMs: number, stepMs: number): number => Math.ceil(atMs / stepMs) * stepMs;

/** By monitor, for those with an answer. One that has a start counts from the next full hour. */
export async function selectResponseTimes(
  db: Queryable,
  monitors: readonly string[],
  nowMs: number,
  startsMs: ReadonlyMap<string, number> = new Map(),
): Promise<Map<string, ResponseTimes>> {
  const fromMs = (Math.floor(nowMs / HOUR_MS) - HOURS + 1) * HOUR_MS;
  const day = { level: 'hour' as const, fromMs, toMs: fromMs + HOURS * HOUR_MS };
  const stretches = await replaceDue(
    db,
    [...new Set(monitors)].map((monitor) => ({ monitor, ...day })),
  );
  const hoursOf = new Map<string, Map<number, Histogram>>();
  for await (const { monitor, regions } of readStored(db, stretches, 'regions')) {
    const firstMs = roundUp(startsMs.get(monitor) ?? 0, HOUR_MS);
    const answered = regions.filter((row) => countOf(row) > 0 && row.atMs >= firstMs);
    for (const [hourMs, rows] of Map.groupBy(answered, ({ atMs }) => atMs - (atMs % HOUR_MS))) {
      const hours = hoursOf.get(monitor) ?? new Map<number, Histogram>();
      hoursOf.set(monitor, hours.set(hourMs, mergeHistograms(rows.map(longestOf))));
    }
  }
  return new Map(
    [...hoursOf].map(([monitor, hours]) => {
      const medianUs = quantile(mergeHistograms([...hours.values()]), 0.5) ?? 0;
      const hoursUs = Array.from({ length: HOURS }, (_, i) => {
        const hour = hours.get(fromMs + i * HOUR_MS);
        return hour === undefined ? null : quantile(hour, 0.5);
      });
      return [monitor, { medianUs, hoursUs }];
    }),
  );
}

/**
 * Over the last days, beginning with the hour or the day in UTC in which they do, or with the first after `startMs`. Null
 * without an answer.
 */
export async function selectMedianUs(
  db: Queryable,
  monitor: string,
  days: number,
  nowMs: number,
  startMs = 0,
): Promise<number | null> {
  const [level, stepMs] =
    days <= MAX_HOURLY_DAYS ? (['hour', HOUR_MS] as const) : (['day', DAY_MS] as const);
  const fromMs = Math.max(
    Math.floor(nowMs / stepMs) * stepMs - days * DAY_MS,
    roundUp(startMs, stepMs),
  );
  if (fromMs >= nowMs) return null;
  const { regions } = await readRows(db, { monitor, level, fromMs, toMs: nowMs });
  const times = regions.map(longestOf);
  // Heartbeats and composites probe nothing, so their results take no time.
  if (times.every(({ totalUs }) => totalUs === 0)) return null;
  return quantile(mergeHistograms(times), 0.5);
}
