/** A world with two coordinators, each behind fault proxies of its own, and able to die at any statement. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { shardOf } from '@trustmonitor/protocol';
import { startFaultProxy, type FaultProxy } from '@trustmonitor/testkit/faults';
import { createTestDatabase, testNats } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, onTestFailed } from 'vitest';
import { selectRounds } from '../../../packages/coordinator/src/platform/store/rounds/index.ts';
import { showLogsOnFailure, type Replica } from '../../support/network.ts';
import { SOURCE_COORDINATOR, COORDINATOR } from '../../support/program.ts';
import { promisedMs } from './scale.ts';
import { REGIONS, startWorld, watch } from './world.ts';

const DIE_AT = join(import.meta.dirname, 'die-at.cjs');
/** The takeover target, including the 10 s lease. */
export const TAKEOVER_MS = promisedMs(15_000);

interface Ways {
  readonly database: FaultProxy;
  readonly broker: FaultProxy;
}

interface Named extends Replica {
  readonly name: string;
}

const portOf = ({ api }: Replica): string => new URL(api.url).port;

/**
 * Call at the top level of a test file. It watches the monitors `steady` and `failing`. A bundled coordinator
 * starts faster, but cannot die at a statement.
 */
export async function startPair({ isBundled = false } = {}) {
  const { url: databaseUrl } = await createTestDatabase();
  const { hostname, port } = new URL(databaseUrl);
  const ways = new Map<string, Ways>();
  /** Proxies started in advance. Each new coordinator takes the next pair. */
  const spare: Ways[] = [];
  let brokerPort = 0;
  const layWays = async () =>
    spare.push({
      database: await startFaultProxy({ host: hostname, port: Number(port) }),
      broker: await startFaultProxy({ host: '127.0.0.1', port: brokerPort }),
    });
  let settings: Record<string, string> = {};
  const dieAt = join(await mkdtemp(join(tmpdir(), 'tm-faults-die-')), 'at.json');
  const world = await startWorld({
    databaseUrl,
    coordinatorScript: isBundled ? COORDINATOR : SOURCE_COORDINATOR,
    broker: async (config) => {
      const broker = await testNats(config);
      brokerPort = Number(new URL(broker.url).port);
      await layWays();
      return broker;
    },
    env: (name, usual) => {
      if (usual['DATABASE_URL'] === undefined) return {};
      const way = ways.get(name) ?? spare.pop()!;
      ways.set(name, way);
      return {
        DATABASE_URL: way.database.through(usual['DATABASE_URL']),
        TM_NATS_URL: way.broker.through(usual['TM_NATS_URL']!),
        ...(!isBundled && { NODE_OPTIONS: `--require ${DIE_AT}`, TM_TEST_DIE_FILE: dieAt }),
        ...settings,
      };
    },
  });
  afterAll(async () => {
    const all = [...ways.values()].flatMap(({ database, broker }) => [database, broker]);
    await Promise.all(all.map((way) => way.close()));
    await rm(dirname(dieAt), { recursive: true });
  });
  const { network, sql } = world;

  let replicas: Named[] = [
    { name: 'coordinator', process: network.coordinator, api: network.api },
    await addReplica(),
  ];
  await watch(world, 'steady');
  await watch(world, 'failing');
  beforeEach(() => {
    showLogsOnFailure(network, REGIONS);
    onTestFailed(() => {
      const added = replicas.filter(({ name }) => name !== 'coordinator');
      process.stderr.write(added.map((one) => one.process.log).join('\n'));
    });
  });

  /** Replaces a dead coordinator, so that there are two again. */
  async function replace(gone: Named): Promise<void> {
    replicas = replicas.filter((one) => one !== gone);
    if (gone.name === 'coordinator') {
      await network.startCoordinator();
      replicas.push({ ...gone, process: network.coordinator });
    } else replicas.push(await addReplica());
  }

  async function addReplica(own: Record<string, string> = {}): Promise<Named> {
    await layWays();
    settings = own;
    const replica = await network.startReplica().finally(() => (settings = {}));
    return { name: `coordinator-${new URL(replica.api.url).port}`, ...replica };
  }

  /** The coordinator that holds the monitor, and another one. */
  async function roles(monitor: string): Promise<{ holder: Named; other: Named }> {
    const holderPort = await until(`a holder of ${monitor}`, async () => {
      const [row] = await sql.rows<{ port: string }>(
        `select substring(c.name from '[0-9]+$') as port from shard s join coordinator c on c.id = s.owner
        where s.id = $1 and s.expires_at > clock_timestamp()`,
        [shardOf(monitor)],
      );
      return row?.port;
    });
    const holder = replicas.find((one) => portOf(one) === holderPort);
    const other = replicas.find((one) => portOf(one) !== holderPort);
    if (holder === undefined || other === undefined) throw new Error(`nobody is at ${holderPort}`);
    return { holder, other };
  }

  /** How many shards it holds. */
  const sharesOf = (one: Named): Promise<number> =>
    sql.count(
      'shard s join coordinator c on c.id = s.owner',
      "substring(c.name from '[0-9]+$') = $1 and s.expires_at > clock_timestamp()",
      [portOf(one)],
    );

  /** Milliseconds until a newly opened round of the monitor is decided. */
  async function takeover(monitor: string, limitMs = TAKEOVER_MS): Promise<number> {
    const began = performance.now();
    const since = Date.now();
    await until(
      `${monitor} to be decided about again`,
      async () => {
        // Not `any_round`: decoding the whole journal would slow the coordinators' proxies, which share this thread.
        const range = { fromMs: since, beforeMs: Date.now() };
        const rounds = await sql.inSnapshot((tx) => selectRounds(tx, monitor, range));
        return rounds.some(
          ({ verdict, openedAtMs }) => verdict !== 'unknown' && openedAtMs > since,
        );
      },
      limitMs,
    );
    return performance.now() - began;
  }

  return { world, ways, dieAt, addReplica, replace, roles, sharesOf, takeover };
}
