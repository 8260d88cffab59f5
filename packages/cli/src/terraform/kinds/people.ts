/** Teams, and people with an invited account. */
import { route } from '@trustmonitor/client';
import { checkItem } from '@trustmonitor/import/monitors-file';
import {
  inputParserOf,
  InvitationInput,
  isEverything,
  PageOf,
  Slug,
  Strict,
  TeamInput,
  TeamResource,
  UserLink,
  UserResource,
  type RoleGrant,
} from '@trustmonitor/protocol';
import { CHECKS } from '@trustmonitor/cli-base/monitors-file/checks';
import { UNKNOWN } from '../cty.ts';
import { collectGaps, warn } from '../diagnostics.ts';
import { nullIfMissing, type Session } from '../session.ts';
import type { Input } from '../values.ts';
import { compareFields, type Kind } from './kind.ts';

const NamedTeam = Strict({ ...TeamInput.properties, id: Slug });
const teamParser = inputParserOf(NamedTeam);

/** Without a name, the server would keep the former one. */
function completeTeam(input: Input) {
  const { id, name = id, selector, channels = [] } = teamParser.parse(input);
  return { id, name, selector, channels };
}

async function showTeam(session: Session, id: string) {
  const all = (await session.call((api) => api.get('/v1/teams', PageOf(TeamResource)))).data;
  const shown = all.find((team) => team.id === id);
  if (shown === undefined) return null;
  const { name, selector, channels } = shown;
  const input = { id, name, selector, ...(channels.length > 0 && { channels }) };
  return { input, full: { ...input, channels }, shown };
}

export const TEAM: Kind = {
  name: 'team',
  singular: 'team',
  input: NamedTeam,
  key: 'id',
  check(input) {
    const faults = checkItem({ input: NamedTeam }, input, CHECKS);
    if (faults.length > 0 || !isEverything(completeTeam(input).selector)) return faults;
    return [{ path: ['selector'], what: 'must name monitors, groups or labels' }];
  },
  show: showTeam,
  compare: async (session, input, id) =>
    compareFields(id, (await showTeam(session, id))?.full ?? null, completeTeam(input)),
  async write(session, { input }) {
    const { id, ...team } = completeTeam(input);
    const path = route('/v1/teams/{id}', { id });
    return {
      warnings: await collectGaps((onGaps) =>
        session.call((api) => api.put(path, TeamResource, team, { onGaps })),
      ),
    };
  },
  remove: (session, id) =>
    collectGaps((onGaps) =>
      session
        .call((api) => api.delete(route('/v1/teams/{id}', { id }), { onGaps }))
        .catch(nullIfMissing),
    ),
};

const invitationParser = inputParserOf(InvitationInput);

const sortRoles = (roles: readonly RoleGrant[]) =>
  roles.toSorted((a, b) => (a.team ?? '').localeCompare(b.team ?? ''));

/** An invited account comes before somebody from the identity provider with the same address. */
async function findUser(session: Session, email: string): Promise<UserResource | null> {
  const all = (await session.call((api) => api.get('/v1/users', PageOf(UserResource)))).data;
  const own = all.filter((user) => user.email === email.toLowerCase());
  return own.find(({ kind }) => kind === 'account') ?? own[0] ?? null;
}

async function findAccount(session: Session, email: string): Promise<UserResource | null> {
  const user = await findUser(session, email);
  return user?.kind === 'account' ? user : null;
}

async function changeRoles(session: Session, user: UserResource, roles: RoleGrant[]) {
  const path = route('/v1/users/{id}/roles', { id: user.id });
  const gaps = await collectGaps((onGaps) =>
    session.call((api) => api.put(path, UserResource, { roles }, { onGaps })),
  );
  const remedy = `A change of roles ends it. For a new one: trustmonitor users reset ${user.email}`;
  const ended = warn(`The invitation of ${user.email} no longer works`, remedy);
  return user.state === 'invited' ? [...gaps, ended] : gaps;
}

export const USER: Kind = {
  name: 'user',
  singular: 'user',
  input: InvitationInput,
  issued: {
    invitationUrl: { type: 'string', description: 'The one-time link with which they join.' },
  },
  key: 'email',
  deriveId: ({ email }) => (typeof email === 'string' ? email.toLowerCase() : UNKNOWN),
  // Their passkeys, tokens and own channels go with the account.
  isIrreplaceable: true,
  check: (input) => checkItem({ input: InvitationInput }, input, CHECKS),
  async show(session, id) {
    const shown = await findUser(session, id);
    if (shown === null) return null;
    const full = { email: shown.email, name: shown.name, roles: shown.roles };
    return { input: shown.kind === 'account' ? full : null, full, shown };
  },
  // The name is only for the invitation: people choose their own.
  async compare(session, input, id) {
    const user = await findAccount(session, id);
    const { roles } = invitationParser.parse(input);
    return compareFields(id, user && { roles: sortRoles(user.roles) }, { roles: sortRoles(roles) });
  },
  async write(session, { id, input }) {
    const invitation = invitationParser.parse(input);
    const user = await findAccount(session, id);
    if (user !== null) return { warnings: await changeRoles(session, user, invitation.roles) };
    const { url, isMailed, mailError } = await session.call((api) =>
      api.post('/v1/users', UserLink, invitation),
    );
    const why = `${mailError ?? 'There is no email channel'}. Give them its invitation_url.`;
    const isUnsent = !isMailed && invitation.mail !== false;
    return {
      warnings: isUnsent ? [warn(`The invitation of ${id} was not mailed`, why)] : [],
      issued: { invitationUrl: url },
    };
  },
  remove: (session, id) =>
    collectGaps((onGaps) =>
      session
        .call((api) => api.delete(route('/v1/users/{id}', { id }), { onGaps }))
        .catch(nullIfMissing),
    ),
};
