/** What a monitor's rounds said and when, for the time in which no timeline was written. */
import { UPTIME_POLICY, type Span, type VerdictSpan } from '@trustmonitor/evidence';
import { HOUR_MS } from '@trustmonitor/protocol';
import { selectRounds } from '../../platform/store/rounds/index.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

/** The verdicts' time spans within the period. Adjacent equal verdicts are merged, so even a long period has few rows. */
export async function selectVerdictSpans(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<VerdictSpan[]> {
  const { holdIntervals } = UPTIME_POLICY;
  // An earlier round may still stand in the period.
  const reachMs = Math.max(holdIntervals * (await selectLongestIntervalMs(db, monitor)), HOUR_MS);
  const rounds = await selectRounds(db, monitor, { fromMs: fromMs - reachMs, beforeMs: toMs });
  const { rows } = await db.query<VerdictSpan>(
    `with near as (
       select r.verdict, r.revision, uuid7_time(r.id) as starts_at,
              lead(uuid7_time(r.id)) over later as next, lead(r.revision) over later as next_revision
         from unnest($4::uuid[], $5::int[], $6::text[]) as r (id, revision, verdict)
       window later as (order by r.id)),
     ended as (
       select near.*, (v.definition->>'intervalMs')::bigint as interval_ms,
              case when next_revision is distinct from near.revision
                   then least((select min(created_at) from monitor_revision
                                where monitor = $1 and revision > near.revision and definition ->> 'enabled' = 'false'),
                              (select deleted_at from monitor where id = $1)) end as ended_at
         from near join monitor_revision v on v.monitor = $1 and v.revision = near.revision),
     stood as (
       select verdict, starts_at,
              least(next, starts_at + $7::int * interval_ms * interval '1 millisecond', ended_at) as ends_at from ended),
     within as (
       select verdict, greatest(starts_at, $2::timestamptz) as starts_at, least(ends_at, $3::timestamptz) as ends_at
         from stood where ends_at > $2 and starts_at < $3 and ends_at > starts_at),
     marked as (
       select *, case when verdict = lag(verdict) over w and starts_at = lag(ends_at) over w
                      then 0 else 1 end as is_new
         from within window w as (order by starts_at)),
     numbered as (select *, sum(is_new) over (order by starts_at) as island from marked)
     select verdict, ${epochMs('min(starts_at)')} as "fromMs", ${epochMs('max(ends_at)')} as "toMs"
       from numbered group by island, verdict order by island`,
    [
      monitor,
      new Date(fromMs),
      new Date(toMs),
      rounds.map(({ id }) => id),
      rounds.map(({ revision }) => revision),
      rounds.map(({ verdict }) => verdict),
      holdIntervals,
    ],
  );
  return rows;
}

export async function selectLongestIntervalMs(db: Queryable, monitor: string): Promise<number> {
  const { rows } = await db.query<{ intervalMs: number | null }>(
    `select max((definition ->> 'intervalMs')::int) as "intervalMs" from monitor_revision where monitor = $1`,
    [monitor],
  );
  return rows[0]?.intervalMs ?? 0;
}
