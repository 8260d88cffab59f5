/** The subscribers of status pages. */
import type { PageSubscriber } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { PENDING_FOR, releaseRequest } from '../../../platform/store/subscription-requests.ts';

/** Anyone can enter any address, so confirmations are limited per address. */
const ASK_AGAIN = '1 hour';
/** How long those whom an operator has added may take to confirm, from the mail that asks them. */
export const INVITED_FOR = '30 days';
/** SQL: no mail has been tried yet, such as while the page is a draft. */
export const IS_UNASKED = '(is_invitation_due and failures = 0)';
/** SQL: what stands for an address among those that have unsubscribed. */
const digestOf = (page: string, address: string): string =>
  `sha256(convert_to(${page} || ' ' || ${address}, 'UTF8'))`;
/** SQL: the address, as operators see it, contains the text. */
const hasText = (text: string): string => `strpos(split_part(address, ' ', 1), lower(${text})) > 0`;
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
      where confirmed_at is null and asked_at < $settled - interval '${PENDING_FOR}'
        and (added_by is null or not ${IS_UNASKED} and asked_at < $settled - interval '${INVITED_FOR}')`,
  );
  const { rows } = await tx.query<{ secret: string }>(
    `insert into status_page_subscriber as s (secret, page, address, kind, sealed_url)
     values ($3, $1, $2, $4, $5)
     on conflict (page, address) do update set asked_at = $now, is_invitation_due = false
      where (s.confirmed_at is null or s.suspended_at is not null)
        and (s.is_invitation_due or s.asked_at < $now - interval '${ASK_AGAIN}')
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

/** Also ends a suspension, and an earlier wish to get nothing. `components` is null for all. */
export async function confirmSubscription(
  db: Queryable,
  page: string,
  secret: string,
  components: readonly string[] | null,
): Promise<void> {
  await db.query(
    `with returned as (
       delete from status_page_opt_out o using status_page_subscriber s
        where s.page = $1 and s.secret = $2 and o.page = $1 and o.digest = ${digestOf('$1', 's.address')})
     update status_page_subscriber
        set confirmed_at = coalesce(confirmed_at, $now),
            sent_until = case when confirmed_at is null or suspended_at is not null then $now
                              else sent_until end,
            components = $3, suspended_at = null, is_invitation_due = false, ${NO_FAILURE}
      where page = $1 and secret = $2`,
    [page, secret, components],
  );
  await releaseRequest(db, secret);
}

/** Remembers the address, so that no operator adds it again. */
export async function deleteSubscription(
  db: Queryable,
  page: string,
  secret: string,
): Promise<void> {
  await db.query(
    `with gone as (delete from status_page_subscriber where page = $1 and secret = $2 returning kind, address)
     insert into status_page_opt_out select $1, ${digestOf('$1', 'address')} from gone where kind = 'email'
     on conflict do nothing`,
    [page, secret],
  );
}

export type NewSubscriber = Pick<Subscriber, 'secret' | 'address' | 'components'>;

/** What keeps an address from being added. */
export type Obstacle = 'unsubscribed' | 'subscribed' | 'pending' | 'suspended';

/**
 * Returns the obstacles by address; all others were added. The addresses must be distinct. With `isConfirmed`, one that
 * awaits its confirmation is confirmed.
 */
export async function insertSubscribers(
  tx: Queryable,
  page: string,
  subscribers: readonly NewSubscriber[],
  {
    author,
    isConfirmed,
    isDryRun = false,
  }: { author: string; isConfirmed: boolean; isDryRun?: boolean },
): Promise<Map<string, Obstacle>> {
  const { rows } = await tx.query<{ address: string; obstacle: Obstacle }>(
    `with given as materialized (
       select n.*, case when o.page is not null then 'unsubscribed'
                        when s.suspended_at is not null then 'suspended'
                        when s.confirmed_at is not null then 'subscribed'
                        when not $4 and s.asked_at > $now - case when s.added_by is null then interval '${PENDING_FOR}'
                                                                 else interval '${INVITED_FOR}' end then 'pending'
                   end as obstacle
         from jsonb_to_recordset($2::jsonb) as n (secret text, address text, components text[])
         left join status_page_opt_out o on o.page = $1 and o.digest = ${digestOf('$1', 'n.address')}
         left join status_page_subscriber s on s.page = $1 and s.address = n.address),
     added as (
       insert into status_page_subscriber as s (secret, page, address, components, added_by, confirmed_by,
                                                confirmed_at, asked_at, sent_until, is_invitation_due)
       select secret, $1, address, components, $3, case when $4 then $3 end,
              case when $4 then $now end, $now, $now, not $4
         from given where obstacle is null and not $5
       on conflict (page, address) do update
         set components = excluded.components, added_by = $3, confirmed_by = excluded.confirmed_by,
             confirmed_at = excluded.confirmed_at, asked_at = $now, sent_until = $now,
             is_invitation_due = not $4, ${NO_FAILURE}
         where s.confirmed_at is null)
     select address, obstacle from given where obstacle is not null`,
    [page, JSON.stringify(subscribers), author, isConfirmed, isDryRun],
  );
  return new Map(rows.map(({ address, obstacle }) => [address, obstacle]));
}

export interface Subscriber extends Destination {
  /** In a row. */
  readonly failures: number;
  readonly secret: string;
  readonly page: string;
  /** It has had all news up to then. */
  readonly sentUntil: Date;
  /** Null for all. */
  readonly components: readonly string[] | null;
}

export async function markSent(db: Queryable, secret: string, until: Date): Promise<void> {
  await db.query(
    `update status_page_subscriber
        set sent_until = $2, asked_at = case when is_invitation_due then $now else asked_at end,
            is_invitation_due = false, ${NO_FAILURE}
      where secret = $1`,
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

/** Postpones the next attempt. */
export async function markFailed(
  db: Queryable,
  secret: string,
  { error, retryInSeconds }: { readonly error: string; readonly retryInSeconds: number },
): Promise<void> {
  await db.query(
    `update status_page_subscriber
        set failures = failures + 1, retry_at = $now + make_interval(secs => $3), last_error = $2
      where secret = $1`,
    [secret, error, retryInSeconds],
  );
}

/** Our own server has put the mail off, so it stays due. A visitor's confirmation is then left to the mail queue. */
export async function markHeld(db: Queryable, secret: string, error: string): Promise<void> {
  await db.query(
    `update status_page_subscriber set last_error = $2, retry_at = case when confirmed_at is null then $now end
      where secret = $1`,
    [secret, error],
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

export async function countSubscribers(db: Queryable, page: string, search = ''): Promise<number> {
  const { rows } = await db.query<{ count: number }>(
    `select count(*)::int as count from status_page_subscriber where page = $1 and ${hasText('$2')}`,
    [page, search],
  );
  return rows[0]?.count ?? 0;
}

/** For operators, in order of id. */
export async function selectSubscriberList(
  db: Queryable,
  page: string,
  after: string | null,
  limit: number,
  search = '',
): Promise<PageSubscriber[]> {
  type Row = Omit<PageSubscriber, 'confirmedAt' | 'suspendedAt' | 'addedBy' | 'confirmedBy'> &
    Record<'addedBy' | 'confirmedBy', string | null> &
    Record<'confirmedAt' | 'suspendedAt', Date | null>;
  const { rows } = await db.query<Row>(
    `select id, kind, split_part(address, ' ', 1) as address, components, confirmed_at as "confirmedAt",
            suspended_at as "suspendedAt", last_error as "lastError", added_by as "addedBy", confirmed_by as "confirmedBy"
       from status_page_subscriber
      where page = $1 and ($2::uuid is null or id > $2) and ${hasText('$4')} order by id limit $3`,
    [page, after, limit, search],
  );
  return rows.map(({ addedBy, confirmedBy, ...row }) => ({
    ...row,
    ...(addedBy !== null && { addedBy }),
    ...(confirmedBy !== null && { confirmedBy }),
    confirmedAt: row.confirmedAt?.toISOString() ?? null,
    suspendedAt: row.suspendedAt?.toISOString() ?? null,
  }));
}

/** False if there was none. */
/** Returns its address, as operators see it; null if there is none. */
export async function deleteSubscriber(tx: Queryable, page: string, id: string) {
  const { rows } = await tx.query<{ address: string }>(
    `delete from status_page_subscriber where page = $1 and id = $2 returning split_part(address, ' ', 1) as address`,
    [page, id],
  );
  return rows[0]?.address ?? null;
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
