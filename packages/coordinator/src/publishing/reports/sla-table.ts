/**
 * SLAs. `next_from` is a time on the clocks of the SLA's zone, so that it names the same month to a release without zones.
 * `saved_until` and `sla_day` serve only earlier releases, which keep an SLA's days there.
 */
import type { Span } from '@trustmonitor/evidence';
import type { Sla } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { restOfMonth, startOfMonth } from './period.ts';

export interface StoredSla {
  readonly monitor: string;
  readonly definition: Sla;
  /** The period of the next report. */
  readonly next: Span;
  /** Its start as it is stored. */
  readonly nextFromMs: number;
  readonly error: string | null;
}

type Row = Omit<StoredSla, 'next' | 'nextFromMs'> & { next_from: Date };

const SELECT = `select monitor, next_from, error, definition || presentation ||
                       case when keeps_results then '{"keepResults": true}' else '{}' end::jsonb as definition
                  from sla join monitor m on m.id = sla.monitor`;

const toSla = ({ next_from, ...row }: Row): StoredSla => ({
  ...row,
  next: restOfMonth(next_from.getTime(), row.definition.timezone),
  nextFromMs: next_from.getTime(),
});

export async function selectSla(db: Queryable, monitor: string): Promise<StoredSla | null> {
  const { rows } = await db.query<Row>(`${SELECT} where monitor = $1`, [monitor]);
  return rows.map(toSla)[0] ?? null;
}

/** A deleted monitor still gets the report of its last month. */
export async function selectRunningSlas(db: Queryable): Promise<StoredSla[]> {
  const { rows } = await db.query<Row>(
    `${SELECT} where m.deleted_at is null or m.deleted_at > next_from order by monitor`,
    [],
    { isCacheable: true },
  );
  return rows.map(toSla);
}

/** `fromMs` is the start of a new SLA's first report. */
export async function upsertSla(
  tx: Queryable,
  monitor: string,
  { timezone, statusPage, keepResults = false, ...definition }: Sla,
  fromMs: number,
): Promise<void> {
  await tx.query(
    `insert into sla (monitor, definition, next_from, saved_until, presentation, keeps_results)
     values ($1, $2, $3, $3, $4, $5)
     on conflict (monitor) do update
       set definition = excluded.definition, presentation = excluded.presentation, keeps_results = excluded.keeps_results`,
    [monitor, definition, new Date(fromMs), { timezone, statusPage }, keepResults],
  );
}

export async function deleteSla(tx: Queryable, monitor: string): Promise<void> {
  await tx.query('delete from sla where monitor = $1', [monitor]);
}

export async function updateSlaError(db: Queryable, monitor: string, error: string): Promise<void> {
  await db.query('update sla set error = $2 where monitor = $1', [monitor, error]);
}

/** Advances to the next month and queues this month's emails. Idempotent. */
export async function closeMonth(
  db: Queryable,
  { monitor, next, nextFromMs }: StoredSla,
  sendAtMs: number,
): Promise<void> {
  await db.query(
    `with moved as (
       update sla set next_from = $3, saved_until = greatest(saved_until, $3), error = null
        where monitor = $1 and next_from = $2 returning definition),
     dropped as (delete from sla_day where monitor = $1 and starts_at < $3)
     insert into sla_delivery (monitor, starts_at, ends_at, recipient, due_at)
     select $1, $5, $6, jsonb_array_elements_text(definition #> '{email,to}'), $4 from moved`,
    [
      monitor,
      ...[nextFromMs, startOfMonth(nextFromMs, 1), sendAtMs, next.fromMs, next.toMs].map(
        (ms) => new Date(ms),
      ),
    ],
  );
}
