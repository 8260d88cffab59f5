/** What a monitor's rounds said and when, for the time in which no timeline was written. */
import { UPTIME_POLICY, type Span, type VerdictSpan } from '@trustmonitor/evidence';
import { HOUR_MS, type Uuid7, type Verdict } from '@trustmonitor/protocol';
import { selectPackedRounds } from '../../platform/store/rounds.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

/** The rounds of monitor $1: table rows, and packed rounds passed as $4 to $6. */
const ROUNDS = `
  select id, revision, verdict from round where monitor = $1
  union all
  select * from unnest($4::uuid[], $5::int[], $6::text[])`;

/** The period's packed rounds, and earlier ones that may close or still stand in it. */
async function packedWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<[Uuid7[], number[], Verdict[]]> {
  const intervalMs = await selectLongestIntervalMs(db, monitor);
  const reachMs = Math.max(UPTIME_POLICY.holdIntervals * intervalMs, HOUR_MS);
  const range = { fromMs: fromMs - reachMs, beforeMs: toMs };
  const rounds = await selectPackedRounds(db, monitor, range);
  return [
    rounds.map(({ id }) => id),
    rounds.map(({ revision }) => revision),
    rounds.map(({ verdict }) => verdict),
  ];
}

/**
 * The verdicts' time spans within the period. Adjacent equal verdicts are
 * merged, so even a long period has few rows.
 *
 * Rounds are stored by their opening time, and a verdict lasts less than two days.
 */
export async function selectVerdictSpans(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<VerdictSpan[]> {
  const { fromMs, toMs } = period;
  const { rows } = await db.query<VerdictSpan>(
    `with near as (
       select r.verdict, r.revision, uuid7_time(r.id) as starts_at,
              lead(uuid7_time(r.id)) over later as next, lead(r.revision) over later as next_revision
         from (${ROUNDS}) as r
        where r.id >= uuid7_floor($2::timestamptz - interval '2 days')
          and r.id < uuid7_floor($3::timestamptz + interval '2 days')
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
              least(next, starts_at + ${UPTIME_POLICY.holdIntervals} * interval_ms * interval '1 millisecond', ended_at) as ends_at from ended),
     within as (
       select verdict, greatest(starts_at, $2) as starts_at, least(ends_at, $3) as ends_at
         from stood where ends_at > $2 and starts_at < $3 and ends_at > starts_at),
     marked as (
       select *, case when verdict = lag(verdict) over w and starts_at = lag(ends_at) over w
                      then 0 else 1 end as is_new
         from within window w as (order by starts_at)),
     numbered as (select *, sum(is_new) over (order by starts_at) as island from marked)
     select verdict, ${epochMs('min(starts_at)')} as "fromMs", ${epochMs('max(ends_at)')} as "toMs"
       from numbered group by island, verdict order by island`,
    [monitor, new Date(fromMs), new Date(toMs), ...(await packedWithin(db, monitor, period))],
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

/** No round that is still kept is older; null if there is none. */
export async function selectFirstRoundMs(db: Queryable, monitor: string): Promise<number | null> {
  const { rows } = await db.query<{ at: Date | null }>(
    `select least((select uuid7_time(id) from round where monitor = $1 order by id limit 1),
                  (select min(hour) from round_block where monitor = $1)) as at`,
    [monitor],
  );
  return rows[0]?.at?.getTime() ?? null;
}
