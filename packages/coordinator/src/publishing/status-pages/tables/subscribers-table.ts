/** The subscribers of status pages. */
import type { PageSubscriber } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { PENDING_FOR, releaseRequest } from '../../../platform/store/subscription-requests.ts';

/** Anyone can enter any address, so confirmations are limited per address. */
const ASK_AGAIN = '1 hour';
const NO_FAILURE = 'failures = 0, retry_at = null, last_error = null, failing_since = null';

/** The secret for the confirmation to send; null if none is due. */
export async function requestSubscription(
  tx: Queryable,
  page: string,
  { kind, address, sealedUrl }: Destination,
  secret: string,
): Promise<string | null> {
  await tx.query(
    `delete from status_page_subscriber
      where confirmed_at is null and asked_at < $settled - interval '${PENDING_FOR}'`,
  );
  const { rows } = await tx.query<{ secret: string }>(
    `insert into status_page_subscriber as s (secret, page, address, kind, sealed_url)
     values ($3, $1, $2, $4, $5)
     on conflict (page, address) do update set asked_at = $now
      where (s.confirmed_at is null or s.suspended_at is not null)
        and s.asked_at < $now - interval '${ASK_AGAIN}'
     returning secret`,
    [page, address, secret, kind, sealedUrl],
  );
  return rows[0]?.secret ?? null;
}

/** Null for an unknown secret. */
export async function selectSubscription(db: Queryable, page: string, secret: string) {
  const { rows } = await db.query<{ chosen: string[] | null; isActive: boolean }>(
    `select components as chosen, confirmed_at is not null and suspended_at is null as "isActive"
       from status_page_subscriber where page = $1 and secret = $2`,
    [page, secret],
  );
  return rows[0] ?? null;
}

/** Also ends a suspension. `components` is null for all. */
export async function confirmSubscription(
  db: Queryable,
  page: string,
  secret: string,
  components: readonly string[] | null,
): Promise<void> {
  await db.query(
    `update status_page_subscriber
        set confirmed_at = coalesce(confirmed_at, $now),
            sent_until = case when confirmed_at is null or suspended_at is not null then $now
                              else sent_until end,
            components = $3, suspended_at = null, ${NO_FAILURE}
      where page = $1 and secret = $2`,
    [page, secret, components],
  );
  await releaseRequest(db, secret);
}

export async function deleteSubscription(
  db: Queryable,
  page: string,
  secret: string,
): Promise<void> {
  await db.query('delete from status_page_subscriber where page = $1 and secret = $2', [
    page,
    secret,
  ]);
}

export interface Subscriber extends Destination {
  /** In a row. */
  readonly failures: number;
  readonly secret: string;
  readonly page: string;
  readonly sentUntil: Date;
  /** Null for all. */
  readonly components: readonly string[] | null;
  /** If not, its confirmation could not be mailed yet. */
  readonly isConfirmed: boolean;
}

/** Subscribers that may be sent to now, by page. */
export async function selectSubscribers(db: Queryable): Promise<Subscriber[]> {
  const { rows } = await db.query<Subscriber>(
    `select secret, page, kind, address, sealed_url as "sealedUrl", sent_until as "sentUntil",
            components, confirmed_at is not null as "isConfirmed", failures
       from status_page_subscriber
      where (confirmed_at is not null
             or kind = 'email' and failures > 0 and asked_at > $now - interval '${PENDING_FOR}')
        and suspended_at is null and (retry_at is null or retry_at <= $now)
      order by page, failures, id`,
  );
  return rows;
}

export async function markSent(db: Queryable, secret: string, until: Date): Promise<void> {
  await db.query(
    `update status_page_subscriber set sent_until = $2, ${NO_FAILURE} where secret = $1`,
    [secret, until],
  );
}

/** Moves the cursors of subscribers for whom nothing was due. */
export async function markIdle(
  db: Queryable,
  secrets: readonly string[],
  until: Date,
): Promise<void> {
  await db.query(
    'update status_page_subscriber set sent_until = $2 where secret = any($1) and sent_until < $2',
    [secrets, until],
  );
}

export async function skipUnsent(tx: Queryable, page: string): Promise<void> {
  await tx.query('update status_page_subscriber set sent_until = $now where page = $1', [page]);
}

/** Postpones the next attempt, by up to an hour. */
export async function markFailed(
  db: Queryable,
  secret: string,
  {
    error,
    isOurs,
    retryInSeconds,
  }: { readonly error: string; readonly isOurs: boolean; readonly retryInSeconds: number },
): Promise<void> {
  await db.query(
    `update status_page_subscriber
        set failures = failures + 1, retry_at = $now + make_interval(secs => $4),
            last_error = $2, failing_since = case when $3 then coalesce(failing_since, $now) end
      where secret = $1`,
    [secret, error, isOurs, retryInSeconds],
  );
}

/** Returns the subscriber's id; null if it is gone or was suspended before. */
export async function markSuspended(
  tx: Queryable,
  secret: string,
  error: string,
): Promise<string | null> {
  const { rows } = await tx.query<{ id: string }>(
    `update status_page_subscriber set suspended_at = $now, last_error = $2
      where secret = $1 and suspended_at is null returning id`,
    [secret, error],
  );
  return rows[0]?.id ?? null;
}

/** For operators, in order of id. */
export async function selectSubscriberList(
  db: Queryable,
  page: string,
  after: string | null,
  limit: number,
): Promise<PageSubscriber[]> {
  type Row = Omit<PageSubscriber, 'confirmedAt' | 'suspendedAt'> &
    Record<'confirmedAt' | 'suspendedAt', Date | null>;
  const { rows } = await db.query<Row>(
    `select id, kind, split_part(address, ' ', 1) as address, components, confirmed_at as "confirmedAt",
            suspended_at as "suspendedAt", last_error as "lastError"
       from status_page_subscriber
      where page = $1 and ($2::uuid is null or id > $2) order by id limit $3`,
    [page, after, limit],
  );
  return rows.map((row) => ({
    ...row,
    confirmedAt: row.confirmedAt?.toISOString() ?? null,
    suspendedAt: row.suspendedAt?.toISOString() ?? null,
  }));
}

/** False if there was none. */
export async function deleteSubscriber(tx: Queryable, page: string, id: string): Promise<boolean> {
  const { rowCount } = await tx.query(
    'delete from status_page_subscriber where page = $1 and id = $2',
    [page, id],
  );
  return rowCount === 1;
}

export async function deleteAllSubscribers(tx: Queryable, page: string): Promise<void> {
  await tx.query('delete from status_page_subscriber where page = $1', [page]);
}

export interface Destination {
  readonly kind: SubscriberKind;
  /** An email address, or a webhook's host, a space and a digest of its URL. */
  readonly address: string;
  readonly sealedUrl: string | null;
}

export type SubscriberKind = PageSubscriber['kind'];
