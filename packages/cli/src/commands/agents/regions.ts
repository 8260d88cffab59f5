/** `trustmonitor regions` and its subcommands */
import { route } from '@trustmonitor/client';
import { idWithName, RegionResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Cell, Column } from '@trustmonitor/cli-base/output/table';
import { addRegionCommand, waitCommand } from './regions-add.ts';
import { drainCommand, undrainCommand } from './drains.ts';
import { removeRegionCommand, setRegionCommand } from './regions-change.ts';
import { showRowCommand, withVerbs } from '../../platform/verbs/noun.ts';

export function command(context: Context): Command {
  return withVerbs(withApiData(new Command('regions')), {
    list: listCommand(context),
    show: showRowCommand(context, {
      what: 'a region',
      argument: ['<region>', 'its name'],
      read: (api, region) => api.get(route('/v1/regions/{region}', { region }), RegionResource),
      columns: COLUMNS,
    }),
    add: addRegionCommand(context),
    edit: setRegionCommand(context),
    delete: removeRegionCommand(context),
  })
    .addCommand(waitCommand(context))
    .addCommand(drainCommand(context, 'region'))
    .addCommand(undrainCommand(context, 'region'));
}

function listCommand({ terminal, settings }: Context): Command {
  return withApiData(new Command('list'))
    .description('list regions')
    .action(async (_own: unknown, list: Command) => {
      const options = list.optsWithGlobals<ApiDataOptions>();
      const regions = await (await connectApi(options, settings)).allRegions();
      if (options.json === true) terminal.json(regions);
      else terminal.table(regions, COLUMNS);
    });
}

const REASONS = {
  canaries: 'its connectivity checks fail',
  flagged: 'its agents send forged results',
  lost: 'no agent is connected',
} as const;

function votesCell({ empty, quarantine, drain }: RegionResource): Cell {
  if (drain !== null) {
    const reason = drain.reason === '' ? '' : `: ${drain.reason}`;
    return { text: `drained by ${drain.by}${reason}`, colour: 'yellow' };
  }
  if (empty === true) return { text: 'not until an agent joins', colour: 'yellow' };
  if (quarantine === null) return { text: 'yes', colour: 'green' };
  const { reason, agreeing, needed } = quarantine;
  const text = `quarantined: ${REASONS[reason]} (${Math.min(agreeing, needed)} of ${needed} right)`;
  return { text, colour: 'red' };
}

const COLUMNS: Column<RegionResource>[] = [
  {
    title: 'REGION',
    cell: idWithName,
  },
  { title: 'VOTING GROUP', cell: ({ group }) => group },
  {
    title: 'AGENTS ALIVE',
    cell: ({ alive, agents }) => ({
      text: `${alive} of ${agents}`,
      colour: alive === agents ? 'green' : 'red',
    }),
  },
  { title: 'VOTES', cell: votesCell },
  {
    title: 'ON ONE MACHINE WITH',
    cell: ({ sharesMachineWith }) => sharesMachineWith.join(', ') || '-',
  },
  {
    title: 'PRIVATE',
    cell: ({ private: isPrivate, team }) =>
      team === undefined ? (isPrivate === true ? 'yes' : '-') : `team ${team}`,
  },
];
