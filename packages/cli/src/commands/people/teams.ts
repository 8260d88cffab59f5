/** `trustmonitor teams [list|set|delete]` */
import { route } from '@trustmonitor/client';
import { PageOf, TeamResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { Context } from '../../platform/context.ts';
import { collect, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import {
  selectorOf,
  selectorWords,
  withSelector,
  type SelectorOptions,
} from '../../platform/input/selector.ts';
import type { Column } from '../../platform/output/table.ts';
import { plural } from '../../platform/output/words.ts';

interface SetOptions extends ApiDataOptions, SelectorOptions {
  readonly name?: string;
  readonly channel: string[];
}

export function command(context: Context): Command {
  return new Command('teams')
    .addCommand(listCommand(context), { isDefault: true })
    .addCommand(setCommand(context))
    .addCommand(deleteCommand(context));
}

function listCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('list'))
    .description('list teams')
    .action(async (options: ApiDataOptions) => {
      const api = await connectApi(options, settings);
      const { data } = await api.get('/v1/teams', PageOf(TeamResource));
      if (options.json === true) terminal.json(data);
      else if (data.length === 0) terminal.say('There are no teams.');
      else terminal.table(data, COLUMNS);
    });
}

function setCommand({ settings, terminal }: Context): Command {
  return withSelector(withApiData(new Command('set')))
    .description('create or replace a team')
    .argument('<id>', 'the team')
    .option('--name <name>', 'its name in the console')
    .option('--channel <id>', 'a channel that its members can use; can be repeated', collect, [])
    .addHelpText(
      'after',
      `
Example:
  $ trustmonitor teams set payments --label team=payments --channel payments-slack`,
    )
    .action(async (id: string, options: SetOptions) => {
      const { name, channel: channels } = options;
      const body = { selector: selectorOf(options), channels, ...(name !== undefined && { name }) };
      const api = await connectApi(options, settings);
      const team = await api.put(route('/v1/teams/{id}', { id }), TeamResource, body);
      if (options.json === true) terminal.json(team);
      else terminal.print(`Team ${id} has ${plural(team.monitors, 'monitor')}.`);
    });
}

function deleteCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('delete'))
    .description('delete a team that has no members; its monitors stay')
    .argument('<id>', 'the team')
    .action(async (id: string, options: ApiDataOptions) => {
      await (await connectApi(options, settings)).delete(route('/v1/teams/{id}', { id }));
      if (options.json !== true) terminal.print(`Deleted team ${id}.`);
    });
}

const COLUMNS: Column<TeamResource>[] = [
  { title: 'TEAM', cell: ({ id }) => id },
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'SELECTOR', cell: ({ selector }) => selectorWords(selector) },
  { title: 'MONITORS', cell: ({ monitors }) => String(monitors) },
  { title: 'CHANNELS', cell: ({ channels }) => channels.join(', ') },
];
