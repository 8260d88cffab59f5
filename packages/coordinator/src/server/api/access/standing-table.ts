/** Checks whether the permissions of running requests are still valid. */
import type { Queryable } from '../../../store/database.ts';
import { SESSION_IDLE } from './sessions-table.ts';

export interface Standing {
  /** The scopes of valid tokens, by id. */
  readonly scopes: ReadonlyMap<string, readonly string[]>;
  /** Hashes (hex) of the sessions in force. */
  readonly sessions: ReadonlySet<string>;
}

export interface Held {
  readonly token: string;
  readonly session: string | null;
}

export async function selectStanding(db: Queryable, held: readonly Held[]): Promise<Standing> {
  const tokens = [...new Set(held.map(({ token }) => token))];
  const sessions = [...new Set(held.flatMap(({ session }) => session ?? []))];
  const { rows } = await db.query<{ id: string; scopes: string[] | null }>(
    `select uid::text as id, scopes from token
      where uid = any($1::uuid[]) and revoked_at is null
        and (expires_at is null or expires_at > now())
     union all
     select encode(hash, 'hex'), null from session
      where hash = any(select decode(hex, 'hex') from unnest($2::text[]) hex) and expires_at > now()
        and last_used_at > now() - ${SESSION_IDLE}`,
    [tokens, sessions],
  );
  return {
    scopes: new Map(rows.flatMap(({ id, scopes }) => (scopes === null ? [] : [[id, scopes]]))),
    sessions: new Set(rows.flatMap(({ id, scopes }) => (scopes === null ? [id] : []))),
  };
}
