/** A client is a record: what belongs to it shows only its monitors, in their time with it. */
import type {
  ClientRemoval,
  ClientResource,
  PlanResult,
  ReportList,
  StatusPage,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { runAgency } from '../../support/agency.ts';
import type { List } from '../../support/api-client.ts';
import { forgetClients } from '../../support/forget-clients.ts';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { write, now, watch, edit, explainOutage, settled } = runAgency(network);
const { receiver, webhook } = await startInboxes();
const from = now();

const describePage = (id: string, select: object, more = {}) => ({
  id,
  title: id,
  listed: false,
  showBlips: true,
  groups: [{ name: 'Sites', select }],
  ...more,
});
const putPage = (...page: Parameters<typeof describePage>) =>
  write('PUT', `/v1/status-pages/${page[0]}`, describePage(...page));

let version = 0;
/** Writing a page renders it again. */
async function readPage(id: string): Promise<string> {
  const page = await api.get<StatusPage>(`/v1/status-pages/${id}`);
  await write('PUT', `/v1/status-pages/${id}`, {
    ...page,
    homepage: `https://example.org/${(version += 1)}`,
  });
  const files = ['api/v2/summary.json', 'api/v2/incidents.json', 'feed.atom'];
  return (
    await Array.fromAsync(
      files,
      async (file) => (await api.call('GET', `/status/${id}/${file}`)).text,
    )
  ).join();
}

async function listReported(client: string) {
  const query = new URLSearchParams({ client, from, to: now() }).toString();
  return (JSON.parse((await settled('GET', `/v1/reports?${query}`)).text) as ReportList).data;
}

test('a monitor brings its whole past to its first client', async () => {
  await watch('bread', {});
  const incident = await explainOutage('bread', 'Before any group.');
  for (const group of ['Staging', 'Bakery']) await edit('bread', { group });
  await putPage('bakery', { groups: ['Bakery'] });
  expect(await api.monitor('bread')).toMatchObject({ client: 'bakery' });
  expect(await readPage('bakery')).toContain('Before any group.');
  await write('POST', '/v1/slas', { name: 'Bakery', selector: { groups: ['Bakery'] } });
  expect(await listReported('bakery')).toMatchObject([{ incidentIds: [incident] }]);
});

test('a list and a selector of everything show nothing of a site after it has moved', async () => {
  await putPage('bakery', { monitors: ['bread'] });
  await write('PUT', '/v1/channels/bakery', { ...webhook('bakery'), client: 'bakery' });
  await write('POST', '/v1/clients', { name: 'Florist', selector: { groups: ['Florist'] } });
  await write('PUT', '/v1/channels/florist', { ...webhook('florist'), client: 'florist' });
  await putPage('florist', {}, { client: 'florist' });
  await write('POST', '/v1/bulk', { action: 'move', ids: ['bread'], client: 'florist' });
  await edit('bread', { name: 'Roses' });
  await explainOutage('bread', 'For the florist.');
  await until("the florist's message", () => receiver.of('/florist').length > 0);
  const [former, next] = [await readPage('bakery'), await readPage('florist')];
  expect(next).toContain('For the florist.');
  expect(next).not.toContain('Before any group.');
  expect(former).toContain('Before any group.');
  expect(former).not.toMatch(/roses|florist/i);
  expect(receiver.of('/bakery')).toEqual([]);
});

test('an upgrade works out the same clients, also for the list, and widens nothing', async () => {
  await putPage('florist', { groups: ['Florist'] });
  await write('DELETE', '/v1/channels/florist');
  await write('PUT', '/v1/channels/bakery', { ...webhook('bakery'), only: { groups: ['Bakery'] } });
  await sql.rows(
    `update status_page set updated_at = (select max(began_at) - interval '1 ms' from tenure) where id = 'bakery'`,
  );
  await forgetClients(network);
  await network.fastForwardUntil('the clients', async () => (await sql.count('client')) === 2);
  expect(await api.get('/v1/clients/florist')).toMatchObject({
    monitors: ['bread'],
    statusPages: ['florist'],
  });
  const [former, next] = [await readPage('bakery'), await readPage('florist')];
  expect(next).not.toContain('Before any group.');
  expect(former).not.toMatch(/roses|florist/i);
});

test('a client without monitors stands, is removed with all that it has, and keeps its report', async () => {
  expect(await api.get('/v1/clients/bakery')).toMatchObject({
    monitors: [],
    statusPages: ['bakery'],
  });
  expect((await api.call('DELETE', '/v1/clients/bakery')).body.code).toBe('client.in_use');
  const removal = await api.call<ClientRemoval>('POST', '/v1/client-removals', {
    body: { client: 'bakery' },
  });
  expect(removal.body.removed.map(({ kind }) => kind)).toEqual(['sla', 'status_page', 'channel']);
  await write('POST', '/v1/clients', { name: 'Bakery' });
  const { data } = await api.get<List<ClientResource>>('/v1/clients?removed=true');
  expect(data).toMatchObject([{ name: 'Bakery' }]);
  expect(await listReported(data[0]!.id)).toMatchObject([{ monitor: 'bread' }]);
  const query = new URLSearchParams({ client: 'bakery', from, to: now() }).toString();
  expect((await api.call('GET', `/v1/reports?${query}`)).status).toBe(404);
});

test('a plan shows the client that a file implies, and a file declares and prunes one', async () => {
  const file = {
    owner: 'law',
    prune: true,
    monitors: [
      { id: 'deeds', name: 'Deeds', group: 'Law firm', url: 'https://law.example', alerts: [] },
    ],
    statusPages: [describePage('law', { groups: ['Law firm'] })],
  };
  const send = async (verb: string, body: object) => {
    const answer = await api.call<PlanResult>('POST', `/v1/${verb}`, { body });
    return (
      answer.body.resources?.map(({ action, kind, id }) => `${action} ${kind} ${id}`) ?? answer.text
    );
  };
  for (const verb of ['plan', 'apply'])
    expect(await send(verb, file)).toEqual(['create client law-firm', 'create status_page law']);
  expect(await send('plan', file)).toEqual(['unchanged status_page law']);
  const clients = [{ id: 'law-firm', name: 'Harlow', selector: { groups: ['Law firm'] } }];
  expect(await send('apply', { ...file, clients })).toContain('update client law-firm');
  expect(await send('apply', { ...file, clients: [] })).toContain('which the file deletes');
  expect(await send('apply', { ...file, clients: [], statusPages: [] })).toContain(
    'delete client law-firm',
  );
  expect(await api.monitor('deeds')).not.toHaveProperty('client');
});

test('a shared link ends when its monitor moves to another client during the outage', async () => {
  for (const name of ['Mill', 'Forge'])
    await write('POST', '/v1/clients', { name, selector: { groups: [name] } });
  await watch('wheel', { group: 'Mill' });
  const ended = await explainOutage('wheel', 'For the mill.');
  await network.trigger('wheel', 'down');
  const { id: open } = await api.incidentOf('wheel', 'open');
  await network.stored();
  const visit = (id: string) =>
    Array.fromAsync(
      ['', '/about', '/screenshots'],
      async (path) => (await api.call('GET', `/proof/${id}${path}`)).status,
    );
  for (const id of [ended, open]) await write('PUT', `/v1/incidents/${id}/proof-link`);
  await edit('wheel', { name: 'Still the mill’s', labels: { tier: 'gold' } });
  expect(await visit(open)).toEqual([200, 200, 200]);

  await edit('wheel', { group: 'Forge', url: 'https://forge.example/' });
  expect([await visit(ended), await visit(open)]).toEqual([
    [200, 200, 200],
    [404, 404, 404],
  ]);
  expect((await api.call('GET', `/proof/${open}/evidence`)).status).toBe(404);
  for (const { text } of [
    await api.call('PUT', `/v1/incidents/${open}/proof-link`),
    await settled('GET', `/v1/incidents/${open}/evidence?format=pdf`),
  ])
    expect(text).toContain('it moved to another client during the outage');
});

test('a group has one client, unless labels divide it', async () => {
  const put = (selector: object) =>
    api.call('PUT', '/v1/clients/forge', { body: { name: 'Forge', selector } });
  expect((await put({ groups: ['Forge', 'Mill'] })).text).toContain(
    'the group Mill belongs to the client mill',
  );
  expect((await put({ groups: ['Forge', 'Mill'], labels: { tier: 'gold' } })).status).toBe(200);
});

test('a page that only its client limits is refused while the previous release runs', async () => {
  await sql.rows(
    `insert into coordinator select (jsonb_populate_record(c, jsonb_build_object(
       'id', gen_random_uuid(), 'name', 'old', 'version', 11, 'expires_at', clock_timestamp() + interval '50 s'))).*
       from coordinator c limit 1`,
  );
  const body = describePage('all', {}, { client: 'florist' });
  expect((await api.call('PUT', '/v1/status-pages/all', { body })).text).toContain(
    'runs an earlier release',
  );
});
