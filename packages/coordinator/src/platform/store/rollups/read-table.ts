/** The statements that read rollups. */
import { textArray, timeArray } from '../arrays.ts';
import type { Queryable } from '../database.ts';
import { TIMEOUTS } from '../latency.ts';
import type { LatencyTotals, Level, LimitedStretch, Rollups, Stretch } from './rollup-rows.ts';

/** `$1` to `$5`. The bounds of all let the planner leave out other partitions. */
const listParameters = (stretches: readonly Stretch[]): unknown[] => [
  textArray(stretches.map(({ monitor }) => monitor)),
  timeArray(stretches.map(({ fromMs }) => fromMs)),
  timeArray(stretches.map(({ toMs }) => toMs)),
  new Date(stretches.reduce((first, { fromMs }) => Math.min(first, fromMs), Infinity)),
  new Date(stretches.reduce((last, { toMs }) => Math.max(last, toMs), -Infinity)),
];

/**
 * For each stretch, all that is stored of it as a JSON text. It is one statement, because rollups move between the forms.
 * The planner drops the branches that the parameters rule out; a test checks the plan.
 */
export async function selectStored(
  db: Queryable,
  level: Level,
  stretches: readonly Stretch[],
  only?: keyof Rollups,
): Promise<string[]> {
  const { rows } = await db.query<{ stored: string }>(
    `with region as not materialized (
       select text 'hour' as level, *, null::bytea as histogram from rollup_hour
       union all select text 'day', * from rollup_day),
     verdict as not materialized (
       select text 'hour' as level, * from verdict_hour
       union all select text 'day', * from verdict_day),
     block as not materialized (
       select *, case $6 when 'minute' then interval '1 hour' else interval '24 hours' end as width
         from rollup_block where level = case $6 when 'minute' then 'hour' when 'hour' then 'day' end)
     select json_build_object(
       'regions', (select json_agg(r) from (
         select date_part('epoch', at) * 1000 as "atMs", region, up, down, abstain, slow, failures, total_us as "totalUs",
                case when histogram is null then buckets end as buckets,
                case when histogram is null then counts end as counts, measurements, longest,
                encode(histogram, 'hex') as histogram
           from region where $7 and level = $6 and monitor = w.monitor
            and at >= w.lo and at < w.hi and at >= $4 and at < $5) as r),
       'verdicts', (select json_agg(v) from (
         select date_part('epoch', at) * 1000 as "atMs", up, degraded, partial, down, unknown,
                up_ms, degraded_ms, partial_ms, down_ms, unknown_ms
           from verdict where $8 and level = $6 and monitor = w.monitor
            and at >= w.lo and at < w.hi and at >= $4 and at < $5) as v),
       'regionBlocks', (select json_agg(r) from (
         select date_part('epoch', at) * 1000 as "atMs", slots, regions, up, down, abstain, slow, failures, total_us,
                first_buckets, array(select encode(unnest(histograms), 'hex')) as histograms, large_counts, measurements, longest
           from block where $7 and monitor = w.monitor and at > w.lo - width and at < w.hi) as r),
       'verdictBlocks', (select json_agg(v) from (
         select date_part('epoch', at) * 1000 as "atMs", verdict_slots as slots, v_up, v_degraded, v_partial, v_down,
                v_unknown, v_up_ms, v_degraded_ms, v_partial_ms, v_down_ms, v_unknown_ms
           from block where $8 and monitor = w.monitor and at > w.lo - width and at < w.hi) as v),
       'sheets', (select json_agg(json_build_array(date_part('epoch', s.at) * 1000, s.text))
         from rollup_due d, lateral (select at, sums ->> d.monitor as text from minute_sheet
                                      where sheet = d.sheet and at >= w.lo and at < w.hi offset 0) as s
        where $6 = 'minute' and d.level = 'hour' and d.monitor = w.monitor
          and d.at > w.lo - interval '1 hour' and d.at < w.hi and s.text is not null))::text as stored
       from unnest($1::text[], $2::timestamptz[], $3::timestamptz[]) with ordinality as w (monitor, lo, hi, n)
      order by n`,
    [...listParameters(stretches), level, only !== 'verdicts', only !== 'regions'],
  );
  return rows.map(({ stored }) => stored);
}

/** The hours and days of these stretches that are out of date. */
export async function selectDue(db: Queryable, stretches: readonly Stretch[]) {
  if (stretches.length === 0) return [];
  const { rows } = await db.query<{ monitor: string; level: Level; atMs: number }>(
    `select distinct d.monitor, d.level, date_part('epoch', d.at) * 1000 as "atMs"
       from unnest($1::text[], $2::timestamptz[], $3::timestamptz[]) as w (monitor, lo, hi)
       join rollup_due d on d.level in ('hour', 'day') and d.monitor = w.monitor and d.at >= w.lo and d.at < w.hi
      where d.at >= $4 and d.at < $5`,
    listParameters(stretches),
  );
  return rows;
}

/**
 * For each stretch, the sums of the region rows that `readStored` finds; a test holds the two equal. A histogram is
 * opened only if its row has a failure or reaches above the limit.
 */
export async function selectLatencyTotals(
  db: Queryable,
  level: Level,
  stretches: readonly LimitedStretch[],
): Promise<LatencyTotals[]> {
  const { rows } = await db.query<LatencyTotals>(
    `with region as not materialized (
       select text 'hour' as level, monitor, at, up, down, failures, total_us, buckets, counts, longest from rollup_hour
       union all select text 'day', monitor, at, up, down, failures, total_us, buckets, counts, longest from rollup_day),
     block as not materialized (
       select *, case $6 when 'minute' then interval '1 hour' else interval '24 hours' end as width,
              case $6 when 'minute' then interval '1 minute' else interval '1 hour' end as step
         from rollup_block where level = case $6 when 'minute' then 'hour' when 'hour' then 'day' end)
     select totals.*
       from unnest($1::text[], $2::timestamptz[], $3::timestamptz[], $7::int[]) with ordinality as w (monitor, lo, hi, bucket, n),
       lateral (
         with unpacked as (
           select at, up, down, failures, total_us, buckets, counts, longest from region
            where level = $6 and monitor = w.monitor and at >= w.lo and at < w.hi and at >= $4 and at < $5
           union all
           select s.at, field[2]::int, field[3]::int, nullif(field[7], '')::jsonb, field[6]::bigint, field[8]::smallint[], field[9]::int[],
                  field[11]
             from rollup_due d, lateral (select at, sums ->> d.monitor as text from minute_sheet
                                          where sheet = d.sheet and at >= w.lo and at < w.hi offset 0) as s,
                  unnest((string_to_array(s.text, chr(10)))[2:]) as line, string_to_array(line, chr(9)) as field
            where $6 = 'minute' and d.level = 'hour' and d.monitor = w.monitor
              and d.at > w.lo - interval '1 hour' and d.at < w.hi),
         part as (
           select *, null::smallint as first, null::bytea as bytes from unpacked
           union all
           select b.at + slot * step, u.up, u.down, u.failures, u.total_us, translate(large ->> 0, '[]', '{}')::smallint[],
                  translate(large ->> 1, '[]', '{}')::int[], u.longest, first, bytes
             from block b, unnest(slots, up, down, failures, total_us, large_counts, first_buckets, histograms, longest)
                             as u (slot, up, down, failures, total_us, large, first, bytes, longest)
            where monitor = w.monitor and b.at > w.lo - width and b.at < w.hi
              and b.at + slot * step >= w.lo and b.at + slot * step < w.hi
              and b.at + slot * step not in (select at from unpacked))
         select coalesce(sum(case when down > 0 or failures is not null then h.answers else up end), 0)::float8 as answers,
                coalesce(sum(coalesce(split_part(longest, ' ', 2)::bigint, total_us)), 0)::float8 as "totalUs",
                coalesce(sum(timeouts), 0)::float8 as timeouts,
                (coalesce(sum(h.slow), 0) + coalesce(sum(timeouts), 0))::float8 as slow,
                count(distinct at) filter (where h.slow > 0 or timeouts > 0)::float8 as "slowRows"
           from part,
                lateral (select sum((failures ->> class)::int) as timeouts from unnest($8::text[]) as class
                          where failures is not null) as t,
                lateral (select sum(count) as answers, sum(count) filter (where bucket > w.bucket) as slow
                           from (select * from unnest(buckets, counts) union all
                                 select first + i, get_byte(bytes, i) from generate_series(0, length(bytes) - 1) as i) as c (bucket, count)
                          where down > 0 or failures is not null
                             or coalesce(buckets[cardinality(buckets)], first + length(bytes) - 1) > w.bucket) as h) as totals
      order by n`,
    [...listParameters(stretches), level, stretches.map(({ bucket }) => bucket ?? null), TIMEOUTS],
  );
  return rows;
}

/** The number of rounds in each day that starts in the range, by its start; null while its rollup is due. */
export async function selectRoundsByDay(
  db: Queryable,
  monitor: string,
  firstMs: number,
  lastMs: number,
): Promise<Map<number, number | null>> {
  const { rows } = await db.query<{ at: Date; rounds: number | null }>(
    `select at, rounds
       from (select 1 as precedence, monitor, at, up + degraded + partial + down + unknown as rounds from verdict_day
             union all select 2, monitor, at, null from rollup_due where level = 'day'
             union all select 3, monitor, at, rounds from kept_day) as days
      where monitor = $1 and at >= $2 and at <= $3 order by precedence`,
    [monitor, new Date(firstMs), new Date(lastMs)],
  );
  return new Map(rows.map(({ at, rounds }) => [at.getTime(), rounds]));
}
