/** The emails of monthly reports: one for each recipient, retried until a server takes it. */
import type { ReportPresentation, SlaResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { backOffSeconds } from '../../alerting/channels/delivery-backoff.ts';
import type { Part } from '../../platform/store/tenures/index.ts';
import { hasRows } from '../../platform/store/has-rows.ts';

export interface ReportDelivery {
  /** Of its SLA. */
  readonly key: string;
  /** The SLA's name. Null for that of one monitor. */
  readonly name: string | null;
  readonly monitors: readonly string[];
  /** Null if an earlier release queued it. */
  readonly parts: readonly Part[] | null;
  /** When they were chosen. */
  readonly chosenAt: Date;
  readonly from: Date;
  readonly to: Date;
  readonly recipient: string;
  readonly channel: string;
  readonly presentation: ReportPresentation;
  readonly attempts: number;
}

/** Claims the next due email to a current recipient, for longer than sending takes. */
export async function claimDelivery(db: Queryable, nowMs: number): Promise<ReportDelivery | null> {
  const { rows } = await db.query<ReportDelivery>(
    `with next as materialized (
       select monitor, starts_at, recipient, coalesce(spec, definition) #>> '{email,channel}' as channel,
              coalesce(spec, presentation) as presentation, spec ->> 'name' as name
         from sla_delivery d join sla using (monitor)
        where sent_at is null and due_at <= $1 and coalesce(spec, definition) #> '{email,to}' ? recipient
        order by due_at, recipient limit 1 for update of d skip locked)
     update sla_delivery d
        set attempts = attempts + 1, due_at = $1 + interval '1 hour'
       from next n where (d.monitor, d.starts_at, d.recipient) = (n.monitor, n.starts_at, n.recipient)
     returning d.monitor as key, n.name, coalesce(d.monitors, array[d.monitor]) as monitors,
               d.parts, d.chosen_at as "chosenAt", d.starts_at as "from", d.ends_at as "to", d.recipient, n.channel,
               n.presentation, d.attempts`,
    [new Date(nowMs)],
  );
  return rows[0] ?? null;
}

/** A null error means success. */
export async function updateDelivery(
  db: Queryable,
  { key, from, recipient, attempts }: ReportDelivery,
  error: string | null,
  nowMs: number,
): Promise<void> {
  const retryAt = new Date(nowMs + 1_000 * backOffSeconds(attempts, 'slowly'));
  await db.query(
    `update sla_delivery set error = $4, sent_at = $5, due_at = $6
      where monitor = $1 and starts_at = $2 and recipient = $3`,
    [key, from, recipient, error, error === null ? new Date(nowMs) : null, retryAt],
  );
}

/** The start of the oldest month whose email has not been sent. */
export async function selectFirstUnsentMs(db: Queryable, key: string): Promise<number | null> {
  const { rows } = await db.query<{ at: Date | null }>(
    'select min(starts_at) as at from sla_delivery where monitor = $1 and sent_at is null',
    [key],
  );
  return rows[0]?.at?.getTime() ?? null;
}

type Row = Pick<ReportDelivery, 'from' | 'to' | 'recipient'> & {
  sentAt: Date | null;
  error: string | null;
};

export async function selectReportDeliveries(
  db: Queryable,
  key: string,
  limit: number,
): Promise<SlaResource['deliveries']> {
  const { rows } = await db.query<Row>(
    `select starts_at as "from", ends_at as "to", recipient, sent_at as "sentAt", error from sla_delivery
      where monitor = $1 order by starts_at desc, recipient limit $2`,
    [key, limit],
  );
  return rows.map(({ from, to, recipient, sentAt, error }) => ({
    from: from.toISOString(),
    to: to.toISOString(),
    recipient,
    sentAt: sentAt?.toISOString() ?? null,
    error,
  }));
}

export const hasUnsentDeliveries = (db: Queryable): Promise<boolean> =>
  hasRows(db, 'select from sla_delivery where sent_at is null');
