/** What the console asks before it publishes is held against what the page then shows. */
import type {
  AffectedClient,
  BulkResult,
  OngoingIncident,
  PagePublication,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import type { List } from '../../support/api-client.ts';
import { failAt } from '../../support/fail-at.ts';
import { testNetwork } from '../../support/network.ts';
import { runOutage, visitorOf } from '../../support/visitor.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const { write } = visitorOf(network);

let version = 0;
/** Writing a page renders it again. */
const writePage = (id: string, select: object, more: object = {}) =>
  write('PUT', `/v1/status-pages/${id}`, {
    id,
    title: id,
    showBlips: true,
    homepage: `https://example.org/${(version += 1)}`,
    groups: [{ name: 'Sites', select }],
    ...more,
  });
const readFeed = async (id: string) => (await api.call('GET', `/status/${id}/feed.atom`)).text;
const askPage = (body: object) => write<PagePublication>('POST', '/v1/public-monitors', body);

for (const id of ['bakery', 'florist', 'notary'])
  await write('POST', '/v1/clients', { id, name: id, selector: { groups: [id] } });
for (const id of ['bakery', 'florist']) await writePage(id, { groups: [id] }, { client: id });
await writePage('public', { groups: ['Public'] }, { client: null });

test.for([
  { id: 'first-group', from: null, to: 'florist', hasPast: true },
  { id: 'first-client', from: 'Ours', to: 'florist', hasPast: true },
  { id: 'handed-on', from: 'bakery', to: 'florist', hasPast: false },
  { id: 'taken-back', from: 'bakery', to: 'Public', hasPast: false },
  { id: 'published', from: null, to: 'Public', hasPast: true },
])(
  'a move from $from to $to says whether the past comes along',
  async ({ id, from, to, hasPast }) => {
    await network.watch(id, { ...(from && { group: from }), alerts: [] });
    const incident = await runOutage(network, id);
    const [move, page] = [{ action: 'move', ids: [id], group: to }, to.toLowerCase()];
    const { published } = await write<BulkResult>('POST', '/v1/bulk', { ...move, dryRun: true });
    expect(published).toEqual([
      { page, title: page, monitors: [id], ...(!hasPast && { withoutPast: [id] }) },
    ]);
    await write('POST', '/v1/bulk', move);
    await writePage(page, { groups: [to] });
    expect((await readFeed(page)).includes(incident)).toBe(hasPast);
    const { shown } = await askPage({ selectors: [{ groups: [to] }] });
    expect(shown).toContainEqual({ id, name: id, hasPast });
  },
);

test('a page says what saving adds, and no monitor of another client', async () => {
  await network.watch('cakes', { group: 'bakery', alerts: [] });
  await network.watch('roses', { group: 'florist', alerts: [] });
  const page = { id: 'bakery', client: 'bakery', selectors: [{ monitors: ['cakes', 'roses'] }] };
  const cakes = { id: 'cakes', name: 'cakes' };
  expect(await askPage(page)).toEqual({ client: 'bakery', shown: [], revealed: [] });
  expect((await askPage({ ...page, evidence: true })).revealed).toEqual([cakes]);
  expect((await askPage({ ...page, client: null })).shown).toMatchObject([{ id: 'roses' }]);
  await writePage('bakery', { groups: ['bakery'] }, { draft: true });
  expect((await askPage(page)).shown).toEqual([{ ...cakes, hasPast: true }]);
  await writePage('bakery', { groups: ['bakery'] });
  const unknown = await api.call('POST', '/v1/public-monitors', {
    body: { client: 'nobody', selectors: [{}] },
  });
  expect(unknown.text).toContain('there is no client nobody');
});

test('an unsaved monitor has the client and the page of its group', async () => {
  const monitor = { id: 'new', name: 'New', group: 'florist', labels: {} };
  expect(await write('POST', '/v1/public-places', monitor)).toMatchObject({
    client: 'florist',
    places: [{ page: 'florist' }],
  });
  expect(await write('POST', '/v1/public-places', { ...monitor, client: null })).toEqual({
    places: [],
  });
});

test('lists of monitors keep to a client', async () => {
  await network.watch('deeds', { group: 'notary', alerts: [] });
  for (const path of ['monitors?', 'uptime?', 'uptime?sort=name&'])
    expect((await api.get<List<object>>(`/v1/${path}client=notary`)).data, path).toMatchObject([
      { name: 'deeds', client: 'notary' },
    ]);
});

test('a shared outage shows which clients have no update yet', async () => {
  const sites = ['cakes', 'roses', 'deeds'];
  await network.trigger(sites, failAt('192.0.2.7'));
  await until('one group', async () => (await sql.count('incident_group_member')) === sites.length);
  const [cakes, roses, deeds] = await Promise.all(sites.map((id) => api.incidentOf(id, 'open')));
  await write('POST', '/v1/status-updates', { incident: cakes!.id, text: 'The oven is off.' });
  const path = `/v1/public-incidents?incident=${cakes!.id}`;
  const { data, clients } = await api.get<{ data: OngoingIncident[]; clients: AffectedClient[] }>(
    `${path}&group=true`,
  );
  expect(data).toMatchObject([
    { client: 'bakery', updates: 1, reached: true },
    { client: 'florist', id: roses!.id, updates: 0, reached: false },
  ]);
  expect(clients).toMatchObject([
    { id: 'bakery', updates: 1, reached: true },
    { id: 'florist', incident: roses!.id, updates: 0, reached: false },
    { id: 'notary', incident: deeds!.id, updates: 0, reached: false },
  ]);
  expect(await api.get(path)).toEqual({ data: data.slice(0, 1) });
});
