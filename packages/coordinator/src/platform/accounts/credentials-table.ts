/** The passwords, second factors, passkeys and one-time links of accounts. */
import type { Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';

export interface Credentials {
  readonly passwordHash: string | null;
  readonly sealedTotp: string | null;
}

export async function selectCredentials(db: Queryable, account: Uuid7): Promise<Credentials> {
  const { rows } = await db.query<Credentials>(
    `select password_hash as "passwordHash", sealed_totp as "sealedTotp"
       from account where id = $1`,
    [account],
  );
  return rows[0] ?? { passwordHash: null, sealedTotp: null };
}

export async function updatePassword(tx: Queryable, account: Uuid7, hash: string | null) {
  await tx.query('update account set password_hash = $2 where id = $1', [account, hash]);
}

export async function updateTotp(tx: Queryable, account: Uuid7, sealed: string | null) {
  await tx.query('update account set sealed_totp = $2, totp_step = 0 where id = $1', [
    account,
    sealed,
  ]);
}

/** False if a code of this step, or of a later one, has been used. */
export async function spendTotpStep(tx: Queryable, account: Uuid7, step: number): Promise<boolean> {
  const { rowCount } = await tx.query(
    'update account set totp_step = $2 where id = $1 and totp_step < $2',
    [account, step],
  );
  return rowCount === 1;
}

/** Deletes every way to sign in to the account. */
export async function deleteCredentials(tx: Queryable, account: Uuid7): Promise<void> {
  await tx.query(
    `with passkeys as (delete from passkey where account = $1),
          links as (delete from account_link where account = $1)
     update account set password_hash = null, sealed_totp = null where id = $1`,
    [account],
  );
}

export interface NewPasskey {
  readonly credentialId: string;
  readonly publicKey: Buffer;
  readonly counter: number;
  readonly origin: string;
  readonly name: string;
}

export interface Passkey extends NewPasskey {
  readonly id: Uuid7;
  readonly account: Uuid7;
  readonly createdAt: Date;
  readonly lastUsedAt: Date | null;
}

const PASSKEYS = `select id, account, credential_id as "credentialId", public_key as "publicKey",
  counter::float8, origin, name, created_at as "createdAt", last_used_at as "lastUsedAt" from passkey`;

export async function selectPasskeys(db: Queryable, account: Uuid7): Promise<Passkey[]> {
  return (await db.query<Passkey>(`${PASSKEYS} where account = $1 order by id`, [account])).rows;
}

export async function selectPasskey(db: Queryable, credentialId: string): Promise<Passkey | null> {
  const { rows } = await db.query<Passkey>(`${PASSKEYS} where credential_id = $1`, [credentialId]);
  return rows[0] ?? null;
}

/** False if the credential is registered already. */
export async function insertPasskey(tx: Queryable, account: Uuid7, key: NewPasskey) {
  const { rowCount } = await tx.query(
    `insert into passkey (account, credential_id, public_key, counter, origin, name)
     values ($1, $2, $3, $4, $5, $6) on conflict (credential_id) do nothing`,
    [account, key.credentialId, key.publicKey, key.counter, key.origin, key.name],
  );
  return rowCount === 1;
}

/** False if the passkey has been deleted. */
export async function touchPasskey(tx: Queryable, id: Uuid7, counter: number): Promise<boolean> {
  const { rowCount } = await tx.query(
    'update passkey set counter = greatest(counter, $2), last_used_at = $now where id = $1',
    [id, counter],
  );
  return rowCount === 1;
}

export async function deletePasskey(tx: Queryable, id: Uuid7): Promise<void> {
  await tx.query('delete from passkey where id = $1', [id]);
}

/** False if it has been used. */
export async function spendChallenge(tx: Queryable, challenge: string): Promise<boolean> {
  const { rowCount } = await tx.query(
    `insert into spent_challenge (challenge, expires_at) values ($1, $now + interval '1 hour')
     on conflict do nothing`,
    [challenge],
  );
  return rowCount === 1;
}

/** People ask for a `reset` themselves. A `recovery` comes from an admin, and replaces everything. */
export type LinkPurpose = 'invitation' | 'reset' | 'recovery';

export interface Link {
  readonly account: Uuid7;
  readonly purpose: LinkPurpose;
  /** The token of the admin who created it or, for a `reset`, approved the channel that carried it. */
  readonly madeBy: Uuid7;
}

/** Replaces the account's earlier link of that purpose, and returns the expiry. */
export async function upsertLink(
  tx: Queryable,
  link: Link & { readonly hash: string; readonly hours: number },
): Promise<Date> {
  const { rows } = await tx.query<{ expires_at: Date }>(
    `insert into account_link (hash, account, purpose, expires_at, made_by)
     values (decode($1, 'hex'), $2, $3, $now + make_interval(hours => $4),
             (select id from token where uid = $5))
     on conflict (account, purpose) do update
       set hash = excluded.hash, expires_at = excluded.expires_at, made_by = excluded.made_by
     returning expires_at`,
    [link.hash, link.account, link.purpose, link.hours, link.madeBy],
  );
  if (rows[0] === undefined) throw new Error('a link was not stored');
  return rows[0].expires_at;
}

export async function selectLink(db: Queryable, hash: string): Promise<Link | null> {
  const { rows } = await db.query<Link>(
    `select account, purpose, token.uid as "madeBy"
       from account_link link join token on token.id = link.made_by
      where link.hash = decode($1, 'hex') and link.expires_at > $now`,
    [hash],
  );
  return rows[0] ?? null;
}

export async function deleteLinks(tx: Queryable, account: Uuid7): Promise<void> {
  await tx.query('delete from account_link where account = $1', [account]);
}

/** Counts an attempt, and returns the count within its window and the seconds until that ends. */
export async function countAttempt(db: Queryable, key: string, minutes: number) {
  const { rows } = await db.query<{ count: number; seconds: number }>(
    `insert into sign_in_attempt as a (key, count, ends_at)
     values ($1, 1, $now + make_interval(mins => $2))
     on conflict (key) do update
       set count = case when a.ends_at > $now then a.count + 1 else 1 end,
           ends_at = case when a.ends_at > $now then a.ends_at else excluded.ends_at end
     returning count, ceil(extract(epoch from ends_at - $now))::int as seconds`,
    [key, minutes],
  );
  if (rows[0] === undefined) throw new Error('an attempt was not counted');
  return rows[0];
}

export async function uncountAttempts(db: Queryable, keys: readonly string[]): Promise<void> {
  await db.query('update sign_in_attempt set count = count - 1 where key = any($1) and count > 0', [
    keys,
  ]);
}

export async function deleteAttempts(db: Queryable, key: string): Promise<void> {
  await db.query('delete from sign_in_attempt where key = $1', [key]);
}

export async function pruneCredentials(db: Queryable): Promise<void> {
  await db.query(
    `with links as (delete from account_link where expires_at < $settled),
          challenges as (delete from spent_challenge where expires_at < $settled)
     delete from sign_in_attempt where ends_at < $settled`,
  );
}
