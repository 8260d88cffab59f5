/** An in-process coordinator with a real broker, a real database and scripted agents. */
import { agentPermissions, coordinatorPermissions, type Vote } from '@trustmonitor/protocol';
import { createTestDatabase, testNats } from '@trustmonitor/testkit';
import { DEFAULT_STAGES } from '@trustmonitor/alerting';
import { publicNkey } from '@trustmonitor/bus';
import type { MonitorState } from '@trustmonitor/quorum';
import { pino, type Logger } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, onTestFailed } from 'vitest';
import { writeFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CoordinatorConfig } from '../../src/config.ts';
import {
  startCoordinator,
  type CoordinatorOptions,
  type RunningCoordinator,
} from '../../src/coordinator.ts';
import { DEFAULT_LIMITS } from '../../src/api/http/rate-and-size-limits.ts';
import { ApiClient } from './api-client.ts';
import { TestClock } from './clock.ts';
import { Sql, template } from './database.ts';
import './example-names.ts';
import { HandAgent, type Behaviour } from './hand-agent.ts';
import { NETWORK, makeKeys, type AgentSpec, type NetworkKeys } from './keys.ts';
import { PUBLIC_URL } from './test-browser.ts';
import { witnessLog } from './witness.ts';

/** Three regions in separate voting groups. */
export const THREE: readonly AgentSpec[] = ['ap', 'eu', 'us'].map((region) => ({
  agent: `${region}-1`,
  region,
  group: `group-${region}`,
}));

const MOST_FORWARDED_S = 600;
/** No round comes unasked, and no vote is late on a slow machine. A region that stays silent can hold a round for that minute. */
export const ON_TRIGGER = { interval: '1d', timeout: '60s' };
/** The coordinator's steady clock may be a little ahead of `Date.now`. */
const SOON_MS = 100;

/** The vote of all regions, that of each, or a script. */
type Votes = Vote | Readonly<Record<string, Vote>> | Behaviour;

export interface LogLine {
  readonly level: number;
  readonly msg: string;
  readonly [key: string]: unknown;
}

export class TestNetwork {
  readonly keys: NetworkKeys;
  readonly sql: Sql;
  readonly config: CoordinatorConfig;
  readonly logs: LogLine[] = [];
  readonly #agents = new Map<string, HandAgent>();
  readonly #running = new Set<RunningCoordinator>();
  #current: RunningCoordinator | null = null;
  readonly #clock: TestClock | undefined;
  #closed = false;

  /** Process id of the nats-server, for tests that pause it. */
  readonly brokerPid: number;

  constructor(
    keys: NetworkKeys,
    config: CoordinatorConfig,
    servers: { databaseUrl: string; brokerPid: number; clock?: TestClock | undefined },
  ) {
    const { databaseUrl } = servers;
    this.brokerPid = servers.brokerPid;
    this.#clock = servers.clock;
    this.keys = keys;
    this.config = config;
    this.sql = new Sql(databaseUrl);
  }

  /** The API of the coordinator that was started last. */
  api!: ApiClient;

  get coordinator(): RunningCoordinator {
    if (this.#current === null) throw new Error('no coordinator runs');
    return this.#current;
  }

  agent(name: string): HandAgent {
    const agent = this.#agents.get(name);
    if (agent === undefined) throw new Error(`no agent ${name}`);
    return agent;
  }

  get agents(): HandAgent[] {
    return [...this.#agents.values()];
  }

  /** Sets how all agents respond to the monitor's jobs. */
  behave(monitor: string, behaviour: Behaviour): void {
    for (const agent of this.agents) agent.behave(monitor, behaviour);
  }

  /** Sets each region's vote. Unlisted regions stay silent. */
  vote(monitor: string, votes: Readonly<Record<string, Vote>>): void {
    this.behave(monitor, ({ region }) => votes[region] ?? null);
  }

  voteAll(monitor: string, vote: Vote): void {
    this.behave(monitor, () => vote);
  }

  /** Writes a monitor whose rounds only `trigger` starts, and waits until its first verdict is stored. */
  async watch(id: string, settings: Record<string, unknown> = {}, votes: Votes = 'up') {
    this.#script(id, votes);
    const monitor = await this.api.create(id, { ...ON_TRIGGER, ...settings });
    await this.#rest(
      id,
      ({ revision, pastRounds }) => revision >= monitor.revision && pastRounds.length > 0,
    );
    await this.stored();
    return monitor;
  }

  /**
   * Runs a round of each monitor now, and the rounds that confirm a change. Resolves when they are committed and their
   * alerts are routed. Without `votes`, the agents answer as before.
   */
  async trigger(monitors: string | readonly string[], votes?: Votes): Promise<void> {
    const run = async (id: string): Promise<void> => {
      if (votes !== undefined) this.#script(id, votes);
      const { loop, state } = await this.#rest(id);
      loop.hasten(id);
      await this.#rest(id, ({ pastRounds }) => pastRounds[0] !== state.pastRounds[0]);
    };
    await Promise.all([monitors].flat().map(run));
    await this.stored();
  }

  #script(monitor: string, votes: Votes): void {
    if (typeof votes === 'string') this.voteAll(monitor, votes);
    else if (typeof votes === 'function') this.behave(monitor, votes);
    else this.vote(monitor, votes);
  }

  /** Waits until the monitor has no round that is open or due, and the agents have all its jobs. */
  async #rest(id: string, holds = (_state: MonitorState): boolean => true) {
    const resting = await until(`the rounds of ${id} to be committed`, () => {
      const loop = [...this.#running].map((one) => one.loop()).find((one) => one.monitors.get(id));
      const state = loop?.monitors.get(id)?.state;
      if (loop === undefined || state?.round !== null) return null;
      return (
        (state.wantsRoundAt ?? Infinity) > Date.now() + SOON_MS && holds(state) && { loop, state }
      );
    });
    await Promise.all(this.agents.map(({ bus }) => bus.flush()));
    return resting;
  }

  async connect(): Promise<void> {
    for (const keys of this.keys.agents.values()) {
      this.#agents.set(keys.agent, await HandAgent.connect(this.config.natsUrl, keys));
    }
    for (const agent of this.agents) await witnessLog(agent, this.keys, this.log());
  }

  /** Starts a coordinator on the same database, keys and broker. */
  async start(
    changes: Partial<CoordinatorConfig> = {},
    options: CoordinatorOptions = {},
  ): Promise<RunningCoordinator> {
    const started = await startCoordinator({ ...this.config, ...changes }, this.log(), {
      // Scripted agents answer only what a test tells them to.
      selfCheckTimes: null,
      ...options,
    });
    this.#running.add(started);
    this.#current = started;
    this.api = new ApiClient(started.url, await this.token());
    // Send notifications immediately and ungrouped, unless a test overrides the routing.
    await this.sql.rows(
      `insert into routing (definition) values ('{"groupIntervalMs": 0}') on conflict do nothing`,
    );
    return started;
  }

  async stop(coordinator = this.coordinator): Promise<void> {
    this.#running.delete(coordinator);
    await coordinator.stop();
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  /**
   * Waits until everything that is under way has been stored: the agents' batches and keepalives, open transactions,
   * and the routing of the alerts that these raised. Work that begins later is not awaited, so monitors may go on.
   */
  async stored(): Promise<void> {
    const { sql } = this;
    const enrolled = this.agents.filter(({ keys }) => keys.enrolled !== false);
    const seen = enrolled.map(({ keys, lastSeenAt }) => [keys.agent, lastSeenAt]);
    await Promise.all(enrolled.map((agent) => agent.receipted()));
    for (const [agent, at] of seen.filter(([, when]) => when !== null)) {
      await until(`the keepalive of ${agent} to be stored`, () =>
        sql.count('agent_status', 'agent = $1 and last_seen_at >= $2', [agent, at]),
      );
    }
    await sql.committed();
    const [newest] = await sql.rows<{ id: string | null }>('select max(id) as id from alert_event');
    await until(
      'alerts to be routed',
      async () => !(await sql.count('alert_event', 'routed_at is null and id <= $1', [newest?.id])),
    );
  }

  /** Moves the time of coordinators, agents and database ahead, and waits until all that became due has been stored. */
  async fastForward(ms: number): Promise<void> {
    if (this.#clock === undefined) throw new Error('give testNetwork the option movesClock');
    // Or a round would time out while its jobs are on their way.
    const answer = async (agent: HandAgent): Promise<void> => {
      await agent.bus.flush();
      await agent.receipted();
    };
    await this.#clock.advance(ms, () => Promise.all(this.agents.map(answer)));
    await this.stored();
  }

  /** The same without waiting for the database. Agents send this keepalive every second. */
  async fastForwardUnstored(
    ms: number,
    keepalive: Parameters<HandAgent['beat']>[0] = { unrecorded: [] },
  ): Promise<void> {
    if (this.#clock === undefined) throw new Error('give testNetwork the option movesClock');
    const answer = async (agent: HandAgent): Promise<void> => {
      await agent.bus.flush();
      await agent.beat(keepalive).catch(() => undefined);
    };
    await this.#clock.advance(ms, () => Promise.all(this.agents.map(answer)));
  }

  /** Like `until`, but a second passes after each look. For what takes a grace, a retry or a slow job's next run. */
  async fastForwardUntil<T>(what: string, look: Parameters<typeof until<T>>[1]): Promise<T> {
    for (let seconds = 0; seconds < MOST_FORWARDED_S; seconds += 1) {
      const found = await look();
      if (found) return found;
      await this.fastForward(1_000);
    }
    throw new Error(`moved the clock by ${MOST_FORWARDED_S} s in vain for: ${what}`);
  }

  async token(): Promise<string> {
    return (await readFile(this.config.adminTokenFile, 'utf8')).trim();
  }

  log(): Logger {
    return pino(
      { level: 'debug' },
      { write: (line: string) => void this.logs.push(JSON.parse(line) as LogLine) },
    );
  }

  /** Prints what the coordinator logged when the running test fails. */
  showLogsOnFailure(): void {
    onTestFailed(() => {
      const lines = this.logs.slice(-60).map((line) => JSON.stringify(line));
      process.stderr.write(`${lines.join('\n')}\n`);
    });
  }

  /** Stops and disconnects everything. Idempotent. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    for (const coordinator of this.#running) await coordinator.stop();
    for (const agent of this.agents) await agent.close();
    await this.sql.close();
    await this.#clock?.close();
  }
}

/** Call at the top level of a test file. Starts no coordinator; cleanup is automatic. */
export async function testNetwork(
  specs: readonly AgentSpec[] = THREE,
  options: {
    databaseUrl?: (url: string) => Promise<string>;
    movesClock?: boolean;
    hasLog?: boolean;
  } = {},
): Promise<TestNetwork> {
  const keysMade = makeKeys(specs, options.hasLog);
  const databaseMade = createTestDatabase({ template });
  const natsUsers = (keys: NetworkKeys) => [
    {
      nkey: publicNkey(keys.coordinatorSeed),
      ...coordinatorPermissions('coordinator'),
      allowResponses: true,
    },
    ...[...keys.agents.values()].map(({ nkey, agent, region }) => ({
      nkey,
      ...agentPermissions(agent, region),
    })),
  ];
  const keys = await keysMade;
  const { url } = await databaseMade;
  const nats = await testNats({ users: natsUsers(keys) });
  await writeFile(join(keys.folder, 'nats.seed'), keys.coordinatorSeed, { mode: 0o600 });
  const network = new TestNetwork(
    keys,
    {
      databaseUrl: (await options.databaseUrl?.(url)) ?? url,
      natsUrl: nats.url,
      natsSeed: keys.coordinatorSeed,
      network: NETWORK,
      reportKeyFile: keys.reportKeyFile,
      rootFile: keys.rootFile,
      keyringFile: keys.keyringFile,
      logKeyFile: keys.log?.keyFile ?? null,
      pushKeyFile: keys.pushKeyFile,
      enrolmentKeyFile: keys.enrolmentKeyFile,
      natsAccountSeed: null,
      natsAdvertise: 'nats://broker.example:4222',
      cacheFolder: join(keys.folder, 'cache'),
      nodeMirror: 'http://127.0.0.1:1',
      witnessUrls: new Map(),
      timestampUrls: [],
      rdapBootstrapUrl: null,
      borrowed: {
        globalping: null,
        globalpingUrl: 'http://127.0.0.1:1',
        globalpingToken: null,
        targets: [],
      },
      httpHost: '127.0.0.1',
      httpPort: 0,
      trustedProxies: [],
      subscriberNetworks: ['127.0.0.1'],
      corsOrigins: ['https://app.example'],
      apiLimits: DEFAULT_LIMITS,
      publicUrl: PUBLIC_URL,
      adminTokenFile: join(keys.folder, 'admin.token'),
      secretKeyFile: join(keys.folder, 'secret.key'),
      shards: 16,
      // Scripted agents send no requests.
      serverRequestsPerSecond: 100_000,
      retention: { rawDays: 14, minuteDays: 7, hourDays: 180, deliveryDays: 90 },
      traceUrlTemplate: null,
      dashboardUrlTemplate: null,
      logsUrlTemplate: null,
      tracesUrl: null,
      metrics: { isPublic: false, monitors: 2_000 },
      deadMan: null,
      deadManIntervalMs: 60_000,
      remoteWrite: null,
      replicaUrl: null,
      gate: { stages: DEFAULT_STAGES, opa: null },
      oidc: null,
      logLevel: 'debug',
    },
    {
      databaseUrl: url,
      brokerPid: nats.pid,
      clock: options.movesClock ? await TestClock.open(url) : undefined,
    },
  );
  // Registered last so that clients close before the broker and the database.
  afterAll(() => network.close());
  await network.connect();
  return network;
}
