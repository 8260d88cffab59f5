/** Restoring deleted monitors, against a real coordinator. */
import {
  CHECK_KINDS,
  RESTORABLE_DAYS,
  uuid7Time,
  type ChangeResource,
  type DeletedMonitorDetail,
  type DeletedMonitorResource,
  type MonitorResource,
  type RestoreResult,
} from '@trustmonitor/protocol';
import { makeAuthority } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, test } from 'vitest';
import type { ApiClient, List } from '../../support/api-client.ts';
import { pathOf } from '../../support/heartbeats.ts';
import { ON_TRIGGER, testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const PASSWORD = 'open-sesame';
const SECRET = { secret: PASSWORD };
const LOGIN = { url: 'https://shop.example/', http: { auth: { bearer: SECRET } } };
const { certificate, key } = makeAuthority('Client');
const CLIENT = { certificate, key: { secret: key } };
const JOB = { type: 'heartbeat', heartbeat: { period: '1d' } };

const write = (id: string, input: object = JOB) =>
  callOk<MonitorResource>(network.api, 'PUT', `/v1/monitors/${id}`, { name: id, ...input });
const remove = (...ids: string[]) =>
  callOk(network.api, 'POST', '/v1/bulk', { ids, action: 'delete', includeOwned: true });
const restoreAs = async (client: ApiClient, ...ids: string[]) =>
  (await callOk<RestoreResult>(client, 'POST', '/v1/deleted-monitors/restore', { ids })).monitors;
const restore = (...ids: string[]) => restoreAs(network.api, ...ids);
const listDeleted = (query: string, client = network.api) =>
  client.get<List<DeletedMonitorResource> & { total?: number }>(`/v1/deleted-monitors?${query}`);
const showDeleted = (id: string) =>
  network.api.get<DeletedMonitorDetail>(`/v1/deleted-monitors/${id}`);
const age = (id: string, days: number) =>
  sql.rows(`update monitor set deleted_at = deleted_at - $2 * interval '24 hours' where id = $1`, [
    id,
    days,
  ]);

const at = (scheme: string) => ({ url: `${scheme}://monitor:${PASSWORD}@db.example/` });
const host = 'shop.example';

/** A secret for each type that can hold one. A new type fails the test until it has a row. */
const SAMPLES: Record<(typeof CHECK_KINDS)[number]['type'], object> = {
  http: LOGIN,
  tcp: { host, port: 25, tcp: { script: [{ send: SECRET }] } },
  tls: { host, tls: { client: CLIENT } },
  dns: { host },
  icmp: { host },
  grpc: { host, grpc: { headers: { 'x-key': SECRET } } },
  websocket: { url: 'wss://shop.example/', websocket: { send: SECRET } },
  smtp: { host, smtp: { security: 'starttls', tls: { client: CLIENT } } },
  udp: { host, port: 9, udp: { send: SECRET } },
  dnssec: { host },
  plugin: { plugin: 'ssh', arguments: { password: SECRET } },
  heartbeat: JOB,
  journey: {
    steps: [{ name: 'Sign in', request: { url: LOGIN.url, json: { password: SECRET } } }],
  },
  browser: { steps: [{ open: LOGIN.url }, { fill: { label: 'Key', with: SECRET } }] },
  vendor: { url: 'https://status.example/' },
  postgres: at('postgres'),
  mysql: at('mysql'),
  redis: at('redis'),
  mongodb: at('mongodb'),
  mqtt: at('mqtt'),
  amqp: at('amqp'),
  snmp: { url: 'snmp://router.example', snmp: { community: SECRET } },
  ntp: { url: 'ntp://time.example' },
  docker: { url: 'docker://docker.example/web', docker: { tls: { client: CLIENT } } },
  composite: { members: ['of-http', 'of-tcp'] },
};

test('a monitor of each type returns as it was, and is checked with its secrets', async () => {
  const isProbed = (type: string) => !['heartbeat', 'composite'].includes(type);
  const monitors = CHECK_KINDS.map(({ type }) => ({
    id: `of-${type}`,
    name: type,
    type,
    ...(isProbed(type) && ON_TRIGGER),
    ...SAMPLES[type],
  }));
  const ids = monitors.map(({ id }) => id);
  for (const id of ids) network.voteAll(id, 'up');
  await callOk(api, 'POST', '/v1/apply', { monitors });
  const before = await Promise.all(ids.map((id) => api.monitor(id)));
  await remove(...ids);
  expect((await listDeleted('q=of-&limit=200')).data.map(({ id }) => id)).toEqual(ids.toSorted());

  await until('the checks to stop', () =>
    ids.every((id) => !network.coordinator.loop().monitors.get(id)),
  );
  const [restoredMs, sent] = [Date.now(), new Map<string, string[]>()];
  for (const id of ids) {
    network.behave(id, ({ round, secrets }) => {
      if (uuid7Time(round) >= restoredMs) sent.set(id, Object.values(secrets));
      return 'up';
    });
  }
  const outcomes = await restore(...ids);
  expect(outcomes.filter(({ change }) => change !== 'restore')).toEqual([]);
  const expectChecked = async (was: MonitorResource, i: number) => {
    const [{ id, spec, checkDigest, pingUrl }, { type }] = [was, monitors[i]!];
    const revision = was.revision + 1;
    expect(await api.monitor(id)).toMatchObject({ spec, checkDigest, pingUrl, revision });
    if (type === 'heartbeat') expect((await fetch(api.url + pathOf(was))).status).toBe(200);
    if (isProbed(type)) {
      const secrets = await until(`a check of ${id}`, () => sent.get(id));
      const sample = JSON.stringify(SAMPLES[type]);
      const given = [PASSWORD, key.split('\n')[1]!].filter((one) => sample.includes(one));
      expect(secrets, type).toEqual(given.map((one): unknown => expect.stringContaining(one)));
    }
    await api.verdict(id, 'up');
  };
  await Promise.all(before.map(expectChecked));
  expect((await listDeleted('q=of-')).data).toEqual([]);
  await remove(...ids);
});

test('each monitor gets its own outcome, and one that is refused holds back no other', async () => {
  for (const id of ['first', 'old', 'alive', 'last']) await write(id);
  await remove('first', 'old', 'last');
  await age('old', RESTORABLE_DAYS);
  expect(await restore('first', 'old', 'alive', 'never', 'last', 'last')).toMatchObject([
    { id: 'alive', change: 'unchanged' },
    { id: 'first', change: 'restore' },
    { id: 'last', change: 'restore' },
    { id: 'never', change: 'refused' },
    { id: 'old', change: 'refused', notes: ['It was deleted more than 30 days ago.'] },
  ]);
  expect((await listDeleted('q=old')).data).toEqual([]);
  expect((await showDeleted('old')).obstacle).not.toBeNull();
});

test('the list has the latest deletion first, across pages', async () => {
  for (const id of ['paged-a', 'paged-b', 'paged-c']) await write(id);
  await remove('paged-b');
  await remove('paged-a', 'paged-c');
  const first = await listDeleted('q=PAGED&limit=1&total=true');
  const rest = await listDeleted(`q=paged&cursor=${first.nextCursor}`);
  expect([first.total, ...[...first.data, ...rest.data].map(({ id }) => id)]).toEqual([
    3,
    'paged-a',
    'paged-c',
    'paged-b',
  ]);
});

test('a heartbeat returns with its address, its pings and its owner', async () => {
  const file = { owner: 'jobs', monitors: [{ id: 'backup', name: 'Backup', ...JOB }] };
  await callOk(api, 'POST', '/v1/apply', file);
  const address = api.url + pathOf(await api.monitor('backup'));
  await fetch(address);
  await remove('backup');
  expect((await fetch(address)).status).toBe(404);
  expect((await restore('backup'))[0]?.notes).toEqual([expect.stringContaining('(jobs)')]);
  expect((await fetch(address)).status).toBe(200);
  expect((await api.get<List<unknown>>('/v1/monitors/backup/pings')).data).toHaveLength(2);
  expect((await api.monitor('backup')).owner).toBe('jobs');
});

test('it says that an incident stays closed', async () => {
  network.voteAll('failing', 'down');
  await api.create('failing');
  await api.incidentOf('failing', 'open');
  await remove('failing');
  expect((await showDeleted('failing')).notes).toEqual([expect.stringContaining('stays closed')]);
});

test('it keeps its client, follows a renamed group, and never goes to a newer client', async () => {
  const addClient = (id: string, group: string) =>
    callOk(api, 'PUT', `/v1/clients/${id}`, { id, name: id, selector: { groups: [group] } });
  await addClient('bakery', 'Bakery');
  for (const id of ['till', 'oven']) await write(id, { ...JOB, group: 'Bakery' });
  await remove('till');
  const rename = { action: 'move', ids: ['oven'], group: 'Baker', renameGroup: true };
  await callOk(api, 'POST', '/v1/bulk', rename);
  await restore('till');
  expect(await api.monitor('till')).toMatchObject({ group: 'Baker', client: 'bakery' });

  await callOk(api, 'POST', '/v1/client-removals', { client: 'bakery', deleteMonitors: true });
  await addClient('bakery', 'Baker');
  expect((await restore('till'))[0]?.notes).toEqual([expect.stringContaining('has no client')]);
  expect((await api.monitor('till')).client).toBeUndefined();
});

test('what it needs returns with it, and it says what is gone', async () => {
  await callOk(api, 'PUT', '/v1/channels/pager', { id: 'pager', type: 'webhook', url: api.url });
  for (const id of ['db', 'cache', 'part']) await write(id);
  await write('app', { ...JOB, dependsOn: ['cache', 'db'], alerts: [{ notify: 'pager' }] });
  await write('whole', { type: 'composite', members: ['part', 'db'] });
  await remove('app', 'db', 'cache', 'part', 'whole');
  await callOk(api, 'DELETE', '/v1/channels/pager');
  for (const id of ['cache', 'part']) await age(id, RESTORABLE_DAYS);

  const { obstacle } = (await listDeleted('q=whole')).data[0]!;
  expect(obstacle).toContain('there is no monitor part');
  expect((await showDeleted('app')).notes[0]).toContain('db is restored with it');
  expect(await restore('whole')).toMatchObject([{ change: 'refused', notes: [obstacle] }]);
  expect(await restore('app')).toMatchObject([
    {
      id: 'app',
      notes: [
        'It cannot notify pager any more, so its alerts follow the routing rules.',
        'It returns without its dependency on cache: there is no monitor cache.',
      ],
    },
    { id: 'db', change: 'restore', notes: ['app needs it.'] },
  ]);
  expect(await api.monitor('app')).toMatchObject({ dependsOn: ['db'], alerts: null });
});

test('one that no region can check returns paused, and its secrets go to no other region', async () => {
  await write('far', { ...LOGIN, regions: ['eu'] });
  await remove('far');
  await sql.rows(
    `update monitor_revision set definition = jsonb_set(definition, '{regions}', '["moon"]') where monitor = 'far'`,
  );
  expect((await restore('far'))[0]?.notes).toEqual([expect.stringContaining('returns paused')]);
  expect(await api.monitor('far')).toMatchObject({ enabled: false, regions: ['moon'] });
});

test('only those who could change it restore it, and nobody reads its secrets', async () => {
  await callOk(api, 'PUT', '/v1/teams/pay', { selector: { labels: { team: 'pay' } } });
  const editor = await joined(api, 'ada@example.com', { role: 'editor', team: 'pay' });
  await write('team-theirs', { ...LOGIN, enabled: false });
  await write('team-ours', { ...LOGIN, enabled: false, labels: { team: 'pay' } });
  await remove('team-theirs', 'team-ours');

  expect((await listDeleted('', editor)).data.map(({ id }) => id)).toEqual(['team-ours']);
  expect(await editor.status('/v1/deleted-monitors/team-theirs')).toBe(404);
  const { spec, ...shown } = await showDeleted('team-ours');
  expect(JSON.stringify([spec, shown])).not.toContain(PASSWORD);
  const body = { ...spec, url: 'https://elsewhere.example/' };
  expect((await editor.call('PUT', '/v1/monitors/team-ours', { body })).status).toBe(422);
  const reader = await api.withScopes('read');
  const asked = { body: { ids: ['team-ours'] } };
  expect((await reader.call('POST', '/v1/deleted-monitors/restore', asked)).status).toBe(403);

  const [ours, never, theirs] = await restoreAs(editor, 'team-theirs', 'team-ours', 'team-p');
  expect([ours?.change, theirs?.change, theirs?.notes]).toEqual([
    'restore',
    'refused',
    never?.notes,
  ]);
  expect((await api.monitor('team-ours')).teams).toEqual(['pay']);
});

test('a version is offered only if the caller can restore it', async () => {
  const editor = await api.withScopes('read', 'monitors:write');
  const read = async (client: ApiClient) => {
    const { data } = await client.get<List<ChangeResource>>('/v1/monitors/versions/changes');
    for (const { spec, obstacle } of data) {
      const { status } = await client.call('PUT', '/v1/monitors/versions?dryRun=true', {
        body: spec,
      });
      expect(status === 200).toBe(obstacle === undefined);
    }
    return data.map(({ obstacle }) => obstacle === undefined);
  };
  await write('versions', { ...LOGIN, enabled: false });
  await write('versions', { ...LOGIN, enabled: false, url: 'https://other.example/' });
  expect([await read(api), await read(editor)]).toEqual([
    [true, true],
    [true, false],
  ]);
  await write('versions', { url: LOGIN.url, enabled: false });
  expect(await read(api)).toEqual([true, false, false]);
});

test('secrets outlast a restart, and are erased from every revision when the period ends', async () => {
  const paused = { ...LOGIN, enabled: false };
  for (const id of ['erased', 'kept', 'replaced', 'used']) {
    await write(`secret-${id}`, paused);
    await write(`secret-${id}`, { ...paused, group: 'Second' });
  }
  await remove('secret-erased', 'secret-kept', 'secret-replaced');
  await write('secret-replaced', { url: LOGIN.url, enabled: false });
  await age('secret-erased', RESTORABLE_DAYS + 1);
  await age('secret-kept', RESTORABLE_DAYS - 1);
  await network.restart();
  const listSealed = () =>
    sql.rows(
      `select monitor, revision from monitor_revision
        where monitor like 'secret-%' and sealed_secrets <> '{}' order by 1, 2`,
    );
  await until('the erasure', async () => (await listSealed()).length < 8);
  expect(await listSealed()).toEqual([
    { monitor: 'secret-kept', revision: 2 },
    { monitor: 'secret-used', revision: 2 },
  ]);
  // As after a clock that was set back.
  await age('secret-erased', -2);
  expect(await restore('secret-erased', 'secret-kept')).toMatchObject([
    { change: 'refused', notes: ['Its secrets have been erased.'] },
    { change: 'restore' },
  ]);
});
