/** Invites people, changes their roles, and removes them. */
import {
  ROLE_SCOPES,
  TrustMonitorError,
  type InvitationInput,
  type RoleGrant,
  covers,
} from '@trustmonitor/protocol';
import { hashToken, newSecret } from '../../platform/runtime/token.ts';
import { found, invalidInput } from '../../platform/runtime/input-errors.ts';
import { deleteCredentials, deleteLinks } from '../../platform/accounts/credentials-table.ts';
import { makeLink, type NewLink } from '../sign-in/accounts/links.ts';
import type { AccountDeps } from '../sign-in/accounts/parts.ts';
import { deleteSessionsOf } from '../sign-in/sessions-table.ts';
import { insertToken, revokeToken } from '../../platform/accounts/tokens-table.ts';
import { revoke, revokeMadeBy } from '../sign-in/tokens.ts';
import { lockById } from '../../platform/store/advisory-locks.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { Reach, selectTeams } from '../../platform/teams/index.ts';
import {
  findAccount,
  insertAccount,
  lockAccount,
  markAccountRemoved,
  replaceRoles,
  type Account,
} from '../../platform/accounts/accounts-table.ts';
import {
  requireGrantable,
  requireManaged,
  type Asker,
  type User,
} from '../sign-in/accounts/users.ts';
import { endOverridesOf } from '../../recipients/on-call/rotations-table.ts';
import { selectAlertsBy } from '../../notifying/alerts/lives-table.ts';
import { keepWithin } from '../../notifying/alerts/rights.ts';
import { unacknowledge } from '../../notifying/alerts/verbs.ts';
import { alertsInTransaction } from '../../notifying/routing/stored-alerts.ts';

export interface Admin extends Asker {
  readonly actor: Actor;
}

export function invite(deps: AccountDeps, input: InvitationInput, by: Admin): Promise<NewLink> {
  const email = input.email.toLowerCase();
  const { name = email.slice(0, email.indexOf('@')).slice(0, 100), roles } = input;
  const { actor } = by;
  return deps.database.transaction(async (tx) => {
    await requireValidRoles(tx, roles, by);
    await lockById(tx, 'person', email);
    if ((await findAccount(tx, email)) !== null) {
      throw new TrustMonitorError('user.exists', `${email} has access already`, {
        where: '/email',
        hint: `For a new link, use Reset in the console, or: trustmonitor users reset ${email}.`,
      });
    }
    const row = { name: email, hash: hashToken(newSecret()), scopes: [], createdBy: actor.name };
    const token = await insertToken(tx, row);
    if (token === null) throw new Error('two random tokens are the same');
    await insertAccount(tx, { email, name, token });
    await replaceRoles(tx, token, roles);
    await insertAudit(tx, { actor, action: 'user.invited', subject: email, detail: { roles } });
    const account = found(await findAccount(tx, email), `user ${email}`);
    return makeLink(tx, deps, { account, purpose: 'invitation', madeBy: by.token.id }, actor);
  });
}

/** A new invitation for somebody who has not joined yet, or else a link that replaces their sign-in. */
export function renewLink(deps: AccountDeps, named: string, by: Admin): Promise<NewLink> {
  return deps.database.transaction(async (tx) => {
    const account = requireInvited(await lockManaged(tx, named, by), 'is reset');
    const purpose = account.lastSeenAt === null ? 'invitation' : 'recovery';
    return makeLink(tx, deps, { account, purpose, madeBy: by.token.id }, by.actor);
  });
}

/** Applies from the next request. Their API tokens that can do more than the new roles are revoked. */
export function changeRoles(
  { database }: AccountDeps,
  named: string,
  roles: readonly RoleGrant[],
  by: Admin,
): Promise<User> {
  const { actor } = by;
  return database.transaction(async (tx) => {
    const account = requireInvited(await lockManaged(tx, named, by), 'gets a role');
    requireOther(account, by, 'change your own roles');
    await requireValidRoles(tx, roles, by);
    await replaceRoles(tx, account.token, roles);
    // An admin of a team may hold an invitation or a reset link, which must not open the new roles.
    await deleteLinks(tx, account.id);
    await revokeMadeBy(tx, account.id, listKeptScopes(roles), actor);
    await endLostAcks(tx, account, roles, actor);
    const detail = { before: account.roles, after: roles };
    const subject = account.actorName;
    await insertAudit(tx, { actor, action: 'user.roles_changed', subject, detail });
    return { ...account, roles };
  });
}

/** Ends their sessions, streams, links, passkeys, overrides and acknowledgements, and the API tokens that they created. */
export async function removeUser({ database }: AccountDeps, named: string, by: Admin) {
  const { actor } = by;
  const listed = await requireManaged(database, named, by);
  if (listed.kind === 'token') return revoke(database, listed.token, by.token.scopes, actor);
  return database.transaction(async (tx) => {
    const user = await lockManaged(tx, listed.id, by);
    requireOther(user, by, 'remove yourself');
    await revokeToken(tx, user.token);
    await revokeMadeBy(tx, user.id, [], actor);
    await deleteSessionsOf(tx, user.token, null);
    await deleteCredentials(tx, user.id);
    await replaceRoles(tx, user.token, []);
    await markAccountRemoved(tx, user.id);
    if (user.email !== null) await endOverridesOf(tx, user.email);
    await endLostAcks(tx, user, [], actor);
    await insertAudit(tx, { actor, action: 'user.removed', subject: user.actorName });
  });
}

/** An alert must not wait for somebody who can no longer act on it, so its escalation starts again. */
async function endLostAcks(tx: Queryable, user: User, roles: readonly RoleGrant[], actor: Actor) {
  const by = { actor, atMs: Date.now(), of: user.actorName };
  await unacknowledge(alertsInTransaction(tx), await listLostAcks(tx, user, roles), by);
}

/** The alerts that a person has acknowledged, and could not answer with these roles. */
export async function listLostAcks(db: Queryable, user: User, roles: readonly RoleGrant[]) {
  const answering = roles.filter(({ role }) => covers(ROLE_SCOPES[role], 'incidents:write'));
  if (answering.some(({ team }) => team === undefined)) return [];
  const all = await selectAlertsBy(db, 'acknowledger', [user.actorName]);
  const teams = (await selectTeams(db)).filter(({ id }) =>
    answering.some(({ team }) => team === id),
  );
  const kept = new Set(await keepWithin(alertsInTransaction(db), all, new Reach(teams)));
  return all.filter((alert) => !kept.has(alert));
}

/** What these roles allow for everything. */
export const listKeptScopes = (roles: readonly RoleGrant[]): string[] =>
  roles.flatMap(({ role, team }) => (team === undefined ? ROLE_SCOPES[role] : []));

async function lockManaged(tx: Queryable, named: string, by: Admin): Promise<User> {
  const { id } = await requireManaged(tx, named, by);
  await lockAccount(tx, id);
  return requireManaged(tx, id, by);
}

function requireInvited(user: User, what: string): Account {
  if (user.kind === 'account') return { ...user, kind: user.kind };
  const hint =
    user.kind === 'oidc'
      ? 'Their sign-in is at the identity provider, and their role in the TM_OIDC_* settings.'
      : 'Create another token, or invite the person who uses it.';
  throw invalidInput('/id', `only an invited account ${what} here`, hint);
}

function requireOther({ id }: User, { token }: Admin, what: string): void {
  if (id !== token.account) return;
  throw new TrustMonitorError('auth.forbidden', `you cannot ${what}`, {
    hint: 'Ask another admin.',
  });
}

async function requireValidRoles(tx: Queryable, roles: readonly RoleGrant[], { reach }: Admin) {
  requireGrantable(roles, reach, 'you can give roles only in your own teams');
  const teams = (await selectTeams(tx)).map(({ id }) => id);
  for (const [i, { team }] of roles.entries()) {
    if (team !== undefined && !teams.includes(team)) {
      const hint = `Create it first: trustmonitor teams add ${team} --label team=${team}.`;
      throw invalidInput(`/roles/${i}/team`, `there is no team ${team}`, hint);
    }
    if (roles.findIndex((other) => other.team === team) < i) {
      const message = `there are two roles for ${team ?? 'everything'}`;
      throw invalidInput(`/roles/${i}`, message, 'Keep the higher one: it includes the other.');
    }
  }
}
