/** Checks whether the permissions of running requests are still valid. */
import type { Scope } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  TOKEN_COLUMNS,
  toToken,
  type StoredToken,
  type TeamRole,
  type TokenRow,
} from '../../platform/accounts/permissions-table.ts';
import { VALID_SESSION } from './sessions-table.ts';
import { VALID_TOKEN } from '../../platform/accounts/tokens-table.ts';

export interface ValidGrants {
  /** Valid tokens, by id. */
  readonly tokens: ReadonlyMap<string, StoredToken>;
  /** Hashes (hex) of valid sessions. */
  readonly sessions: ReadonlySet<string>;
}

export interface Grant {
  readonly token: string;
  /** SHA-256 of the session's id, in hex; null for a bearer token. */
  readonly session: string | null;
  /** The scopes for everything that the request has needed so far. */
  readonly scopes: Scope[];
  /** The caller's roles in teams when the request began. */
  readonly teamRoles: readonly TeamRole[];
}

export async function selectValidGrants(
  db: Queryable,
  grants: readonly Grant[],
): Promise<ValidGrants> {
  const tokens = [...new Set(grants.map(({ token }) => token))];
  const sessions = [...new Set(grants.flatMap(({ session }) => session ?? []))];
  const { rows } = await db.query<TokenRow & { sessions: string[] }>(
    `select ${TOKEN_COLUMNS},
            array(select encode(session.hash, 'hex') from session
                   where token_id = token.id and ${VALID_SESSION}
                     and session.hash in (select decode(hex, 'hex') from unnest($2::text[]) hex))
              as sessions
       from token where uid = any($1::uuid[]) and ${VALID_TOKEN}`,
    [tokens, sessions],
  );
  return {
    tokens: new Map(rows.map((row) => [row.id, toToken(row)])),
    sessions: new Set(rows.flatMap((row) => row.sessions)),
  };
}
