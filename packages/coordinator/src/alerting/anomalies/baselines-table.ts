/** Queries for the rollup latencies that baselines are built from. */
import type { Histogram } from '@trustmonitor/alerting';
import { timeArray } from '../../platform/store/arrays.ts';
import { allRows, rowsIn } from '../../platform/store/blocks/rollup-block.ts';
import { VALUE_COLUMNS } from '../../platform/store/blocks/rollup-rows.ts';
import type { Queryable } from '../../platform/store/database.ts';

export interface LatencyRow extends Histogram {
  readonly region: string;
  readonly atMs: number;
  readonly totalUs: number;
}

/** One text for each monitor: a takeover reads millions of rows, and the driver is slow with each. */
const ROWS = `string_agg(
  concat('[', to_json(region), ',', date_part('epoch', at)::int8 * 1000, ',', total_us,
         ',[', array_to_string(buckets, ','), '],[', array_to_string(counts, ','), ']]'),
  ',' order by at, region) as text`;

/** A monitor's rows in time order. They are parsed on demand, so that they are short-lived. */
export type LatenciesOf = (monitor: string) => LatencyRow[];

async function selectLatencies(
  db: Queryable,
  since: ReadonlyMap<string, number>,
  source: string,
  bound: Date | readonly Date[],
): Promise<LatenciesOf> {
  if (since.size === 0) return () => [];
  const { rows } = await db.query<{ monitor: string; text: string | null }>(
    `select monitor, text from unnest($1::text[], $2::timestamptz[]) as s (monitor, since),
       lateral (select ${ROWS} from ${source} and monitor = s.monitor and at >= s.since and up > 0) as p`,
    [[...since.keys()], timeArray([...since.values()]), bound],
  );
  const texts = new Map(rows.map(({ monitor, text }) => [monitor, text]));
  type Values = [string, number, number, number[], number[]];
  return (monitor) =>
    (JSON.parse(`[${texts.get(monitor) ?? ''}]`) as Values[]).map(
      ([region, atMs, totalUs, buckets, counts]) => ({ region, atMs, totalUs, buckets, counts }),
    );
}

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

/** Minutes in which a region was up, from each monitor's start time. */
export function selectMinuteLatencies(
  db: Queryable,
  since: ReadonlyMap<string, number>,
): Promise<LatenciesOf> {
  const earliest = new Date(Math.min(...since.values()));
  const minutes = allRows('rollup', 'minute', {
    monitor: 's.monitor',
    from: 's.since',
    to: "'infinity'",
  });
  return selectLatencies(db, since, `${minutes} as m where at >= $3`, earliest);
}

const HOURS = `select monitor, at, ${VALUE_COLUMNS.rollup} from rollup_hour union all
  ${rowsIn('rollup', 'hour', 'rollup_block')} and k.monitor = s.monitor
     and k.at = any (array(select distinct date_bin('24 hours', t, 'epoch') from unnest($3::timestamptz[]) as t))`;

/** The given hours in which a region was up, from each monitor's start time. */
export function selectHourLatencies(
  db: Queryable,
  since: ReadonlyMap<string, number>,
  hours: readonly Date[],
): Promise<LatenciesOf> {
  return selectLatencies(db, since, `(${HOURS}) as h where at = any($3)`, hours);
}
