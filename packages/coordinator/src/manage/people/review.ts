/** What a change of roles, the removal of a person, or the revocation of a token takes away. */
import {
  HOUR_MS,
  ago,
  plural,
  type ActReview,
  type RoleGrant,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { StoredToken } from '../../platform/accounts/tokens-table.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import {
  countAndName,
  describeAct,
  type Consequences,
} from '../../platform/runtime/describe-act.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { requireManaged, type Asker, type User } from '../sign-in/accounts/users.ts';
import { selectSessions } from '../sign-in/sessions-table.ts';
import { listTokensBeyond, requireToken } from '../sign-in/tokens.ts';
import { listKeptScopes, listLostAcks } from './manage.ts';

interface Deps {
  readonly database: Queryable;
  readonly clock: Clock;
}

export async function reviewRoles(
  { database }: Deps,
  named: string,
  roles: readonly RoleGrant[],
  by: Asker,
): Promise<ActReview> {
  const user = await requireManaged(database, named, by);
  return describeAct('Change', 'roles', `of ${user.email ?? user.name}`, [
    `They change from ${nameRoles(user.roles)} to ${nameRoles(roles)}.`,
    user.kind === 'account' &&
      user.lastSeenAt === null &&
      'Their invitation stops working, so they need a new one.',
    ...(await describeLosses(database, user, roles)),
  ]);
}

export async function reviewUserRemoval(deps: Deps, named: string, by: Asker): Promise<ActReview> {
  const user = await requireManaged(deps.database, named, by);
  if (user.kind === 'token') return reviewTokenRevocation(deps, user.token, by.token);
  return describeAct('Remove', 'person', user.email ?? user.name, [
    'Their sessions, links and on-call overrides end.',
    user.kind === 'oidc' && 'They can sign in again until they are off the TM_OIDC_* lists.',
    ...(await describeLosses(deps.database, user, [])),
  ]);
}

export async function reviewTokenRevocation(
  { database, clock }: Deps,
  id: Uuid7,
  caller: StoredToken,
): Promise<ActReview> {
  const { name, lastUsedAt } = await requireToken(database, id);
  const { length: sessions } = await selectSessions(database, id);
  return describeAct('Revoke', 'token', name, [
    'Programs that use it are refused from their next request.',
    describeLastUse(lastUsedAt, clock()),
    sessions > 0 && `This ends ${plural(sessions, 'session')} that signed in with it.`,
    id === caller.id && 'You are using it now, so you lose access too.',
  ]);
}

/** Without seconds or minutes, because a review that changes while it is read is asked again. */
function describeLastUse(at: Date | null, nowMs: number): string {
  if (at === null) return 'It was never used.';
  if (nowMs - at.getTime() < HOUR_MS) return 'It was used within the last hour.';
  return `It was last used ${ago(at.toISOString(), nowMs)}.`;
}

/** `roles`: those that the person keeps. */
async function describeLosses(
  db: Queryable,
  user: User,
  roles: readonly RoleGrant[],
): Promise<Consequences> {
  const tokens = (await listTokensBeyond(db, user.id, listKeptScopes(roles))).map(
    ({ name }) => name,
  );
  const { length: acks } = await listLostAcks(db, user, roles);
  return [
    tokens.length > 0 &&
      `This revokes ${countAndName(tokens, 'API token')} that they created. Programs that use one are refused.`,
    acks > 0 && `Escalation starts again for ${plural(acks, 'alert')} that they acknowledged.`,
  ];
}

const nameRoles = (roles: readonly RoleGrant[]): string =>
  roles.map(({ role, team }) => (team === undefined ? role : `${role} in ${team}`)).join(', ') ||
  'no role';
