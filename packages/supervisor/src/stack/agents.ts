/** Starts the stack's own agents. */
import { delimiter, dirname, isAbsolute } from 'node:path';
import { serverAround } from '@trustmonitor/cli-base/data-folder/installed-server';
import type { Settings } from '@trustmonitor/cli-base/settings';
import type { Chores } from './chores/open.ts';
import type { Member } from './members.ts';
import { OWN_AGENT } from './own-agent.ts';
import { processGroup } from './parts.ts';
import { environmentWithout, type Runtime } from './runtime.ts';
import { agentScript } from './scripts.ts';
import type { Supervised } from './supervise.ts';
import { OWN_TARGETS } from '@trustmonitor/protocol';

/** Agents do not need these, so they are not given the chance to leak them. */
const NOT_FOR_AGENTS = [
  'DATABASE_URL',
  'TM_TOKEN',
  'TM_TOKEN_FILE',
  'TM_NATS_SEED_FILE',
  'TM_OPA_TOKEN',
  'TM_DATABASE_REPLICA_URL',
  'TM_OIDC_CLIENT_SECRET',
  'AWS_SECRET_ACCESS_KEY',
  'AWS_SESSION_TOKEN',
  // Only the first agent gets this, or each would count the same requests.
  'TM_TRAFFIC_FILE',
];

interface AgentOptions {
  readonly natsUrl: string;
  /** Where they replace a credential that has expired. */
  readonly apiUrl: string;
  readonly logVkey: string;
  /** Whether each gets a process of its own, which takes about 35 MB. */
  readonly isApart: boolean;
}

/** Returns their processes: one for each member if they run apart. */
export async function startAgents(
  members: readonly Member[],
  { natsUrl, apiUrl, logVkey, isApart }: AgentOptions,
  chores: Chores,
  runtime: Runtime,
): Promise<Supervised[]> {
  const { settings } = runtime;
  const start = processGroup('agents', runtime);
  const common = {
    ...environmentWithout(NOT_FOR_AGENTS, settings.environment),
    TM_PLUGINS_HIDE: listHiddenFromPlugins(runtime.paths.root, settings.environment).join(
      delimiter,
    ),
    TM_NATS_URL: natsUrl,
    TM_API_URL: apiUrl,
    TM_LOG_VKEY: logVkey,
    TM_NETWORK: settings.network,
    TM_LOG_LEVEL: settings.logLevel,
  };
  const own = members.map((member, index) => ({
    TM_REGION: member.region,
    TM_AGENT: member.agent,
    TM_DATA_DIR: member.dataDirectory,
    TM_ALLOW_TARGETS: allowedTargets(member, settings),
    ...assignPorts(settings.environment, index),
    ...(index === 0 && { TM_TRAFFIC_FILE: settings.environment['TM_TRAFFIC_FILE'] }),
  }));
  for (const member of members) await chores.issueFirstCredential(member);
  if (isApart || members.length < 2) {
    const started: Supervised[] = [];
    for (const one of own)
      started.push(await start(`agent ${one.TM_AGENT}`, [agentScript()], { ...common, ...one }));
    return started;
  }
  const names = members.map(({ agent }) => `agent-${agent}`);
  return [await start('agents', [agentScript(), 'several', JSON.stringify(own)], common, names)];
}

/** These agents run as the server's user, who can read all of its secrets. */
export function listHiddenFromPlugins(
  data: string,
  environment: Settings['environment'],
): string[] {
  const server = serverAround(data);
  const named = Object.entries(environment).flatMap(([name, path = '']) =>
    /^TM_(?:\w*(?:KEY|SEED|SECRET|TOKEN|PASSPHRASE)\w*_FILE|PLUGINS_HIDE)$/.test(name) ? path : [],
  );
  const backups = environment['TM_BACKUP_TO'] ?? '';
  return [
    data,
    ...(server === null ? [] : [server.settings, dirname(server.rootKey)]),
    ...(isAbsolute(backups) ? [backups] : []),
    ...named,
  ];
}

/** Each agent listens on the port after that of the one before. Port 0 is any free one, and the agent reports an invalid address. */
export function assignPorts(
  environment: Settings['environment'],
  index: number,
): Record<string, string> {
  const entries = ['TM_METRICS_ADDR', 'TM_WITNESS_HTTP_ADDR'].flatMap((name) => {
    const address = environment[name]
      ?.trim()
      .replace(/(?<=:)[1-9]\d*$/, (port) => String(Number(port) + index));
    return address === undefined ? [] : [[name, address] as const];
  });
  return Object.fromEntries(entries);
}

/** The private addresses that it may probe. */
export function allowedTargets({ agent }: Member, { environment, allowTargets }: Settings): string {
  return agent === OWN_AGENT.agent
    ? (environment['TM_ALLOW_TARGETS'] ?? OWN_TARGETS)
    : allowTargets;
}
