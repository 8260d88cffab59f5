/** From requests to a deny list, through a real ban helper and name server, in virtual time. */
import { Resolver } from 'node:dns/promises';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { startDnsServer } from '../../../probes/test/support/dns-server.ts';
import { sendBlocks } from '../../src/ban-helper/client.ts';
import { openDenyList, startBanHelper } from '../../src/index.ts';
import { Crawlers } from '../../src/traffic/crawlers.ts';
import { Defence } from '../../src/traffic/defence.ts';
import type { CountedRoute } from '../../src/traffic/floods/window.ts';
import { parseSources } from '../../src/traffic/settings.ts';
import { logTo, type LogLine } from '../kit/network.ts';

const MINUTE = 60_000;
const BOT = '198.51.100.7';
const RECORDS: Record<string, string> = {
  '1.113.0.203.in-addr.arpa': 'crawl.googlebot.com',
  '2.113.0.203.in-addr.arpa': 'crawl.googlebot.com',
  '3.113.0.203.in-addr.arpa': 'notgooglebot.com',
  'crawl.googlebot.com': '203.0.113.1',
  'notgooglebot.com': '203.0.113.3',
};
const dns = await startDnsServer(({ name, type }) => {
  const data = RECORDS[name];
  if (data === undefined) return { rcode: name.startsWith('5.') ? 2 : 3 };
  return { answers: [{ name, type: type === 'PTR' ? 'PTR' : 'A', data }] };
});
afterAll(() => dns.close());
const resolver = new Resolver({ timeout: 60_000 });
resolver.setServers([dns.address]);

interface Manner {
  readonly path?: string;
  /** Until now. */
  readonly overMs?: number;
  readonly route?: CountedRoute;
}

/** A service with 100 visitors whose baseline is known. Its helper claims to block by `method`. */
async function site(ban: object | null = { mode: 'enforce' }, more: object = {}, method = 'plain') {
  const folder = await mkdtemp(join(tmpdir(), 'tm-bans-'));
  const [file, socket, broken] = [join(folder, 'deny'), join(folder, 's'), join(folder, 'broken')];
  const blocker = await openDenyList({ file, format: 'plain', reload: `test ! -e '${broken}'` });
  const helper = await startBanHelper({
    socket,
    blocker: Object.assign(blocker, { method }),
    onError: () => undefined,
  });
  onTestFinished(async () => {
    await helper.stop();
    await rm(folder, { recursive: true });
  });
  let nowMs = Date.UTC(2026, 0, 1);
  const lines: LogLine[] = [];
  const open = (settings: object | null) => {
    const source = {
      service: 'shop',
      log: 'x',
      addresses: 'shown',
      ...more,
      ...(settings && { ban: { helper: socket, ...settings } }),
    };
    const sources = parseSources(JSON.stringify([source]), 'f').logs;
    return Defence.open({
      sources,
      folder,
      clock: { now: () => nowMs },
      crawlers: new Crawlers(resolver),
      log: logTo(lines),
    });
  };
  let defence = await open(ban);
  const request = (
    address: string,
    count: number,
    status = 200,
    userAgent = 'curl/8',
    { path = '/login', overMs = 45_000, route }: Manner = {},
  ): void => {
    const watch = defence.watches.get('shop')!;
    for (let i = 1; i <= count; i += 1)
      watch.add(nowMs - overMs * (1 - i / count), address, { status, path, userAgent }, route);
  };
  /** Scans once, then advances the clock. */
  const pass = async (minutes = 1): Promise<void> => {
    for (let i = 0; i < 100; i += 1) request(`198.18.${i}.9`, 3);
    await defence.look();
    nowMs += minutes * MINUTE + 1;
  };
  defence.bans.obey({ lift: [], protect: [] });
  for (let i = 0; i < 12; i += 1) await pass();
  return {
    socket,
    broken,
    request,
    pass,
    /** Scans every five seconds, each time after `act`. */
    async scan(seconds: number, act: () => void = () => undefined) {
      for (let passed = 0; passed < seconds; passed += 5) {
        act();
        await defence.look();
        nowMs += 5_000;
      }
    },
    async flood(...addresses: string[]) {
      for (const address of addresses) request(address, 700);
      await pass();
    },
    restart: async (settings = ban) => void (defence = await open(settings)),
    obey: (lift: string[], protect: string[] = []) => defence.bans.obey({ lift, protect }),
    news: () => defence.bans.takeNews(),
    floods: () => [...defence.floods.values()],
    denied: async () => (await readFile(file, 'utf8')).split('\n').slice(1, -1),
    spared: () =>
      lines
        .filter(({ msg }) => msg.startsWith('not banned'))
        .map(({ client, msg }) => [client, msg.slice(12)]),
  };
}

test('banning is off by default and starts as a dry run, whose offences do not count', async () => {
  const shop = await site(null);
  await shop.flood(BOT);
  expect([shop.floods().length, shop.news(), await shop.denied()]).toEqual([1, null, []]);
  await shop.restart({});
  await shop.flood(BOT);
  expect(shop.spared()).toEqual([[BOT, 'no coordinator has sent the addresses of agents yet']]);
  shop.obey([]);
  await shop.flood(BOT);
  expect([shop.news()?.changed, await shop.denied()]).toMatchObject([
    [{ client: BOT, dryRun: true }],
    [],
  ]);
  await shop.restart({ mode: 'enforce' });
  await shop.flood(BOT);
  await shop.pass();
  expect([shop.news()?.changed.at(-1), await shop.denied()]).toMatchObject([
    { offence: 1, dryRun: false },
    [BOT],
  ]);
  await shop.restart(null);
  await shop.pass();
  expect(await shop.denied()).toEqual([]);
});

test('bans last 10 minutes, 30 minutes, 2 hours and then permanently, across restarts', async () => {
  const shop = await site();
  for (const minutes of [10, 30, 120, null]) {
    await shop.flood(BOT);
    await shop.scan(5);
    const { startedAt, until } = shop.news()!.changed.at(-1)!;
    expect(until && (Date.parse(until) - Date.parse(startedAt)) / MINUTE).toBe(minutes);
    await shop.restart();
    for (let passed = 0; passed < (minutes ?? 200); passed += 10) await shop.pass(10);
    expect(await shop.denied()).toEqual([BOT]);
    await shop.pass();
    expect(await shop.denied()).toEqual(minutes === null ? [BOT] : []);
  }
});

test('neither a ban nor a lift is reported as done before the proxy has reloaded', async () => {
  const shop = await site();
  await writeFile(shop.broken, '');
  await shop.flood(BOT);
  const { id, error } = shop.news()!.changed[0]!;
  expect(error).toBe('the ban helper could not apply the list; see its log');
  await rm(shop.broken);
  await shop.scan(15);
  expect(shop.news()?.changed).toMatchObject([{ id, error: null }]);

  await writeFile(shop.broken, '');
  shop.obey([id]);
  await shop.pass();
  expect(shop.news()?.lifted).toEqual([]);
  await rm(shop.broken);
  await shop.flood(BOT);
  expect([shop.news()?.lifted, await shop.denied()]).toEqual([[id], []]);
  expect(shop.spared()).toEqual([[BOT, 'its ban was lifted in the last hour']]);
});

test('protected clients are never banned, nor are their networks', async () => {
  const shop = await site(
    { mode: 'enforce', allow: ['203.0.113.0/30'] },
    { trustedProxies: ['203.0.113.99'] },
  );
  shop.obey([], ['2001:db8:5:6::1']);
  for (let i = 10; i < 60; i += 1) shop.request(`203.0.113.${i}`, 50);
  await shop.flood('203.0.113.1', '203.0.113.99', '::ffff:172.17.0.1', '2001:db8:5:6::2', BOT);
  expect(Object.fromEntries(shop.spared())).toEqual({
    '203.0.113.0/24': 'it is on the allow list',
    '203.0.113.1': 'it is on the allow list',
    '203.0.113.99': 'it is a trusted proxy',
    '172.17.0.1': 'it is a private address',
    '2001:db8:5:6::/64': 'it is an agent or an operator',
  });
  expect(await shop.denied()).toEqual([BOT]);
  shop.obey([], [BOT]);
  await shop.pass();
  expect(await shop.denied()).toEqual([]);
});

test('a search engine is exempt only if reverse DNS confirms it, or DNS is failing', async () => {
  const shop = await site();
  for (const last of [1, 2, 3, 4, 5]) shop.request(`203.0.113.${last}`, 700, 200, 'Googlebot/2.1');
  await shop.pass();
  expect(await shop.denied()).toEqual(['203.0.113.2', '203.0.113.3', '203.0.113.4']);
});

test('a heavy page, retries in an outage and probes earn no ban; failed logins and fake probes do', async () => {
  const shop = await site();
  shop.request('203.0.113.1', 400);
  shop.request('203.0.113.2', 400, 503);
  shop.request('203.0.113.3', 1_000, 200, 'TrustMonitor/0.1');
  shop.request('203.0.113.4', 150, 401);
  shop.request('203.0.113.5', 8_000, 200, 'TrustMonitor/0.1');
  await shop.flood('not an address');
  expect(await shop.denied()).toEqual(['203.0.113.4', '203.0.113.5']);
});

test.each([
  [130, 404, '/gallery/1', 7_000, 0],
  [130, 200, '/gallery/1.jpg', 7_000, 0],
  [900, 200, '/gallery/1.jpg', 20_000, 0],
  [5_000, 401, '/login', 20_000, 1],
])(
  'a single burst of %i requests with %i is no offence',
  async (count, status, path, overMs, alerts) => {
    const shop = await site();
    shop.request(BOT, 30);
    shop.request(BOT, count, status, 'Firefox', { path, overMs });
    await shop.pass();
    expect([shop.floods().length, await shop.denied()]).toEqual([alerts, []]);
  },
);

test('missing images are not held against a visitor who goes on browsing', async () => {
  const shop = await site();
  shop.request(BOT, 400, 404, 'Firefox', { path: '/gallery/1.JPG' });
  await shop.pass();
  expect(await shop.denied()).toEqual([]);
});

test('404s for the same few paths are a broken page, and for many paths a scan', async () => {
  const shop = await site();
  for (const path of ['/img/thumb', '/img/preview'])
    shop.request('203.0.113.1', 200, 404, 'Firefox', { path });
  shop.request('203.0.113.2', 400, 403);
  for (let i = 0; i < 40; i += 1) shop.request(BOT, 10, 404, 'curl/8', { path: `/${i}.php` });
  await shop.pass();
  expect((await shop.denied()).toSorted()).toEqual([BOT, '203.0.113.2']);
});

test('an address that forwards for several clients is called a proxy, and banned only if confirmed', async () => {
  const [edge, confirmed, forger] = ['198.19.100.7', '198.19.101.7', '198.19.102.7'];
  const shop = await site({ mode: 'enforce', confirmedProxies: [confirmed] });
  const forward = (address: string, speaksFor: string, count: number) =>
    shop.request(address, count, 200, 'Firefox', { route: { isForwarded: false, speaksFor } });
  for (const client of ['198.18.20.1', '198.18.30.1']) {
    forward('198.19.100.8', client, 1);
    forward(confirmed, client, 1);
  }
  await shop.pass(5);
  for (const [i, address] of [edge, confirmed, forger].entries()) forward(address, BOT, 900 - i);
  await shop.pass();
  expect(shop.floods()).toEqual([expect.stringMatching(/\(198\.19\.100\.7\).* likely a proxy/)]);
  expect(shop.spared()).toEqual([[edge, expect.stringContaining('ban.confirmedProxies')]]);
  expect(await shop.denied()).toEqual([confirmed, forger]);
  await shop.pass();
  expect(shop.news()?.changed.map(({ reason }) => reason.includes('likely a proxy'))).toEqual([
    true,
    false,
  ]);
});

const errorsIn = (shop: Awaited<ReturnType<typeof site>>) =>
  shop.news()?.changed.map(({ error }) => error);

test('a ban works only once its requests have stopped, and not if the client only pauses', async () => {
  const shop = await site({ mode: 'enforce' }, {}, 'nginx');
  const answer = (status: number) => () =>
    shop.request(BOT, 60, status, 'curl/8', { overMs: 4_000 });
  shop.request(BOT, 700);
  await shop.scan(10, answer(200));
  expect(errorsIn(shop)).toEqual([]);
  await shop.scan(10, answer(200));
  expect(errorsIn(shop)).toEqual([expect.stringContaining('still served')]);
  await shop.restart();
  await shop.scan(60);
  expect(errorsIn(shop)).toEqual([expect.stringContaining('still served')]);
  await shop.scan(5, answer(403));
  expect(errorsIn(shop)).toEqual([null]);
});

test.each([
  ['nftables', 403, /^nftables cannot block a client behind a trusted proxy/],
  ['nginx', 499, /none of its requests was denied/],
  ['nginx', 403, null],
])(
  'behind a trusted proxy, a ban by %s whose client gets %i: %s',
  async (method, status, error) => {
    const shop = await site({ mode: 'enforce' }, {}, method);
    const route = { isForwarded: true, speaksFor: null };
    shop.request(BOT, 700, 200, 'curl/8', { route });
    await shop.scan(20, () => shop.request(BOT, 1, status, 'curl/8', { route }));
    expect(errorsIn(shop)).toEqual([error && expect.stringMatching(error)]);
  },
);

test('at most the set share of clients is banned, the worst first', async () => {
  const shop = await site({ mode: 'enforce', maxClientsPercent: 4 });
  for (let round = 0; round < 2; round += 1) {
    for (const last of [1, 2, 3, 4, 5, 6]) shop.request(`203.0.113.${last}`, 700 + last);
    await shop.pass();
    expect(await shop.denied()).toEqual([3, 4, 5, 6].map((last) => `203.0.113.${last}`));
  }
});

test.each([
  [
    'hidden',
    'hidden',
    /^One address made 70 % of 1000 requests in the last minute \(the busiest usually makes 3\)$/,
  ],
  ['hash', 'shown', /^One address \([0-9a-f]{12}\) .*; most requested: \/login$/],
])('with addresses: %s, none leaves the machine', async (addresses, paths, words) => {
  const shop = await site({ mode: 'enforce' }, { addresses, paths });
  await shop.flood(BOT);
  const floods = shop.floods();
  await shop.pass();
  const news = shop.news();
  expect([...floods, news?.changed[0]?.reason]).toEqual([
    expect.stringMatching(words),
    expect.stringMatching(words),
  ]);
  expect(JSON.stringify(news)).not.toContain(BOT);
});

test('the helper takes only public clients, and expires them without the agent', async () => {
  const { socket, denied } = await site();
  for (const client of ['0.0.0.0/0', '198.18.0.0/15', '127.0.0.1', 'all', `${BOT};`, `${BOT}\n`]) {
    expect((await sendBlocks(socket, [{ client, seconds: 60 }])).error).toContain(
      'could not apply',
    );
  }
  expect(await denied()).toEqual([]);
  const blocks = [
    { client: BOT, seconds: null },
    { client: BOT, seconds: 1 },
    { client: '2001:db8:1::/48', seconds: 1 },
  ];
  expect(await sendBlocks(socket, blocks)).toEqual({ error: null, method: 'plain' });
  await expect.poll(denied).toEqual([BOT]);
  expect((await sendBlocks(`${socket}-gone`, [])).error).toContain(
    'cannot reach the ban helper (ENOENT)',
  );
});

test.each([
  [
    '- { service: a, log: a, ban: { allow: [10.0.0.0/] } }',
    'ban/allow: 10.0.0.0/ is not an address',
  ],
  ['- { service: a, log: a, ban: { mode: on } }', 'entry 1: ban/mode'],
  [
    '- { service: a, log: a, ban: {} }\n- { service: a, log: b, ban: {} }',
    'ban is set twice for a',
  ],
])('refuses %s', (text, message) => {
  expect(() => parseSources(text, 'f')).toThrow(message);
});
