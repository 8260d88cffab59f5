/** Describes the caller to the console. */
import type { SessionResource } from '@trustmonitor/protocol';
import type { FastifyReply } from 'fastify';
import { hasAccounts } from '../../../platform/accounts/accounts-table.ts';
import { findAccount } from '../../../platform/accounts/index.ts';
import type { ApiContext } from '../../http/context.ts';
import type { NewSession } from '../../../manage/sign-in/sessions.ts';
import type { StoredToken } from '../../../platform/accounts/tokens-table.ts';
import { setSession } from './set-session.ts';

export async function showSession(
  { database, settings }: ApiContext,
  token: StoredToken,
  endsAt: Date | null,
): Promise<SessionResource> {
  const account = token.account === null ? null : await findAccount(database, token.account);
  const teams = token.teamRoles.map(({ role, scopes, team: { id, name, selector } }) => ({
    id,
    name,
    selector,
    role,
    scopes: [...scopes],
  }));
  const isFirst =
    endsAt !== null && token.scopes.includes('admin') && !(await hasAccounts(database));
  return {
    name: token.name,
    scopes: [...token.scopes],
    network: settings.network,
    expiresAt: endsAt?.toISOString() ?? null,
    ...(account && { user: { id: account.id, kind: account.kind, name: account.name } }),
    ...(teams.length > 0 && { teams }),
    ...(isFirst && { needsAccount: true }),
  };
}

/** The response to every sign-in. */
export function sendSession(
  reply: FastifyReply,
  begun: NewSession,
  context: ApiContext,
): Promise<SessionResource> {
  setSession(reply.status(201), begun, context);
  return showSession(context, begun.token, begun.endsAt);
}
