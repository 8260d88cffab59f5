/** The refresh tokens of people who have signed in with the identity provider. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';

export async function upsertGrant(db: Queryable, token: Uuid7, sealed: string): Promise<void> {
  await db.query(
    `insert into provider_grant (token_id, sealed_token, asked_at, confirmed_at)
     select id, $2, $now, $now from token where uid = $1
     on conflict (token_id) do update set sealed_token = $2, asked_at = $now, confirmed_at = $now`,
    [token, sealed],
  );
}

export interface Grant {
  readonly token: Uuid7;
  readonly name: string;
  readonly sealed: string;
  readonly isRevoked: boolean;
  /** The provider has answered the previous question, and not long ago. */
  readonly isFresh: boolean;
}

/** The grant that has waited longest, if for `everyMs`. It counts as asked from then on. */
export async function takeDueGrant(
  db: Queryable,
  everyMs: number,
  freshMs: number,
): Promise<Grant | null> {
  const { rows } = await db.query<Grant>(
    `with due as (select token_id, confirmed_at from provider_grant
                   where asked_at <= $now - $1 * interval '1 ms' order by asked_at limit 1 for update skip locked)
     update provider_grant g set asked_at = $now, confirmed_at = null
       from due join token on token.id = due.token_id where g.token_id = due.token_id
     returning token.uid as token, token.name, sealed_token as sealed, token.revoked_at is not null as "isRevoked",
               (due.confirmed_at > $now - $2 * interval '1 ms') is true as "isFresh"`,
    [everyMs, freshMs],
  );
  return rows[0] ?? null;
}

/** Does nothing if the person has signed in again since. */
export async function confirmGrant(db: Queryable, grant: Grant, sealed: string): Promise<void> {
  await db.query(
    `update provider_grant set sealed_token = $3, confirmed_at = $now from token
      where token.id = token_id and uid = $1 and sealed_token = $2`,
    [grant.token, grant.sealed, sealed],
  );
}

/** False if the person has signed in again since. */
export async function deleteGrant(db: Queryable, { token, sealed }: Grant): Promise<boolean> {
  const { rowCount } = await db.query(
    `delete from provider_grant using token where token.id = token_id and uid = $1 and sealed_token = $2`,
    [token, sealed],
  );
  return rowCount === 1;
}

/** Never the last receiver: a provider that has lost its tokens refuses everybody, and nobody would learn of that. */
export async function markRefused(tx: Queryable, token: Uuid7): Promise<boolean> {
  const { rowCount } = await tx.query(
    `update account a set refused_at = $now from token
      where token.id = a.token_id and uid = $1
        and (exists (select from channel where definition -> 'only' is null)
             or exists (select from personal_channel c join account other on other.id = c.account
                         where other.id <> a.id and other.removed_at is null and other.refused_at is null))`,
    [token],
  );
  return rowCount === 1;
}
