/** Sessions and one-time sign-in codes. Only their SHA-256 is stored. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  TOKEN_COLUMNS,
  toToken,
  type StoredToken,
  type TokenRow,
} from '../../platform/accounts/permissions-table.ts';
import { VALID_TOKEN, type UsedToken } from '../../platform/accounts/tokens-table.ts';

const IDLE_END = "session.last_used_at + interval '12 hours'";
/** Unless its device is trusted, a session also ends when it is idle. */
const isValidAt = (time: string): string =>
  `session.expires_at > ${time} and (is_trusted or ${IDLE_END} > ${time})`;
export const VALID_SESSION = isValidAt('$now');
const STALE = "session.last_used_at < $now - interval '1 minute'";

/** The session with this hash (hex), if it and its token are valid. Records use once a minute. */
export async function useSession(
  db: Queryable,
  hash: string,
): Promise<{ token: StoredToken; expiresAt: Date } | null> {
  const { rows } = await db.query<TokenRow & { expiresAt: Date; isStale: boolean }>(
    `select ${TOKEN_COLUMNS}, least(session.expires_at, token.expires_at) as "expiresAt", ${STALE} as "isStale"
       from session join token on token.id = token_id
      where session.hash = decode($1, 'hex') and ${VALID_SESSION} and ${VALID_TOKEN}`,
    [hash],
    { isPrepared: true },
  );
  if (rows[0] === undefined) return null;
  const { expiresAt, isStale } = rows[0];
  if (isStale) await touchSession(db, hash);
  return { token: toToken(rows[0]), expiresAt };
}

interface Presented {
  readonly kind: 'token' | 'session';
  /** In hex. */
  readonly hash: string;
}

/** Every token and session that would be accepted now, each with its own expiry. */
export async function selectValidCallers(
  db: Queryable,
): Promise<(Presented & { readonly token: UsedToken })[]> {
  const { rows } = await db.query<TokenRow & Presented & Pick<UsedToken, 'expiresAt'>>(
    `select ${TOKEN_COLUMNS}, caller.kind, encode(caller.hash, 'hex') as hash,
            least(caller.expires_at, token.expires_at) as "expiresAt"
       from (select 'token' as kind, hash, expires_at, id as uses from token where hash is not null
             union all
             select 'session', hash, least(expires_at, case when not is_trusted then ${IDLE_END} end), token_id
               from session where ${VALID_SESSION}) as caller
       join token on token.id = caller.uses
      where ${VALID_TOKEN}`,
  );
  return rows.map(({ kind, hash, expiresAt, ...row }) => ({
    kind,
    hash,
    token: { ...toToken(row), expiresAt },
  }));
}

async function touchSession(db: Queryable, hash: string): Promise<void> {
  await db.query(
    `update session set last_used_at = $now where hash = decode($1, 'hex') and ${STALE}`,
    [hash],
  );
}

interface SessionRow {
  /** SHA-256 of its secret, in hex. */
  readonly hash: string;
  readonly token: Uuid7;
  readonly isTrusted: boolean;
  readonly device: string | null;
  readonly address: string | null;
}

/** It lasts `hours`, and no longer than its token. False if there is one with this hash. */
export async function insertSession(
  tx: Queryable,
  { hash, token, hours, isTrusted, device, address }: SessionRow & { readonly hours: number },
): Promise<boolean> {
  const { rowCount } = await tx.query(
    `insert into session (hash, token_id, expires_at, is_trusted, device, address)
     select decode($1, 'hex'), id, least($now + make_interval(hours => $3), token.expires_at),
            $4, $5, $6
       from token where uid = $2
     on conflict (hash) do nothing`,
    [hash, token, hours, isTrusted, device, address],
  );
  return rowCount === 1;
}

export interface StoredSession extends SessionRow {
  readonly id: Uuid7;
  readonly createdAt: Date;
  readonly lastUsedAt: Date;
  readonly expiresAt: Date;
}

/** The valid sessions of a token, most recently used first; or the one session with this id. */
export async function selectSessions(db: Queryable, tokenOrId: Uuid7): Promise<StoredSession[]> {
  const { rows } = await db.query<StoredSession>(
    `select session.uid as id, encode(session.hash, 'hex') as hash, token.uid as token,
            is_trusted as "isTrusted", device, address, session.created_at as "createdAt",
            session.last_used_at as "lastUsedAt", session.expires_at as "expiresAt"
       from session join token on token.id = token_id
      where $1 in (token.uid, session.uid) and ${VALID_SESSION} and ${VALID_TOKEN}
      order by session.last_used_at desc`,
    [tokenOrId],
  );
  return rows;
}

/** `except` is the hash of one that stays. */
export async function deleteSessionsOf(tx: Queryable, token: Uuid7, except: string | null) {
  await tx.query(
    `delete from session using token
      where token.id = token_id and token.uid = $1
        and session.hash is distinct from decode($2, 'hex')`,
    [token, except],
  );
}

/** False if there was none. */
/** Returns where it was begun; null if there is none. */
export async function deleteSession(tx: Queryable, hash: string) {
  const { rows } = await tx.query<{ device: string | null; address: string | null }>(
    `delete from session where hash = decode($1, 'hex') returning device, address`,
    [hash],
  );
  return rows[0] ?? null;
}

/** Stores a sign-in code and returns its expiry. */
export async function insertSignInCode(
  tx: Queryable,
  { hash, token, minutes }: { hash: string; token: Uuid7; minutes: number },
): Promise<Date> {
  const { rows } = await tx.query<{ expires_at: Date }>(
    `insert into sign_in_code (hash, token_id, expires_at)
     select decode($1, 'hex'), id, $now + make_interval(mins => $3) from token where uid = $2
     returning expires_at`,
    [hash, token, minutes],
  );
  if (rows[0] === undefined) throw new Error(`no token ${token}`);
  return rows[0].expires_at;
}

/** Consumes the code with this hash. Returns its token if both are valid. */
export async function takeSignInCode(tx: Queryable, hash: string): Promise<StoredToken | null> {
  const { rows } = await tx.query<TokenRow>(
    `with taken as (
       delete from sign_in_code where hash = decode($1, 'hex') returning token_id, expires_at)
     select ${TOKEN_COLUMNS} from taken join token on token.id = token_id
      where taken.expires_at > $now and ${VALID_TOKEN}`,
    [hash],
  );
  return rows[0] === undefined ? null : toToken(rows[0]);
}

export async function pruneSessions(db: Queryable): Promise<void> {
  await db.query(`delete from session where not (${isValidAt('$settled')})`);
}

export async function pruneSignInCodes(db: Queryable): Promise<void> {
  await db.query('delete from sign_in_code where expires_at < $settled');
}
