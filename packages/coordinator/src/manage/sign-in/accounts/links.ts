/** Creates and mails the one-time links with which a person chooses how to sign in. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import { sendInTurn } from '../../../recipients/channels/mail/turn.ts';
import { writeSignInLink } from '../../../messages/kinds/sign-in-link.ts';
import { findAccount, type Account } from '../../../platform/accounts/index.ts';
import { hashToken, newSecret } from '../../../platform/runtime/token.ts';
import { insertAudit, type Actor } from '../../../platform/store/audit.ts';
import type { StoredChannel } from '../../../platform/store/channels.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import type { Visitor } from '../visitor.ts';
import { countOrRefuse } from './attempts.ts';
import { upsertLink, type LinkPurpose } from '../../../platform/accounts/credentials-table.ts';
import { findMailChannel } from './mail-channel.ts';
import type { AccountDeps } from './parts.ts';

const LIFETIMES: Readonly<Record<LinkPurpose, readonly [hours: number, words: string]>> = {
  invitation: [7 * 24, '7 days'],
  recovery: [24, '24 hours'],
  reset: [1, 'one hour'],
};
const MAIL_WAIT_MS = 15_000;

export interface NewLink {
  readonly account: Account;
  readonly purpose: LinkPurpose;
  readonly by: string;
  readonly url: string;
  readonly expiresAt: Date;
}

/** The secret is in the fragment, which browsers send to no server and no log. */
export async function makeLink(
  tx: Queryable,
  { settings }: AccountDeps,
  { account, purpose, madeBy }: Pick<NewLink, 'account' | 'purpose'> & { readonly madeBy: Uuid7 },
  actor: Actor,
): Promise<NewLink> {
  const secret = newSecret();
  const [hours] = LIFETIMES[purpose];
  const link = { account: account.id, purpose, madeBy, hash: hashToken(secret), hours };
  const expiresAt = await upsertLink(tx, link);
  const detail = { purpose };
  await insertAudit(tx, { actor, action: 'user.link_made', subject: account.actorName, detail });
  const url = `${settings.publicUrl}/#join=${secret}`;
  return { account, purpose, by: actor.name, url, expiresAt };
}

export interface Mailed {
  readonly isMailed: boolean;
  readonly mailError: string | null;
}

export const NOT_MAILED: Mailed = { isMailed: false, mailError: null };

/** A failure is returned: the link works anyway. */
export async function mailLink(deps: AccountDeps, link: NewLink): Promise<Mailed> {
  const found = await findMailChannel(deps.database);
  if (found.channel === null) return { isMailed: false, mailError: found.refusal };
  return send(deps, found.channel, link);
}

async function send(deps: AccountDeps, stored: StoredChannel, link: NewLink): Promise<Mailed> {
  const channel = stored.definition.id;
  const { email: to } = link.account;
  if (to === null) return NOT_MAILED;
  const [, lifetime] = LIFETIMES[link.purpose];
  const letter = writeSignInLink(link, lifetime, deps.settings.network);
  try {
    const sent = sendInTurn(deps, stored, { priority: 'account' }, () => ({ to, letter }));
    await within(MAIL_WAIT_MS, sent, () => {
      throw new Error(`the mail server of ${channel} has not answered yet`);
    });
    return { isMailed: true, mailError: null };
  } catch (error) {
    deps.log.warn({ err: error, channel }, 'a sign-in link was not mailed');
    return { isMailed: false, mailError: (error as Error).message };
  }
}

/** Returns before it looks for the account, so that nothing reveals whether there is one. */
export async function requestReset(
  deps: AccountDeps,
  email: string,
  visitor: Visitor,
): Promise<void> {
  await countOrRefuse(deps.database, { kind: 'reset', email, client: visitor.client });
  mailReset(deps, email, visitor.actorNamed('anonymous')).catch((error: unknown) =>
    deps.log.warn({ err: error }, 'a reset link was not created'),
  );
}

async function mailReset(deps: AccountDeps, email: string, actor: Actor): Promise<void> {
  const { database } = deps;
  const account = await findAccount(database, email);
  // An invitation that has expired is renewed only by an admin.
  if (account?.kind !== 'account' || account.lastSeenAt === null) return;
  const found = await findMailChannel(database);
  if (found.channel === null) {
    if (found.refusal === null) return;
    const [subject, detail] = [account.actorName, { why: found.refusal }];
    deps.log.warn(detail, 'a reset link was not mailed');
    return insertAudit(database, { actor, action: 'user.link_withheld', subject, detail });
  }
  const { channel, approvedBy: madeBy } = found;
  const link = await database.transaction((tx) =>
    makeLink(tx, deps, { account, purpose: 'reset', madeBy }, actor),
  );
  await send(deps, channel, link);
}
