/** Adding, changing and removing regions, with the root key on the server. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { RegionPlan, RegionResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { loadSigner, saveSigner } from '@trustmonitor/evidence/node';
import { expect, test, afterAll } from 'vitest';
import { testNetwork, THREE } from '../../support/network.ts';
import { quick, type ApiClient, type List } from '../../support/api-client.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork(
  [...THREE, { agent: 'office-1', region: 'office', group: 'office' }],
  { movesClock: true },
);
const rootKeyFile = join(network.keys.folder, 'root.pem');
await network.start({ rootKeyFile });
const add = (body: object) => network.api.call('POST', '/v1/regions', { body });
const listed = async () => (await network.api.call('GET', '/v1/join-regions')).body;

test('a region is added once, and can be joined', async () => {
  expect(await listed()).toMatchObject({ rootKey: 'here' });
  expect((await add({ region: 'sa', group: 'ovh' })).status).toBe(201);
  expect((await add({ region: 'sa' })).status).toBe(422);
  const invited = await network.api.call('POST', '/v1/join-tokens', {
    body: { region: 'sa' },
  });
  expect(invited.status).toBe(201);
});

const { api, sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());
const office = network.agent('office-1');
const IT = { labels: { team: 'it' } };
const SLOW = { interval: '10s', timeout: '5s' };
const SECRET = { http: { headers: { 'x-key': { secret: 'of-billing' } } } };
const AT_SITE = ['nas', 'phones', 'printer'];

/** The status, and the text of an error. */
async function send(method: string, path: string, body?: object, as: ApiClient = api) {
  const headers = method === 'PATCH' ? { 'if-match': '*' } : {};
  const { status, text } = await as.call(method, `/v1/${path}`, { body, headers });
  return status < 300 ? 'ok' : `${status} ${text}`;
}
const plan = async (region: string, body: object) =>
  (await api.call<RegionPlan>('POST', `/v1/regions/${region}/plan`, { body })).body;
const seenBy = async (as: ApiClient) =>
  (await as.get<List<RegionResource>>('/v1/regions')).data.flatMap(({ id, empty }) =>
    empty ? [] : id,
  );

test('a plan says how quorums change, and what would be refused', async () => {
  for (const id of ['shop', 'billing', 'strict', ...AT_SITE]) network.voteAll(id, 'up');
  await api.create('shop', { ...SLOW, regions: ['*', '!ap'] });
  await api.create('strict', { ...SLOW, quorum: 4 });
  expect((await plan('in', { action: 'add' })).summary).toContain(
    'The quorum of 1 monitor (shop) changes from 2 of 3 to 3 of 4.',
  );
  for (const harmless of [{ private: true }, { group: 'group-eu' }])
    expect(await plan('in', { action: 'add', ...harmless })).toMatchObject({
      quorums: [],
      refusal: null,
    });
  expect(await send('PATCH', 'regions/office', { private: true })).toMatch(
    /^422 .*\(strict\) would get no verdict/,
  );
  expect(await send('POST', 'regions/office/revoke')).toMatch(/^422/);
  expect(await send('PATCH', 'regions/office', { team: 'it' })).toMatch('only a private region');
  expect(await send('PATCH', 'regions/mars', { private: true })).toMatch(/^404/);
  await api.pauseAll();
});

test('a private region gets only the monitors that name it', async () => {
  expect(await send('PATCH', 'regions/office', { private: true })).toBe('ok');
  await api.create('billing', { ...SLOW, ...SECRET, ...IT });
  for (const id of AT_SITE) await api.create(id, { ...SLOW, ...IT, regions: ['office'] });
  const membersOf = async (id: string) =>
    (await until('a round', async () => (await api.rounds(id)).data[0])).members;
  expect(await membersOf('billing')).toHaveLength(3);
  expect(await membersOf('printer')).toEqual([{ region: 'office', group: 'office' }]);
  expect(JSON.stringify([office.jobs, office.shortJobs])).not.toContain('billing');
  expect(await send('POST', 'monitors', quick('wild', { regions: ['off*'] }))).toMatch(
    'needs its exact name',
  );
});

test('only its team sees and uses it', async () => {
  for (const id of ['it', 'pay']) {
    await send('PUT', `channels/${id}`, { id, type: 'webhook', url: `${receiver.url}/${id}` });
    await send('PUT', `teams/${id}`, { selector: { labels: { team: id } }, channels: [id] });
  }
  expect(await send('PATCH', 'regions/office', { team: 'pay' })).toMatch('outside the team pay');
  expect(await send('PATCH', 'regions/office', { team: 'it' })).toBe('ok');
  expect(await send('DELETE', 'teams/it')).toMatch('still has the region office');
  const ida = await joined(api, 'ida@example.com', { role: 'editor', team: 'it' });
  const pat = await joined(api, 'pat@example.com', { role: 'editor', team: 'pay' });
  expect(await ida.get('/v1/regions/office')).toMatchObject({ private: true, team: 'it' });
  expect(await seenBy(pat)).toEqual(['ap', 'eu', 'us']);
  expect(await pat.get('/v1/status')).toMatchObject({ regions: { total: 3 } });

  const regions = ['eu', 'office'];
  const foreign = quick('till', { labels: { team: 'pay' }, regions });
  for (const [path, body] of [
    ['monitors', foreign],
    ['plan', { monitors: [foreign] }],
    ['checks', { url: foreign.url, regions: ['office'] }],
  ] as const)
    expect(await send('POST', path, body, pat)).toMatch('monitor.unknown_region');
  expect(await send('PATCH', 'monitors/nas', { labels: { team: 'pay' } })).toMatch(
    'belongs to the team it',
  );
  expect(await send('PUT', 'teams/it', { selector: { groups: ['x'] } })).toMatch(
    'would leave the team',
  );
  expect(await send('PATCH', 'monitors/billing', { regions }, ida)).toMatch('cannot be kept');
});

test('a lost line is one alert, to its team', async () => {
  let online = network.agents;
  const passUntil = (what: string, look: () => Promise<boolean> | boolean) =>
    network.fastForwardUntil(what, async () => {
      await Promise.all(online.map((agent) => agent.beat()));
      await network.fastForward(4_000);
      return look();
    });
  const areAll = async (verdict: string) =>
    (await sql.count('monitor_state', 'monitor = any($1) and verdict = $2', [AT_SITE, verdict])) ===
    AT_SITE.length;
  const isLost = async () =>
    (await sql.count('notice', "subject = 'office' and ended_at is null")) > 0;
  await passUntil('verdicts', async () => (await areAll('up')) && !(await isLost()));
  await sql.rows('delete from outbox');

  online = online.filter((agent) => agent !== office);
  for (const id of AT_SITE) network.vote(id, {});
  await passUntil('no verdicts', () => areAll('unknown'));
  const warnedByMs = Date.now() + 45_000;
  await passUntil('the notice', async () => Date.now() > warnedByMs && (await isLost()));
  online = network.agents;
  for (const id of AT_SITE) network.voteAll(id, 'up');
  await passUntil('the recovery', async () => (await areAll('up')) && !(await isLost()));

  const sent = await sql.rows<{ line: string }>(
    `select channel || ': ' || (payload ->> 'summary') as line from outbox
      where payload::text ~ 'office|printer' and payload ->> 'topic' is distinct from 'paging.gap' order by number`,
  );
  expect(sent.map(({ line }) => line)).toEqual([
    expect.stringMatching(/^it: The site office is offline/),
    'it: Agents reconnected: office',
  ]);
  expect(await sql.count('warning_monitor', 'monitor = any($1)', [AT_SITE])).toBe(0);
});

test('it becomes public again, and is removed once no monitor needs it', async () => {
  expect(await send('PATCH', 'regions/office', { private: false })).toBe('ok');
  expect(await api.get('/v1/regions/office')).not.toHaveProperty('team');
  expect(await plan('office', { action: 'remove' })).toMatchObject({ named: AT_SITE });
  expect(await send('POST', 'regions/office/remove', {})).toMatch('would get no verdict');
  await api.pauseAll();
  expect(await send('POST', 'agents/join-tokens', { region: 'office' })).toBe('ok');
  expect(await send('POST', 'regions/office/remove', {})).toBe('ok');
  expect(await sql.count('join_token', "region = 'office'")).toBe(0);
  expect(await seenBy(api)).toEqual(['ap', 'eu', 'us']);
  expect(JSON.stringify([await listed(), await api.agents()])).not.toContain('office');
});

test('a region without an agent has the six operations, and counts in no status', async () => {
  const created = await add({ id: 'za', group: 'ovh' });
  expect(created.body).toMatchObject({ id: 'za', region: 'za', empty: true, agents: 0 });
  const path = created.headers.get('location')!;
  const read = await api.call('GET', path);
  const headers = { 'if-match': read.headers.get('etag')! };
  const changes = await sql.count('audit', "actor <> 'system'");
  expect((await api.call('PUT', path, { body: read.body, headers })).body).toEqual(read.body);
  expect(await sql.count('audit', "actor <> 'system'")).toBe(changes);
  const replaced = await api.call('PUT', path, { body: { ...read.body, private: true }, headers });
  expect(replaced.body).toMatchObject({ group: 'ovh', private: true });
  for (const method of ['PUT', 'PATCH'])
    expect((await api.call(method, path, { body: {}, headers })).status).toBe(412);
  expect((await api.call('DELETE', path, { headers })).status).toBe(412);
  expect(await send('PUT', 'regions/za', { group: 'aws' })).toMatch('in the voting group ovh');
  expect(await send('PUT', 'regions/za', { id: 'zb' })).toMatch('both za and zb');
  expect(await send('POST', 'regions', {})).toMatch('id is missing');
  expect(await send('DELETE', 'regions/za?dryRun=true')).toMatch('/plan says');
  expect(await api.get('/v1/status')).toMatchObject({ regions: { total: 3 } });
  expect(await send('DELETE', 'regions/za')).toBe('ok');
  expect(await send('GET', 'regions/za')).toMatch(/^404/);
});

test('the lists have pages, also past an entry that was deleted', async () => {
  const read = (path: string) => api.get<List<{ id: string }>>(`/v1/${path}`);
  for (const _ of [1, 2]) await send('POST', 'join-tokens', { region: 'sa' });
  for (const list of ['regions', 'agents', 'join-tokens']) {
    const [all, first] = [await read(list), await read(`${list}?limit=2`)];
    if (list === 'join-tokens') await send('DELETE', `${list}/${first.data[1]!.id}`);
    const rest = await read(`${list}?cursor=${first.nextCursor}`);
    expect([...first.data, ...rest.data].map(({ id }) => id)).toEqual(all.data.map(({ id }) => id));
  }
  expect(await read('agents/join-tokens')).toEqual(await read('join-tokens'));
});

test('a locked key needs its passphrase', async () => {
  saveSigner(rootKeyFile, loadSigner(rootKeyFile), 'open sesame');
  expect(await listed()).toMatchObject({ rootKey: 'locked' });
  expect((await add({ region: 'af' })).status).toBe(422);
  expect((await add({ region: 'af', passphrase: 'wrong' })).status).toBe(422);
  expect((await add({ region: 'af', passphrase: 'open sesame' })).status).toBe(201);
});

test('without the key, the answer names the command', async () => {
  await rm(rootKeyFile);
  expect(await listed()).toMatchObject({ rootKey: 'offline' });
  const { status, text } = await add({ region: 'oc' });
  expect([status, text]).toEqual([409, expect.stringContaining('regions add oc --root-key')]);
});
