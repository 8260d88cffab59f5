/** People change how they sign in. Each change needs a recent sign-in, not only an open session. */
import {
  TrustMonitorError,
  type AccountResource,
  type TotpInput,
  type Uuid7,
} from '@trustmonitor/protocol';
import { lockAccount } from '../../../platform/accounts/accounts-table.ts';
import { findAccount, type Account } from '../../../platform/accounts/index.ts';
import { found, invalidInput } from '../../../platform/runtime/input-errors.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { deleteSessionsOf, selectSessions } from '../sessions-table.ts';
import type { Visitor } from '../visitor.ts';
import {
  deleteLinks,
  deletePasskey,
  selectCredentials,
  selectPasskeys,
  updatePassword,
  updateTotp,
} from '../../../platform/accounts/credentials-table.ts';
import type { AccountDeps } from './parts.ts';
import { creationOptions, registerPasskey } from './passkeys.ts';
import { hashPassword } from './passwords.ts';
import { offerTotp, passesTotp, sealTotp } from './totp.ts';

const RECENT_MS = 30 * 60_000;
const MAX_PASSKEYS = 20;

export interface Caller {
  /** Null for an API token. */
  readonly account: Uuid7 | null;
  /** The hash of the session's id; null for an API token. */
  readonly session: string | null;
  readonly actor: Actor;
}

async function requireOwn(db: Queryable, caller: Caller): Promise<Account> {
  const account = caller.account === null ? null : await findAccount(db, caller.account);
  if (account?.kind === 'account') return account;
  throw new TrustMonitorError(
    'auth.forbidden',
    'only an invited account has passkeys or a password',
    {
      hint: 'Create one with: trustmonitor users add EMAIL.',
    },
  );
}

async function changeableUntilMs(db: Queryable, account: Account, { session }: Caller) {
  const own = (await selectSessions(db, account.token)).find(({ hash }) => hash === session);
  return (own?.createdAt.getTime() ?? 0) + RECENT_MS;
}

async function requireRecent({ database, clock }: AccountDeps, caller: Caller): Promise<Account> {
  const account = await requireOwn(database, caller);
  if (clock() < (await changeableUntilMs(database, account, caller))) return account;
  throw new TrustMonitorError('auth.stale', 'sign in again to change how you sign in', {
    hint: 'This is possible for 30 minutes after a sign-in.',
  });
}

/** Runs one audited change, which must leave a way to sign in. `work` may fill in the entry's detail. */
async function change(
  deps: AccountDeps,
  caller: Caller,
  action: string,
  work: (tx: Queryable, account: Account, detail: Record<string, unknown>) => Promise<void>,
): Promise<void> {
  const account = await requireRecent(deps, caller);
  await deps.database.transaction(async (tx) => {
    await lockAccount(tx, account.id);
    const detail = {};
    await work(tx, account, detail);
    const { hasPassword, passkeys } = await describeAccount(tx, caller);
    if (!hasPassword && passkeys.length === 0) {
      throw invalidInput('', 'this is your only way to sign in', 'Add another one first.');
    }
    await insertAudit(tx, { actor: caller.actor, action, subject: account.actorName, detail });
  });
}

export async function describeAccount(db: Queryable, caller: Caller): Promise<AccountResource> {
  const account = await requireOwn(db, caller);
  const { passwordHash, sealedTotp } = await selectCredentials(db, account.id);
  const passkeys = (await selectPasskeys(db, account.id)).map((key) => ({
    id: key.id,
    name: key.name,
    createdAt: key.createdAt.toISOString(),
    lastUsedAt: key.lastUsedAt?.toISOString() ?? null,
  }));
  return {
    hasPassword: passwordHash !== null,
    hasTotp: sealedTotp !== null,
    changeableUntil: new Date(await changeableUntilMs(db, account, caller)).toISOString(),
    passkeys,
  };
}

/** Ends the person's other sessions. */
export async function setPassword(deps: AccountDeps, caller: Caller, password: string) {
  await requireRecent(deps, caller);
  const hash = await hashPassword(password);
  await change(deps, caller, 'user.password_set', async (tx, { id, token }) => {
    await updatePassword(tx, id, hash);
    await deleteLinks(tx, id);
    await deleteSessionsOf(tx, token, caller.session);
  });
}

export const removePassword = (deps: AccountDeps, caller: Caller): Promise<void> =>
  change(deps, caller, 'user.password_removed', async (tx, { id }) => {
    await updatePassword(tx, id, null);
    await updateTotp(tx, id, null);
  });

export async function beginTotp(deps: AccountDeps, caller: Caller) {
  return offerTotp((await requireRecent(deps, caller)).actorName, deps.settings.network);
}

/** The code shows that the app has the secret. */
export const enableTotp = (deps: AccountDeps, caller: Caller, { secret, totp }: TotpInput) =>
  change(deps, caller, 'user.totp_enabled', async (tx, { id }) => {
    await updateTotp(tx, id, sealTotp(deps, id, secret));
    if (await passesTotp(tx, deps, id, totp)) return;
    throw invalidInput(
      '/totp',
      'the code is wrong',
      "Check the phone's clock, and try the next one.",
    );
  });

export const disableTotp = (deps: AccountDeps, caller: Caller): Promise<void> =>
  change(deps, caller, 'user.totp_disabled', (tx, { id }) => updateTotp(tx, id, null));

export async function beginPasskey(deps: AccountDeps, caller: Caller, visitor: Visitor) {
  const account = await requireRecent(deps, caller);
  return creationOptions(deps, account, await selectPasskeys(deps.database, account.id), visitor);
}

export const addPasskey = (
  deps: AccountDeps,
  caller: Caller,
  passkey: Record<string, unknown>,
  visitor: Visitor,
): Promise<void> =>
  change(deps, caller, 'user.passkey_added', async (tx, { id }) => {
    if ((await selectPasskeys(tx, id)).length >= MAX_PASSKEYS) {
      throw invalidInput('/passkey', `you have ${MAX_PASSKEYS} passkeys`, 'Remove one first.');
    }
    await registerPasskey(tx, deps, { account: id, passkey }, visitor);
  });

export const removePasskey = (deps: AccountDeps, caller: Caller, id: Uuid7): Promise<void> =>
  change(deps, caller, 'user.passkey_removed', async (tx, account, detail) => {
    const own = (await selectPasskeys(tx, account.id)).find((key) => key.id === id);
    detail['passkey'] = found(own, `passkey ${id}`).name;
    await deletePasskey(tx, id);
  });
