/** `trustmonitor agents`, and its `revoke` */
import { route } from '@trustmonitor/client';
import { KeyRingResource, isForecast, type AgentResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '../../platform/api/client.ts';
import type { ApiOptions } from '../../platform/api/locate.ts';
import type { Context } from '../../platform/context.ts';
import { withApi, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { mentionSharedMachines } from '../../platform/output/shared-machines.ts';
import type { Cell } from '../../platform/output/table.ts';
import { ago, percent } from '../../platform/output/words.ts';
import { reportWitnesses } from '../../platform/witnesses.ts';
import { drainCommand, undrainCommand } from './drains.ts';
import { functionCommand } from './function/function.ts';
import { inviteCommand, tokensCommand } from './join-tokens.ts';

export function command(context: Context): Command {
  const command = withApiData(new Command('agents')).action(async (options: ApiDataOptions) => {
    const api = await connectApi(options, context.settings);
    const agents = await api.agents();
    if (options.json === true) context.terminal.json(agents);
    else {
      printAgents(agents, context);
      const shown = agents.map(({ region }) => region);
      await mentionSharedMachines(api, context.terminal, shown);
    }
  });
  command.addCommand(inviteCommand(context));
  command.addCommand(tokensCommand(context));
  command.addCommand(revokeCommand(context));
  command.addCommand(drainCommand(context, 'agent'));
  command.addCommand(undrainCommand(context, 'agent'));
  command.addCommand(functionCommand(context));
  return command;
}

function revokeCommand(context: Context): Command {
  return withApi(new Command('revoke'))
    .description('revoke an agent')
    .argument('<agent>', 'its name')
    .action(async (agent: string, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiOptions>();
      const api = await connectApi(options, context.settings);
      const { version } = await api.post(
        route('/v1/agents/{agent}/revoke', { agent }),
        KeyRingResource,
      );
      context.terminal.say(`${agent} is revoked: key ring version ${version}.`);
      await reportWitnesses(options, context);
    });
}

const STATES = {
  alive: { text: 'alive', colour: 'green' },
  lost: { text: 'lost', colour: 'red' },
  never_seen: { text: 'never seen', colour: 'dim' },
} as const;

/** An agent shows as draining until it confirms that it takes no jobs. */
function stateCell({ state, drain, regionDrained, shortages }: AgentResource): Cell {
  const shortage = state === 'alive' ? shortages?.find((one) => !isForecast(one)) : undefined;
  if (shortage !== undefined) return { text: shortage.detail, colour: 'red' };
  if (drain !== null && state === 'alive') {
    return { text: drain.confirmed ? 'drained' : 'draining', colour: 'yellow' };
  }
  return regionDrained
    ? { ...STATES[state], text: `${STATES[state].text}, region drained` }
    : STATES[state];
}

/** Agreement with the quorum, in red if the agent is flagged or quarantined. */
function agreementCell(agent: AgentResource): Cell | string {
  const { agreement, flagged, doubtfulMonitors, quarantined } = agent;
  const share = percent(agreement, 1);
  if (quarantined && !flagged) return { text: `${share} quarantined`, colour: 'red' };
  if (!flagged) return share;
  const where = doubtfulMonitors[0] === undefined ? '' : ` on ${doubtfulMonitors[0]}`;
  return { text: `${share} flagged${where}`, colour: 'red' };
}

function printAgents(agents: readonly AgentResource[], { terminal }: Context): void {
  const nowMs = Date.now();
  terminal.table(agents, [
    { title: 'AGENT', cell: ({ agent }) => agent },
    { title: 'REGION', cell: ({ region }) => region },
    { title: 'PROVIDER', cell: ({ group }) => group },
    { title: 'STATE', cell: stateCell },
    { title: 'AGREES', cell: agreementCell, align: 'right' },
    { title: 'LAST SEEN', cell: ({ lastSeenAt }) => ago(lastSeenAt, nowMs) },
    {
      title: 'CLOCK',
      cell: ({ skewMs }) => (skewMs === null ? '-' : `${skewMs < 0 ? '' : '+'}${skewMs}ms`),
      align: 'right',
    },
    {
      title: 'SPOOLED',
      cell: ({ spooledBatches }) => String(spooledBatches ?? '-'),
      align: 'right',
    },
    { title: 'VERSION', cell: ({ version }) => version ?? '-' },
    { title: 'ADDRESSES', cell: ({ addresses = [] }) => addresses.join(' ') || '-' },
  ]);
}
