/**
 * Finds the subscribers who are owed a message, without reading the others.
 *
 * While a page has no news, no cursor is written: the page records its quiet span, and a cursor within that counts as
 * the span's end.
 */
import type { Queryable } from '../../../platform/store/database.ts';
import { PENDING_FOR } from '../../../platform/store/subscription-requests.ts';
import {
  INVITED_FOR,
  IS_UNASKED,
  type Subscriber,
  type SubscriberKind,
} from './subscribers-table.ts';

const IS_DUE = 'suspended_at is null and (retry_at is null or retry_at <= $now)';
const IS_ACTIVE = `confirmed_at is not null and ${IS_DUE}`;
const WITH_SPAN = 'status_page_subscriber s left join status_page_mailing m using (page)';
const CURSOR =
  'case when sent_until >= quiet_from then greatest(sent_until, quiet_until) else sent_until end';
const COLUMNS = `secret, page, kind, address, sealed_url as "sealedUrl", ${CURSOR} as "sentUntil", components, failures`;
const IS_PUBLISHED = `p.definition ->> 'draft' is distinct from 'true'`;
const OF_KIND = `from status_page_subscriber where page = p.id and kind = k.kind and ${IS_ACTIVE}`;

export interface PageCursor {
  readonly page: string;
  /** The oldest among the subscribers that may be sent to now; null without any. */
  readonly sentUntil: Date | null;
  /** As `updateWaiting` left it. */
  readonly waiting: number;
}

/** Of the published pages that have subscribers. It reads one entry of an index for each kind. */
export async function selectPageCursors(db: Queryable): Promise<PageCursor[]> {
  const { rows } = await db.query<PageCursor>(
    `select * from (
       select p.id as page, coalesce(m.waiting, 0) as waiting,
              (select min(case when first >= quiet_from then greatest(first, quiet_until) else first end)
                 from unnest(array['email', 'slack', 'webhook']) as k (kind),
                      lateral (select sent_until as first ${OF_KIND} order by sent_until limit 1) oldest
                where case when k.kind = 'email' then p.definition #> '{updates,channel}' is not null
                           else p.definition #> '{updates,webhooks}' = 'true' end) as "sentUntil"
         from status_page p left join status_page_mailing m on m.page = p.id where ${IS_PUBLISHED}) pages
      where "sentUntil" is not null or waiting > 0 order by page`,
  );
  return rows;
}

/** Records that the page had no news between the two times. */
export async function markQuiet(db: Queryable, page: string, from: Date, until: Date) {
  await db.query(
    `insert into status_page_mailing as m (page, quiet_from, quiet_until) select id, $2, $3 from status_page where id = $1
     on conflict (page) do update
       set quiet_from = case when $2 <= m.quiet_until then least(m.quiet_from, $2) else $2 end, quiet_until = $3`,
    [page, from, until],
  );
}

export async function updateWaiting(db: Queryable, page: string, waiting: number): Promise<void> {
  await db.query(
    `insert into status_page_mailing (page, waiting) select id, $2 from status_page where id = $1
     on conflict (page) do update set waiting = $2`,
    [page, waiting],
  );
}

export interface Behind {
  readonly page: string;
  readonly kind: SubscriberKind;
  /** The time of the newest news. */
  readonly before: Date;
}

const IS_BEHIND = `page = $1 and kind = $2 and ${IS_ACTIVE} and sent_until < $3 and ${CURSOR} < $3`;

/** A row's place in the order of waiting. The time is text, because it is finer than a `Date`. */
export interface Place {
  readonly at: string;
  readonly id: string;
}

/** The next subscribers after `place` who may have news, the longest waiting first. */
export async function selectBehind(
  db: Queryable,
  { page, kind, before }: Behind,
  place: Place | undefined,
  limit: number,
): Promise<(Subscriber & Place)[]> {
  const { rows } = await db.query<Subscriber & Place>(
    `select ${COLUMNS}, sent_until::text as at, id from ${WITH_SPAN}
      where ${IS_BEHIND} and (sent_until, id) > ($4::timestamptz, $5::uuid) order by sent_until, id limit $6`,
    [page, kind, before, place?.at ?? '-infinity', place?.id ?? '0'.repeat(32), limit],
  );
  return rows;
}

/** The same subscribers, counted by their choice of components. */
export async function countBehind(db: Queryable, { page, kind, before }: Behind) {
  const { rows } = await db.query<Pick<Subscriber, 'components' | 'sentUntil'> & { count: number }>(
    `select components, min(${CURSOR}) as "sentUntil", count(*)::int as count from ${WITH_SPAN}
      where ${IS_BEHIND} group by components`,
    [page, kind, before],
  );
  return rows;
}

/** Null if it has left, or may not be sent to now. */
export async function selectActive(db: Queryable, secret: string): Promise<Subscriber | null> {
  const { rows } = await db.query<Subscriber>(
    `select ${COLUMNS} from ${WITH_SPAN} where secret = $1 and ${IS_ACTIVE}`,
    [secret],
  );
  return rows[0] ?? null;
}

/** An invitation, or a visitor's confirmation that could not be mailed at once. */
const IS_TO_ASK = `kind = 'email' and confirmed_at is null and (is_invitation_due or retry_at is not null) and ${IS_DUE}
  and case when is_invitation_due then ${IS_UNASKED} or asked_at > $now - interval '${INVITED_FOR}'
           else asked_at > $now - interval '${PENDING_FOR}' end`;

export interface Asking {
  readonly page: string;
  readonly isInvitation: boolean;
}

/** The published pages that owe a mail to confirm, with their channels. */
export async function selectAskingPages(db: Queryable) {
  const { rows } = await db.query<Asking & { channel: string }>(
    `select p.id as page, p.definition #>> '{updates,channel}' as channel, k.is_invitation as "isInvitation"
       from status_page p, unnest(array[false, true]) as k (is_invitation),
            lateral (select from status_page_subscriber
                      where page = p.id and is_invitation_due = k.is_invitation and ${IS_TO_ASK} limit 1) one
      where ${IS_PUBLISHED} and p.definition #> '{updates,channel}' is not null`,
  );
  return rows;
}

/** The next one, or the one with that `secret`. */
export async function selectToAsk(
  db: Queryable,
  { page, isInvitation }: Asking,
  secret: string | null = null,
) {
  const { rows } = await db.query<Subscriber & { askedAt: Date }>(
    `select ${COLUMNS}, asked_at as "askedAt" from ${WITH_SPAN}
      where page = $1 and is_invitation_due = $2 and ${IS_TO_ASK} and ($3::text is null or secret = $3)
      order by failures, id limit 1`,
    [page, isInvitation, secret],
  );
  return rows[0] ?? null;
}

/** By page, the email subscribers who get news or have been invited to. */
export async function countRecipients(db: Queryable, pages: readonly string[]) {
  const { rows } = await db.query<{ page: string; count: number }>(
    `select page, count(*)::int as count from status_page_subscriber
      where page = any($1::text[]) and kind = 'email' and suspended_at is null
        and (confirmed_at is not null or is_invitation_due) group by page`,
    [pages],
  );
  return new Map(rows.map(({ page, count }) => [page, count]));
}
