/** Signed uptime reports, and their inputs. */
import type { Envelope, Uuid7 } from '@trustmonitor/protocol';
import type { Span } from '@trustmonitor/evidence';
import type { Queryable } from '../../platform/store/database.ts';
import { epochMs } from '../../platform/store/sql-time.ts';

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

/** The latest end of the monitor's reports that begin with `period`, and end at most `withinMs` before it. */
export async function selectRecentEnd(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
  withinMs: number,
): Promise<number | null> {
  const { rows } = await db.query<{ toMs: number }>(
    `select ${epochMs('ends_at')} as "toMs" from report
      where monitor = $1 and starts_at = $2 and ends_at between $3 and $4
      order by ends_at desc limit 1`,
    [monitor, new Date(fromMs), new Date(toMs - withinMs), new Date(toMs)],
  );
  return rows[0]?.toMs ?? null;
}

export async function selectNewestReport(db: Queryable): Promise<StoredReport | null> {
  const { rows } = await db.query<Span & { monitor: string }>(
    `select monitor, ${epochMs('starts_at')} as "fromMs", ${epochMs('ends_at')} as "toMs"
       from report order by created_at desc limit 1`,
  );
  return rows[0] === undefined ? null : selectReport(db, rows[0].monitor, rows[0]);
}

export async function selectNewestSignedIncident(db: Queryable): Promise<Uuid7 | null> {
  const { rows } = await db.query<{ incident: Uuid7 }>(
    'select incident from record where incident is not null order by incident desc limit 1',
  );
  return rows[0]?.incident ?? null;
}

interface IncidentRecords {
  readonly id: Uuid7;
  readonly records: readonly Pick<StoredReport, 'digest' | 'envelope'>[];
}

/** Incidents that were open at any time of the period, oldest first, without those whose records are held or discarded. */
export async function selectIncidentsWithin(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
  limit: number,
): Promise<IncidentRecords[]> {
  const { rows } = await db.query<IncidentRecords>(
    `select id, (select coalesce(jsonb_agg(jsonb_build_object(
                          'digest', encode(digest, 'hex'), 'envelope', envelope) order by step_number), '[]')
                   from record where incident = i.id) as records
       from incident i
      where monitor = $1 and opened_at < $3 and (resolved_at is null or resolved_at > $2
             -- The amendment for a discarded ending is later than the ending.
             or exists (select from record where incident = i.id and step = 'amend' and recorded_at > $2))
        and exists (select from record where incident = i.id)
      order by opened_at limit $4`,
    [monitor, new Date(fromMs), new Date(toMs), limit],
  );
  return rows;
}

export interface ReportedMonitor {
  readonly monitor: string;
  readonly name: string;
  readonly createdAtMs: number;
  /** In a group's report: the time that it was in the group. */
  readonly period?: Span;
}

const MONITORS = `
  select m.id as monitor, r.definition ->> 'name' as name, ${epochMs('m.created_at')} as "createdAtMs"
    from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision`;

/** Deleted ones too. */
export async function selectReportedMonitors(
  db: Queryable,
  ids: readonly string[],
): Promise<ReportedMonitor[]> {
  const sql = `${MONITORS} where m.id = any($1::text[]) order by m.id`;
  return (await db.query<ReportedMonitor>(sql, [ids])).rows;
}
