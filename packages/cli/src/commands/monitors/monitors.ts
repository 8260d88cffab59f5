/** `trustmonitor monitors [show]` */
import { route } from '@trustmonitor/client';
import {
  isProbed,
  formatDuration,
  targetOf,
  MonitorResource,
  isComposite,
  type RoundResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { Context } from '../../platform/context.ts';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { mentionSharedMachines } from '../../platform/output/shared-machines.ts';
import { printable } from '../../platform/output/printable.ts';
import type { Cell, Fact } from '../../platform/output/table.ts';
import { ago, verdictCell, warningText } from '../../platform/output/words.ts';
import { editCommands } from './edit.ts';

export function command(context: Context): Command {
  const list = withApiData(new Command('monitors'))
    .action(async (options: ApiDataOptions) => {
      const monitors = await (await connectApi(options, context.settings)).monitors();
      const { terminal, settings } = context;
      if (options.json === true) terminal.json(monitors);
      else if (monitors.length > 0) printMonitors(monitors, context);
      else terminal.say(`No monitors yet. Add one: ${settings.commandName} monitors add URL`);
    })
    .addCommand(showCommand(context));
  for (const edit of editCommands(context)) list.addCommand(edit);
  return list;
}

function showCommand(context: Context): Command {
  return withApiData(new Command('show'))
    .description('show a monitor with its last check and warnings')
    .argument('<monitor>', 'id of the monitor')
    .action(async (id: string, _options: unknown, command: Command) => {
      // The parent has options of the same names, and consumes them.
      const options = command.optsWithGlobals<ApiDataOptions>();
      const api = await connectApi(options, context.settings);
      const monitor = await api.get(route('/v1/monitors/{id}', { id }), MonitorResource);
      const [lastRound = null] = await api.rounds(id, { limit: 1 });
      if (options.json === true) context.terminal.json({ ...monitor, lastRound });
      else printMonitor(monitor, lastRound, context);
      const shown = lastRound?.members.map(({ region }) => region) ?? [];
      if (options.json !== true) await mentionSharedMachines(api, context.terminal, shown);
    });
}

function printMonitor(
  monitor: MonitorResource,
  lastRound: RoundResource | null,
  { terminal }: Context,
): void {
  const { id, name, check, policy, intervalMs, openIncident, lastRoundAt, pingUrl } = monitor;
  const facts: Fact[] = [
    { name: 'Monitor', text: `${name} (${id})` },
    { name: 'Target', text: targetOf(check) },
    ...(pingUrl === null ? [] : [{ name: 'Ping URL', text: pingUrl }]),
    { name: 'Verdict', ...stateCell(monitor) },
    ...(monitor.unknownReason ? [{ name: 'Reason', text: monitor.unknownReason }] : []),
    ...(monitor.unable ? [{ name: 'Not checked', text: monitor.unable }] : []),
    { name: 'Interval', text: formatDuration(intervalMs) },
    { name: 'Quorum', text: policy.quorum },
    { name: 'Last check', text: ago(lastRoundAt, Date.now()) },
    ...(openIncident === null
      ? []
      : [{ name: 'Incident', text: openIncident, colour: 'red' as const }]),
  ];
  terminal.facts(facts);
  if (lastRound === null) return;
  const votes = lastRound.votes.flatMap(({ region, vote, slow, warnings = [] }): Fact[] => [
    { name: region, text: slow ? `${vote}, slow` : vote },
    ...warnings.map((one): Fact => ({ name: '', text: warningText(one), colour: 'yellow' })),
  ]);
  if (votes.length === 0) return;
  terminal.print('');
  terminal.facts(votes);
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
  if (!isProbed(check)) return { text: isComposite(check) ? 'its members' : 'its pings' };
  return { text: unconfirmed ? 'one location' : policy.quorum };
}
