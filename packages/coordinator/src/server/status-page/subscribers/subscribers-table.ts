/** The subscribers of status pages. */
import type { PageSubscriber } from '@trustmonitor/protocol';
import type { Queryable } from '../../../store/database.ts';
import type { Destination } from './destination.ts';

/** Anyone can enter any address, so confirmations are limited per address and per page. */
const ASK_AGAIN = '1 hour';
const MAX_PENDING = 500;
const PENDING_FOR = '2 days';
/** About 20 hours of retries. */
const MAX_FAILURES = 48;

/** The secret for the confirmation to send; null if none is due. */
export async function requestSubscription(
  tx: Queryable,
  page: string,
  { kind, address, sealedUrl }: Destination,
  secret: string,
): Promise<string | null> {
  await tx.query(
    `delete from status_page_subscriber
      where confirmed_at is null and asked_at < now() - interval '${PENDING_FOR}'`,
  );
  const { rows } = await tx.query<{ secret: string }>(
    `insert into status_page_subscriber as s (secret, page, address, kind, sealed_url)
     select $3, $1, $2, $4, $5
      where (select count(*) from status_page_subscriber
              where page = $1 and confirmed_at is null) < ${MAX_PENDING}
     on conflict (page, address) do update set asked_at = now()
      where s.confirmed_at is null and s.asked_at < now() - interval '${ASK_AGAIN}'
     returning secret`,
    [page, address, secret, kind, sealedUrl],
  );
  return rows[0]?.secret ?? null;
}

/** False for an unknown secret. */
export async function confirmSubscription(
  db: Queryable,
  page: string,
  secret: string,
): Promise<boolean> {
  const { rowCount } = await db.query(
    `update status_page_subscriber
        set confirmed_at = coalesce(confirmed_at, now()),
            sent_until = case when confirmed_at is null then now() else sent_until end
      where page = $1 and secret = $2`,
    [page, secret],
  );
  return rowCount === 1;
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
  readonly secret: string;
  readonly page: string;
  readonly sentUntil: Date;
}

/** Confirmed subscribers that are not in backoff, by page. */
export async function selectSubscribers(db: Queryable): Promise<Subscriber[]> {
  const { rows } = await db.query<Subscriber>(
    `select secret, page, kind, address, sealed_url as "sealedUrl", sent_until as "sentUntil"
       from status_page_subscriber
      where confirmed_at is not null and (retry_at is null or retry_at <= now())
      order by page, failures, id`,
  );
  return rows;
}

export async function markSent(db: Queryable, secret: string, until: Date): Promise<void> {
  await db.query(
    `update status_page_subscriber set sent_until = $2, failures = 0, retry_at = null
      where secret = $1`,
    [secret, until],
  );
}

/** A subscriber who is unreachable for days is removed. */
export async function markUnreachable(db: Queryable, secret: string): Promise<void> {
  await db.query(
    `update status_page_subscriber
        set failures = failures + 1, retry_at = now() + least(failures + 1, 60) * interval '1 minute'
      where secret = $1`,
    [secret],
  );
  await db.query(
    `delete from status_page_subscriber where secret = $1 and failures > ${MAX_FAILURES}`,
    [secret],
  );
}

/** For operators, in order of id. */
export async function selectSubscriberList(
  db: Queryable,
  page: string,
  after: string | null,
  limit: number,
): Promise<PageSubscriber[]> {
  const { rows } = await db.query<Omit<PageSubscriber, 'confirmedAt'> & { at: Date | null }>(
    `select id, kind, split_part(address, ' ', 1) as address, confirmed_at as at from status_page_subscriber
      where page = $1 and ($2::uuid is null or id > $2) order by id limit $3`,
    [page, after, limit],
  );
  return rows.map(({ at, ...row }) => ({ ...row, confirmedAt: at?.toISOString() ?? null }));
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
