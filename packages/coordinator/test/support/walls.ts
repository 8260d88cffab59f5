/** The teams `shop` and `blog`, and everything that shop sees, may edit and is notified of. */
import { NO_ALERTS, route } from '@trustmonitor/alerting/routing';
import type { MonitorResource, Routing } from '@trustmonitor/protocol';
import { afterAll, expect } from 'vitest';
import { incidentFacts } from '../../src/messages/facts.ts';
import { readRouting } from '../../src/notifying/routing/config.ts';
import { inboundFacts } from '../../src/alerting/warnings/inbound.ts';
import { selectInboundOf } from '../../src/alerting/warnings/warnings-table.ts';
import { newRoundId } from '../../src/core/rounds/round-id.ts';
import { openDatabase } from '../../src/platform/store/database.ts';
import type { ApiClient, List } from './api-client.ts';
import type { TestNetwork } from './network.ts';
import { joined } from './people.ts';
import { addSource } from './sources.ts';

/** Shop is chosen by group and blog by label, so that one monitor can match both. */
export const SHOP = { groups: ['shop'] };
export const BLOG = { labels: { team: 'blog' } };

export const makeJob = (id: string, more: object = {}) => ({
  id,
  name: id,
  type: 'heartbeat',
  heartbeat: { period: '1h' },
  ...more,
});

export const makePage = (id: string, ...selectors: object[]) => ({
  id,
  title: id,
  groups: selectors.map((select, i) => ({ name: `Group ${i}`, select })),
});

export const RUNNING = {
  from: new Date().toISOString(),
  until: new Date(Date.now() + 86_400_000).toISOString(),
  reason: 'work',
};

export async function send(by: ApiClient, method: string, path: string, body?: unknown) {
  const answer = await by.call<unknown>(method, path, {
    body,
    headers: method === 'PATCH' ? { 'if-match': '*' } : {},
  });
  expect([path, answer.status < 300 ? '' : answer.text]).toEqual([path, '']);
  return answer.body;
}

const SHOP_FILE = {
  owner: 'shop',
  prune: true,
  monitors: [
    ...['db', 'muted', 'patched'].map((id) => makeJob(id, { group: 'shop' })),
    makeJob('checkout', { group: 'shop', dependsOn: [{ monitors: ['db'] }] }),
  ],
  slos: [
    { name: 'shop', selector: { monitors: ['db', 'checkout'] }, target: 99 },
    { name: 'shop-all', selector: SHOP, target: 99 },
  ],
  maintenance: [{ id: 'shop', selector: { monitors: ['patched'] }, ...RUNNING }],
  statusPages: [makePage('shop', { monitors: ['db', 'checkout'] }, SHOP)],
};

export async function buildWalls(network: TestNetwork) {
  const { api } = network;
  const database = await openDatabase({ url: network.config.databaseUrl, poolSize: 1 });
  afterAll(() => database.close());
  for (const [id, selector] of Object.entries({ shop: SHOP, blog: BLOG })) {
    await send(api, 'PUT', `/v1/channels/${id}`, { id, type: 'webhook', url: `${api.url}/${id}` });
    await send(api, 'PUT', `/v1/teams/${id}`, { selector, channels: [id] });
  }
  await addSource(api, 'shop', { group: 'shop' });
  const blogSource = await addSource(api, 'blog', BLOG);
  const routes = [
    ...['shop', 'blog'].map((id) => ({
      name: id,
      match: { labels: { escalation: id } },
      notify: [id],
    })),
    ...[{ monitors: ['db'] }, { monitors: ['source:shop'] }, SHOP].map((match) => ({
      match,
      notify: ['shop'],
    })),
  ];
  await send(api, 'PUT', '/v1/routing', { routes });
  const shop = await joined(api, 'shop@example.com', { role: 'editor', team: 'shop' });
  const blog = await joined(api, 'blog@example.com', { role: 'editor', team: 'blog' });
  await send(shop, 'POST', '/v1/apply', SHOP_FILE);
  await send(shop, 'POST', '/v1/silences', { match: { monitors: ['muted'] }, ...RUNNING });
  // Blog's selectors can name this id, which is also the name of one of shop's monitors.
  await send(
    shop,
    'POST',
    '/v1/monitors',
    makeJob('news', { group: 'shop', name: 'post', ...BLOG }),
  );

  /** The monitors of which a channel or a person is notified within a minute, if all but `db` go down. */
  async function listPaged(channel: string, unsaved?: Routing): Promise<string[]> {
    const { data } = await api.get<List<MonitorResource>>('/v1/monitors');
    const atMs = Date.now();
    const down = new Map(
      data.filter(({ id }) => id !== 'db').map((one) => [newRoundId(atMs), one]),
    );
    const news = [...down].map(([id, monitor], i) => ({
      id: i + 1,
      step: 'opened' as const,
      facts: incidentFacts(monitor, { id, verdict: 'down', regionsDown: [] }),
    }));
    const ids = data.map(({ id }) => id);
    const config = (await readRouting(database, atMs, ids, unsaved)).configAt(atMs);
    const first = route(NO_ALERTS, { atMs, news }, config);
    const later = route(first.state, { atMs: atMs + 60_000, news: [] }, config);
    return [...first.sends, ...later.sends]
      .filter((one) => one.channel === channel || one.channel.startsWith(`person-${channel}-`))
      .flatMap(({ items }) => items.map(({ alert }) => down.get(alert)?.id ?? alert))
      .toSorted();
  }

  /** The channels to which the open alerts of blog's source go. */
  async function listPagedBySource(): Promise<string[]> {
    const atMs = Date.now();
    const open = await selectInboundOf(database, 'blog');
    const news = open.map((one, id) => ({ id, step: 'opened' as const, facts: inboundFacts(one) }));
    const config = (await readRouting(database, atMs)).configAt(atMs);
    const { alerts } = route(NO_ALERTS, { atMs, news }, config).state;
    return [...alerts.values()].flatMap(({ receivers }) => receivers.map(({ channel }) => channel));
  }

  async function readFields(path: string, ...fields: string[]) {
    const { data } = await shop.get<List<Record<string, unknown>>>(path);
    return data.map((one) => fields.map((name) => one[name]));
  }

  const observeShop = async () => ({
    monitors: await readFields('/v1/monitors', 'spec', 'teams', 'revision', 'inMaintenance'),
    slos: await readFields('/v1/slos', 'id', 'selector', 'monitors'),
    windows: await shop.get('/v1/maintenance'),
    silences: await shop.get('/v1/silences'),
    pages: await shop.get('/v1/status-pages'),
    components: await shop.get('/v1/status-pages/shop/components'),
    applied: await send(shop, 'POST', '/v1/apply', SHOP_FILE),
    paged: await listPaged('shop'),
    pagedBySource: (await listPagedBySource()).includes('shop'),
    alerts: await shop.get('/v1/warnings?source=blog'),
  });

  return { database, shop, blog, blogSource, listPaged, observeShop };
}
