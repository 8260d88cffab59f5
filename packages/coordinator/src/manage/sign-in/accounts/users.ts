/** Everybody with access, as one list: accounts, people from the identity provider, and API tokens. */
import {
  TrustMonitorError,
  covers,
  type RoleGrant,
  type UserResource,
  type Uuid7,
} from '@trustmonitor/protocol';
import { found } from '../../../platform/runtime/input-errors.ts';
import {
  selectApiTokens,
  selectCurrentToken,
  type ListedToken,
  type StoredToken,
} from '../../../platform/accounts/tokens-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { reachOf, type Reach } from '../../../platform/teams/index.ts';
import { selectAccounts, type Account } from '../../../platform/accounts/accounts-table.ts';
import { nearestRole } from '../../../platform/accounts/permissions-table.ts';

export type User = Omit<Account, 'kind'> & Pick<UserResource, 'kind'>;

/** Who asks, and the teams in which they have the scope for it. */
export interface Asker {
  readonly token: StoredToken;
  readonly reach: Reach;
}

const isWithin = ({ team }: RoleGrant, { teams }: Reach): boolean =>
  teams?.some(({ id }) => id === team) ?? true;

/** Within teams, only their members are listed. */
export async function listUsers(db: Queryable, { token, reach }: Asker): Promise<User[]> {
  const accounts = await selectAccounts(db);
  if (reach.isLimited) {
    return accounts.filter(({ roles }) => roles.some((grant) => isWithin(grant, reach)));
  }
  const tokens = covers(token.scopes, 'tokens:read') ? await selectApiTokens(db) : [];
  return [...accounts, ...tokens.map(userOfToken)];
}

const userOfToken = ({ id, name, scopes, team, createdAt, lastUsedAt }: ListedToken): User => ({
  id,
  kind: 'token',
  email: null,
  name,
  token: id,
  actorName: name,
  roles: [{ role: nearestRole(scopes), ...(team !== null && { team }) }],
  scopes,
  createdAt,
  lastSeenAt: lastUsedAt,
});

/** By id, email address or the id of their token. An admin of a team manages only those who have no role outside it. */
export async function requireManaged(db: Queryable, named: string, asker: Asker): Promise<User> {
  const key = named.toLowerCase();
  const all = (await listUsers(db, asker)).filter(({ id, email, token }) =>
    [id, email, token].includes(key),
  );
  const first = all.find(({ kind }) => kind === 'account') ?? all[0];
  const user = found(first, `user ${named}`, '`trustmonitor users` lists them.');
  requireGrantable(user.roles, asker.reach, `${named} also has a role outside your teams`);
  return user;
}

/** Whether the holder of this token is still an admin wherever the account has a role. */
export async function stillManages(db: Queryable, id: Uuid7, account: Account): Promise<boolean> {
  const token = await selectCurrentToken(db, id);
  const reach = token === null ? null : reachOf(token, 'admin');
  return reach !== null && account.roles.every((grant) => isWithin(grant, reach));
}

export function requireGrantable(roles: readonly RoleGrant[], reach: Reach, why: string): void {
  if (roles.every((grant) => isWithin(grant, reach))) return;
  throw new TrustMonitorError('auth.forbidden', why, { hint: 'Ask an admin of everything.' });
}

export function showUser(user: User, reach: Reach): UserResource {
  const { id, kind, email, name, roles, scopes, createdAt, lastSeenAt } = user;
  return {
    id,
    kind,
    email,
    name,
    state: kind === 'account' && lastSeenAt === null ? 'invited' : 'active',
    roles:
      kind === 'account' || kind === 'token'
        ? roles.filter((one) => isWithin(one, reach))
        : [{ role: nearestRole(scopes) }],
    createdAt: createdAt.toISOString(),
    lastSeenAt: lastSeenAt?.toISOString() ?? null,
  };
}
