/** What a monitor's rounds said, and when. */
import { UPTIME_POLICY, type Span, type VerdictSpan } from '@trustmonitor/evidence';
import { HOUR_MS, type Uuid7, type Verdict } from '@trustmonitor/protocol';
import { selectPackedRounds } from '../../platform/store/blocks/blocks-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';
import { endedAfter, standsUntil } from '../../platform/store/verdict-time.ts';

/** The rounds of monitor $1: table rows, and packed rounds passed as $4 to $7. */
const ROUNDS = `
  select id, revision, verdict, closed_at from round where monitor = $1
  union all
  select * from unnest($4::uuid[], $5::int[], $6::text[], $7::timestamptz[])`;

/** The period's packed rounds, and earlier ones that may close or still stand in it. */
async function packedWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<[Uuid7[], number[], Verdict[], Date[]]> {
  const { rows } = await db.query<{ intervalMs: number | null }>(
    `select max((definition ->> 'intervalMs')::int) as "intervalMs" from monitor_revision
      where monitor = $1`,
    [monitor],
  );
  const reachMs = Math.max(UPTIME_POLICY.holdIntervals * (rows[0]?.intervalMs ?? 0), HOUR_MS);
  const range = { fromMs: fromMs - reachMs, beforeMs: toMs };
  const rounds = await selectPackedRounds(db, monitor, range);
  return [
    rounds.map(({ id }) => id),
    rounds.map(({ revision }) => revision),
    rounds.map(({ verdict }) => verdict),
    rounds.map(({ closedAtMs }) => new Date(closedAtMs)),
  ];
}

/**
 * The verdicts' time spans within the period (`verdict-time.ts`). Adjacent equal verdicts are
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
                   then ${endedAfter('$1', 'near.revision')} end as ended_at
         from near join monitor_revision v on v.monitor = $1 and v.revision = near.revision),
     stood as (
       select verdict, starts_at,
              ${standsUntil('starts_at', 'next', 'interval_ms', 'ended_at')} as ends_at from ended),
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

/** The number of rounds that closed in the period. */
export async function selectRoundsWithin(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<number> {
  const { fromMs, toMs } = period;
  const { rows } = await db.query<{ count: number }>(
    `select count(*)::int from (${ROUNDS}) as r
      where closed_at >= $2 and closed_at < $3
        and id >= uuid7_floor($2::timestamptz - interval '2 days')
        and id < uuid7_floor($3::timestamptz)`,
    [monitor, new Date(fromMs), new Date(toMs), ...(await packedWithin(db, monitor, period))],
  );
  return rows[0]?.count ?? 0;
}

/** A report's summary of a period's rounds. Adjacent periods can be added. */
export interface MeasuredRounds {
  readonly count: number;
  readonly spans: readonly VerdictSpan[];
}

export async function measureRounds(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<MeasuredRounds> {
  const count = await selectRoundsWithin(db, monitor, period);
  return { count, spans: await selectVerdictSpans(db, monitor, period) };
}
