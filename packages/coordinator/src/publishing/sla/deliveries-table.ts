/** The emails of monthly reports: one for each recipient, retried until a server takes it. */
import type { ReportPresentation, SlaResource } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Outcome } from '../../recipients/channels/mail/queue.ts';
import type { Part } from '../../platform/store/tenures/index.ts';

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
  readonly dueAt: Date;
  readonly presentation: ReportPresentation;
  readonly attempts: number;
}

const CHANNEL = `coalesce(spec, definition) #>> '{email,channel}'`;
const IS_DUE = `sent_at is null and due_at <= $1 and coalesce(spec, definition) #> '{email,to}' ? recipient`;

/** The channels through which emails are due. */
export async function selectDueChannels(db: Queryable, nowMs: number): Promise<string[]> {
  const { rows } = await db.query<{ channel: string }>(
    `select distinct ${CHANNEL} as channel from sla_delivery join sla using (monitor) where ${IS_DUE}`,
    [new Date(nowMs)],
  );
  return rows.map(({ channel }) => channel);
}

/** The email to a current recipient that has been due longest. */
export async function selectNextDelivery(
  db: Queryable,
  channel: string,
  nowMs: number,
): Promise<ReportDelivery | null> {
  const { rows } = await db.query<ReportDelivery>(
    `select monitor as key, spec ->> 'name' as name, coalesce(d.monitors, array[monitor]) as monitors,
            d.parts, d.chosen_at as "chosenAt", d.starts_at as "from", d.ends_at as "to", recipient,
            coalesce(spec, presentation) as presentation, d.attempts, due_at as "dueAt"
       from sla_delivery d join sla using (monitor)
      where ${IS_DUE} and ${CHANNEL} = $2 order by due_at, recipient limit 1`,
    [new Date(nowMs), channel],
  );
  return rows[0] ?? null;
}

/** Claims it for longer than sending takes. False if it is not due any more. */
export async function claimDelivery(
  db: Queryable,
  { key, from, recipient }: ReportDelivery,
  nowMs: number,
): Promise<boolean> {
  const { rowCount } = await db.query(
    `update sla_delivery d set due_at = $1::timestamptz + interval '1 hour' from sla
      where sla.monitor = d.monitor and ${IS_DUE} and (d.monitor, d.starts_at, recipient) = ($2, $3, $4)`,
    [new Date(nowMs), key, from, recipient],
  );
  return rowCount === 1;
}

export async function recordDelivery(
  db: Queryable,
  { key, from, recipient, dueAt }: ReportDelivery,
  outcome: Outcome,
  nowMs: number,
): Promise<void> {
  await db.query(
    `update sla_delivery set error = $4, sent_at = $5, due_at = $6, attempts = attempts + $7
      where monitor = $1 and starts_at = $2 and recipient = $3`,
    [
      key,
      from,
      recipient,
      outcome.state === 'sent' ? null : outcome.error,
      outcome.state === 'sent' ? new Date(nowMs) : null,
      'retryInSeconds' in outcome ? new Date(nowMs + 1_000 * outcome.retryInSeconds) : dueAt,
      outcome.state === 'held' ? 0 : 1,
    ],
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
