/** Uses an invitation or a reset link: sets a passkey or a password, and signs in. */
import { TrustMonitorError, type JoinInput, type LinkResource } from '@trustmonitor/protocol';
import { lockAccount, updateAccountName } from '../../../platform/accounts/accounts-table.ts';
import { findAccount } from '../../../platform/accounts/index.ts';
import { stillManages } from './users.ts';
import { hashToken } from '../../../platform/runtime/token.ts';
import { invalidInput } from '../../../platform/runtime/input-errors.ts';
import { insertAudit } from '../../../platform/store/audit.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { deleteSessionsOf } from '../sessions-table.ts';
import { beginSession, type NewSession } from '../sessions.ts';
import type { Visitor } from '../visitor.ts';
import { countOrRefuse, forgetGuesses } from './attempts.ts';
import {
  deleteCredentials,
  deleteLinks,
  selectCredentials,
  selectLink,
  updatePassword,
} from '../../../platform/accounts/credentials-table.ts';
import type { AccountDeps } from './parts.ts';
import { creationOptions, registerPasskey } from './passkeys.ts';
import { hashPassword } from './passwords.ts';
import { passesTotp, wrongCode } from './totp.ts';

async function requireLink(db: Queryable, secret: string) {
  const link = await selectLink(db, hashToken(secret));
  const account = link && (await findAccount(db, link.account));
  if (link === null || account === null || !(await stillManages(db, link.madeBy, account))) {
    throw new TrustMonitorError(
      'auth.refused',
      'the link has been used or withdrawn, or is too old',
      {
        hint: 'Sign in, or ask an admin for a new link.',
      },
    );
  }
  // Access to the mailbox alone must not get past the second factor.
  const { sealedTotp } = await selectCredentials(db, account.id);
  const needsTotp = link.purpose === 'reset' && sealedTotp !== null;
  return { account, purpose: link.purpose, needsTotp };
}

/** Changes nothing, so a mail scanner that opens the link does not use it up. */
export async function describeLink(
  deps: AccountDeps,
  secret: string,
  visitor: Visitor,
): Promise<LinkResource> {
  const { account, purpose, needsTotp } = await requireLink(deps.database, secret);
  return {
    email: account.actorName,
    name: account.name,
    isInvitation: purpose === 'invitation',
    needsTotp,
    passkeyOptions: await creationOptions(deps, account, [], visitor),
  };
}

/** Ends the person's other sessions and links. */
export async function join(
  deps: AccountDeps,
  { link, name, password, passkey, totp, trusted }: JoinInput,
  visitor: Visitor,
): Promise<NewSession> {
  const { database } = deps;
  if ((password === undefined) === (passkey === undefined)) {
    throw invalidInput('/password', 'send either a password or a passkey');
  }
  const { account, needsTotp: isGuessable } = await requireLink(database, link);
  const { id, actorName: email } = account;
  if (isGuessable)
    await countOrRefuse(database, { kind: 'sign-in', email, client: visitor.client });
  const hash = password === undefined ? null : await hashPassword(password);
  return database.transaction(async (tx) => {
    await lockAccount(tx, id);
    const { purpose, needsTotp } = await requireLink(tx, link);
    if (needsTotp && !(await passesTotp(tx, deps, id, totp))) throw wrongCode();
    await (purpose === 'reset' ? deleteLinks : deleteCredentials)(tx, id);
    await updatePassword(tx, id, hash);
    if (passkey !== undefined) await registerPasskey(tx, deps, { account: id, passkey }, visitor);
    if (name !== undefined) await updateAccountName(tx, id, name);
    await deleteSessionsOf(tx, account.token, null);
    await forgetGuesses(tx, email);
    await insertAudit(tx, {
      actor: visitor.actorNamed(email),
      action: purpose === 'invitation' ? 'user.joined' : 'user.reset',
      subject: email,
      detail: { with: passkey === undefined ? 'password' : 'passkey' },
    });
    const token = { id: account.token, name: email };
    return beginSession(tx, token, visitor, { trusted, detail: { by: 'link' } });
  });
}
