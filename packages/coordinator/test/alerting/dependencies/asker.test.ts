/** Dependencies with a long interval are checked when their dependents fail, by whichever of two coordinators has them. */
import { shardOf } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, expect, test } from 'vitest';
import { SELF_CHECK_TIMES } from '../../../src/notifying/self-monitoring/self-check/self-check.ts';
import { testNetwork } from '../../support/network.ts';
import { startPostgresProxy, type PostgresProxy } from '../../support/postgres-proxy.ts';
import { startReceiver } from '../../support/receiver.ts';
import { callOk } from '../../support/sources.ts';

let proxy!: PostgresProxy;
const network = await testNetwork(undefined, {
  databaseUrl: async (url) => (proxy = await startPostgresProxy(url)).url,
});
const receiver = await startReceiver();
const beat = () =>
  Promise.allSettled(network.agents.map((agent) => agent.beat({ unrecorded: [] })));
const beating = setInterval(() => void beat(), 2_000);
afterAll(async () => {
  clearInterval(beating);
  await network.close();
  await Promise.all([proxy.close(), receiver.close()]);
});
// The scripted agents do not answer the self-check, so it never leaves its start.
const OPTIONS = { selfCheckTimes: { ...SELF_CHECK_TIMES, tickMs: 1_000, startMs: 3_600_000 } };
await network.start({}, OPTIONS);
const { api, sql } = network;
await callOk(api, 'PUT', '/v1/channels/ops', {
  id: 'ops',
  type: 'webhook',
  url: `${receiver.url}/ops`,
});
await network.start({}, OPTIONS);
await beat();
const halves = await until('both to have half of the shards', async () => {
  const rows = await sql.rows<{ ids: number[] }>(
    'select array_agg(id) as ids from shard where owner is not null group by owner having count(*) = 8 order by min(id)',
  );
  return rows.length === 2 && rows;
});
beforeEach(() => network.showLogsOnFailure());
afterEach(async () => {
  proxy.restore();
  await until('the pause', () => api.pauseAll().then(() => true));
});

/** A check that times out on a starved machine has no verdict, and holds no dependent. */
const RARELY = { interval: '24h', timeout: '30s', mode: 'rotate' };

/** Returns its id. The first coordinator runs the router. */
async function watch(name: string, coordinator: 0 | 1, settings: object): Promise<string> {
  const id = Array.from({ length: 50 }, (_, i) => `${name}-${i}`).find((one) =>
    halves[coordinator]!.ids.includes(shardOf(one)),
  )!;
  network.voteAll(id, 'up');
  await api.create(id, { alerts: [{ notify: 'ops' }], ...settings });
  await api.verdict(id, 'up');
  return id;
}

const isPaged = (id: string) =>
  receiver.messages.some(({ body }) =>
    new RegExp(`${id} (is down|fails)`).test(JSON.stringify(body)),
  );
const heldBy = (id: string, cause: string) =>
  until(`${cause} to hold ${id}`, () =>
    sql.count(
      'alert',
      `state #>> '{facts,monitor,id}' = $1 and state #>> '{tracks,0,held,by}' = $2`,
      [id, cause],
    ),
  );

test('a chain is followed to its end, and only that pages', async () => {
  const host = await watch('host', 0, { ...RARELY, labels: { kind: 'host' } });
  const gateway = await watch('gateway', 1, {
    ...RARELY,
    dependsOn: [{ labels: { kind: 'host' } }],
  });
  const shop = await watch('shop', 0, { ...RARELY, dependsOn: [gateway] });
  for (const id of [host, gateway]) network.voteAll(id, 'down');
  await network.trigger(shop, 'down');
  // The gateway is held itself, so the alert that covers the shop is that of the host.
  await heldBy(shop, host);
  await heldBy(gateway, host);
  await until('the page', () => isPaged(host));
  expect([gateway, shop].filter(isPaged)).toEqual([]);
});

test('dependents share the checks of a healthy dependency, and wait for none that is paused', async () => {
  const healthy = await watch('healthy', 1, RARELY);
  await api.create('paused', { enabled: false });
  const names = Array.from({ length: 8 }, (_, i) => `service${i}`);
  const ids = await Promise.all(
    names.map((name) => watch(name, 0, { dependsOn: [healthy, 'paused'] })),
  );
  const countChecks = async () => (await api.rounds(healthy)).data.length;
  const [before, beganAtMs] = [await countChecks(), Date.now()];
  for (const id of ids) network.voteAll(id, 'down');
  await until('their pages', () => ids.every(isPaged));
  const checks = (await countChecks()) - before;
  expect(checks).toBeGreaterThan(0);
  expect(checks).toBeLessThanOrEqual(2 + (Date.now() - beganAtMs) / 4_000);
});

test('a dependency is checked from every region, and holds what fails in the same one', async () => {
  const edge = await watch('edge', 1, RARELY);
  const site = await watch('site', 0, { dependsOn: [edge] });
  for (const id of [edge, site]) network.vote(id, { ap: 'up', eu: 'down', us: 'up' });
  await heldBy(site, edge);
  expect(isPaged(site)).toBe(false);
  network.voteAll(site, 'down');
  await until('the page of the wider outage', () => isPaged(site));
});

test('without the database, a dependency is asked too', async () => {
  const store = await watch('store', 1, RARELY);
  const cart = await watch('cart', 0, { dependsOn: [store] });
  proxy.cut();
  for (const id of [store, cart]) network.voteAll(id, 'down');
  await until('the page', () => isPaged(store));
  proxy.restore();
  await heldBy(cart, store);
  expect(isPaged(cart)).toBe(false);
});
