/** What a token permits: its own scopes, and the roles of the person whom it stands for. */
import {
  ROLES,
  ROLE_SCOPES,
  covers,
  type Role,
  type Scope,
  type Team,
  type Uuid7,
} from '@trustmonitor/protocol';

export interface TeamRole {
  /** For an API token, the one that is nearest to its scopes. */
  readonly role: Role;
  readonly scopes: readonly string[];
  readonly team: Team;
}

export interface StoredToken {
  readonly id: Uuid7;
  readonly name: string;
  /** What it may do with everything. */
  readonly scopes: readonly string[];
  /** What it may do with the monitors of a team. */
  readonly teamRoles: readonly TeamRole[];
  /** The id of the person whom it stands for; null for an API token. */
  readonly account: Uuid7 | null;
}

export interface TokenRow extends Omit<StoredToken, 'teamRoles'> {
  readonly roles: readonly { readonly role: Role; readonly team: Team | null }[];
  /** For the API token of a team. */
  readonly limit: Omit<TeamRole, 'role'> | null;
}

/** The columns of a `TokenRow`, for a statement that reads `token`. */
export const TOKEN_COLUMNS = `token.uid as id, token.name, token.scopes,
  (select id from account where token_id = token.id) as account,
  (select jsonb_build_object('scopes', token.team_scopes, 'team', to_jsonb(team.*))
     from team where team.id = token.for_team) as "limit",
  (select coalesce(jsonb_agg(jsonb_build_object('role', role, 'team', to_jsonb(team.*))
                             order by team.id), '[]')
     from role_grant left join team on team.id = role_grant.team
    where token_id = token.id) as roles`;

export function toToken({ id, name, scopes, account, roles, limit }: TokenRow): StoredToken {
  const general = roles.flatMap(({ role, team }) => (team === null ? ROLE_SCOPES[role] : []));
  const teamRoles = roles.flatMap(({ role, team }): TeamRole[] =>
    team === null ? [] : [{ role, scopes: ROLE_SCOPES[role], team }],
  );
  if (limit !== null) teamRoles.push({ ...limit, role: nearestRole(limit.scopes) });
  return { id, name, scopes: [...scopes, ...general], teamRoles, account };
}

/** The lowest role that has all of the scopes. */
export const nearestRole = (scopes: readonly string[]): Role =>
  ROLES.find((role) => scopes.every((scope) => covers(ROLE_SCOPES[role], scope as Scope))) ??
  'admin';
