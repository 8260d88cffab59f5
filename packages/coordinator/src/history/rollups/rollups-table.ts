/** The statements that build each level of rollups. */
import { textArray, timeArray } from '../../platform/store/arrays.ts';
import { VERDICT_COLUMNS } from '../../platform/store/blocks/rollup-block.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { isAnswer } from '../../platform/store/latency.ts';

/** A bucket of one monitor, identified by its start time. */
export interface MonitorBucket {
  readonly monitor: string;
  readonly at: Date;
}

/** The buckets that `columnsOf` passes. */
export const DUE = `due as (select * from unnest($1::text[], $2::timestamptz[]) as d (monitor, at))`;

/** Marks the hours and days of the written minutes as outdated. */
const MARK_DUE = `
  insert into rollup_due (level, monitor, at)
  select distinct level, monitor, date_bin(width, at, 'epoch')
    from written, (values ('hour', interval '1 hour'), ('day', interval '1 day')) as l (level, width)
  on conflict do nothing`;

const REGION_COLUMNS =
  'monitor, region, at, up, down, abstain, slow, failures, total_us, buckets, counts';

const REPLACE_REGION = `
  on conflict (monitor, at, region) do update
     set up = excluded.up, down = excluded.down, abstain = excluded.abstain,
         slow = excluded.slow, failures = excluded.failures, total_us = excluded.total_us,
         buckets = excluded.buckets, counts = excluded.counts`;

/**
 * Aggregates each region's final results in these minutes from the raw rows. Only results of closed
 * rounds count, so an agent cannot invent a round.
 *
 * Every step is an index lookup or a grouping, which `offset 0` enforces. The planner expects one
 * result where there are thousands, and would otherwise choose a quadratic join.
 */
export async function rollMinutesByRegion(
  tx: Queryable,
  minutes: readonly MonitorBucket[],
): Promise<void> {
  await tx.query(
    `with ${DUE},
     seen as (
       select d.monitor, d.at, s.region, s.outcome, s.failure,
              coalesce(s.total_us, s.duration_ms * 1000) as total_us,
              s.counted and r.votes @> '[{"slow": true}]' and r.votes @> jsonb_build_array(
                jsonb_build_object('agent', s.agent, 'slow', true)) as slow
         from (select monitor, at, uuid7_floor(at) as lo,
                      uuid7_floor(at + interval '1 minute') as hi from due offset 0) as d,
         lateral (select id, votes from round
                   where monitor = d.monitor and id >= d.lo and id < d.hi offset 0) as r,
         lateral (select monitor, region, agent, outcome, failure, total_us, duration_ms, counted
                    from result where round = r.id and final
                     and round >= uuid7_floor($3) and round < uuid7_floor($4) offset 0) as s
        where s.monitor = d.monitor),
     part as (
       select monitor, at, region, null as failure,
              case when ${isAnswer('seen')} then latency_bucket(total_us) end as bucket,
              count(*)::int as n, count(*) filter (where outcome = 'up') as up,
              count(*) filter (where outcome = 'down') as down,
              count(*) filter (where outcome = 'abstain') as abstain,
              count(*) filter (where slow)::int as slow, sum(total_us)::bigint as total_us
         from seen group by 1, 2, 3, 5
       union all
       select monitor, at, region, failure, null, count(*)::int, 0, 0, 0, 0, 0
         from seen where failure is not null group by 1, 2, 3, 4),
     written as (
       insert into rollup_minute (${REGION_COLUMNS})
       select monitor, region, at, sum(up), sum(down), sum(abstain), sum(slow),
              jsonb_object_agg(failure, n) filter (where failure is not null),
              coalesce(sum(total_us) filter (where bucket is not null), 0),
              coalesce(array_agg(bucket order by bucket) filter (where bucket is not null), '{}'),
              coalesce(array_agg(n order by bucket) filter (where bucket is not null), '{}')
         from part group by monitor, at, region
       ${REPLACE_REGION}
       returning monitor, at)
     ${MARK_DUE}`,
    [...columnsOf(minutes), ...boundsOf(minutes, MINUTE_MS)],
  );
}

const VERDICTS = ['up', 'degraded', 'partial', 'down', 'unknown'] as const;

const replaceColumns = (columns: readonly string[]): string =>
  `on conflict (monitor, at) do update set ${columns.map((one) => `${one} = excluded.${one}`).join(', ')}`;

const SUM_VERDICTS = VERDICT_COLUMNS.map((column) => `sum(${column})::int`).join(', ');

/** Counts these minutes' rounds by verdict. Only earlier releases fill in the times, which the backfill reads. */
export async function rollMinutesByVerdict(
  tx: Queryable,
  minutes: readonly MonitorBucket[],
): Promise<void> {
  await tx.query(
    `with ${DUE},
     written as (
       insert into verdict_minute (monitor, at, ${VERDICT_COLUMNS.join(', ')})
       select monitor, at, ${VERDICTS.map((one) => `count(*) filter (where verdict = '${one}')`).join(', ')},
              0, 0, 0, 0, 0
         from (select monitor, at, uuid7_floor(at) as lo,
                      uuid7_floor(at + interval '1 minute') as hi from due offset 0) as d,
         lateral (select verdict from round where monitor = d.monitor and id >= d.lo and id < d.hi offset 0) as r
        group by monitor, at
       ${replaceColumns(VERDICTS)}
       returning monitor, at)
     ${MARK_DUE}`,
    columnsOf(minutes),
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
  return `lateral (select * from ${table}_${parts} where monitor = d.monitor and at >= d.at
                      and at < d.at + ${width} and at >= $3 and at < $4 offset 0) as p`;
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
     -- Grouped, not joined: see rollMinutesByRegion.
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

export const MINUTE_MS = 60_000;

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
