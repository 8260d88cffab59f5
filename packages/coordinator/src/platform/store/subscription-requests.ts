/** Anyone can enter any address on a status page, so unconfirmed subscriptions are limited. */
import type { Queryable } from './database.ts';

export const MAX_UNCONFIRMED = { client: 20, page: 500 } as const;
export const PENDING_FOR = '2 days';
export type SubscriptionLimit = keyof typeof MAX_UNCONFIRMED;

/** Those whom an operator has added take no visitor's place. */
const IS_PENDING = `confirmed_at is null and added_by is null and asked_at > $now - interval '${PENDING_FOR}'`;
const COUNTED_FOR = `interval '1 day'`;

/** Counts the request, or returns the limit that refuses it. Without a client, only the page's limit applies. */
export async function admitRequest(
  tx: Queryable,
  page: string,
  client: string | null,
  address: string,
): Promise<SubscriptionLimit | null> {
  await tx.query('select from status_page where id = $1 for no key update', [page]);
  await tx.query(
    `delete from subscription_request where page = $1 and asked_at <= $settled - ${COUNTED_FOR}`,
    [page],
  );
  const { rows } = await tx.query<{ reached: SubscriptionLimit | null }>(
    `select case
       when (select count(*) from subscription_request
              where page = $1 and client = $2 and address <> md5($3)) >= ${MAX_UNCONFIRMED.client} then 'client'
       when (select count(*) from status_page_subscriber
              where page = $1 and ${IS_PENDING}) >= ${MAX_UNCONFIRMED.page} then 'page'
     end as reached`,
    [page, client, address],
  );
  const reached = rows[0]?.reached ?? null;
  if (reached !== null || client === null) return reached;
  await tx.query(
    `insert into subscription_request (page, client, address) values ($1, $2, md5($3))
     on conflict do nothing`,
    [page, client, address],
  );
  return null;
}

/** A confirmed address no longer counts, so a whole office can subscribe. */
export async function releaseRequest(db: Queryable, secret: string): Promise<void> {
  await db.query(
    `delete from subscription_request r using status_page_subscriber s
      where s.secret = $1 and r.page = s.page and r.address = md5(s.address)`,
    [secret],
  );
}

/** The pages that refuse everybody. */
export async function selectRefusingPages(db: Queryable): Promise<string[]> {
  const { rows } = await db.query<{ page: string }>(
    `select page from status_page_subscriber where ${IS_PENDING}
      group by page having count(*) >= ${MAX_UNCONFIRMED.page} order by page`,
  );
  return rows.map(({ page }) => page);
}
