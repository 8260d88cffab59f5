/** API tokens: only their SHA-256 is stored. */
import { covers, type Uuid7 } from '@trustmonitor/protocol';
import type { Actor } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import { TOKEN_COLUMNS, toToken, type StoredToken, type TokenRow } from './permissions-table.ts';

export type { StoredToken };

export interface UsedToken extends StoredToken {
  readonly expiresAt: Date | null;
}

export interface ListedToken extends Omit<UsedToken, 'teamRoles' | 'account'> {
  /** The team that its scopes are limited to. */
  readonly team: string | null;
  readonly createdAt: Date;
  readonly createdBy: string;
  readonly lastUsedAt: Date | null;
  readonly revokedAt: Date | null;
}

/** Acknowledgements and silences keep only this name, so that of an API token must not pass for a person or the system. */
export const nameActor = ({ name, account }: Pick<StoredToken, 'name' | 'account'>): string =>
  account === null && /@|^oidc:|^system$/i.test(name) ? `token:${name}` : name;

export const VALID_TOKEN =
  'revoked_at is null and (token.expires_at is null or token.expires_at > $now)';
const STALE = "(last_used_at is null or last_used_at < $now - interval '1 minute')";

/**
 * The valid token with this hash (hex). Use is recorded once a minute by a separate statement, so
 * that other requests cost only a plain select.
 */
export async function useToken(db: Queryable, hash: string): Promise<UsedToken | null> {
  const { rows } = await db.query<TokenRow & { expiresAt: Date | null; isStale: boolean }>(
    `select ${TOKEN_COLUMNS}, expires_at as "expiresAt", ${STALE} as "isStale"
       from token where hash = decode($1, 'hex') and ${VALID_TOKEN}`,
    [hash],
    { isPrepared: true },
  );
  if (rows[0] === undefined) return null;
  const { id, isStale, expiresAt } = rows[0];
  if (isStale) await touchToken(db, id);
  return { ...toToken(rows[0]), expiresAt };
}

/**
 * What the caller behind an earlier act may do now; null if nothing. A person from the identity
 * provider keeps their standing between sessions, when their token has expired.
 */
export async function selectCurrentToken(db: Queryable, id: Uuid7): Promise<StoredToken | null> {
  const { rows } = await db.query<TokenRow>(
    `select ${TOKEN_COLUMNS} from token
      where uid = $1 and revoked_at is null
        and (expires_at is null or expires_at > $now
             or exists (select from person where token_id = token.id))`,
    [id],
  );
  return rows[0] === undefined ? null : toToken(rows[0]);
}

/** For everything: an admin of a team is none. */
export async function isAdmin(db: Queryable, id: Uuid7): Promise<boolean> {
  return covers((await selectCurrentToken(db, id))?.scopes ?? [], 'admin');
}

async function touchToken(db: Queryable, id: Uuid7): Promise<void> {
  await db.query(`update token set last_used_at = $now where uid = $1 and ${STALE}`, [id]);
}

export interface NewToken {
  readonly name: string;
  readonly hash: string;
  readonly scopes: readonly string[];
  /** Limits the scopes to this team. */
  readonly team?: string | undefined;
  readonly createdBy?: string;
  readonly expiresAt?: Date | null;
  /** The token that creates it. The new one belongs to the same person. */
  readonly parent?: Uuid7;
}

/** Null if the token already exists. It is then left unchanged, even if revoked. */
export async function insertToken(db: Queryable, token: NewToken): Promise<Uuid7 | null> {
  const { rows } = await db.query<{ uid: Uuid7 }>(
    `insert into token (name, hash, scopes, created_by, expires_at, for_team, team_scopes, made_by)
     values ($1, decode($2, 'hex'), $3, $4, $5, $7, $8,
             (select coalesce(account.id, made_by)
                from token left join account on token_id = token.id where uid = $6))
     on conflict (hash) do nothing returning uid`,
    [
      token.name,
      token.hash,
      token.team === undefined ? token.scopes : [],
      token.createdBy ?? 'system',
      token.expiresAt ?? null,
      token.parent ?? null,
      token.team ?? null,
      token.team === undefined ? null : token.scopes,
    ],
  );
  return rows[0]?.uid ?? null;
}

const COLUMNS = `uid as id, name, for_team as team,
  case when for_team is null then scopes else team_scopes end as scopes, created_at as "createdAt", created_by as "createdBy",
  expires_at as "expiresAt", last_used_at as "lastUsedAt", revoked_at as "revokedAt"`;

/** The token of an invited account is no API token: it is managed with its person. */
const LISTED = 'not exists (select from account where token_id = token.id and person_id is null)';

/** One page, newest first, beginning before `before`. */
export async function selectTokenPage(
  db: Queryable,
  before: Uuid7 | null,
  limit: number,
): Promise<ListedToken[]> {
  const { rows } = await db.query<ListedToken>(
    `select ${COLUMNS} from token where ($1::uuid is null or uid < $1) and ${LISTED}
      order by uid desc limit $2`,
    [before, limit],
  );
  return rows;
}

export async function selectToken(db: Queryable, id: Uuid7): Promise<ListedToken | null> {
  const { rows } = await db.query<ListedToken>(
    `select ${COLUMNS} from token where uid = $1 and ${LISTED}`,
    [id],
  );
  return rows[0] ?? null;
}

/** False if the token does not exist or is already revoked. */
export async function revokeToken(tx: Queryable, id: Uuid7): Promise<boolean> {
  const { rowCount } = await tx.query(
    'update token set revoked_at = $now where uid = $1 and revoked_at is null',
    [id],
  );
  return rowCount === 1;
}

/** Counts and locks the valid admin tokens that never expire. */
export async function countPermanentAdmins(tx: Queryable): Promise<number> {
  const { rows } = await tx.query<{ id: string }>(
    `select id from token
      where 'admin' = any(scopes) and revoked_at is null and expires_at is null
      order by id for update`,
  );
  return rows.length;
}

/** The valid tokens that stand for no person, by name. */
export async function selectApiTokens(db: Queryable): Promise<ListedToken[]> {
  const { rows } = await db.query<ListedToken>(
    `select ${COLUMNS} from token
      where ${VALID_TOKEN} and not exists (select from account where token_id = token.id)
      order by lower(name), uid`,
  );
  return rows;
}

export async function selectTokensMadeBy(db: Queryable, account: Uuid7): Promise<ListedToken[]> {
  const { rows } = await db.query<ListedToken>(
    `select ${COLUMNS} from token where made_by = $1 and ${VALID_TOKEN} order by uid`,
    [account],
  );
  return rows;
}

/** Whether an admin of everything asked for a change. */
export async function isByAdmin(db: Queryable, { token }: Pick<Actor, 'token'>): Promise<boolean> {
  return token !== undefined && isAdmin(db, token);
}
