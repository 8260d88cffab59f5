/** The change history says who did what to which thing, and is found by those words. */
import {
  AUDIT_CSV,
  describeAuditEntry,
  formatCsvTable,
  nameToken,
  type AuditResource,
  type ChangeResource,
  type CreatedToken,
} from '@trustmonitor/protocol';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { ApiClient, List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';

const network = await testNetwork();
await network.start({ rootKeyFile: join(network.keys.folder, 'root.pem') });
const { api, sql } = network;

async function send<T>(method: string, path: string, body?: object, as: ApiClient = api) {
  const answer = await as.call<T>(method, `/v1/${path}`, { body });
  expect(answer.status, answer.text).toBeLessThan(300);
  return answer.body;
}
const read = async (query: Record<string, string>) =>
  api.get<List<AuditResource>>(`/v1/audit?${new URLSearchParams(query)}`);
const search = async (q: string) => (await read({ q })).data.map(describeAuditEntry);
const makeToken = (name: string) =>
  send<CreatedToken>('POST', 'tokens', { name, scopes: ['read', 'monitors:write'] });

test('a revoked token is named, apart from another of its name', async () => {
  const [first, second] = [await makeToken('ci'), await makeToken('ci')];
  await send('DELETE', `tokens/${first.id}`);
  await api.create('unrelated', { enabled: false });
  expect(await search('Token revoked')).toEqual([
    {
      who: expect.stringMatching(/^token admin #\w{6}$/),
      action: 'Token revoked',
      target: nameToken(first),
      details: ['Permissions: read; monitors:write'],
    },
  ]);
  expect(await search(`created ${nameToken(second)}`)).toHaveLength(1);
  expect(await search('token created unrelated')).toEqual([]);
});

test('a change of roles says from what to what, and keeps the name of a person who has left', async () => {
  await joined(api, 'ana@example.com', { role: 'viewer' });
  await sql.rows("update account set name = 'Ана' where email = 'ana@example.com'");
  await send('PUT', 'users/ana@example.com/roles', { roles: [{ role: 'editor' }] });
  await send('DELETE', 'users/ana@example.com');
  await sql.rows("update account set name = 'Somebody else' where email = 'ana@example.com'");
  expect(await search('User roles changed АНА')).toMatchObject([
    { target: 'Ана (ana@example.com)', details: ['Roles: Viewer → Editor'] },
  ]);
  expect(await search('user removed')).toMatchObject([{ target: 'Ана (ana@example.com)' }]);
});

test('a token that is named like a person, or like the system, is marked as a token', async () => {
  const bo = await joined(api, 'bo@example.com', { role: 'editor' });
  await bo.create('by-bo', { enabled: false });
  expect(await search('monitor created by-bo')).toMatchObject([
    { who: expect.stringMatching(/^(?!token).*bo@example\.com/) },
  ]);
  for (const [i, name] of ['bo@example.com', 'system'].entries()) {
    const token = await makeToken(name);
    await api.as(token.token).create(`lookalike-${i}`, { enabled: false });
    const who = `token ${nameToken(token)}`;
    expect(await search(who)).toContainEqual(expect.objectContaining({ who }));
    const { data } = await api.get<List<ChangeResource>>(`/v1/monitors/lookalike-${i}/changes`);
    expect(data).toMatchObject([{ actor: `token:${name}`, actorKind: 'token', actorName: null }]);
  }
});

test('a monitor has the name that it had at the time, and an edit has both values', async () => {
  await api.create('shop', { enabled: false, name: '=Shop', interval: '1m' });
  await api.create('shop', { enabled: false, name: 'Store', interval: '5m' });
  await send('DELETE', 'monitors/shop');
  const { data } = await read({ subject: 'shop' });
  expect(data.map(describeAuditEntry)).toMatchObject([
    { action: 'Monitor deleted', target: 'Store' },
    {
      action: 'Monitor changed',
      target: 'Store',
      details: expect.arrayContaining(['Name: =Shop → Store', 'Check interval: 1m → 5m']),
    },
    { action: 'Monitor created', target: '=Shop' },
  ]);
  expect(await search('check interval 5m')).toHaveLength(1);
  expect(formatCsvTable(AUDIT_CSV, data)).toContain(",Monitor created,'=Shop,");
});

test('a pause, a resumption and a new name are found by those words', async () => {
  await api.create('till', { enabled: false });
  for (const edit of [{ enabled: true }, { enabled: false }, { name: 'Kasse' }])
    await api.call('PATCH', '/v1/monitors/till', { body: edit, headers: { 'if-match': '*' } });
  for (const verb of ['resumed', 'paused', 'renamed'])
    expect(await search(`till ${verb}`)).toMatchObject([{ action: `Monitor ${verb}` }]);
});

test('a deployment has its version, and a new region its name', async () => {
  await send('POST', 'deployments', { service: 'billing', version: '2.4.1' });
  await send('POST', 'regions', { region: 'sa' });
  expect(await search('Deployment added 2.4.1')).toMatchObject([
    { target: 'billing', details: expect.arrayContaining(['Version: 2.4.1']) },
  ]);
  expect(await search('Region added')).toMatchObject([{ target: 'sa' }]);
  await send('PATCH', 'regions/sa', { name: 'São Paulo' });
  await send('PUT', 'regions/sa/location', { latitude: -23, longitude: -46 });
  expect(await search('region location são')).toMatchObject([{ target: 'São Paulo' }]);
});

test('entries of an earlier release are named from what is still stored', async () => {
  const token = await makeToken('pipeline');
  await joined(api, 'cy@example.com', { role: 'admin' });
  const insert = (actor: string) =>
    sql.rows("insert into audit (actor, action, subject) values ($1, 'token.revoked', $2)", [
      actor,
      token.id,
    ]);
  for (const actor of ['pipeline', 'cy@example.com']) await insert(actor);
  // From here on, that name may be either.
  await makeToken('cy@example.com');
  await insert('cy@example.com');
  const { data } = await read({ q: 'token revoked pipeline' });
  expect(data.map(({ actorKind }) => actorKind)).toEqual([undefined, 'person', 'token']);
  expect(data.map((entry) => describeAuditEntry(entry).target)).toEqual(
    Array.from({ length: 3 }, () => nameToken(token)),
  );
});

test('a search of a long history goes on from its cursor', async () => {
  await sql.rows(
    `insert into audit (actor, action, subject, names)
     select 'system', 'gate.decided', case when n in (1, 2, 10400) then 'needle' else 'hay' end, '{}'
       from generate_series(1, 10400) as n`,
  );
  const first = await read({ q: 'needle' });
  const rest = await read({ q: 'needle', cursor: first.nextCursor! });
  expect(first.data.length + rest.data.length).toBe(3);
  expect(rest.nextCursor).toBeNull();
});
