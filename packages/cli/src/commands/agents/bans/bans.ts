/** `trustmonitor bans`, with `helper` */
import { route } from '@trustmonitor/client';
import { TrustMonitorError, TrafficBanResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../../platform/input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import { helperCommand } from './helper.ts';
import { showRowCommand, withVerbs } from '../../../platform/verbs/noun.ts';

const BY_AGENTS =
  'agents ban clients by the rules of their traffic file; `trustmonitor bans delete BAN` lifts a ban';

export function command(context: Context): Command {
  return withVerbs(new Command('bans'), {
    list: listCommand(context),
    show: showRowCommand(context, {
      what: 'a ban',
      argument: ['<id>', 'the ban'],
      read: (api, id) => api.get(route('/v1/traffic-bans/{id}', { id }), TrafficBanResource),
      columns: COLUMNS,
    }),
    add: BY_AGENTS,
    edit: BY_AGENTS,
    delete: liftCommand(context),
  }).addCommand(helperCommand(context));
}

const COLUMNS: Column<TrafficBanResource>[] = [
  { title: 'BAN', cell: ({ id }) => id },
  {
    title: 'STATE',
    cell: ({ state, dryRun }) => (dryRun && state !== 'dry-run' ? `${state} (dry run)` : state),
  },
  { title: 'CLIENT', cell: ({ client }) => client ?? '(hidden)' },
  { title: 'SERVICE', cell: ({ service }) => service },
  { title: 'AGENT', cell: ({ agent }) => agent },
  { title: 'UNTIL', cell: ({ liftedAt, until }) => endOf(liftedAt ?? until) },
  { title: 'REASON', cell: ({ error, reason }) => error ?? reason },
];

const endOf = (at: string | null): string => (at === null ? 'permanent' : instant(at));

function listCommand(context: Context): Command {
  return withApiData(new Command('list'))
    .description('list banned clients')
    .option('-s, --service <name>', 'filter by service')
    .option('--all', 'include expired and lifted bans')
    .action(async (options: ApiDataOptions & { service?: string; all?: boolean }) => {
      const { terminal, settings } = context;
      const { service, all } = options;
      const api = await connectApi(options, settings);
      const state = all === true ? undefined : 'open';
      const bans = await api.list('/v1/traffic-bans', TrafficBanResource, { service, state });
      if (options.json === true) terminal.json(bans);
      else if (bans.length === 0) terminal.say('No bans.');
      else terminal.table(bans, COLUMNS);
    });
}

function liftCommand(context: Context): Command {
  return withApiData(new Command('delete'))
    .description('lift a ban, or all bans of a client')
    .argument('<ban>', 'a ban or a client, as listed')
    .action(async (ban: string, options: ApiDataOptions) => {
      const { terminal, settings } = context;
      const api = await connectApi(options, settings);
      const open = await api.list('/v1/traffic-bans', TrafficBanResource, { state: 'open' });
      const bans = open.filter(({ id, client }) => id === ban || client === ban);
      if (bans.length === 0) {
        throw new TrustMonitorError('not_found', `no open ban matches ${ban}`, {
          hint: `List them with: ${settings.commandName} bans`,
        });
      }
      for (const { id, agent } of bans) {
        await api.delete(route('/v1/traffic-bans/{id}', { id }));
        terminal.say(`Lifting ${id}: it ends when agent ${agent} next reports.`);
      }
      if (options.json === true) terminal.json(bans.map(({ id }) => id));
    });
}
