/** Two coordinators on a cluster of three brokers. One broker is lost, or loses only its routes. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { shardOf, type HealthResource } from '@trustmonitor/protocol';
import { startFaultProxy, type FaultProxy, type Loss } from '@trustmonitor/testkit/faults';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { tm } from '../../packages/cli/test/support/harness.ts';
import { showLogsOnFailure } from '../support/network.ts';
import { startCluster, type Cluster } from './support/cluster.ts';
import { promisedMs, sampleLoss, say } from './support/scale.ts';
import { DOWN, UP } from './support/truth.ts';
import { REGIONS, startWorld, verdict, watch } from './support/world.ts';

const LIMIT_MS = promisedMs(90_000);

let cluster!: Cluster;
/** The first coordinator's ways to the three brokers. All other processes use the second and the third. */
const ways: FaultProxy[] = [];
const listUrls = (all: Cluster['addresses']): string =>
  all.map(({ host, port }) => `nats://${host}:${port}`).join();
const world = await startWorld({
  broker: async (config) => {
    cluster = await startCluster(config);
    for (const address of cluster.addresses) ways.push(await startFaultProxy(address));
    return { url: listUrls(cluster.addresses.slice(1)) };
  },
  env: (name) => (name === 'coordinator' ? { TM_NATS_URL: listUrls(ways) } : {}),
});
afterAll(() => Promise.all(ways.map((way) => way.close())));
const { network, truth, receiver, sql } = world;
const other = await network.startReplica();
const [toFirst, ...toOthers] = ways as [FaultProxy, ...FaultProxy[]];
const PORT = new URL(network.api.url).port;
const FIRST_BROKER = `${toFirst.host}:${toFirst.port}`;

const listShards = async (): Promise<number[]> =>
  (
    await sql.rows<{ id: number }>(
      `select s.id from shard s join coordinator c on c.id = s.owner where c.name like '%:' || $1`,
      [PORT],
    )
  ).map(({ id }) => id);

let monitors = 0;
let monitor = '';
/** Puts the first coordinator on the first broker alone, and gives it a new monitor. */
beforeEach(async () => {
  showLogsOnFailure(network, REGIONS);
  // A route that is silent would count as one, and nats-server waits minutes for a silent handshake.
  if (cluster.routes.every(({ open }) => open === 0)) for (const one of cluster.routes) one.down();
  for (const way of [toFirst, ...cluster.routes]) way.up();
  for (const way of toOthers) way.down();
  await cluster.whole();
  await until(
    'a settled coordinator on the first broker, with its share',
    async () =>
      (await sql.count('coordinator', "broker = 'there' and hears_quorum and broker_server = $1", [
        FIRST_BROKER,
      ])) === 1 && (await listShards()).length === 8,
    LIMIT_MS,
  );
  const shards = await listShards();
  do monitor = `site-${(monitors += 1)}`;
  while (!shards.includes(shardOf(monitor)));
  await watch(world, monitor);
  return async () => {
    truth.set(monitor, UP);
    await verdict(world, monitor, 'up', LIMIT_MS);
  };
}, 2 * LIMIT_MS);

/** Fails the target together with these links, and waits for its page. */
async function expectPage(what: string, links: readonly FaultProxy[], loss: Loss, limitMs: number) {
  const began = performance.now();
  for (const link of links) link.down(loss);
  truth.set(monitor, DOWN);
  const listPages = () =>
    receiver.notifications.filter(
      (one) => one.type === 'incident.opened' && one.monitor?.id === monitor,
    );
  await until('the page', () => listPages().length, promisedMs(limitMs));
  say('cluster', `${what} ${loss}: paged after ${Math.round(performance.now() - began)} ms`);
  expect(listPages()).toHaveLength(1);
}

test.each(sampleLoss('dropped'))(
  'a coordinator whose broker is lost goes on over another, with packets %s',
  async (loss) => {
    for (const way of toOthers) way.up();
    await expectPage('broker', [toFirst], loss, loss === 'refused' ? 10_000 : 20_000);
  },
  2 * LIMIT_MS,
);

test.each(sampleLoss('refused'))(
  'a coordinator leaves a broker that has lost its routes, with packets %s',
  async (loss) => {
    for (const way of toOthers) way.up();
    await expectPage('routes', cluster.routes, loss, 30_000);
    expect(toFirst.open).toBe(0);
    expect(await listShards()).toHaveLength(8);
  },
  2 * LIMIT_MS,
);

test.each(sampleLoss('dropped'))(
  'one that has no other broker hands its monitors over, and the link is named, with packets %s',
  async (loss) => {
    await expectPage('only routes', cluster.routes, loss, 45_000);
    expect(await listShards()).toEqual([]);
    const named = `no quorum of regions.*${FIRST_BROKER}|${FIRST_BROKER}.*no quorum of regions`;
    // It goes on trying the other brokers, and meanwhile has none.
    await until('/readyz to name the link', async () => {
      const { status, body } = await network.api.call<HealthResource>('GET', '/readyz');
      const broker = body.checks.find(({ name }) => name === 'broker');
      return status === 503 && broker?.ok === false && new RegExp(named).test(broker.detail);
    });
    await until('doctor to name it, when it asks the other coordinator', async () => {
      const env = { TM_URL: other.api.url, TM_TOKEN: other.api.token };
      const { stdout, code } = await tm(['doctor', '--json'], { env });
      return code === 1 && new RegExp(named).test(stdout);
    });
    await until(
      'a notice that names it',
      () =>
        receiver.notifications.some(
          ({ topic, summary }) => topic === 'broker.away' && new RegExp(named).test(summary),
        ),
      LIMIT_MS,
    );
    for (const route of cluster.routes) route.up();
  },
  3 * LIMIT_MS,
);
