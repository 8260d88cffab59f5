/** Signed uptime reports, and their inputs. */
import type { Envelope, Uuid7, Verdict } from '@trustmonitor/protocol';
import type { Span, VerdictSpan } from '@trustmonitor/evidence';
import { selectPackedRounds } from '../../store/blocks/blocks-table.ts';
import type { Queryable } from '../../store/database.ts';
import { endedAfter, standsUntil } from '../../store/verdict-time.ts';
import { epochMs } from '../../store/sql-time.ts';

export interface StoredReport {
  /** SHA-256 of the report's payload, in hex. */
  readonly digest: string;
  readonly monitor: string;
  readonly period: Span;
  readonly envelope: Envelope;
}

export async function insertReport(tx: Queryable, report: StoredReport): Promise<void> {
  const { digest, monitor, period, envelope } = report;
  await tx.query(
    `insert into report (digest, monitor, starts_at, ends_at, envelope)
     values (decode($1, 'hex'), $2, $3, $4, $5)`,
    [digest, monitor, new Date(period.fromMs), new Date(period.toMs), envelope],
  );
}

export async function selectReport(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<StoredReport | null> {
  const { rows } = await db.query<{ digest: string; envelope: Envelope }>(
    `select encode(digest, 'hex') as digest, envelope from report
      where monitor = $1 and starts_at = $2 and ends_at = $3`,
    [monitor, new Date(period.fromMs), new Date(period.toMs)],
  );
  return rows[0] === undefined ? null : { ...rows[0], monitor, period };
}

/** Incidents that were open at any time of the period, oldest first. */
export async function selectIncidentsWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
  limit: number,
): Promise<Uuid7[]> {
  const { rows } = await db.query<{ id: Uuid7 }>(
    `select id from incident
      where monitor = $1 and opened_at < $3 and (resolved_at is null or resolved_at > $2)
      order by opened_at limit $4`,
    [monitor, new Date(fromMs), new Date(toMs), limit],
  );
  return rows.map(({ id }) => id);
}

/** The rounds of monitor $1: table rows, and packed rounds passed as $4 to $7. */
const ROUNDS = `
  select id, revision, verdict, closed_at from round where monitor = $1
  union all
  select * from unnest($4::uuid[], $5::int[], $6::text[], $7::timestamptz[])`;

const TWO_DAYS_MS = 2 * 86_400_000;

async function packedWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<[Uuid7[], number[], Verdict[], Date[]]> {
  const range = { fromMs: fromMs - TWO_DAYS_MS, beforeMs: toMs + TWO_DAYS_MS };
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

/** The number of rounds that closed in the period, and their revisions. */
export async function selectRoundsWithin(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<{ count: number; revisions: number[] }> {
  const { fromMs, toMs } = period;
  const { rows } = await db.query<{ revision: number; count: string }>(
    `select revision, count(*) from (${ROUNDS}) as r
      where closed_at >= $2 and closed_at < $3
        and id >= uuid7_floor($2::timestamptz - interval '2 days')
        and id < uuid7_floor($3::timestamptz)
      group by revision order by revision`,
    [monitor, new Date(fromMs), new Date(toMs), ...(await packedWithin(db, monitor, period))],
  );
  return {
    count: rows.reduce((sum, { count }) => sum + Number(count), 0),
    revisions: rows.map(({ revision }) => revision),
  };
}

/** A report's summary of a period's rounds. Adjacent periods can be added. */
export interface MeasuredRounds {
  readonly count: number;
  readonly revisions: readonly number[];
  readonly spans: readonly VerdictSpan[];
}

export async function measureRounds(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<MeasuredRounds> {
  const rounds = await selectRoundsWithin(db, monitor, period);
  return { ...rounds, spans: await selectVerdictSpans(db, monitor, period) };
}

export interface ReportedMonitor {
  /** The latest revision, even if the monitor is deleted. */
  readonly revision: number;
  readonly createdAtMs: number;
}

export async function selectReportedMonitor(
  db: Queryable,
  id: string,
): Promise<ReportedMonitor | null> {
  const { rows } = await db.query<ReportedMonitor>(
    `select revision, ${epochMs('created_at')} as "createdAtMs" from monitor where id = $1`,
    [id],
  );
  return rows[0] ?? null;
}
