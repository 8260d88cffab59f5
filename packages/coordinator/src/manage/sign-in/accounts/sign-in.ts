/** Signs in to an account. A refusal is the same whether the account exists or not. */
import {
  TrustMonitorError,
  isTrustMonitorError,
  type PasskeySignIn,
  type PasswordSignIn,
} from '@trustmonitor/protocol';
import { lockAccount } from '../../../platform/accounts/accounts-table.ts';
import { findAccount } from '../../../platform/accounts/index.ts';
import { beginSession, type NewSession } from '../sessions.ts';
import type { Visitor } from '../visitor.ts';
import { countOrRefuse, uncount, type Attempt } from './attempts.ts';
import { selectCredentials } from '../../../platform/accounts/credentials-table.ts';
import type { AccountDeps } from './parts.ts';
import { ownerOfPasskey } from './passkeys.ts';
import { isPassword } from './passwords.ts';
import { passesTotp, wrongCode } from './totp.ts';

const wrongPassword = () =>
  new TrustMonitorError('auth.refused', 'the email address or the password is wrong');

export async function signInByPassword(
  deps: AccountDeps,
  { email, password, totp, trusted }: PasswordSignIn,
  visitor: Visitor,
): Promise<NewSession> {
  const { database } = deps;
  const attempt: Attempt = { kind: 'sign-in', email, client: visitor.client };
  await countOrRefuse(database, attempt);
  const account = await findAccount(database, email);
  const hash = account && (await selectCredentials(database, account.id)).passwordHash;
  if (!(await isPassword(password, hash)) || account === null) throw wrongPassword();
  try {
    return await database.transaction(async (tx) => {
      await lockAccount(tx, account.id);
      // It may have been replaced while it was checked.
      if ((await selectCredentials(tx, account.id)).passwordHash !== hash) throw wrongPassword();
      if (!(await passesTotp(tx, deps, account.id, totp))) throw wrongCode();
      await uncount(tx, attempt);
      const token = { id: account.token, name: account.actorName };
      return beginSession(tx, token, visitor, { trusted, detail: { by: 'password' } });
    });
  } catch (error) {
    if (isTrustMonitorError(error, 'auth.code_required')) await uncount(database, attempt);
    throw error;
  }
}

export function signInByPasskey(
  deps: AccountDeps,
  { passkey, trusted }: PasskeySignIn,
  visitor: Visitor,
): Promise<NewSession> {
  return deps.database.transaction(async (tx) => {
    const owner = await ownerOfPasskey(tx, deps, passkey);
    const account = owner === null ? null : await findAccount(tx, owner);
    if (account === null) {
      throw new TrustMonitorError('auth.refused', 'this passkey does not sign in here', {
        hint: 'Try again, or ask an admin for a reset link.',
      });
    }
    const token = { id: account.token, name: account.actorName };
    return beginSession(tx, token, visitor, { trusted, detail: { by: 'passkey' } });
  });
}
