/** `trustmonitor monitors` */
import {
  decodeType,
  formatDuration,
  isForbiddenReason,
  isProbed,
  listLimits,
  listValues,
  looksPrivate,
  MONITOR_KIND,
  MonitorInput,
  targetOf,
  WarningResource,
  writtenInFull,
  type MonitorResource,
  type RoundResource,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, collect } from '../../platform/input/options.ts';
import { DEMO_LIMIT, isDemo } from '../../platform/output/demo-limit.ts';
import { mentionSharedMachines } from '../../platform/output/shared-machines.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import type { Cell, Fact } from '@trustmonitor/cli-base/output/table';
import { ago, verdictCell, warningText } from '@trustmonitor/cli-base/output/words';
import { resourceCommand } from '../../platform/verbs/resource.ts';
import type { Call, View } from '../../platform/verbs/view.ts';
import {
  filterMonitors,
  withFilter,
  type FilterOptions,
} from '../../platform/input/monitor-filter.ts';
import { readLabels } from '../../platform/input/labels.ts';
import { deleteCommand, switchCommand } from './bulk.ts';
import { checkNowCommand } from './check-now.ts';
import { targetFrom } from './check/target.ts';
import { deletedCommand, restoreCommand } from './deleted.ts';
import { keyExchangesCommand } from './key-exchanges.ts';
import { tuneCommand } from './tune.ts';
import { readUptime } from './uptime.ts';

interface Flags {
  readonly id?: string;
  readonly name?: string;
  readonly interval?: string;
  readonly group?: string;
  readonly label?: string[];
  readonly region?: string[];
  readonly assert?: string[];
}

const VIEW: View<MonitorResource, Flags> = {
  kind: { ...MONITOR_KIND, input: MonitorInput },
  summaries: { show: 'show a monitor with its uptime, last check and warnings' },
  examples: {
    add: [
      'https://shop.example name=Shop group=shop',
      'tcp://db.example:5432 interval=5m',
      'name=Backup type=heartbeat heartbeat.period=1d',
    ],
    edit: [
      'shop interval=1m labels.team=payments',
      'shop url=https://shop.example/health',
      `shop --assert 'status == 200' --assert 'body contains "Cart"'`,
      'shop alerts.0.notify=ops slo.target=99.9',
    ],
  },
  subject: {
    name: 'target',
    help: 'what to check, such as https://shop.example/ or tcp://db.example:5432',
    read: (text, { terminal }) => targetFrom(text, (line) => terminal.say(line)),
  },
  withFlags: (verb) =>
    (verb.name() === 'add'
      ? verb.option('--id <id>', 'its id (default: from the name or the target)')
      : verb
    )
      .option('--name <name>', 'its name')
      .option('--interval <duration>', 'how often to check')
      .option('--group <name>', 'its group')
      .option('--label <key=value>', 'a label; repeatable', collect)
      .option('--region <region>', 'a region to check from; repeatable', collect)
      .option('--assert <assertion>', `such as 'body contains "Cart"'; repeatable`, collect),
  readFlags({ id, name, interval, group, label = [], region: regions, assert: assertions }) {
    const labels = label.length === 0 ? undefined : readLabels(label);
    return { id, name, interval, group, labels, regions, assertions };
  },
  narrowing: {
    withFlags: withFilter,
    narrow: (all, list) => filterMonitors(all, list.opts<FilterOptions>()),
  },
  printList: printMonitors,
  printOne: showMonitor,
  printAdded,
};

export function command(context: Context): Command {
  return withApiData(resourceCommand(VIEW, context, { delete: deleteCommand(context) }))
    .addCommand(deletedCommand(context))
    .addCommand(restoreCommand(context))
    .addCommand(switchCommand('pause', context))
    .addCommand(switchCommand('resume', context))
    .addCommand(checkNowCommand(context))
    .addCommand(keyExchangesCommand(context))
    .addCommand(tuneCommand(context));
}

async function printAdded(monitor: MonitorResource, call: Call): Promise<void> {
  const { api, options, terminal, settings } = call;
  const { id, enabled, intervalMs, pingUrl } = monitor;
  if (options.json === true) {
    terminal.json(monitor);
    return;
  }
  const checked = enabled ? `checked every ${formatDuration(intervalMs)}` : 'paused';
  if (pingUrl === null) terminal.print(`Added ${id}, ${checked}.`);
  else terminal.print(`Added ${id}. After each run, its job must request ${pingUrl}`);
  const host = targetOf(monitor.check).replace(/^\w+:\/\//, '');
  const isPrivate = looksPrivate(URL.parse(`tcp://${host}`)?.hostname.replace('[', '') ?? '');
  if (isPrivate && (await isDemo(api))) terminal.say(DEMO_LIMIT);
  terminal.say(`See its verdict: ${settings.commandName} monitors show ${id}`);
}

async function showMonitor(monitor: MonitorResource, call: Call): Promise<void> {
  const { api, options, terminal } = call;
  const [lastRound = null] = await api.rounds(monitor.id, { limit: 1 });
  if (options.json === true) terminal.json({ ...monitor, lastRound });
  else {
    const more = await Promise.all([readUptime(api, monitor.id), readWarnings(api, monitor.id)]);
    printMonitor(monitor, more.flat(), lastRound, call);
  }
  const shown = lastRound?.members.map(({ region }) => region) ?? [];
  if (options.json === true) return;
  await mentionSharedMachines(api, terminal, shown);
  if (isForbiddenReason(monitor.unknownReason ?? '') && (await isDemo(api)))
    terminal.say(DEMO_LIMIT);
  terminal.say(
    `For all that is set: ${call.settings.commandName} monitors show ${monitor.id} --fields`,
  );
}

/** Empty for a token that may not read them. */
async function readWarnings(api: ApiClient, monitor: string): Promise<Fact[]> {
  const query = { monitor, state: 'open' } as const;
  const open = await api.list('/v1/warnings', WarningResource, query).catch(() => []);
  return open.map(({ summary, reason }) => ({
    name: 'Warning',
    text: `${summary}: ${reason}`,
    colour: 'yellow',
  }));
}

function printMonitor(
  monitor: MonitorResource,
  more: readonly Fact[],
  lastRound: RoundResource | null,
  { terminal }: Context,
): void {
  const { id, name, check, policy, intervalMs, openIncident, lastRoundAt, pingUrl } = monitor;
  const reason = monitor.unknownReason ?? lastRound?.culprit;
  const facts: Fact[] = [
    { name: 'Monitor', text: `${name} (${id})` },
    { name: 'Target', text: targetOf(check) },
    ...(pingUrl === null ? [] : [{ name: 'Ping URL', text: pingUrl }]),
    { name: 'Verdict', ...stateCell(monitor) },
    ...(reason ? [{ name: 'Reason', text: reason }] : []),
    ...(monitor.unable ? [{ name: 'Not checked', text: monitor.unable }] : []),
    { name: 'Interval', text: formatDuration(intervalMs) },
    ...listSettings(monitor),
    { name: 'Quorum', text: policy.quorum },
    { name: 'Last check', text: ago(lastRoundAt, Date.now()) },
    ...more,
    ...(openIncident === null
      ? []
      : [{ name: 'Incident', text: openIncident, colour: 'red' as const }]),
  ];
  terminal.facts(facts);
  if (lastRound === null) return;
  const votes = lastRound.votes.flatMap(({ region, vote, slow, warnings }): Fact[] => [
    { name: region, text: slow ? `${vote}, slow` : vote },
    ...warnings.map((one): Fact => ({ name: '', text: warningText(one), colour: 'yellow' })),
  ]);
  if (votes.length === 0) return;
  terminal.print('');
  terminal.facts(votes);
}

/** With their defaults. */
function listSettings(monitor: MonitorResource): Fact[] {
  const { timeout, retries, assertions } = writtenInFull(monitor);
  const settings = {
    Timeout: timeout,
    Retries: retries,
    Assertions: assertions,
    Values:
      monitor.values &&
      listValues(monitor).map((value) =>
        [
          `${value.name}: ${value.from}`,
          ...listLimits(value).map(({ words }) => `expected ${words}`),
          ...(value.changes ? ['warns of changes'] : []),
        ].join(', '),
      ),
    Owner: monitor.owner,
  };
  return Object.entries(settings).flatMap(([name, value]) =>
    [value ?? []].flat().map((one, i) => ({
      name: i === 0 ? name : '',
      text: typeof one === 'string' ? one : JSON.stringify(one),
    })),
  );
}

function stateCell({ shown, enabled, verdict, flapping, planned }: MonitorResource): Cell {
  if (!enabled) return { text: 'paused', colour: 'dim' };
  if (planned === true) return { text: `maintenance (${verdict ?? 'pending'})` };
  if (flapping !== null) return { text: `${verdict ?? 'pending'}, flapping`, colour: 'yellow' };
  if (shown.reason === 'verdict') return verdictCell(shown.state);
  return { text: `${shown.state} (anomaly)`, colour: 'yellow' };
}

function printMonitors(monitors: readonly MonitorResource[], { terminal }: Context): void {
  const nowMs = Date.now();
  terminal.table(monitors, [
    { title: 'MONITOR', cell: ({ id }) => id },
    {
      title: 'VERDICT',
      cell: stateCell,
    },
    { title: 'DECIDED BY', cell: deciderCell },
    { title: 'EVERY', cell: ({ intervalMs }) => formatDuration(intervalMs), align: 'right' },
    { title: 'LAST ROUND', cell: ({ lastRoundAt }) => ago(lastRoundAt, nowMs) },
    { title: 'TARGET', cell: ({ check }) => targetOf(check) },
    // Last, because scripts count the columns before it.
    { title: 'GROUP', cell: ({ group }) => group ?? '' },
  ]);
  for (const { id, openAnomalies, unable, unknownReason } of monitors) {
    const why = unable ?? unknownReason;
    if (why) terminal.print(terminal.paint('yellow', printable(`${id}: ${why}`)));
    for (const { summary, since } of openAnomalies) {
      terminal.print(terminal.paint('yellow', `${id}: ${summary} (since ${since})`));
    }
  }
}

function deciderCell({ check, policy, unconfirmed }: MonitorResource): Cell {
  if (!isProbed(check))
    return { text: decodeType(check) === 'composite' ? 'its members' : 'its pings' };
  return { text: unconfirmed ? 'one location' : policy.quorum };
}
