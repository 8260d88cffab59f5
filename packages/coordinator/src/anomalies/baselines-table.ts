/** Queries for the rollup latencies that baselines are built from. */
import type { Histogram } from '@trustmonitor/alerting';
import type { Queryable } from '../store/database.ts';
import { epochMs } from '../store/epoch.ts';

export interface LatencyRow extends Histogram {
  readonly monitor: string;
  readonly region: string;
  readonly atMs: number;
  readonly totalUs: number;
}

/** Arrays come as JSON, which the driver reads many times faster. */
const COLUMNS = `p.monitor, p.region, ${epochMs('p.at')} as "atMs",
  p.total_us::float8 as "totalUs", to_json(p.buckets) as buckets, to_json(p.counts) as counts`;

/** When each monitor's current check was defined. Older data belongs to a different check. */
export async function selectCheckedSince(
  db: Queryable,
  monitors: readonly string[],
): Promise<Map<string, number>> {
  const { rows } = await db.query<{ id: string; since: Date }>(
    `select m.id, (select min(created_at) from monitor_revision
                    where monitor = m.id and revision > coalesce(
                      (select max(o.revision) from monitor_revision o
                        where o.monitor = m.id and o.check_digest <> now.check_digest), 0)) as since
       from unnest($1::text[]) as m (id), lateral (
         select check_digest from monitor_revision where monitor = m.id
          order by revision desc limit 1) as now`,
    [monitors],
  );
  return new Map(rows.map(({ id, since }) => [id, since.getTime()]));
}

/**
 * Minutes in which a region was up, in time order per monitor. `since` holds each monitor's start
 * time.
 */
export async function selectMinuteLatencies(
  db: Queryable,
  since: ReadonlyMap<string, number>,
): Promise<LatencyRow[]> {
  if (since.size === 0) return [];
  const times = [...since.values()];
  const { rows } = await db.query<LatencyRow>(
    `select ${COLUMNS}
       from unnest($1::text[], $2::timestamptz[]) as s (monitor, since), lateral (
         select * from rollup_minute where monitor = s.monitor and at >= s.since and at >= $3
            and up > 0 order by at, region) as p`,
    [[...since.keys()], times.map((at) => new Date(at)), new Date(Math.min(...times))],
  );
  return rows;
}

/** The given hours in which a region was up, from each monitor's start time. */
export async function selectHourLatencies(
  db: Queryable,
  since: ReadonlyMap<string, number>,
  hours: readonly Date[],
): Promise<LatencyRow[]> {
  if (since.size === 0 || hours.length === 0) return [];
  const { rows } = await db.query<LatencyRow>(
    `select ${COLUMNS}
       from unnest($1::text[], $2::timestamptz[]) as s (monitor, since)
       join rollup_hour p on p.monitor = s.monitor and p.at >= s.since and p.at = any($3)
      where p.up > 0`,
    [[...since.keys()], [...since.values()].map((at) => new Date(at)), hours],
  );
  return rows;
}
