/** `trustmonitor agents upgrade`: the server does the work, and this follows it. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  AgentUpgradeResource,
  TrustMonitorError,
  type AgentUpgradeStep,
} from '@trustmonitor/protocol';
import { Command, Option } from 'commander';
import { type ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import { printable } from '@trustmonitor/cli-base/output/printable';
import { plural } from '@trustmonitor/cli-base/output/words';
import { connectToChange } from '../../platform/ask-first.ts';

const PATH = '/v1/agent-upgrade';
const POLL_MS = 1_000;

interface Options extends ApiDataOptions {
  readonly dryRun?: true;
  readonly cancel?: true;
}

export function upgradeCommand(context: Context): Command {
  return withApiData(new Command('upgrade'))
    .description(
      'upgrade the agents that allow it to the server’s version, one voting group at a time',
    )
    .argument('[agent...]', 'only these')
    .option('--dry-run', 'show the order, and which agents are skipped')
    .addOption(
      new Option('--cancel', 'upgrade no further agent to this version').conflicts('dryRun'),
    )
    .action(async (agents: string[], _own: unknown, command: Command) => {
      const options = command.optsWithGlobals<Options>();
      const api = await connectToChange(options, context);
      if (options.cancel === true) return cancel(api, agents, context);
      await warnOfOffline(api, context);
      const input = { dryRun: options.dryRun === true, ...(agents.length > 0 && { agents }) };
      const upgrade = await follow(await api.post(PATH, AgentUpgradeResource, input), api, context);
      if (options.json === true) context.terminal.json(upgrade);
      else print(upgrade, context);
      const isRefused =
        !input.dryRun &&
        count(upgrade, 'skipped') > 0 &&
        (agents.length > 0 || count(upgrade, 'upgraded') === 0);
      if (isRefused || ['halted', 'cancelled'].includes(upgrade.state))
        context.exitCode = EXIT.failed;
    });
}

async function warnOfOffline(api: ApiClient, { terminal }: Context): Promise<void> {
  const offline = (await api.regions()).filter((one) => one.private !== true && one.alive === 0);
  if (offline.length === 0) return;
  const names = offline.map(({ region }) => region).join(', ');
  terminal.say(
    `Warning: no agent is online in ${names}, so monitors may lack a quorum while another one restarts.`,
  );
}

async function cancel(
  api: ApiClient,
  agents: readonly string[],
  { terminal, settings }: Context,
): Promise<void> {
  if (agents.length > 0) {
    throw new TrustMonitorError('config.invalid', '--cancel ends the upgrade of all agents', {
      hint: 'leave out the names',
    });
  }
  await api.delete(PATH);
  terminal.say(
    `Cancelled. No further agent gets this version until you run: ${settings.commandName} agents upgrade`,
  );
}

async function follow(
  first: AgentUpgradeResource,
  api: ApiClient,
  { terminal }: Context,
): Promise<AgentUpgradeResource> {
  if (first.state === 'running')
    terminal.say(
      `Upgrading to ${printable(first.version)}. The server goes on if you leave with Ctrl-C.`,
    );
  let [upgrade, announced] = [first, ''];
  while (upgrade.state === 'running') {
    await sleep(POLL_MS);
    upgrade = await api.get(PATH, AgentUpgradeResource);
    const step = upgrade.steps.find(({ state }) => state === 'upgrading');
    if (step === undefined || step.agent === announced) continue;
    announced = step.agent;
    terminal.say(
      `Upgrading ${step.agent} in the voting group ${step.group}, and waiting for its vote.`,
    );
  }
  return upgrade;
}

const count = ({ steps }: AgentUpgradeResource, state: AgentUpgradeStep['state']): number =>
  steps.filter((step) => step.state === state).length;

function print(upgrade: AgentUpgradeResource, { terminal, settings }: Context): void {
  if (upgrade.steps.length > 0) {
    terminal.table(upgrade.steps, [
      { title: 'AGENT', cell: ({ agent }) => agent },
      { title: 'VOTING GROUP', cell: ({ group }) => group },
      { title: 'FROM', cell: ({ from }) => from ?? '-' },
      {
        title: 'STATE',
        cell: ({ state, reason }) => (reason === null ? state : `${state}: ${reason}`),
      },
    ]);
  }
  terminal.say(printable(summarise(upgrade, settings.commandName)));
}

function summarise(upgrade: AgentUpgradeResource, commandName: string): string {
  const { state, steps, version } = upgrade;
  const failed = steps.find((step) => step.state === 'failed')?.agent;
  if (failed !== undefined)
    return `Halted at ${failed}. See \`${commandName} agents show ${failed}\`, fix the cause, and run this command again.`;
  if (state === 'cancelled') return 'The upgrade was cancelled.';
  if (steps.length === 0) return `Nothing to upgrade: ${version} is installed already.`;
  const waiting = count(upgrade, 'waiting');
  if (waiting > 0) return `Would upgrade ${plural(waiting, 'agent')} to ${version}.`;
  if (state === 'not_started') return `The server can upgrade none of these agents to ${version}.`;
  return `Upgraded ${count(upgrade, 'upgraded')} of ${plural(steps.length, 'agent')} to ${version}.`;
}
