/** `trustmonitor monitors`, and `show` of one of them. */
import {
  formatDuration,
  targetOf,
  type MonitorResource,
  type RoundResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../api/client.ts';
import type { ApiOptions } from '../api/locate.ts';
import { action, type Context } from '../context.ts';
import { withApiData, type JsonOption } from '../input/options.ts';
import { renderFacts, renderTable, type Cell, type Column, type Fact } from '../output/table.ts';
import { ago, verdictCell, warningText } from '../output/words.ts';

export function command(context: Context): Command {
  return withApiData(new Command('monitors'))
    .action(
      action(context, async (options: ApiOptions & JsonOption) => {
        const monitors = await (await connectApi(options, context.settings)).monitors();
        const { terminal, settings } = context;
        if (options.json === true) terminal.json(monitors);
        else if (monitors.length > 0) printMonitors(monitors, context);
        else terminal.say(`No monitors yet. Write one, then: ${settings.commandName} apply FILE`);
        return undefined;
      }),
    )
    .addCommand(showCommand(context));
}

function showCommand(context: Context): Command {
  return withApiData(new Command('show'))
    .description('show a monitor with its last check and warnings')
    .argument('<monitor>', 'id of the monitor')
    .action(
      // The options of the parent command are understood after `show` too.
      action(context, async (id: string, _options: unknown, command: Command) => {
        const options = command.optsWithGlobals<ApiOptions & JsonOption>();
        const api = await connectApi(options, context.settings);
        const monitor = await api.monitor(id);
        const [lastRound = null] = await api.rounds(id, { limit: 1 });
        if (options.json === true) context.terminal.json({ ...monitor, lastRound });
        else printMonitor(monitor, lastRound, context);
        return undefined;
      }),
    );
}

function printMonitor(
  monitor: MonitorResource,
  lastRound: RoundResource | null,
  { terminal }: Context,
): void {
  const { id, name, check, policy, intervalMs, openIncident, lastRoundAt } = monitor;
  const facts: Fact[] = [
    { name: 'Monitor', text: `${name} (${id})` },
    { name: 'Target', text: targetOf(check) },
    { name: 'Verdict', ...stateCell(monitor) },
    { name: 'Interval', text: formatDuration(intervalMs) },
    { name: 'Quorum', text: policy.quorum },
    { name: 'Last check', text: ago(lastRoundAt, Date.now()) },
    ...(openIncident === null
      ? []
      : [{ name: 'Incident', text: openIncident, colour: 'red' as const }]),
  ];
  terminal.print(renderFacts(facts, terminal.paint));
  if (lastRound === null) return;
  const votes = lastRound.votes.flatMap(({ region, vote, slow, warnings = [] }): Fact[] => [
    { name: region, text: slow ? `${vote}, slow` : vote },
    ...warnings.map((one): Fact => ({ name: '', text: warningText(one), colour: 'yellow' })),
  ]);
  if (votes.length === 0) return;
  terminal.print('');
  terminal.print(renderFacts(votes, terminal.paint));
}

function stateCell({ shown, enabled, verdict, flapping }: MonitorResource): Cell {
  if (!enabled) return { text: 'paused', colour: 'dim' };
  if (flapping !== null) return { text: `${verdict ?? 'pending'}, flapping`, colour: 'yellow' };
  if (shown.reason === 'verdict') return verdictCell(shown.state);
  return { text: `${shown.state} (anomaly)`, colour: 'yellow' };
}

function printMonitors(monitors: readonly MonitorResource[], { terminal }: Context): void {
  const nowMs = Date.now();
  const columns: Column<MonitorResource>[] = [
    { title: 'MONITOR', cell: ({ id }) => id },
    {
      title: 'VERDICT',
      cell: stateCell,
    },
    {
      title: 'DECIDED BY',
      cell: ({ policy, unconfirmed }) =>
        unconfirmed ? { text: 'one region, unconfirmed', colour: 'yellow' } : policy.quorum,
    },
    { title: 'EVERY', cell: ({ intervalMs }) => formatDuration(intervalMs), align: 'right' },
    { title: 'LAST ROUND', cell: ({ lastRoundAt }) => ago(lastRoundAt, nowMs) },
    { title: 'TARGET', cell: ({ check }) => targetOf(check) },
  ];
  terminal.print(renderTable(monitors, columns, terminal.paint));
  for (const { id, openAnomalies } of monitors) {
    for (const { summary, since } of openAnomalies) {
      terminal.print(terminal.paint('yellow', `${id}: ${summary} (since ${since})`));
    }
  }
}
