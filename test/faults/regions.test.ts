/** Five regions at 20 to 300 ms, on the small internet: their own faults, a regional outage, and a server that is cut off. */
// @module-tag scenario
// @module-tag timed
// @module-tag soak
import { because, testNats } from '@trustmonitor/testkit';
import { startInternet, whyNoWideInternet } from '@trustmonitor/testkit/internet';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, test } from 'vitest';
import { showLogsOnFailure } from '../support/network.ts';
import { TriggeredOutages } from '../support/triggered-outages.ts';
import { promisedMs, say } from './support/scale.ts';
import { startWorld, verdict, votesOf } from './support/world.ts';

const ROUND_TRIPS_MS = {
  'eu-west': 20,
  'eu-north': 20,
  'us-east': 150,
  'sa-east': 150,
  'ap-south': 300,
};
const REGIONS = Object.keys(ROUND_TRIPS_MS);
const MONITORS = ['shop', 'v6'];

/** The regions that the shop answers with 503. */
let failing: readonly string[] = [];
const why = whyNoWideInternet();
const there = why === null ? await start() : null;
const onInternet = test.skipIf(because(why ?? '', there === null));

async function start() {
  const internet = await startInternet(REGIONS, { roundTripsMs: ROUND_TRIPS_MS, hasIpv6: true });
  const settings = await internet.prepareAgents();
  const world = await startWorld({
    regions: REGIONS,
    broker: async (config) => {
      const usual = await testNats(config);
      settings['TM_NATS_URL'] = await internet.reach('broker', usual.url);
      return usual;
    },
    env: (name) => (REGIONS.includes(name) ? settings : {}),
    wrapper: (name) => internet.wrapper(name),
  });
  const urls = {
    shop: await internet.host('shop.test', (region) => (failing.includes(region) ? 503 : 200)),
    v6: await internet.host('v6.shop.test', () => 200, { isIpv6Only: true }),
  };
  for (const [id, url] of Object.entries(urls)) {
    const input = { id, name: id, url, mode: 'all', interval: '5s', timeout: '5s' };
    expect((await world.network.api.call('POST', '/v1/monitors', input)).status).toBe(201);
  }
  return { internet, world };
}

let earlier = 0;
const messages = () => there!.world.receiver.notifications.slice(earlier);
const told = (words: string) =>
  until(`"${words}"`, () => messages().find(({ summary }) => summary.includes(words)));

beforeEach(async () => {
  if (there === null) return;
  showLogsOnFailure(there.world.network, REGIONS);
  for (const id of MONITORS) await verdict(there.world, id, 'up');
  earlier = there.world.receiver.notifications.length;
});

onInternet(
  'fault 30: a resolver and an IPv6 route break, and only the operator is notified',
  async () => {
    const { internet, world } = there!;
    const since = Date.now();
    internet.breakResolver('eu-west', 'servfail');
    internet.swallowIpv6('eu-north');
    await told('agent eu-west-1, the resolver does not work: the name server answered SERVFAIL');
    await told('agent eu-north-1, IPv6 does not work');
    expect(await votesOf(world, 'shop', 'eu-north', since)).toContain('up');
    expect(await world.sql.count('result', "final and outcome = 'down'")).toBe(0);
    for (const region of ['eu-west', 'eu-north']) internet.heal(region);
    await told('agent eu-west-1, resolver');
    await told('agent eu-north-1, ipv6');
    expect(messages().filter(({ monitor }) => monitor !== undefined)).toEqual([]);
    expect(
      await world.sql.count('notice', "subject like 'agent eu-%' and topic = 'selfcheck.failing'"),
    ).toBe(2);
    expect(await world.sql.count('quarantine')).toBe(0);
  },
);

onInternet(
  'fault 31: the two farthest regions get 503, which pages and is not held against them',
  async () => {
    const { internet, world } = there!;
    internet.lose('us-east', 2);
    const since = Date.now();
    failing = ['ap-south', 'sa-east'];
    await told('shop fails from');
    const warnedMs = Date.now() - since;
    await told('shop is down from ap-south and sa-east');
    const pagedMs = Date.now() - since;
    say('fault 31', `warned after ${warnedMs} ms, paged after ${pagedMs} ms`);
    expect(pagedMs).toBeLessThan(promisedMs(78_000));
    const resolved = () => messages().filter(({ type }) => type === 'warning.resolved');
    expect(resolved()).toEqual([]);
    const { data: agents } = await world.network.api.agents();
    expect(agents.filter((one) => one.quarantined || one.doubtfulMonitors.length > 0)).toEqual([]);
    failing = [];
    internet.heal('us-east');
    await until('the recovery', () => resolved().length);
  },
);

onInternet('fault 32: the server loses its network, which is one alert', async () => {
  const { internet, world } = there!;
  const lost = () => world.sql.count('notice', "topic = 'region.lost' and ended_at is null");
  for (const region of REGIONS) internet.swallow(region, 'broker');
  await until('the regions to be lost', lost);
  await told('The server is cut off');
  for (const region of REGIONS) internet.heal(region);
  await until('the regions to be back', async () => (await lost()) === 0);
  for (const id of MONITORS) await verdict(world, id, 'up');
  const alerts = messages().filter(({ type }) => /^monitoring\.(failing|unknown)$/.test(type));
  expect(alerts.map(({ summary }) => summary)).toEqual([expect.stringContaining('cut off')]);
});

onInternet(
  'four `partial` incidents each name both of their regions, without waiting for the interval',
  { tags: 'long' },
  async () => {
    const { internet, world } = there!;
    const pairs = {
      a: ['ap-south', 'eu-west'],
      b: ['ap-south', 'sa-east'],
      c: ['eu-north', 'us-east'],
      d: ['sa-east', 'us-east'],
    };
    let since = Infinity;
    for (const [id, pair] of Object.entries(pairs)) {
      const url = await internet.host(`${id}.test`, (region) =>
        Date.now() >= since && pair.includes(region) ? 503 : 200,
      );
      const input = { id, name: id, url, mode: 'all', interval: '1h', partial: 'incident' };
      expect((await world.network.api.call('POST', '/v1/monitors', input)).status).toBe(201);
      await verdict(world, id, 'up');
    }
    since = Date.now();
    const outages = new TriggeredOutages(world.network);
    await Promise.all(Object.keys(pairs).map((id) => outages.trigger(id)));
    for (const id of Object.keys(pairs)) await told(`${id} is partial: 2 of 5 regions agree`);
    say('four partial incidents', `all regions named after ${Date.now() - since} ms`);
  },
);
