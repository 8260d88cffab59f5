/** `trustmonitor agents show` */
import { route } from '@trustmonitor/client';
import {
  AgentResource,
  NO_DIAGNOSTICS,
  describeAgentWarning,
  describeAutoUpgrade,
  describeSelfTest,
  type AgentDiagnostics,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Fact } from '@trustmonitor/cli-base/output/table';
import { ago } from '@trustmonitor/cli-base/output/words';
import { stateCell } from './agent-state.ts';

export function showCommand(context: Context): Command {
  return withApiData(new Command('show'))
    .description('show an agent’s version, self-tests and recent warnings')
    .argument('<agent>', 'its name')
    .action(async (agent: string, _own: unknown, command: Command) => {
      const { terminal, settings } = context;
      const options = command.optsWithGlobals<ApiDataOptions>();
      const api = await connectApi(options, settings);
      const shown = await api.get(route('/v1/agents/{agent}', { agent }), AgentResource);
      if (options.json === true) {
        terminal.json(shown);
        return;
      }
      terminal.facts(listFacts(shown, Date.now()));
      terminal.print('');
      if (shown.diagnostics === undefined) terminal.print(NO_DIAGNOSTICS);
      else printDiagnostics(shown.diagnostics, context);
    });
}

function listFacts(agent: AgentResource, nowMs: number): Fact[] {
  const { diagnostics, shortages, addresses = [], startedAt } = agent;
  const problems = shortages.filter(
    ({ kind }) => !diagnostics?.selfTests.some(({ test }) => test === kind),
  );
  return [
    { name: 'agent', text: `${agent.agent} in ${agent.region}, voting group ${agent.group}` },
    { name: 'state', ...stateCell(agent) },
    ...problems.map(({ detail }): Fact => ({ name: 'problem', text: detail, colour: 'red' })),
    { name: 'version', text: agent.version ?? '' },
    { name: 'auto-upgrade', text: diagnostics ? describeAutoUpgrade(diagnostics) : '' },
    { name: 'started', text: startedAt === undefined ? '' : ago(startedAt, nowMs) },
    { name: 'last seen', text: ago(agent.lastSeenAt, nowMs) },
    { name: 'addresses', text: addresses.join(' ') },
  ].filter(({ text }) => text !== '');
}

function printDiagnostics({ selfTests, warnings }: AgentDiagnostics, { terminal }: Context): void {
  terminal.table(selfTests.map(describeSelfTest), [
    { title: 'SELF-TEST', cell: ({ name }) => name },
    { title: 'LAST RESULT', cell: ({ text }) => text },
  ]);
  terminal.print('');
  if (warnings.length === 0) terminal.print('No warnings since it started.');
  else
    terminal.table(warnings, [
      { title: 'WHEN', cell: ({ at }) => ago(at, Date.now()) },
      { title: 'WARNING', cell: describeAgentWarning },
    ]);
}
