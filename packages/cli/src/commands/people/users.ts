/** `trustmonitor users`, with `reset`, `sessions` and `sign-out` */
import { route } from '@trustmonitor/client';
import {
  ListedSession,
  PageOf,
  ROLES,
  UserLink,
  UserResource,
  type RoleGrant,
} from '@trustmonitor/protocol';
import { Command, InvalidArgumentError } from 'commander';
import { connectToChange } from '../../platform/ask-first.ts';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { instant, plural } from '@trustmonitor/cli-base/output/words';
import { printForOthers } from '../../platform/output/link.ts';
import { showRowCommand, withVerbs } from '../../platform/verbs/noun.ts';
import { findNamed, noSuch } from '../../platform/names/match.ts';

const WHO = 'an email address, a name, or an id from the list';
const ROLE_HELP = `${ROLES.join(', ')}; ROLE:TEAM limits it to a team; can be repeated`;

interface RoleOptions extends ApiDataOptions {
  readonly role: RoleGrant[];
}

export function command(context: Context): Command {
  return withVerbs(new Command('users'), {
    list: listCommand(context),
    show: showRowCommand(context, {
      what: 'a person',
      argument: ['<user>', WHO],
      read: findUser,
      columns: USERS,
    }),
    add: inviteCommand(context),
    edit: rolesCommand(context),
    delete: removeCommand(context),
  })
    .addCommand(resetCommand(context))
    .addCommand(sessionsCommand(context))
    .addCommand(signOutCommand(context));
}

function listCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('list'))
    .description('list people and API tokens')
    .action(async (options: ApiDataOptions) => {
      const api = await connectApi(options, settings);
      const { data } = await api.get('/v1/users', PageOf(UserResource));
      if (options.json === true) terminal.json(data);
      else terminal.table(data, USERS);
    });
}

async function findUser(api: ApiClient, given: string): Promise<UserResource> {
  const { data } = await api.get('/v1/users', PageOf(UserResource));
  const user =
    data.find(({ email }) => email?.toLowerCase() === given.toLowerCase()) ??
    findNamed(data, given, 'user');
  if (user !== undefined) return user;
  throw noSuch('user', given, data, '`trustmonitor users` lists them');
}

function inviteCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('add'))
    .description('invite a person: print the link, and mail it if an email channel is approved')
    .argument('<email>', 'their email address')
    .requiredOption('--role <role>', ROLE_HELP, addRole)
    .option('--name <name>', 'their name; they can change it when they join')
    .option('--no-mail', 'only print the link')
    .addHelpText(
      'after',
      `
Examples:
  $ trustmonitor users add ada@example.com --role viewer
  $ trustmonitor users add ben@example.com --role viewer --role editor:payments`,
    )
    .action(async (email: string, options: RoleOptions & { name?: string; mail: boolean }) => {
      const { role: roles, name, mail } = options;
      const api = await connectApi(options, settings);
      const body = { email, roles, mail, ...(name !== undefined && { name }) };
      printLink(await api.post('/v1/users', UserLink, body), options, terminal);
    });
}

function rolesCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('edit'))
    .description("replace a person's roles")
    .argument('<user>', WHO)
    .requiredOption('--role <role>', ROLE_HELP, addRole)
    .addHelpText('after', '\nExample:\n  trustmonitor users edit ada@example.com --role editor')
    .action(async (id: string, options: RoleOptions) => {
      const api = await connectToChange(options, { settings, terminal });
      const path = route('/v1/users/{id}/roles', { id });
      const user = await api.put(path, UserResource, { roles: options.role });
      if (options.json === true) terminal.json(user);
      else terminal.print(`${user.email ?? user.id} is now ${roleWords(user.roles)}.`);
      if (user.state === 'invited') {
        terminal.say(`Their invitation has ended. For a new one: trustmonitor users reset ${id}`);
      }
    });
}

function resetCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('reset'))
    .description('print a link that replaces the passkeys, password and second factor of a person')
    .argument('<user>', WHO)
    .action(async (id: string, options: ApiDataOptions) => {
      const api = await connectApi(options, settings);
      printLink(await api.post(route('/v1/users/{id}/links', { id }), UserLink), options, terminal);
    });
}

function removeCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('delete'))
    .description('remove a person, with their sessions and the API tokens that they created')
    .argument('<user>', WHO)
    .action(async (id: string, options: ApiDataOptions) => {
      await (
        await connectToChange(options, { settings, terminal })
      ).delete(route('/v1/users/{id}', { id }));
      if (options.json !== true) terminal.print(`Removed ${id}.`);
    });
}

const sessionsOf = async (api: ApiClient, user: string): Promise<ListedSession[]> =>
  (await api.get('/v1/sessions', PageOf(ListedSession), { user })).data;

function sessionsCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('sessions'))
    .description("list a person's sessions")
    .argument('<user>', WHO)
    .action(async (user: string, options: ApiDataOptions) => {
      const sessions = await sessionsOf(await connectApi(options, settings), user);
      if (options.json === true) terminal.json(sessions);
      else if (sessions.length === 0) terminal.say(`${user} is not signed in anywhere.`);
      else terminal.table(sessions, SESSIONS);
    });
}

function signOutCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('sign-out'))
    .description("end a person's sessions")
    .argument('<user>', WHO)
    .argument('[session]', 'only this one')
    .action(async (user: string, one: string | undefined, options: ApiDataOptions) => {
      const api = await connectToChange(options, { settings, terminal });
      const ids = (await sessionsOf(api, user))
        .map(({ id }) => id)
        .filter((id) => id === (one ?? id));
      for (const id of ids) await api.delete(route('/v1/sessions/{id}', { id }));
      if (options.json !== true) terminal.print(`Ended ${plural(ids.length, 'session')}.`);
    });
}

function addRole(text: string, earlier: RoleGrant[] = []): RoleGrant[] {
  const [name, team, ...rest] = text.split(':');
  const role = ROLES.find((one) => one === name);
  if (role === undefined || team === '' || rest.length > 0) {
    throw new InvalidArgumentError(`Write one of ${ROLES.join(', ')}, or such as editor:payments.`);
  }
  return [...earlier, team === undefined ? { role } : { role, team }];
}

function printLink(link: UserLink, { json }: ApiDataOptions, terminal: Terminal): void {
  const { user, url, expiresAt, isMailed, mailError } = link;
  if (mailError !== null) terminal.say(`Warning: the link was not mailed: ${mailError}`);
  if (json === true) {
    terminal.json(link);
    return;
  }
  const lead = isMailed ? 'This link was mailed to' : 'Send this link to';
  terminal.say(`${lead} ${user.email ?? user.id}. It works once, until ${instant(expiresAt)}.`);
  printForOthers(url, terminal);
}

const roleWords = (roles: readonly RoleGrant[]): string =>
  roles.map(({ role, team }) => (team === undefined ? role : `${role}:${team}`)).join(', ');

const USERS: Column<UserResource>[] = [
  { title: 'USER', cell: ({ id, email }) => email ?? id },
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'KIND', cell: ({ kind }) => kind },
  { title: 'ROLES', cell: ({ roles }) => roleWords(roles) },
  {
    title: 'LAST SEEN',
    cell: (one) => (one.state === 'invited' ? 'invited' : instant(one.lastSeenAt)),
  },
];

const SESSIONS: Column<ListedSession>[] = [
  { title: 'SESSION', cell: ({ id }) => id },
  { title: 'DEVICE', cell: ({ device }) => device ?? 'unknown' },
  { title: 'ADDRESS', cell: ({ address }) => address ?? 'unknown' },
  { title: 'LAST USED', cell: ({ lastUsedAt }) => instant(lastUsedAt) },
  { title: 'EXPIRES', cell: ({ expiresAt }) => instant(expiresAt) },
];
