/** Join tokens, of which only digests are kept. */
import type { Queryable } from '../../platform/store/database.ts';

export interface JoinGrant {
  readonly region: string;
  /** The only agent name that may use it; null for any unused name. */
  readonly agent: string | null;
}

export async function insertJoinToken(
  tx: Queryable,
  token: JoinGrant & { hash: string; createdBy: string; ttlSeconds: number; limit: number | null },
): Promise<Date> {
  const { rows } = await tx.query<{ expires_at: Date }>(
    `insert into join_token (hash, region, agent, created_by, expires_at, agent_limit, used_at)
     values (decode($1, 'hex'), $2, $3, $4, $now + $5 * interval '1 second',
             $6::integer, case when $6 is not null then $now end)
     returning expires_at`,
    [token.hash, token.region, token.agent, token.createdBy, token.ttlSeconds, token.limit],
  );
  return rows[0]?.expires_at ?? new Date(0);
}

/** Consumes a token. Null if it is unknown, used or expired. */
export async function useJoinToken(
  tx: Queryable,
  hash: string,
  usedBy: string,
): Promise<JoinGrant | null> {
  const { rows } = await tx.query<{ region: string; agent: string | null }>(
    `update join_token set used_at = $now, used_by = $2
      where hash = decode($1, 'hex') and used_at is null and expires_at > $now
      returning region, agent`,
    [hash, usedBy],
  );
  return rows[0] ?? null;
}

export interface StoredJoinToken extends JoinGrant {
  readonly id: string;
  /** Null for a token that works once. */
  readonly limit: number | null;
  /** The agent that has joined with a token that works once. */
  readonly usedBy: string | null;
  readonly createdBy: string;
  readonly createdAt: Date;
  readonly expiresAt: Date;
  readonly isExpired: boolean;
}

const ID = `left(encode(hash, 'hex'), 8)`;
const COLUMNS = `${ID} as id, region, agent, agent_limit as "limit", used_by as "usedBy", created_by as "createdBy",
  created_at as "createdAt", expires_at as "expiresAt", expires_at <= $now as "isExpired"`;
const IS_LISTED = '(agent_limit is not null or (used_at is null and expires_at > $now))';

/** Reusable tokens until they are revoked, and the others while they work. Oldest first. */
export async function selectJoinTokens(db: Queryable): Promise<StoredJoinToken[]> {
  const { rows } = await db.query<StoredJoinToken>(
    `select ${COLUMNS} from join_token where ${IS_LISTED} order by join_token.id`,
  );
  return rows;
}

export async function selectJoinToken(db: Queryable, id: string): Promise<StoredJoinToken | null> {
  const { rows } = await db.query<StoredJoinToken>(
    `select ${COLUMNS} from join_token where ${ID} = $1 order by join_token.id desc limit 1`,
    [id],
  );
  return rows[0] ?? null;
}

/** Like `useJoinToken`, but leaves the token unused. */
export async function selectJoinGrant(db: Queryable, hash: string): Promise<JoinGrant | null> {
  const { rows } = await db.query<{ region: string; agent: string | null }>(
    `select region, agent from join_token
      where hash = decode($1, 'hex') and used_at is null and expires_at > $now`,
    [hash],
  );
  return rows[0] ?? null;
}

/** The one-time tokens among these that still work, or that an agent has used. */
export async function selectTokenUses(
  db: Queryable,
  ids: readonly string[],
): Promise<{ id: string; agent: string | null }[]> {
  const { rows } = await db.query<{ id: string; agent: string | null }>(
    `select ${ID} as id, used_by as agent from join_token
      where ${ID} = any($1::text[]) and agent_limit is null and (used_by is not null or expires_at > $now)`,
    [ids],
  );
  return rows;
}

/** It cannot be revoked until `tx` ends. */
export async function lockReusableToken(
  tx: Queryable,
  hash: string,
): Promise<StoredJoinToken | null> {
  const { rows } = await tx.query<StoredJoinToken>(
    `select ${COLUMNS} from join_token
      where hash = decode($1, 'hex') and agent_limit is not null for update`,
    [hash],
  );
  return rows[0] ?? null;
}

/** False if there is none, or it works once and was used. */
export async function deleteJoinToken(tx: Queryable, id: string): Promise<boolean> {
  const { rows } = await tx.query(
    `delete from join_token where ${ID} = $1 and used_by is null returning id`,
    [id],
  );
  return rows.length > 0;
}

/** The slot that this broker key has already, or else the one that has been silent for longest. */
export async function selectFreeSlot(
  tx: Queryable,
  slots: readonly string[],
  nkey: string,
  silentSeconds: number,
): Promise<string | null> {
  const { rows } = await tx.query<{ agent: string }>(
    `select agent from unnest($1::text[]) with ordinality as slot (agent, number)
       left join enrolled_agent using (agent)
       left join agent_status using (agent)
      where nkey = $2
         or greatest(enrolled_at, last_seen_at, '-infinity') < $now - $3 * interval '1 second'
      order by nkey is distinct from $2, greatest(enrolled_at, last_seen_at) nulls first, number
      limit 1`,
    [slots, nkey, silentSeconds],
  );
  return rows[0]?.agent ?? null;
}
