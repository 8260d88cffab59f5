/** Recipients of the weekly digest, and the rows that it is made of. */
import type { Uuid7, WeeklyDigest, WeeklyDigestInput } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { Outcome } from '../../recipients/channels/mail/queue.ts';

interface Recipient {
  readonly address: string;
  readonly channel: string;
}

export async function selectDigest(db: Queryable): Promise<WeeklyDigest> {
  const { rows } = await db.query<Recipient & { sent_at: Date | null; last_error: string | null }>(
    'select address, channel, sent_at, last_error from digest_recipient order by address',
  );
  const [first] = rows;
  return {
    spec:
      first === undefined
        ? null
        : { channel: first.channel, to: rows.map(({ address }) => address) },
    deliveries: rows.map((row) => ({
      to: row.address,
      lastSentAt: row.sent_at?.toISOString() ?? null,
      lastError: row.last_error,
    })),
  };
}

/** Existing recipients keep their delivery state. Null turns the digest off. */
export async function replaceRecipients(
  tx: Queryable,
  spec: WeeklyDigestInput | null,
): Promise<void> {
  await tx.query('lock table digest_recipient in share row exclusive mode');
  await tx.query(
    `with gone as (delete from digest_recipient where address <> all($1::text[]))
     insert into digest_recipient (address, channel) select distinct unnest($1::text[]), $2::text
     on conflict (address) do update set channel = excluded.channel, retry_at = null`,
    [spec?.to ?? [], spec?.channel ?? null],
  );
}

const IS_DUE = '(sent_until is null or sent_until < $1) and (retry_at is null or retry_at <= $2)';

/** One who has not received the week ending at `until`. */
export async function selectNextRecipient(db: Queryable, until: Date, now: Date) {
  const { rows } = await db.query<Recipient & { failures: number }>(
    `select address, channel, failures from digest_recipient where ${IS_DUE} order by address limit 1`,
    [until, now],
  );
  return rows[0] ?? null;
}

/** Claims the recipient for an hour. False if the digest is not due any more. */
export async function claimRecipient(
  db: Queryable,
  address: string,
  until: Date,
  now: Date,
): Promise<boolean> {
  const { rowCount } = await db.query(
    `update digest_recipient set retry_at = $2::timestamptz + interval '1 hour' where ${IS_DUE} and address = $3`,
    [until, now, address],
  );
  return rowCount === 1;
}

export async function recordDigest(
  db: Queryable,
  address: string,
  until: Date,
  outcome: Outcome,
  nowMs: number,
): Promise<void> {
  if (outcome.state === 'sent') {
    await db.query(
      `update digest_recipient set sent_until = $2, sent_at = $now, retry_at = null, last_error = null, failures = 0
        where address = $1`,
      [address, until],
    );
    return;
  }
  const retryAt =
    outcome.state === 'held' ? null : new Date(nowMs + 1_000 * outcome.retryInSeconds);
  await db.query(
    `update digest_recipient set last_error = $2, retry_at = $3, failures = failures + ($3::timestamptz is not null)::int
      where address = $1`,
    [address, outcome.error, retryAt],
  );
}

export interface DigestMonitor {
  readonly id: string;
  readonly name: string;
  /** Those that were open at any time in the week. */
  readonly incidents: readonly Uuid7[];
}

/** Includes monitors that were deleted since the week began. */
export async function selectDigestMonitors(
  db: Queryable,
  from: Date,
  until: Date,
): Promise<DigestMonitor[]> {
  const { rows } = await db.query<DigestMonitor>(
    `select m.id, r.definition ->> 'name' as name, coalesce(i.ids, '{}') as incidents
       from monitor m
       join monitor_revision r on r.monitor = m.id and r.revision = m.revision
       left join (select monitor, array_agg(id::text) as ids from incident
                   where opened_at < $2 and (resolved_at is null or resolved_at > $1) group by monitor) i
         on i.monitor = m.id
      where m.deleted_at is null or m.deleted_at > $1
      order by name, m.id`,
    [from, until],
  );
  return rows;
}
