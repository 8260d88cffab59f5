/** Accounts: invited people, and those from the identity provider. Removed ones are never selected. */
import type { RoleGrant, Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';

export interface Account {
  readonly id: Uuid7;
  readonly kind: 'account' | 'oidc';
  /** In lower case. Null if the identity provider has verified none. */
  readonly email: string | null;
  readonly name: string;
  /** The token that holds their permissions and sessions. */
  readonly token: Uuid7;
  /** Their name in the audit log. */
  readonly actorName: string;
  /** Empty for those from the identity provider, who have `scopes` instead. */
  readonly roles: readonly RoleGrant[];
  readonly scopes: readonly string[];
  readonly createdAt: Date;
  /** Null until the invitation is accepted. */
  readonly lastSeenAt: Date | null;
}

const SELECT = `
  select account.id, case when person_id is null then 'account' else 'oidc' end as kind, email,
         account.name, token.uid as token, token.name as "actorName", token.scopes,
         (select coalesce(jsonb_agg(jsonb_strip_nulls(jsonb_build_object('role', role, 'team', team))
                                    order by team nulls first), '[]')
            from role_grant where token_id = token.id) as roles,
         account.created_at as "createdAt",
         greatest(signed_in_at, (select max(last_used_at) from session where token_id = token.id))
           as "lastSeenAt"
    from account join token on token.id = account.token_id
   where removed_at is null`;

/** In order of name. */
export async function selectAccounts(db: Queryable): Promise<Account[]> {
  const { rows } = await db.query<Account>(`${SELECT} order by lower(account.name), account.id`);
  return rows;
}

/** By id or by email address, in any case. An invited account comes before the provider's. */
export async function findAccount(db: Queryable, idOrEmail: string): Promise<Account | null> {
  const { rows } = await db.query<Account>(
    `${SELECT} and (account.id::text = $1 or email = $1) order by person_id nulls first limit 1`,
    [idOrEmail.toLowerCase()],
  );
  return rows[0] ?? null;
}

/** The names of the people among `actors`, who are named as in the audit log. An API token has none. */
export async function selectActorNames(
  db: Queryable,
  actors: readonly string[],
): Promise<ReadonlyMap<string, string>> {
  if (actors.length === 0) return new Map();
  const { rows } = await db.query<Pick<Account, 'actorName' | 'name'>>(
    `select token.name as "actorName", account.name
       from account join token on token.id = account.token_id
      where token.name = any($1::text[]) order by account.id`,
    [actors],
  );
  return new Map(rows.map(({ actorName, name }) => [actorName, name]));
}

export interface NewAccount {
  readonly email: string;
  readonly name: string;
  readonly token: Uuid7;
}

export async function insertAccount(tx: Queryable, account: NewAccount): Promise<void> {
  await tx.query(
    'insert into account (email, name, token_id) select $1, $2, id from token where uid = $3',
    [account.email, account.name, account.token],
  );
}

/** Keeps the account of somebody from the identity provider in step with their newest sign-in. */
export async function upsertProviderAccount(
  tx: Queryable,
  { email, name, token }: Omit<NewAccount, 'email'> & Pick<Account, 'email'>,
): Promise<void> {
  await tx.query(
    `insert into account (person_id, email, name, token_id, signed_in_at)
     select person.id, $1, $2, token.id, $now
       from person join token on token.id = token_id where uid = $3
     on conflict (person_id) do update
       set email = excluded.email, name = excluded.name, token_id = excluded.token_id,
           signed_in_at = $now, removed_at = null`,
    [email, name, token],
  );
}

/** Serialises changes to an account's roles and ways to sign in. */
export async function lockAccount(tx: Queryable, id: Uuid7): Promise<void> {
  await tx.query('select from account where id = $1 for no key update', [id]);
}

export async function updateAccountName(tx: Queryable, id: Uuid7, name: string): Promise<void> {
  await tx.query('update account set name = $2 where id = $1', [id, name]);
}

export async function noteSignIn(tx: Queryable, id: Uuid7): Promise<void> {
  await tx.query('update account set signed_in_at = $now, refused_at = null where id = $1', [id]);
}

export async function markAccountRemoved(tx: Queryable, id: Uuid7): Promise<void> {
  await tx.query('update account set removed_at = $now where id = $1', [id]);
}

export async function replaceRoles(tx: Queryable, token: Uuid7, roles: readonly RoleGrant[]) {
  await tx.query('delete from role_grant using token where token.id = token_id and uid = $1', [
    token,
  ]);
  await tx.query(
    `insert into role_grant (token_id, team, role)
     select token.id, given.team, given.role
       from token, jsonb_to_recordset($2) as given (team text, role text) where uid = $1`,
    [token, JSON.stringify(roles)],
  );
}

/** Whether anybody has ever signed in under their own name, and is still there. */
export async function hasAccounts(db: Queryable): Promise<boolean> {
  const { rowCount } = await db.query(
    'select from account where signed_in_at is not null and removed_at is null limit 1',
  );
  return rowCount === 1;
}

export async function hasInvitedAccounts(db: Queryable): Promise<boolean> {
  const { rowCount } = await db.query(
    'select from account where person_id is null and removed_at is null limit 1',
  );
  return rowCount === 1;
}
