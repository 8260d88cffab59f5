/** `trustmonitor sources`, with `test` and `rotate` */
import { route } from '@trustmonitor/client';
import {
  idWithName,
  SOURCE_KIND,
  SOURCE_TYPES,
  SOURCE_URGENCIES,
  SourceResource,
  SourceTest,
  type Source,
  pickBy,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { readLabels } from '../../platform/input/labels.ts';
import { collect, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Column } from '@trustmonitor/cli-base/output/table';
import { instant } from '@trustmonitor/cli-base/output/words';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { Call, View } from '../../platform/verbs/view.ts';
import type { Fields } from '../../platform/verbs/view.ts';
import { connectToChange } from '../../platform/ask-first.ts';

interface Flags extends Partial<Omit<Source, 'id' | 'labels'>> {
  readonly label: readonly string[];
}

export function command(context: Context): Command {
  const view: View<SourceResource, Flags> = {
    kind: SOURCE_KIND,
    summaries: {
      show: 'show a source, and the lines to paste into its sender',
      add: 'add a source, and print its secret address',
      delete: 'delete a source, and resolve its open alerts',
    },
    examples: { add: ['infra --type alertmanager'], edit: ['infra --label team=payments'] },
    withFlags,
    readFlags: ({ type, group, urgency, expectWithin, resolveAfter, label }) => ({
      type,
      group,
      urgency,
      expectWithin,
      resolveAfter,
      ...(label.length > 0 && { labels: readLabels(label) }),
    }),
    complete: withoutEmpty,
    existsCode: 'input.invalid',
    columns: COLUMNS,
    printOne: print,
    printAdded: print,
    printEdited: print,
  };
  return resourceCommand(view, context)
    .addCommand(testCommand(context))
    .addCommand(rotateCommand(context));
}

const commandOfOne = (name: string, description: string): Command =>
  withApiData(new Command(name)).description(description).argument('<source>', 'its id or name');

const withFlags = (base: Command): Command =>
  base
    .addOption(new Option('--type <type>', 'the format that it sends').choices(SOURCE_TYPES))
    .option('--label <name=value>', 'add this label to its alerts; can be repeated', collect, [])
    .option('--group <name>', 'put its alerts in this group')
    .addOption(
      new Option(
        '--urgency <urgency>',
        'page for every severity, or for critical and error; high for a new pagerduty source',
      ).choices(SOURCE_URGENCIES),
    )
    .option('--expect-within <duration>', 'alert if nothing fires for this long, not even Watchdog')
    .option('--resolve-after <duration>', 'resolve alerts that are not repeated for this long');

function testCommand({ settings, terminal }: Context): Command {
  return commandOfOne('test', 'raise a critical test alert, which pages like a real one').action(
    async (id: string, options: ApiDataOptions) => {
      const api = await connectApi(options, settings);
      const raised = await api.post(route('/v1/sources/{id}/test', { id }), SourceTest, undefined);
      if (options.json === true) terminal.json(raised);
      else
        terminal.print(
          `Test alert raised. To end it: trustmonitor warnings resolve ${raised.warning}`,
        );
    },
  );
}

function rotateCommand(context: Context): Command {
  return commandOfOne('rotate', 'give a source a new key; the old one stops working').action(
    async (id: string, options: ApiDataOptions) => {
      const api = await connectToChange(options, context);
      const path = route('/v1/sources/{id}/rotate', { id });
      print(await api.post(path, SourceResource, undefined), { ...context, options });
    },
  );
}

/** A flag with an empty value removes its setting. */
function withoutEmpty({ labels = {}, ...rest }: Fields): Fields {
  const isSet = (value: unknown): boolean => value !== '';
  const kept = pickBy(labels as Fields, isSet);
  return { ...pickBy(rest, isSet), ...(Object.keys(kept).length > 0 && { labels: kept }) };
}

function print(
  source: SourceResource,
  { options, terminal }: Pick<Call, 'options' | 'terminal'>,
): void {
  if (options.json === true) {
    terminal.json(source);
    return;
  }
  const { address, labels = {} } = source;
  const facts = [
    { name: 'Source', text: `${source.id} (${source.type})` },
    { name: 'Name', text: source.name ?? '' },
    { name: 'URL', text: address?.url ?? 'hidden: it needs the scope channels:write' },
    { name: 'Group', text: source.group ?? '' },
    {
      name: 'Labels',
      text: Object.entries(labels)
        .map((pair) => pair.join('='))
        .join(', '),
    },
    { name: 'Pages for', text: PAGES_FOR[source.urgency ?? 'by-severity'] },
    { name: 'Expect within', text: String(source.expectWithin ?? '') },
    { name: 'Resolve after', text: String(source.resolveAfter ?? '') },
    { name: 'Last alert', text: describeLast(source) },
    { name: 'Lost alerts', text: describeLost(source) },
    { name: 'Last problem', text: describeProblem(source) },
  ];
  terminal.facts(facts.filter(({ text }) => text !== ''));
  if (address === undefined) return;
  const lines = [
    '',
    `${address.instructions} Keep the key secret.`,
    '',
    ...address.snippet.split('\n'),
  ];
  for (const line of lines) terminal.print(line);
}

const PAGES_FOR = {
  high: 'every severity',
  'by-severity': 'critical and error; warning and info need a route, or --urgency high',
};

const describeLost = ({ unreadableAlerts, unreachedAlerts }: SourceResource): string =>
  unreadableAlerts + unreachedAlerts === 0
    ? ''
    : `${unreadableAlerts} unreadable, ${unreachedAlerts} reached nobody`;

const describeLast = ({ lastFiredAt }: SourceResource): string =>
  lastFiredAt === null ? 'none yet' : instant(lastFiredAt);

const describeProblem = ({ lastProblem }: SourceResource): string =>
  lastProblem === null ? '' : `${instant(lastProblem.at)}: ${lastProblem.detail}`;

const COLUMNS: Column<SourceResource>[] = [
  { title: 'SOURCE', cell: idWithName },
  { title: 'TYPE', cell: ({ type }) => type },
  { title: 'OPEN', cell: ({ openAlerts }) => String(openAlerts) },
  { title: 'LAST ALERT', cell: describeLast },
  { title: 'LOST', cell: describeLost },
  { title: 'LAST PROBLEM', cell: describeProblem },
];
