/** `trustmonitor agents` */
import { route } from '@trustmonitor/client';
import { KeyRingResource, isForecast, type AgentResource } from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi } from '@trustmonitor/cli-base/api/client';
import type { ApiOptions } from '@trustmonitor/cli-base/api/locate';
import type { Context } from '@trustmonitor/cli-base/context';
import { withApi, withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { mentionSharedMachines } from '../../platform/output/shared-machines.ts';
import type { Cell } from '@trustmonitor/cli-base/output/table';
import { ago, percent } from '@trustmonitor/cli-base/output/words';
import { reportWitnesses } from '../../platform/witnesses.ts';
import { stateCell } from './agent-state.ts';
import { showCommand } from './agents-show.ts';
import { upgradeCommand } from './agents-upgrade.ts';
import { drainCommand, undrainCommand } from './drains.ts';
import { functionCommand } from './function/function.ts';
import { inviteCommand, tokensCommand } from './join-tokens.ts';
import { withVerbs } from '../../platform/verbs/noun.ts';
import { connectToChange } from '../../platform/ask-first.ts';

export function command(context: Context): Command {
  const list = async (_own: unknown, called: Command): Promise<void> => {
    const options = called.optsWithGlobals<ApiDataOptions>();
    const api = await connectApi(options, context.settings);
    const agents = await api.agents();
    if (options.json === true) context.terminal.json(agents);
    else {
      printAgents(agents, context);
      const shown = agents.map(({ region }) => region);
      await mentionSharedMachines(api, context.terminal, shown);
    }
  };
  const command = withVerbs(withApiData(new Command('agents')), {
    list: withApiData(new Command('list')).description('list agents').action(list),
    show: showCommand(context),
    add: inviteCommand(context),
    edit: 'its settings are on its machine; to replace it, run `trustmonitor agents add --region REGION --agent NAME`',
    delete: revokeCommand(context),
  });
  command.addCommand(upgradeCommand(context));
  command.addCommand(tokensCommand(context));
  command.addCommand(drainCommand(context, 'agent'));
  command.addCommand(undrainCommand(context, 'agent'));
  command.addCommand(functionCommand(context));
  return command;
}

function revokeCommand(context: Context): Command {
  return withApi(new Command('delete'))
    .description('revoke an agent')
    .argument('<agent>', 'its name')
    .action(async (agent: string, _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<ApiOptions>();
      const api = await connectToChange(options, context);
      const { version } = await api.post(
        route('/v1/agents/{agent}/revoke', { agent }),
        KeyRingResource,
      );
      context.terminal.say(`${agent} is revoked: key ring version ${version}.`);
      await reportWitnesses(options, context);
    });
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

function printAgents(agents: readonly AgentResource[], { terminal, settings }: Context): void {
  const nowMs = Date.now();
  terminal.table(agents, [
    { title: 'AGENT', cell: ({ agent }) => agent },
    { title: 'REGION', cell: ({ region }) => region },
    { title: 'VOTING GROUP', cell: ({ group }) => group },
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
  const unwell = agents.find(({ shortages }) => shortages.some((one) => !isForecast(one)));
  if (unwell !== undefined)
    terminal.say(`To see the cause: ${settings.commandName} agents show ${unwell.agent}`);
}
