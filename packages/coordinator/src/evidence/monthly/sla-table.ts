/** SLAs, and the days of their running months. */
import type { Span } from '@trustmonitor/evidence';
import type { Sla } from '@trustmonitor/protocol';
import type { Queryable } from '../../store/database.ts';
import type { MeasuredRounds } from '../uptime/reports-table.ts';
import { restOfMonth } from '../uptime/period.ts';

export interface StoredSla {
  readonly monitor: string;
  /** The monitor's latest revision. */
  readonly revision: number;
  readonly definition: Sla;
  /** The period of the next report. */
  readonly next: Span;
  readonly savedUntilMs: number;
  readonly error: string | null;
}

type Row = Omit<StoredSla, 'next' | 'savedUntilMs'> & { next_from: Date; saved_until: Date };

const SELECT = `select monitor, m.revision, definition, next_from, saved_until, error
                  from sla join monitor m on m.id = sla.monitor`;

const toSla = ({ next_from, saved_until, ...row }: Row): StoredSla => ({
  ...row,
  next: restOfMonth(next_from.getTime()),
  savedUntilMs: saved_until.getTime(),
});

export async function selectSla(db: Queryable, monitor: string): Promise<StoredSla | null> {
  const { rows } = await db.query<Row>(`${SELECT} where monitor = $1`, [monitor]);
  return rows.map(toSla)[0] ?? null;
}

/** A deleted monitor still gets the report of its last month. */
export async function selectRunningSlas(db: Queryable): Promise<StoredSla[]> {
  const { rows } = await db.query<Row>(
    `${SELECT} where m.deleted_at is null or m.deleted_at > next_from order by monitor`,
  );
  return rows.map(toSla);
}

/** `fromMs` is the start of a new SLA's first report. */
export async function upsertSla(
  tx: Queryable,
  monitor: string,
  definition: Sla,
  fromMs: number,
): Promise<void> {
  await tx.query(
    `insert into sla (monitor, definition, next_from, saved_until) values ($1, $2, $3, $3)
     on conflict (monitor) do update set definition = excluded.definition`,
    [monitor, definition, new Date(fromMs)],
  );
}

export async function deleteSla(tx: Queryable, monitor: string): Promise<void> {
  await tx.query('delete from sla where monitor = $1', [monitor]);
}

export async function updateSlaError(db: Queryable, monitor: string, error: string): Promise<void> {
  await db.query('update sla set error = $2 where monitor = $1', [monitor, error]);
}

/** Does nothing unless it is the next day to be saved. */
export async function insertDay(
  db: Queryable,
  monitor: string,
  day: Span,
  measured: MeasuredRounds,
): Promise<void> {
  await db.query(
    `with moved as (
       update sla set saved_until = $3, error = null
        where monitor = $1 and saved_until = $2 returning monitor)
     insert into sla_day (monitor, starts_at, measured) select monitor, $2, $4 from moved`,
    [monitor, new Date(day.fromMs), new Date(day.toMs), measured],
  );
}

export async function selectDays(
  db: Queryable,
  monitor: string,
  { fromMs, toMs }: Span,
): Promise<MeasuredRounds[]> {
  const { rows } = await db.query<{ measured: MeasuredRounds }>(
    `select measured from sla_day
      where monitor = $1 and starts_at >= $2 and starts_at < $3 order by starts_at`,
    [monitor, new Date(fromMs), new Date(toMs)],
  );
  return rows.map(({ measured }) => measured);
}

/** Advances to the next month and queues this month's emails. Idempotent. */
export async function closeMonth(
  db: Queryable,
  { monitor, next }: StoredSla,
  sendAtMs: number,
): Promise<void> {
  await db.query(
    `with moved as (
       update sla set next_from = $3, error = null
        where monitor = $1 and next_from = $2 returning definition),
     dropped as (delete from sla_day where monitor = $1 and starts_at < $3)
     insert into sla_delivery (monitor, starts_at, ends_at, recipient, due_at)
     select $1, $2, $3, jsonb_array_elements_text(definition #> '{email,to}'), $4 from moved`,
    [monitor, new Date(next.fromMs), new Date(next.toMs), new Date(sendAtMs)],
  );
}
