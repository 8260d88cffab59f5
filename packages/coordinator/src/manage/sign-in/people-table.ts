/** Users from the identity provider. Each has a token that holds their permissions. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredToken } from '../../platform/accounts/tokens-table.ts';

/** The user's token, even if expired, unless it was revoked. */
export async function selectPersonToken(
  tx: Queryable,
  issuer: string,
  subject: string,
): Promise<Uuid7 | null> {
  const { rows } = await tx.query<{ uid: Uuid7 }>(
    `select uid from person join token on token.id = token_id
      where issuer = $1 and subject = $2 and revoked_at is null`,
    [issuer, subject],
  );
  return rows[0]?.uid ?? null;
}

export interface PersonRow {
  readonly issuer: string;
  readonly subject: string;
  readonly entries: readonly string[];
  readonly token: Uuid7;
}

/** Records a sign-in and the user's current token. */
export async function upsertPerson(tx: Queryable, person: PersonRow): Promise<void> {
  await tx.query(
    `insert into person (issuer, subject, entries, token_id)
     select $1, $2, $3, id from token where uid = $4
     on conflict (issuer, subject) do update
       set entries = excluded.entries, token_id = excluded.token_id, signed_in_at = $now`,
    [person.issuer, person.subject, person.entries, person.token],
  );
}

/** Extends a user's token and updates its name and scopes, which may have changed. */
export async function renewPersonToken(
  tx: Queryable,
  { id, name, scopes }: Pick<StoredToken, 'id' | 'name' | 'scopes'>,
  hours: number,
): Promise<void> {
  await tx.query(
    `update token set name = $2, scopes = $3, expires_at = $now + make_interval(hours => $4)
      where uid = $1`,
    [id, name, scopes, hours],
  );
}

export interface ActivePerson extends PersonRow {
  readonly name: string;
  readonly scopes: readonly string[];
}

/** All users whose token is not revoked: after it expires, they still get their alerts. */
export async function selectActivePeople(db: Queryable): Promise<ActivePerson[]> {
  const { rows } = await db.query<ActivePerson>(
    `select issuer, subject, entries, uid as token, name, scopes
       from person join token on token.id = token_id
      where revoked_at is null`,
  );
  return rows;
}
