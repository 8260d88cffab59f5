/** `trustmonitor tokens` */
import { route } from '@trustmonitor/client';
import {
  CreatedToken,
  SCOPES,
  TokenResource,
  TrustMonitorError,
  formatTimestamp,
  parseDuration,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { collect, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { timeOf } from '../../platform/input/times.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { ago } from '@trustmonitor/cli-base/output/words';
import { showRowCommand, withVerbs } from '../../platform/verbs/noun.ts';
import { connectToChange } from '../../platform/ask-first.ts';

interface CreateOptions extends ApiDataOptions {
  readonly scope?: string[];
  readonly team?: string;
  readonly expires?: string;
}

export function command(context: Context): Command {
  return withVerbs(new Command('tokens'), {
    list: listCommand(context),
    show: showRowCommand(context, {
      what: 'an API token, without its secret',
      argument: ['<token>', 'its id or its name'],
      read: findToken,
      columns: COLUMNS,
    }),
    add: createCommand(context),
    edit: 'a token never changes: run `trustmonitor tokens add NAME`, and delete the old one',
    delete: revokeCommand(context),
  });
}

function listCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('list'))
    .description('list API tokens')
    .action(async (options: ApiDataOptions) => {
      const tokens = await (await connectApi(options, settings)).list('/v1/tokens', TokenResource);
      if (options.json === true) terminal.json(tokens);
      else terminal.table(tokens, COLUMNS);
    });
}

function createCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('add'))
    .description('create an API token, and print it once')
    .argument('<name>', 'what it is for')
    .option(
      '--scope <scopes>',
      'what it may do, separated by commas; repeatable (default: read)',
      collect,
    )
    .option('--team <team>', 'limit it to the monitors of a team')
    .option('--expires <when>', 'a duration such as 90d, a day or a time (default: never)')
    .addHelpText(
      'after',
      `\nScopes: ${SCOPES.join(', ')}\n\nExample:\n  trustmonitor tokens add ci --scope monitors:write --expires 90d`,
    )
    .action(async (name: string, options: CreateOptions) => {
      const { scope = ['read'], team, expires } = options;
      const scopes = [...new Set(scope.flatMap((some) => some.split(/\s*,\s*/)))];
      const body = {
        name,
        scopes,
        team,
        expiresAt: expires === undefined ? null : readEnd(expires),
      };
      const created = await (
        await connectApi(options, settings)
      ).post('/v1/tokens', CreatedToken, body);
      terminal.say(
        `Created a token with ${created.scopes.join(', ')}. Save it now: it is not shown again.`,
      );
      if (options.json === true) terminal.json(created);
      else terminal.print(created.token);
    });
}

const readEnd = (text: string): string =>
  text.includes('-')
    ? timeOf(text, '--expires')
    : formatTimestamp(Date.now() + parseDuration(text, '--expires'));

function revokeCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('delete'))
    .description('revoke an API token')
    .argument('<token>', 'its id or its name')
    .action(async (given: string, options: ApiDataOptions) => {
      const api = await connectToChange(options, { settings, terminal });
      const { id } = await findToken(api, given);
      await api.delete(route('/v1/tokens/{id}', { id }));
      if (options.json === true) terminal.json({ id, state: 'revoked' });
      else terminal.print(`Revoked token ${id}.`);
    });
}

/** The errors do not repeat `given`, which may be the secret itself. */
async function findToken(api: ApiClient, given: string): Promise<TokenResource> {
  const found = (await api.list('/v1/tokens', TokenResource)).filter(
    ({ id, name, state }) => id === given || (name === given && state === 'active'),
  );
  const ids = found.map(({ id }) => id);
  if (ids.length > 1) {
    const hint = `name one by its id: ${ids.join(', ')}`;
    throw new TrustMonitorError('input.invalid', `${ids.length} tokens have that name`, { hint });
  }
  if (found[0] !== undefined) return found[0];
  const hint = '`trustmonitor tokens` lists them';
  throw new TrustMonitorError('not_found', 'no active token has that id or name', { hint });
}

const COLUMNS: Column<TokenResource>[] = [
  { title: 'ID', cell: ({ id }) => id },
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'STATE', cell: ({ state }) => state },
  { title: 'SCOPES', cell: ({ scopes, team }) => scopes.join(', ') + (team ? ` in ${team}` : '') },
  { title: 'EXPIRES', cell: ({ expiresAt }) => expiresAt ?? 'never' },
  { title: 'LAST USED', cell: ({ lastUsedAt }) => ago(lastUsedAt, Date.now()) },
];
