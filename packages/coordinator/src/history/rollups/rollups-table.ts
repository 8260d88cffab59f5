/** The statements that build each level of rollups. */
import { textArray, timeArray } from '../../platform/store/arrays.ts';
import { packedRows } from '../../platform/store/blocks/rollup-block.ts';
import {
  VALUE_COLUMNS,
  VERDICT_COLUMNS,
  VERDICTS,
} from '../../platform/store/blocks/rollup-rows.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { MonitorBucket } from '../../platform/store/whole-rounds.ts';
import type { SummedMinute } from './minutes.ts';

export type { MonitorBucket };

/** The buckets that `columnsOf` passes. */
export const DUE = `due as (select * from unnest($1::text[], $2::timestamptz[]) as d (monitor, at))`;

const REGION_COLUMNS =
  'monitor, region, at, up, down, abstain, slow, failures, total_us, buckets, counts';

const REPLACE_REGION = `
  on conflict (monitor, at, region) do update
     set up = excluded.up, down = excluded.down, abstain = excluded.abstain,
         slow = excluded.slow, failures = excluded.failures, total_us = excluded.total_us,
         buckets = excluded.buckets, counts = excluded.counts`;

const replaceColumns = (columns: readonly string[]): string =>
  `on conflict (monitor, at) do update set ${columns.map((one) => `${one} = excluded.${one}`).join(', ')}`;

const SUM_VERDICTS = VERDICT_COLUMNS.map((column) => `sum(${column})::int`).join(', ');

/** As rows. Only earlier releases fill in the verdicts' times, which the backfill reads. */
export async function upsertMinutes(
  tx: Queryable,
  minutes: readonly SummedMinute[],
): Promise<void> {
  if (minutes.length === 0) return;
  await tx.query(
    `with minute as (
       select * from unnest($1::text[], $2::timestamptz[], $3::text[]::json[], $4::text[]::json[])
         as m (monitor, at, regions, verdicts)),
     regions as (
       insert into rollup_minute (${REGION_COLUMNS}, measurements)
       select monitor, region, at, up, down, abstain, slow, failures, "totalUs", buckets, counts, measurements
         from minute, json_to_recordset(regions) as r (
           region text, up int, down int, abstain int, slow int, failures jsonb, "totalUs" bigint,
           buckets smallint[], counts int[], measurements jsonb)
       ${REPLACE_REGION}, measurements = excluded.measurements)
     insert into verdict_minute (monitor, at, ${VERDICT_COLUMNS.join()})
     select monitor, at, v.*, 0, 0, 0, 0, 0
       from minute, json_to_record(verdicts) as v (${VERDICTS.join(' int, ')} int)
     ${replaceColumns(VERDICTS)}`,
    [
      ...columnsOf(minutes),
      textArray(minutes.map(({ regions }) => JSON.stringify(regions))),
      textArray(minutes.map(({ verdicts }) => JSON.stringify(verdicts))),
    ],
  );
}

export type CoarseLevel = 'hour' | 'day';

/** The source level and width of each coarse level. */
export const LEVELS = {
  hour: { parts: 'minute', width: "interval '1 hour'", widthMs: 3_600_000 },
  day: { parts: 'hour', width: "interval '1 day'", widthMs: 86_400_000 },
} as const;

/** The parts `p` of a due bucket `d`, by index: as a join, this may read a whole partition. */
export function partsOf(table: 'rollup' | 'verdict', level: CoarseLevel): string {
  const { parts, width } = LEVELS[level];
  const wanted = { monitor: 'd.monitor', from: 'd.at', to: `d.at + ${width}` };
  return `lateral (select monitor, at, ${VALUE_COLUMNS[table]} from ${table}_${parts}
                    where monitor = d.monitor and at >= d.at and at < ${wanted.to} and at >= $3 and at < $4
                   union all ${packedRows(table, parts, wanted)} offset 0) as p`;
}

/** A coarse bucket's regions from its parts: counts added, histograms merged. */
export async function rollUpByRegion(
  tx: Queryable,
  level: CoarseLevel,
  buckets: readonly MonitorBucket[],
): Promise<void> {
  const { widthMs } = LEVELS[level];
  await tx.query(
    `with ${DUE},
     part as (
       select p.monitor, d.at, p.region, p.up, p.down, p.abstain, p.slow, p.failures, p.total_us,
              p.buckets, p.counts
         from due d, ${partsOf('rollup', level)}),
     -- Grouped, not joined: the planner expects one row where there are thousands.
     fact as (
       select monitor, at, region, null::smallint as bucket, null as class, null::int as n,
              sum(up) as up, sum(down) as down, sum(abstain) as abstain, sum(slow) as slow,
              sum(total_us) as total_us
         from part group by 1, 2, 3
       union all
       select monitor, at, region, bucket, null, sum(n)::int, 0, 0, 0, 0, 0
         from part, unnest(buckets, counts) as b (bucket, n) group by 1, 2, 3, 4
       union all
       select monitor, at, region, null, class, sum(n::int)::int, 0, 0, 0, 0, 0
         from part, jsonb_each_text(failures) as f (class, n) group by 1, 2, 3, 5)
     insert into rollup_${level} (${REGION_COLUMNS})
     select monitor, region, at, sum(up), sum(down), sum(abstain), sum(slow),
            jsonb_object_agg(class, n) filter (where class is not null), sum(total_us),
            coalesce(array_agg(bucket order by bucket) filter (where bucket is not null), '{}'),
            coalesce(array_agg(n order by bucket) filter (where bucket is not null), '{}')
       from fact group by monitor, at, region
     ${REPLACE_REGION}`,
    [...columnsOf(buckets), ...boundsOf(buckets, widthMs)],
  );
}

/** A coarse bucket's verdicts, added up. */
export async function rollUpByVerdict(
  tx: Queryable,
  level: CoarseLevel,
  buckets: readonly MonitorBucket[],
): Promise<void> {
  const { widthMs } = LEVELS[level];
  await tx.query(
    `with ${DUE}
     insert into verdict_${level} (monitor, at, ${VERDICT_COLUMNS.join(', ')})
     select d.monitor, d.at, ${SUM_VERDICTS}
       from due d, ${partsOf('verdict', level)}
      group by d.monitor, d.at
     ${replaceColumns(VERDICT_COLUMNS)}`,
    [...columnsOf(buckets), ...boundsOf(buckets, widthMs)],
  );
}

export const columnsOf = (buckets: readonly MonitorBucket[]): [Buffer, Buffer] => [
  textArray(buckets.map(({ monitor }) => monitor)),
  timeArray(buckets.map(({ at }) => at.getTime())),
];

/** The time range of all the buckets, so that the planner can prune other partitions. */
export function boundsOf(buckets: readonly MonitorBucket[], widthMs: number): [Date, Date] {
  const times = buckets.map(({ at }) => at.getTime());
  const first = times.reduce((a, b) => Math.min(a, b), Infinity);
  const last = times.reduce((a, b) => Math.max(a, b), -Infinity);
  return [new Date(first), new Date(last + widthMs)];
}
