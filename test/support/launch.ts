/**
 * A whole network of real processes: nats-server, PostgreSQL, coordinator and agents, each of which a
 * test can kill, pause and start again.
 */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNkeySeed, publicNkey } from '@trustmonitor/bus';
import { agentPermissions, coordinatorPermissions, type Member } from '@trustmonitor/protocol';
import type { NatsConfig } from '@trustmonitor/servers';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { ApiClient } from './api-client.ts';
import { NETWORK, enrol, writeKeys, type Enrolled } from './network-keys.ts';
import { TestProcess } from './process.ts';
import { AGENT, COORDINATOR } from './program.ts';

type Environment = Readonly<Record<string, string>>;

export interface NetworkOptions {
  /** One agent per region. */
  readonly members: readonly Member[];
  /** Starts a custom broker, which the caller must stop. */
  readonly broker?: (config: NatsConfig) => Promise<{ readonly url: string }>;
  /** An empty database to use instead of the default. */
  readonly databaseUrl?: string;
  /**
   * Environment overrides for a process, given its defaults. The name is `coordinator`,
   * `coordinator-<port>` or an agent's region.
   */
  readonly env?: (name: string, usual: Environment) => Environment;
  /** Runs instead of the agent, with its settings. */
  readonly agentScript?: string | ((region: string) => string);
  /** Runs instead of the coordinator; see `SOURCE_COORDINATOR`. */
  readonly coordinatorScript?: string;
  /** Receives the output of each process. */
  readonly onOutput?: (name: string, text: string) => void;
  /** A command that runs the process of this name; see `TestProcess`. */
  readonly wrapper?: (name: string) => readonly string[];
}

export interface Network {
  readonly api: ApiClient;
  /** Public root file, as `trustmonitor keys root` prints it. */
  readonly rootFile: string;
  readonly adminTokenFile: string;
  /** For tests that access the database directly. */
  readonly databaseUrl: string;
  readonly brokerUrl: string;
  /** Lets a test connect to the broker as a coordinator. */
  readonly brokerSeed: string;
  /** Where the agent of a region keeps its keys and its spool. */
  dataDirectory(region: string): string;
  /** The most recently started process for each name. */
  readonly running: ReadonlyMap<string, TestProcess>;
  /** The agent of a region. */
  agent(region: string): TestProcess;
  startAgent(region: string): void;
  readonly coordinator: TestProcess;
  /** Starts the coordinator again, on the same database and keys. */
  startCoordinator(): Promise<void>;
  /** Starts an additional coordinator on the same database, broker and keys. */
  startReplica(script?: string): Promise<Replica>;
}

export interface Replica {
  readonly process: TestProcess;
  readonly api: ApiClient;
}

/** `atEnd` registers the cleanup function as soon as there is anything to clean up. */
export async function launchNetwork(
  options: NetworkOptions & Required<Pick<NetworkOptions, 'broker' | 'databaseUrl'>>,
  atEnd: (end: () => Promise<void>) => void,
): Promise<Network> {
  const processes = new Map<string, TestProcess>();
  const { databaseUrl } = options;
  const folder = await mkdtemp(join(tmpdir(), 'tm-e2e-'));
  const enrolled = await enrol(folder, options.members);
  const seed = createNkeySeed();
  const nats = await options.broker({
    users: [
      { nkey: publicNkey(seed), ...coordinatorPermissions('coordinator'), allowResponses: true },
      ...enrolled.map(({ agent, region, nkey }) => ({ nkey, ...agentPermissions(agent, region) })),
    ],
  });
  atEnd(async () => {
    // The coordinator last: agents then still get their receipts.
    for (const child of [...processes.values()].toReversed()) await child.end('SIGTERM');
    await rm(folder, { recursive: true, force: true });
  });
  const files = await writeKeys(folder, enrolled, seed);
  const port = await freePort();
  const url = urlAt(port);

  const start = (name: string, script: string, usual: Environment): TestProcess => {
    const env = { ...usual, ...options.env?.(name, usual) };
    const wrapper = options.wrapper?.(name);
    const child = new TestProcess(name, script, env, [], wrapper);
    child.onOutput = (text) => options.onOutput?.(name, text);
    processes.set(name, child);
    return child;
  };
  const launch = async (name: string, at: number, script = options.coordinatorScript) => {
    const child = start(name, script ?? COORDINATOR, {
      DATABASE_URL: databaseUrl,
      TM_NATS_URL: nats.url,
      TM_NETWORK: NETWORK,
      TM_HTTP_ADDR: `127.0.0.1:${at}`,
      ...files.coordinatorEnv,
    });
    await until(
      `${name} to be ready`,
      async () => !child.isRunning || (await fetch(`${urlAt(at)}/readyz`)).status === 200,
    );
    if (!child.isRunning) throw new Error(`${name} did not start\n${child.log}`);
    return child;
  };
  const startCoordinator = async (): Promise<void> => {
    await launch('coordinator', port);
  };
  const startAgent = (region: string): void => {
    const member = memberOf(enrolled, region);
    const { agentScript = AGENT } = options;
    start(region, typeof agentScript === 'string' ? agentScript : agentScript(region), {
      TM_NATS_URL: nats.url,
      TM_NETWORK: NETWORK,
      TM_REGION: region,
      TM_AGENT: member.agent,
      TM_DATA_DIR: member.dataDirectory,
      TM_LOG_VKEY: files.logVkey,
      TM_ALLOW_TARGETS: '127.0.0.0/8',
    });
  };
  await startCoordinator();
  for (const { region } of options.members) startAgent(region);
  const token = (await readFile(files.adminTokenFile, 'utf8')).trim();
  const api = new ApiClient(url, token);
  await until('all agents alive', async () => {
    const { data } = await api.agents();
    return data.every(({ state }) => state === 'alive') ? true : null;
  });
  return {
    api,
    rootFile: files.rootFile,
    adminTokenFile: files.adminTokenFile,
    databaseUrl,
    brokerUrl: nats.url,
    brokerSeed: seed,
    running: processes,
    dataDirectory: (region) => memberOf(enrolled, region).dataDirectory,
    agent: (region) => named(processes, region),
    startAgent,
    get coordinator() {
      return named(processes, 'coordinator');
    },
    startCoordinator,
    async startReplica(script) {
      const at = await freePort();
      return {
        process: await launch(`coordinator-${at}`, at, script),
        api: new ApiClient(urlAt(at), token),
      };
    },
  };
}

function memberOf(enrolled: readonly Enrolled[], region: string): Enrolled {
  const member = enrolled.find((candidate) => candidate.region === region);
  if (member === undefined) throw new Error(`no region ${region}`);
  return member;
}

function named(processes: ReadonlyMap<string, TestProcess>, name: string): TestProcess {
  const found = processes.get(name);
  if (found === undefined) throw new Error(`no process ${name}`);
  return found;
}

const urlAt = (port: number): string => `http://127.0.0.1:${port}`;
