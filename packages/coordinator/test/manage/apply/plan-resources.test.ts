/** Plan, apply, ownership and audit of every section of a monitors file. */
import type { AuditResource, CreatedToken, PlanResult } from '@trustmonitor/protocol';
import { closedPort } from '@trustmonitor/testkit/targets';
import pg from 'pg';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { lockById } from '../../../src/platform/store/advisory-locks.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const HERE = `http://127.0.0.1:${await closedPort()}`;

const hook = (id: string, path = '') => ({ id, type: 'webhook', url: `${HERE}/${path}` });
const page = (id: string, more = {}) => ({
  id,
  title: id,
  groups: [{ name: 'All', select: {} }],
  ...more,
});
const NIGHTS = {
  id: 'nights',
  selector: {},
  cron: '0 0 * * *',
  duration: '8h',
  timezone: 'UTC',
  reason: 'work',
};

/** Every secret contains "hush". */
const file = (n: number) => ({
  owner: 'shop',
  prune: true,
  channels: [
    hook('ops', `hush${n}`),
    { id: 'chat', type: 'slack', url: `${HERE}/hush${n}` },
    { id: 'own', type: 'template', url: HERE, body: `${n}`, headers: { 'x-key': `hush${n}` } },
    { id: 'push', type: 'ntfy', url: `${HERE}/?auth=hush${n}`, topic: 'hush' },
  ],
  routing: { notify: [n === 1 ? 'ops' : 'chat'] },
  monitors: [
    {
      name: 'shop',
      url: HERE,
      enabled: false,
      http: { maxRedirects: n, auth: { bearer: { secret: `hush${n}` } } },
    },
  ],
  slos: [{ name: 'all', selector: {}, target: 90 + n }],
  maintenance: [{ ...NIGHTS, duration: `${n}h` }],
  statusPages: [page('main', { title: `v${n}`, access: 'password', password: `hush-hush${n}` })],
});

const call = (path: string, body: object, client = api) =>
  client.call<PlanResult>('POST', `/v1/${path}`, { body: { monitors: [], ...body } });

/** What changes, by kind and id: the fields of an update, or the action. */
async function changed(path: string, body: object, client = api) {
  const answer = await call(path, body, client);
  expect(answer.status, answer.text).toBe(200);
  expect(answer.text).not.toContain('hush');
  const { changes, slos = [], resources = [] } = answer.body;
  const all = [
    ...changes.map((change) => ({ kind: 'monitor', ...change })),
    ...slos.map((change) => ({ kind: 'slo', ...change })),
    ...resources,
  ].filter(({ action }) => action !== 'unchanged');
  return Object.fromEntries(
    all.map(({ kind, id, action, fields }) => [
      `${kind} ${id}`,
      action === 'update' ? fields : action,
    ]),
  );
}

async function tokenWith(...scopes: string[]) {
  const body = { name: scopes.join('-').replaceAll(':', '-').slice(0, 60), scopes };
  return api.as((await api.call<CreatedToken>('POST', '/v1/tokens', { body })).body.token);
}

const hidden = (field: string) => ({ field, hidden: true });
const SECOND = {
  'channel ops': [hidden('url')],
  'channel chat': [hidden('url')],
  'channel own': [{ field: 'body', before: '1', after: '2' }, hidden('headers')],
  'channel push': [hidden('url')],
  'routing routing': [{ field: 'notify', before: ['ops'], after: ['chat'] }],
  'monitor shop': [{ field: 'http.maxRedirects', before: 1, after: 2 }, hidden('http.auth.token')],
  'slo all': [{ field: 'target', before: 91, after: 92 }],
  'maintenance nights': [{ field: 'duration', before: '1h', after: '2h' }],
  'status_page main': [{ field: 'title', before: 'v1', after: 'v2' }, hidden('password')],
};

test('plan, apply and the audit log name the same fields, and no secret', async () => {
  await changed('apply', file(1));
  expect(await changed('plan', file(2))).toEqual(SECOND);
  expect(await changed('apply', file(2))).toEqual(SECOND);
  expect(await changed('plan', file(2))).toEqual({});

  const audit = await api.call<List<AuditResource>>('GET', '/v1/audit?limit=100');
  expect(audit.text).not.toContain('hush');
  const latest = audit.body.data
    .filter(({ detail }) => 'fields' in detail)
    .toReversed()
    .map(({ action, subject, detail }) => [`${action.split('.')[0]} ${subject}`, detail['fields']]);
  expect(Object.fromEntries(latest)).toEqual(SECOND);
});

test('a reader learns nothing that it may not read, and cannot confirm a secret', async () => {
  await changed('apply', file(2));
  const blind = await changed('plan', file(1), await tokenWith('monitors:read'));
  expect(blind).toMatchObject({ 'channel own': [], 'routing routing': [], 'status_page main': [] });
  const reader = await tokenWith('read');
  const [right, wrong] = [file(2), JSON.stringify(file(2)).replaceAll('hush', 'hash')];
  const { body } = await call('plan', right, reader);
  expect((await call('plan', JSON.parse(wrong) as object, reader)).body).toEqual(body);
  const all = [...body.changes, ...(body.resources ?? [])];
  expect(all.flatMap(({ fields = [] }) => fields)).toEqual([]);
  expect(all.flatMap(({ id, notCompared }) => (notCompared ? [[id, notCompared]] : []))).toEqual([
    ['shop', ['http.auth.token']],
    ['ops', ['url']],
    ['chat', ['url']],
    ['own', ['url', 'headers']],
    ['push', ['url', 'topic']],
    ['main', ['password']],
  ]);
});

test('a fault in the last section leaves all the others unchanged', async () => {
  await changed('apply', file(2));
  const writer = await tokenWith(
    'monitors:write',
    'channels:write',
    'maintenance:write',
    'pages:write',
  );
  const statusPages = [page('main', { domain: 'status.shop.example' })];
  const refused = await call('apply', { ...file(1), statusPages }, writer);
  expect([refused.status, refused.text]).toEqual([403, expect.stringContaining('admin')]);
  expect(await changed('plan', file(2))).toEqual({});
});

test('prune leaves channels, sections that the plan omits, and what others own', async () => {
  await changed('apply', file(2));
  await api.call('PUT', '/v1/status-pages/by-hand', { body: page('by-hand') });
  const empty = { owner: 'shop', prune: true, channels: [], slos: [], maintenance: [] };
  const deleted = { 'monitor shop': 'delete', 'slo all': 'delete', 'maintenance nights': 'delete' };
  expect(await changed('apply', empty)).toEqual(deleted);
  expect((await api.call('GET', '/status/main/')).status).not.toBe(404);
  expect(await changed('apply', { ...empty, statusPages: [] })).toEqual({
    'status_page main': 'delete',
  });
  expect((await api.call('GET', '/status/main/')).status).toBe(404);
  const [entry] = await sql.rows<{ detail: { fields: object[] } }>(
    "select detail from audit where action = 'status_page.deleted'",
  );
  expect(entry?.detail.fields).toContainEqual({ field: 'title', before: 'v2' });
});

test('a channel is pruned only on request, by its owner, and if nothing names it', async () => {
  await api.call('PUT', '/v1/channels/by-hand', { body: hook('by-hand') });
  await changed('apply', { owner: 'first', channels: [hook('both'), hook('spare')] });
  const user = { name: 'user', url: HERE, enabled: false, alerts: [{ notify: 'both' }] };
  await changed('apply', { owner: 'second', channels: [hook('both')], monitors: [user] });
  const none = { channels: [], pruneChannels: true };
  expect(await changed('plan', { ...none, owner: 'second' })).toEqual({});
  for (const path of ['plan', 'apply']) {
    const busy = await call(path, { ...none, owner: 'first' });
    expect(busy.body).toMatchObject({
      code: 'channel.busy',
      detail: expect.stringContaining('user'),
    });
  }
  await changed('apply', { owner: 'second', prune: true });
  const named = await call('plan', { ...none, owner: 'first', routing: { notify: ['spare'] } });
  expect(named.text).toContain('there is no channel spare');
  expect(await changed('apply', { ...none, owner: 'first' })).toEqual({
    'channel both': 'delete',
    'channel spare': 'delete',
  });
});

test('pages have owners, and can swap their domains', async () => {
  const pages = (a: string, b: string) => [
    page('a', { domain: `${a}.example` }),
    page('b', { domain: `${b}.example` }),
  ];
  await changed('apply', { owner: 'web', statusPages: pages('x', 'y') });
  await changed('apply', { owner: 'web', statusPages: pages('y', 'x') });
  expect((await api.call('GET', '/v1/status-pages?owner=web')).body).toMatchObject({
    data: pages('y', 'x'),
  });
  const taken = await call('plan', { statusPages: [page('c', { domain: 'x.example' })] });
  expect(taken.body).toMatchObject({ errors: [{ pointer: '/statusPages/0/domain' }] });
  const other = { owner: 'other', statusPages: pages('y', 'x') };
  expect((await call('plan', other)).body).toMatchObject({ code: 'monitor.owned' });
  const moved = await call('apply', { ...other, takeOver: true });
  expect(moved.body.resources?.[0]).toMatchObject({ action: 'unchanged', previousOwner: 'web' });
  expect((await call('plan', other)).status).toBe(200);
});

test('an apply reports the difference from what it finds under its locks', async () => {
  const body = (reason: string) => ({
    owner: 'race',
    maintenance: [{ ...NIGHTS, id: 'race', reason }],
  });
  await changed('apply', body('first'));
  const other = new pg.Client(network.config.databaseUrl);
  await other.connect();
  onTestFinished(() => other.end());
  await other.query('begin');
  await lockById(other, 'window', 'race');
  const applying = changed('apply', body('third'));
  await until('the apply to wait for the window', async () => {
    const waiting = await sql.rows(
      `select from pg_locks l join pg_database d on d.oid = l.database
        where d.datname = current_database() and locktype = 'advisory' and not granted`,
    );
    return waiting.length > 0;
  });
  await other.query(
    `update maintenance_window set definition = definition || '{"reason": "second"}' where id = 'race'`,
  );
  await other.query('commit');
  expect(await applying).toEqual({
    'maintenance race': [{ field: 'reason', before: 'second', after: 'third' }],
  });
});
