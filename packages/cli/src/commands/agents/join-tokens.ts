/** `trustmonitor agents add` and `trustmonitor agents tokens` */
import { randomBytes } from 'node:crypto';
import { route } from '@trustmonitor/client';
import {
  JoinTokenSummary,
  REUSABLE_TOKEN,
  TrustMonitorError,
  parseDuration,
  type JoinTokenResource,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import {
  positiveInteger,
  withApi,
  withApiData,
  type ApiDataOptions,
} from '../../platform/input/options.ts';
import { instant, plural } from '@trustmonitor/cli-base/output/words';
import { withVerbs } from '../../platform/verbs/noun.ts';
import { connectToChange } from '../../platform/ask-first.ts';

interface InviteOptions extends ApiDataOptions {
  readonly region: string;
  readonly agent?: string;
  readonly reusable?: boolean;
  readonly limit?: number;
  readonly ttl?: string;
  readonly ttlMinutes?: number;
}

export function inviteCommand(context: Context): Command {
  const { defaultLimit, defaultDays } = REUSABLE_TOKEN;
  return withApiData(new Command('add'))
    .description('create a token with which an agent joins a region')
    .requiredOption('--region <name>', 'region to join')
    .option('--agent <name>', 'the agent’s name; replaces an existing agent of that name')
    .option('--reusable', 'admit ephemeral agents, as from a launch template or a Deployment')
    .option('--limit <n>', `how many of them at a time (${defaultLimit})`, positiveInteger)
    .option('--ttl <duration>', `how long the token is valid (1h, or ${defaultDays}d if reusable)`)
    .addOption(
      new Option('--ttl-minutes <n>', 'the same in minutes')
        .argParser(positiveInteger)
        .conflicts('ttl'),
    )
    .action(async (_own: unknown, command: Command) => {
      const options = command.optsWithGlobals<InviteOptions>();
      const { region, agent, reusable, limit } = options;
      const api = await connectApi(options, context.settings);
      const created = await api.invite({
        region,
        agent,
        reusable,
        limit,
        ttlSeconds: readTtl(options),
      });
      const token = reusable === true ? await withOwnSeed(created) : created;
      if (options.json === true) context.terminal.json(token);
      else printInvitation(token, context);
    });
}

function readTtl({ ttl, ttlMinutes }: InviteOptions): number | undefined {
  if (ttl === undefined) return ttlMinutes && ttlMinutes * 60;
  const seconds = Math.round(parseDuration(ttl, '--ttl') / 1_000);
  const { maxDays } = REUSABLE_TOKEN;
  if (seconds >= 60 && seconds <= maxDays * 86_400) return seconds;
  throw new TrustMonitorError('input.invalid', `a join token cannot be valid for ${ttl}`, {
    where: '--ttl',
    hint: `write a duration from 1m to ${maxDays}d`,
  });
}

/** The root may vouch for the keys that follow from the seed, so the server must not be the one to choose it. */
async function withOwnSeed(created: JoinTokenResource): Promise<JoinTokenResource> {
  const { withSeed } = await import('@trustmonitor/agent');
  const token = withSeed(created.token, randomBytes(32).toString('base64url'));
  return JSON.parse(JSON.stringify(created).replaceAll(created.token, token)) as JoinTokenResource;
}

function printInvitation(created: JoinTokenResource, { terminal }: Context): void {
  const { token, limit, expiresAt, command, install, container, warning } = created;
  const use = limit === undefined ? 'one use' : `${plural(limit, 'agent')} at a time`;
  terminal.say(`Valid for ${use}, until ${expiresAt}:`);
  terminal.print(token);
  if (limit === undefined) {
    terminal.say('Run this on the agent’s machine, and paste the token:');
    terminal.print(command);
  } else terminal.say('With it in TM_JOIN_TOKEN, "trustmonitor agent" joins and runs.');
  terminal.say('Or, if TrustMonitor is not installed there:');
  terminal.print(install);
  terminal.say(`Or in a container:\n${container}`);
  if (warning !== undefined) terminal.say(`Warning: ${warning}`);
}

export function tokensCommand(context: Context): Command {
  const { terminal, settings } = context;
  const revoke = withApi(new Command('delete'))
    .description('revoke a join token, and the ephemeral agents that joined with it')
    .argument('<id>', 'its ID in the list')
    .action(async (id: string, _own: unknown, command: Command) => {
      const api = await connectToChange(command.optsWithGlobals<ApiOptions>(), {
        settings,
        terminal,
      });
      await api.delete(route('/v1/join-tokens/{id}', { id }));
      terminal.say(`The join token ${id} is revoked, with any agents that joined with it.`);
    });
  const list = withApiData(new Command('list'))
    .description('list join tokens')
    .action(async (_own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiDataOptions>();
      const api = await connectApi(options, settings);
      const tokens = await api.list('/v1/agents/join-tokens', JoinTokenSummary);
      if (options.json === true) terminal.json(tokens);
      else if (tokens.length === 0) terminal.say('No join tokens.');
      else printTokens(tokens, context);
    });
  const add = 'for a new one, run `trustmonitor agents add --region REGION`';
  return withVerbs(withApiData(new Command('tokens')).description('list and revoke join tokens'), {
    list,
    show: '`trustmonitor agents tokens list` shows all but their secrets',
    add,
    edit: add,
    delete: revoke,
  });
}

function printTokens(tokens: readonly JoinTokenSummary[], { terminal }: Context): void {
  const nowMs = Date.now();
  terminal.table(tokens, [
    { title: 'ID', cell: ({ id }) => id },
    { title: 'REGION', cell: ({ region }) => region },
    { title: 'TYPE', cell: ({ reusable }) => (reusable ? 'reusable' : 'one-time') },
    {
      title: 'AGENTS',
      cell: ({ reusable, alive, limit, agent }) =>
        reusable ? `${alive} of ${limit}` : (agent ?? '-'),
    },
    {
      title: 'EXPIRES',
      cell: ({ expiresAt }) =>
        Date.parse(expiresAt) > nowMs ? instant(expiresAt) : { text: 'expired', colour: 'red' },
    },
    { title: 'CREATED BY', cell: ({ createdBy }) => createdBy },
  ]);
}
