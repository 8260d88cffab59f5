/** `trustmonitor teams`, with `move` */
import {
  type TeamResource,
  MOVABLE_KINDS,
  MoveResult,
  TrustMonitorError,
  type MoveInput,
  TEAM_KIND,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectToChange } from '../../platform/ask-first.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { collect, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import {
  selectorWords,
  withSelector,
  type SelectorOptions,
  readSelector,
} from '../../platform/input/selector.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { plural } from '@trustmonitor/cli-base/output/words';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { View } from '../../platform/verbs/view.ts';

interface Flags extends SelectorOptions {
  readonly name?: string;
  readonly channel?: string[];
}

interface MoveOptions extends ApiDataOptions {
  readonly to: string[];
  readonly none?: boolean;
  readonly kind: NonNullable<MoveInput['kind']>;
}

export function command(context: Context): Command {
  const view: View<TeamResource, Flags> = {
    kind: TEAM_KIND,
    summaries: { delete: 'delete a team that has no members; its monitors stay' },
    examples: {
      add: ['payments --label team=payments --channel ops'],
      edit: ['payments name=Payments'],
    },
    withFlags: (verb) =>
      withSelector(verb)
        .option('--name <name>', 'its name in the console')
        .option(
          '--channel <channel>',
          'a channel that its members can use; can be repeated',
          collect,
        ),
    readFlags: (flags) => ({
      selector: readSelector(flags),
      name: flags.name,
      channels: flags.channel,
    }),
    none: 'There are no teams.',
    columns: COLUMNS,
    printAdded(team, { options, terminal }) {
      if (options.json === true) terminal.json(team);
      else terminal.print(`Team ${team.id} has ${plural(team.monitors, 'monitor')}.`);
    },
  };
  return resourceCommand(view, context).addCommand(moveCommand(context));
}

function moveCommand({ settings, terminal }: Context): Command {
  return withApiData(new Command('move'))
    .description('move monitors or other resources to a team; needs rights in both teams')
    .argument('<resources...>', 'ids or names of what to move')
    .option(
      '--to <team>',
      'the team that owns them afterwards; repeat it to share them',
      collect,
      [],
    )
    .option('--none', 'take them out of all teams')
    .addOption(
      new Option('--kind <kind>', 'what they are').choices(MOVABLE_KINDS).default('monitor'),
    )
    .addHelpText(
      'after',
      `
Examples:
  $ trustmonitor teams move checkout checkout-db --to payments
  $ trustmonitor teams move shop --kind status_page --to payments`,
    )
    .action(async (ids: string[], options: MoveOptions) => {
      const { kind, to, none = false } = options;
      if (none !== (to.length === 0)) {
        throw new TrustMonitorError('input.invalid', 'give either --to or --none', {
          hint: 'such as --to payments',
        });
      }
      const api = await connectToChange(options, { settings, terminal });
      const result = await api.post('/v1/moves', MoveResult, { kind, ids, teams: to });
      const place = result.teams.join(' and ') || 'no team';
      if (options.json === true) terminal.json(result);
      else if (result.moved.length === 0) terminal.print(`Nothing to move: already in ${place}.`);
      else terminal.print(`Moved ${result.moved.join(', ')} to ${place}.`);
    });
}

const COLUMNS: Column<TeamResource>[] = [
  { title: 'TEAM', cell: ({ id }) => id },
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'SELECTOR', cell: ({ selector }) => selectorWords(selector) },
  { title: 'MONITORS', cell: ({ monitors }) => String(monitors) },
  { title: 'CHANNELS', cell: ({ channels }) => channels.join(', ') },
  { title: 'STATUS PAGES', cell: ({ statusPages = [] }) => statusPages.join(', ') },
];
