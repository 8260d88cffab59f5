/** The response times that a page shows: medians over all regions. */
import { mergeHistograms, quantile, type Histogram } from '@trustmonitor/alerting';
import { HOUR_MS } from '@trustmonitor/protocol';
import { allRows } from '../../../platform/store/blocks/rollup-block.ts';
import type { Queryable } from '../../../platform/store/database.ts';

const HOURS = 24;
const DUE_HOUR = { monitor: 'd.monitor', from: 'd.at', to: "d.at + interval '1 hour'" };

export interface ResponseTimes {
  readonly medianUs: number;
  /** Of each hour, ending with this one; null without an answer. */
  readonly hoursUs: readonly (number | null)[];
}

/** By monitor, for those with an answer. Hours that are not rolled up yet are read from their minutes. */
export async function selectResponseTimes(
  db: Queryable,
  monitors: readonly string[],
  nowMs: number,
): Promise<Map<string, ResponseTimes>> {
  const fromMs = (Math.floor(nowMs / HOUR_MS) - HOURS + 1) * HOUR_MS;
  const { rows } = await db.query<Histogram & { monitor: string; at: Date }>(
    `with due as (select monitor, at from rollup_due where level = 'hour' and monitor = any($1) and at >= $2),
          parts as (
            select monitor, at, buckets, counts from rollup_hour
             where monitor = any($1) and at >= $2 and (monitor, at) not in (select monitor, at from due)
            union all
            select d.monitor, d.at, m.buckets, m.counts
              from due d, lateral ${allRows('rollup', 'minute', DUE_HOUR)} m where m.at >= $2)
     select monitor, at, array_agg(bucket order by bucket) as buckets, array_agg(n order by bucket) as counts
       from (select monitor, at, bucket, sum(n)::int as n
               from parts, unnest(buckets, counts) as u (bucket, n) group by monitor, at, bucket) as summed
      group by monitor, at`,
    [monitors, new Date(fromMs)],
  );
  const hoursOf = new Map<string, Map<number, Histogram>>();
  for (const row of rows) {
    const hours = hoursOf.get(row.monitor) ?? new Map<number, Histogram>();
    hoursOf.set(row.monitor, hours.set(row.at.getTime(), row));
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
