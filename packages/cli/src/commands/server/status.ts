/** `trustmonitor status` */
import {
  type HealthResource,
  NoticeResource,
  RecoveryResource,
  WarningResource,
} from '@trustmonitor/protocol';
import { Command } from 'commander';
import { connectApi, type ApiClient } from '@trustmonitor/cli-base/api/client';
import { queryReplicas, type Replica } from '../../platform/api/replicas.ts';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import { withApiData, type ApiDataOptions } from '../../platform/input/options.ts';
import type { Fact } from '@trustmonitor/cli-base/output/table';
import { plural } from '@trustmonitor/cli-base/output/words';
import { printNotUp, type Watched } from './not-up.ts';

export function command(context: Context): Command {
  return withApiData(new Command('status')).action(async (options: ApiDataOptions) => {
    const api = await connectApi(options, context.settings);
    const health = await api.readiness();
    const isReady = health.status === 'ok';
    // While nothing is watched, the overview shows why.
    const isServing = health.checks.every(({ name, ok }) => ok || name === 'watching');
    const [watched, overview] = isServing ? await readOverview(api) : [null, null];
    const local = await queryReplicas(options, context.settings);
    const coordinators = local.length > 0 || !isReady ? local : await registered(api);
    if (options.json === true) context.terminal.json({ ...health, overview, coordinators });
    else {
      if (watched === null) context.terminal.print('The states of the monitors cannot be read.');
      else await printNotUp(api, watched, context);
      context.terminal.print(`${describeServer(health, overview, coordinators, context)}\n`);
      printStatus(health, overview, coordinators, context);
    }
    if (!isReady) context.exitCode = EXIT.failed;
  });
}

interface Registered {
  readonly name: string;
  readonly ready: boolean;
  readonly detail: string;
}

/** All coordinators that share the database. */
async function registered(api: ApiClient): Promise<Registered[]> {
  const system = await api.system().catch(() => null);
  return (system?.stored?.replicas ?? []).map(({ name, connected, shards }) => ({
    name,
    ready: connected,
    detail: connected ? `decides about ${plural(shards, 'shard')}` : 'does not reach the broker',
  }));
}

type Overview = Awaited<ReturnType<typeof readOverview>>[1];

async function readOverview(api: ApiClient) {
  const [monitors, incidents, agents, notices, warnings, recovery] = await Promise.all([
    api.monitors(),
    api.incidents({ state: 'open' }),
    api.agents(),
    api.list('/v1/notices', NoticeResource, { state: 'open' }),
    api.list('/v1/warnings', WarningResource, { state: 'open' }),
    api.get('/v1/recovery', RecoveryResource).catch(() => null),
  ]);
  const planned = incidents.filter((one) => one.planned === true).length;
  const verdicts: Record<string, number> = {};
  for (const { enabled, verdict } of monitors) {
    const name = enabled ? (verdict ?? 'waiting') : 'paused';
    verdicts[name] = (verdicts[name] ?? 0) + 1;
  }
  const overview = {
    monitors: verdicts,
    anomalous: monitors.filter(({ openAnomalies }) => openAnomalies.length > 0).length,
    openIncidents: incidents.length,
    ...(planned > 0 && { plannedIncidents: planned }),
    openWarnings: warnings.length,
    agentsAlive: agents.filter(({ state }) => state === 'alive').length,
    agents: agents.length,
    agentsDrained: agents.filter(({ drain, regionDrained }) => drain !== null || regionDrained)
      .length,
    notices,
    ...(recovery?.file?.isDemo === false && { isSetUp: recovery.isFinished }),
  };
  return [{ monitors, incidents } satisfies Watched, overview] as const;
}

const nameCheck = (name: string): string => (name === 'keyring' ? 'keys' : name);

function describeServer(
  { checks }: HealthResource,
  overview: Overview | null,
  coordinators: readonly (Replica | Registered)[],
  { settings, terminal }: Context,
): string {
  const { agents = 0, agentsAlive = 0, notices = [] } = overview ?? {};
  const failing = checks.filter(({ ok }) => !ok).map(({ name }) => nameCheck(name));
  const away = coordinators.filter(({ ready }) => !ready).length;
  const problems = [
    failing.length > 0 && `failing checks (${failing.join(', ')})`,
    away > 0 && coordinators.length > 1 && `${plural(away, 'coordinator')} not ready`,
    agentsAlive < agents && `${plural(agents - agentsAlive, 'agent')} not alive`,
    notices.length > 0 && plural(notices.length, 'open notice'),
    overview?.isSetUp === false && `set-up is not finished (see ${settings.commandName} recovery)`,
  ].filter((one) => one !== false);
  return problems.length === 0
    ? terminal.paint('green', 'The server is healthy.')
    : terminal.paint('red', `The server needs attention: ${problems.join(', ')}.`);
}

function printStatus(
  { checks }: HealthResource,
  overview: Overview | null,
  coordinators: readonly (Replica | Registered)[],
  { terminal }: Context,
): void {
  const facts: Fact[] = checks.map(({ name, ok, detail }) => ({
    name: nameCheck(name),
    text: detail === '' ? (ok ? 'ok' : 'failing') : `${ok ? 'ok' : 'failing'}: ${detail}`,
    colour: ok ? 'green' : 'red',
  }));
  facts.push(...replicaFacts(coordinators));
  if (overview !== null) facts.push(...overviewFacts(overview));
  terminal.facts(facts);
}

/** A single coordinator needs no extra lines. */
function replicaFacts(coordinators: readonly (Replica | Registered)[]): Fact[] {
  if (coordinators.length < 2) return [];
  return coordinators.map((one, i) => ({
    name: i === 0 ? 'coordinators' : '',
    text: `${'name' in one ? one.name : `${one.url} (process ${one.pid})`}: ${one.detail}`,
    colour: one.ready ? 'green' : 'red',
  }));
}

function overviewFacts({
  monitors,
  anomalous,
  openIncidents,
  plannedIncidents = 0,
  openWarnings: warnings,
  agents,
  agentsAlive,
  agentsDrained,
  notices,
}: Overview): Fact[] {
  const planned =
    plannedIncidents === 0 ? '' : `, ${plannedIncidents} of them in planned maintenance`;
  const overdue = notices.find(({ topic }) => topic === 'rounds.overdue');
  const verdicts = Object.entries(monitors).map(([name, count]) => `${count} ${name}`);
  return [
    {
      name: 'agents',
      text: `${agentsAlive} of ${agents} alive${agentsDrained === 0 ? '' : `, ${agentsDrained} drained`}`,
      colour: agentsAlive === agents ? 'green' : 'red',
    },
    { name: 'monitors', text: verdicts.length === 0 ? 'none' : verdicts.join(', ') },
    ...(anomalous === 0
      ? []
      : [
          {
            name: 'anomalies',
            text: `${anomalous} of the monitors: see trustmonitor monitors`,
            colour: 'yellow',
          } as const,
        ]),
    {
      name: 'rounds',
      text: overdue?.detail ?? 'all in time',
      colour: overdue === undefined ? 'green' : 'red',
    },
    {
      name: 'incidents',
      text: openIncidents === 0 ? 'none open' : `${openIncidents} open${planned}`,
      colour: openIncidents === plannedIncidents ? 'green' : 'red',
    },
    ...(warnings === 0
      ? []
      : [
          {
            name: 'warnings',
            text: `${warnings} open: see trustmonitor warnings`,
            colour: 'yellow',
          } as const,
        ]),
    ...notices.map(({ detail, beganAt }, i): Fact => ({
      name: i === 0 ? 'failing' : '',
      text: `${detail} (since ${beganAt})`,
      colour: 'red',
    })),
  ];
}
