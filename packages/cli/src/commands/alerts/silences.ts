/** `trustmonitor silences` */
import { route } from '@trustmonitor/client';
import {
  isEverything,
  isTrustMonitorError,
  parseDuration,
  SilenceResource,
  TrustMonitorError,
  type Selector,
  type SilenceInput,
} from '@trustmonitor/protocol';
import { Command, InvalidArgumentError } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { isConfirmed } from '../../platform/input/confirm.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import {
  selectorOf,
  selectorWords,
  withSelector,
  type SelectorOptions,
} from '../../platform/input/selector.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { instant } from '@trustmonitor/cli-base/output/words';
import { sayDependents } from './dependents.ts';
import { showRowCommand, withVerbs } from '../../platform/verbs/noun.ts';
import { connectToChange } from '../../platform/ask-first.ts';

interface AddOptions extends ApiDataOptions, SelectorOptions {
  readonly all?: boolean;
  readonly for: number;
  readonly reason: string;
}

export function command(context: Context): Command {
  return withVerbs(new Command('silences'), {
    list: listCommand(context),
    show: showRowCommand(context, {
      what: 'a silence',
      argument: ['<id>', 'the silence'],
      read: (api, id) => api.get(route('/v1/silences/{id}', { id }), SilenceResource),
      columns: COLUMNS,
    }),
    add: addCommand(context),
    edit: 'a silence never changes: run `trustmonitor silences add`, and delete the old one',
    delete: endCommand(context),
  });
}

function listCommand(context: Context): Command {
  return withApiData(new Command('list'))
    .description('list silences')
    .option('--all', 'include expired ones')
    .action(async (options: ApiDataOptions & { readonly all?: boolean }) => {
      const api = await connectApi(options, context.settings);
      const state = options.all === true ? undefined : 'open';
      const silences = await api.list('/v1/silences', SilenceResource, { state });
      if (options.json === true) context.terminal.json(silences);
      else if (silences.length === 0) context.terminal.say('Nothing is silenced.');
      else context.terminal.table(silences, COLUMNS);
    });
}

function addCommand(context: Context): Command {
  return withSelector(withApiData(new Command('add')))
    .description('silence matching monitors')
    .option('--all', 'every monitor')
    .requiredOption('--for <duration>', 'for how long, from now (2h, 30m, 7d)', duration)
    .requiredOption('--reason <text>', 'why; shown with each alert that it holds')
    .addHelpText(
      'after',
      `
All selectors must match. Incidents still open when the silence ends are notified then.

Example:
  $ trustmonitor silences add --label team=shop --for 2h --reason "moving racks"`,
    )
    .action(async (options: AddOptions) => {
      const match = selectorOf(options);
      await confirmScope(match, options.all === true, context.terminal);
      const api = await connectApi(options, context.settings);
      const silence = await api.post('/v1/silences', SilenceResource, {
        match,
        ...(options.all === true ? { all: true } : {}),
        until: new Date(Date.now() + options.for).toISOString(),
        reason: options.reason,
      } satisfies SilenceInput);
      const { terminal } = context;
      for (const warning of silence.warnings ?? []) terminal.say(`Warning: ${warning}`);
      if (options.json === true) terminal.json(silence);
      else terminal.print(`Silence ${silence.id} is active until ${instant(silence.until)}.`);
      await sayDependents(api, match, terminal);
    });
}

function endCommand(context: Context): Command {
  return withApiData(new Command('delete'))
    .description('end a silence; notifications of open incidents are sent then')
    .argument('<id>', 'the silence')
    .action(async (id: string, options: ApiDataOptions) => {
      await (await connectToChange(options, context)).delete(route('/v1/silences/{id}', { id }));
      if (options.json !== true) context.terminal.print(`Silence ${id} is over.`);
    });
}

async function confirmScope(match: Selector, all: boolean, terminal: Terminal): Promise<void> {
  if (isEverything(match) === all) return;
  if (!all && (await isConfirmed(terminal, 'Silence all monitors?'))) return;
  throw new TrustMonitorError(
    'input.invalid',
    all ? '--all silences every monitor, and some are named too' : 'nothing was silenced',
    { hint: 'Name monitors with --monitor, --group or --label, or silence every one with --all.' },
  );
}

function duration(text: string): number {
  try {
    return parseDuration(text);
  } catch (error) {
    if (!isTrustMonitorError(error)) throw error;
    throw new InvalidArgumentError(error.hint ?? error.message);
  }
}

const COLOURS = { pending: 'dim', active: 'yellow', ended: 'green' } as const;

const COLUMNS: Column<SilenceResource>[] = [
  { title: 'SILENCE', cell: ({ id }) => id },
  { title: 'STATE', cell: ({ state }) => ({ text: state, colour: COLOURS[state] }) },
  { title: 'MONITORS', cell: ({ match }) => selectorWords(match) },
  { title: 'FROM', cell: ({ from }) => instant(from) },
  { title: 'UNTIL', cell: ({ until, endedAt }) => instant(endedAt ?? until) },
  { title: 'BY', cell: ({ createdBy }) => createdBy },
  { title: 'REASON', cell: ({ reason }) => reason },
];
