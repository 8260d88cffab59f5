/** Messages in a chat that are edited as their alerts change. */
import type { ChatPost } from '@trustmonitor/channels';
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';
import type { GroupMessage } from '../../messages/story.ts';

/** The news of one alert. */
export type Part = GroupMessage['alerts'][number];

/** A thread goes on only where it began, also after its channel was pointed elsewhere. */
export interface ChatPlace {
  readonly channel: string;
  readonly place: string;
}

export interface StoredPost extends ChatPlace {
  /** Its id in the outbox. */
  readonly message: string;
  readonly reference: ChatPost;
  readonly keys: readonly string[];
  readonly parts: Readonly<Record<string, Part>>;
  /** A digest of what it shows. */
  readonly look: string;
}

export async function insertPost(
  db: Queryable,
  post: StoredPost & { readonly isFirst: boolean; readonly watched: readonly string[] },
  openKeys: readonly string[],
): Promise<void> {
  const { message, channel, place, reference, isFirst, keys, parts, watched, look } = post;
  await db.query(
    `insert into chat_post (message, channel, place, reference, is_first, keys, open_keys, parts, watched, look)
     select id, $2, $3, $4, $5, $6, $7, $8, $9, $10 from outbox where id = $1
     on conflict (message) do nothing`,
    [message, channel, place, reference, isFirst, keys, openKeys, parts, watched, look],
  );
}

interface FirstPost extends Pick<StoredPost, 'message' | 'reference' | 'keys'> {
  readonly openKeys: readonly string[];
  /** All of its alerts have ended, and it shows that. */
  readonly isSettled: boolean;
}

/** Newest first. A key that is used again and again, such as a notice's, has many. */
export async function selectFirstPosts(
  db: Queryable,
  { channel, place }: ChatPlace,
  keys: readonly string[],
): Promise<FirstPost[]> {
  const { rows } = await db.query<FirstPost>(
    `select message, reference, keys, open_keys as "openKeys", is_settled as "isSettled"
       from chat_post where channel = $1 and place = $2 and is_first and keys && $3::text[]
      order by message desc limit 20`,
    [channel, place, keys],
  );
  return rows;
}

/**
 * Gives first messages the news of their open alerts. A settled one takes only ends, and none once a later alert with
 * its key has a thread. An escalation can begin a second thread for the same alert, which `since` tells apart.
 */
export async function mergeParts(
  db: Queryable,
  { channel, place }: ChatPlace,
  parts: StoredPost['parts'],
  endedKeys: readonly string[],
): Promise<void> {
  await db.query(
    `update chat_post p
        set parts = parts || (select jsonb_object_agg(key, value) from jsonb_each($3::jsonb)
                               where key = any(p.open_keys)),
            open_keys = array(select unnest(open_keys) except select unnest($5::text[])),
            is_settled = false
      where channel = $1 and place = $2 and is_first and keys && $4::text[] and open_keys && $4::text[]
        and (not is_settled or open_keys && $5::text[] and not exists (
              select from chat_post later, unnest(p.open_keys) as key
               where later.channel = $1 and later.is_first and later.message > p.message
                 and later.keys && p.open_keys and key = any(later.keys)
                 and (later.parts -> key -> 'since' = p.parts -> key -> 'since') is not true))`,
    [channel, place, parts, Object.keys(parts), endedKeys],
  );
}

export const hasUnsettledPosts = (db: Queryable): Promise<boolean> =>
  hasRows(db, 'select from chat_post where not is_settled');

export interface ChangedPost extends StoredPost {
  readonly stamp: string;
}

/** A digest of the news and the alerts of the post `p`. */
const STAMP = `select md5(concat(p.parts, string_agg(concat(a.state, a.ended_at is null), '' order by a.key)))
                 from alert a where a.key = any(p.watched)`;

/**
 * Those whose alerts or news have changed since they were compared. Edits count towards a chat's rate limit, so they
 * give way to its new messages.
 */
export async function selectChangedPosts(
  db: Queryable,
  perChannel: number,
): Promise<ChangedPost[]> {
  const { rows } = await db.query<ChangedPost>(
    `select message, channel, place, reference, keys, parts, look, present as stamp
       from (select p.*, s.present, row_number() over (partition by channel order by is_first desc, message desc) as rank
               from chat_post p, lateral (${STAMP}) as s (present)
              where not is_settled and p.stamp is distinct from s.present and (retry_at is null or retry_at <= $now)
                and not exists (select from outbox o
                                 where o.channel = p.channel and delivered_at is null and given_up_at is null
                                   and o.created_at > $now - interval '1 minute')) as changed
      where rank <= $1 order by rank`,
    [perChannel],
  );
  return rows;
}

/** It is not settled if its news or alerts have changed meanwhile: the message about their end may still be on its way. */
export async function markCompared(
  db: Queryable,
  { message, stamp }: ChangedPost,
  { look, isSettled }: { readonly look: string; readonly isSettled: boolean },
): Promise<void> {
  await db.query(
    `update chat_post p set stamp = $2, look = $3, is_settled = $4 and $2 = (${STAMP}), retry_at = null
      where message = $1`,
    [message, stamp, look, isSettled],
  );
}

/** Without a `message`, all of the channel's. */
export async function postponeEdits(
  db: Queryable,
  { channel, message }: { readonly channel: string; readonly message?: string },
  seconds: number,
): Promise<void> {
  await db.query(
    `update chat_post set retry_at = $now + make_interval(secs => $3)
      where channel = $1 and not is_settled and ($2::uuid is null or message = $2)`,
    [channel, message ?? null, seconds],
  );
}

export async function deletePost(db: Queryable, message: string): Promise<void> {
  await db.query('delete from chat_post where message = $1', [message]);
}
