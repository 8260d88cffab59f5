/** Storing, sharing and lifting bans. Their rules are tested in guard.test.ts. */
import type { BanResource } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { until } from '@trustmonitor/testkit/until';
import { describe, expect, test } from 'vitest';
import { BanList } from '../../../src/manage/bans/ban-list.ts';
import { Guard } from '../../../src/api/http/defence/guard.ts';
import { POLICY } from '../../../src/api/http/defence/bans.ts';
import { SharedCounts } from '../../../src/api/http/defence/shared-counts.ts';
import type { ApiClient, List } from '../../support/api-client.ts';
import { testStore } from '../../support/database.ts';
import { DAILY, heartbeatsOf, pathOf } from '../../support/heartbeats.ts';
import { testNetwork } from '../../support/network.ts';
import { startPostgresProxy } from '../../support/postgres-proxy.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const store = await testStore();
const { database } = store;

function guard(laterMs = 0): Guard {
  const policy = { ...POLICY, guessesToBan: 3 };
  const clock = () => Date.now() + laterMs;
  return new Guard({ calm: new Calm(), database, clock, log: pino({ level: 'silent' }), policy });
}

test('a caller that keeps guessing is banned at every replica, and audited', async () => {
  const [one, two] = [guard(), guard()];
  for (let i = 0; i < 3; i += 1) one.blame('address:203.0.113.9');
  expect(one.bannedFor('address:203.0.113.9')).toBeGreaterThan(0);
  await until('the other to know', async () => {
    await two.run();
    return two.bannedFor('address:203.0.113.9');
  });
  const { rows } = await database.query<{ action: string }>('select action from audit');
  expect(rows.map(({ action }) => action)).toEqual(['ban.started']);
});

test('offences count across restarts and replicas, and lifting a ban resets them', async () => {
  const subject = 'address:198.51.100.7';
  const overdo = (at: Guard) => Array.from({ length: 3 }, () => at.blame(subject));
  const offences = async () => {
    const { rows } = await database.query<{ offence: number }>(
      'select offence from ban where subject = $1 order by id',
      [subject],
    );
    return rows.map(({ offence }) => offence);
  };
  overdo(guard());
  await until('the first', async () => (await offences()).length === 1);
  // The first is over when this one starts.
  const [restarted, other] = [guard(31_000), guard(31_000)];
  overdo(restarted);
  await until('the second, twice as long', () => (restarted.bannedFor(subject) ?? 0) > 50);
  // This replica does not know of it yet; it must be the same ban.
  overdo(other);
  await until('the other to hold it as well', () => (other.bannedFor(subject) ?? 0) > 50);
  expect(await offences()).toEqual([1, 2]);

  await database.query('update ban set lifted_at = now() where subject = $1', [subject]);
  // Both first: otherwise the second may read the ban that the first has just started.
  for (const replica of [restarted, other]) await replica.run();
  for (const replica of [restarted, other]) {
    expect(replica.bannedFor(subject)).toBeNull();
    overdo(replica);
    expect(replica.bannedFor(subject)).toBeLessThanOrEqual(30);
  }
  await until('another first', async () => (await offences()).length === 3);
  expect(await offences()).toEqual([1, 2, 1]);
});

test('an unstored ban lasts until it expires; one with a lost commit reply can be lifted', async () => {
  const proxy = await startPostgresProxy(store.url);
  const far = await store.open({ url: proxy.url, poolSize: 1 });
  let nowMs = Date.now();
  const bans = new BanList({ database: far, clock: () => nowMs, policy: POLICY });
  const ban = { offence: 1, until: nowMs + 30_000, reason: 'too much' };
  proxy.cut();
  await expect(bans.start('address:192.0.2.1', ban)).rejects.toThrow();
  proxy.restore();
  proxy.loseCommitAnswerAfter('insert into ban');
  await expect(bans.start('address:192.0.2.2', ban)).rejects.toThrow();
  for (let i = 0; i < 3; i += 1) expect(await bans.refresh()).toEqual([]);
  const held = ['address:192.0.2.1', 'address:192.0.2.2'].map((one) => bans.until(one) > nowMs);
  expect(held).toEqual([true, true]);

  await database.query(`update ban set lifted_at = now() where subject = 'address:192.0.2.2'`);
  expect(await bans.refresh()).toEqual(['address:192.0.2.2']);
  expect(bans.until('address:192.0.2.1')).toBe(ban.until);
  nowMs = ban.until;
  expect(await bans.refresh()).toEqual([]);
  expect(bans.until('address:192.0.2.1')).toBe(0);
  await proxy.close();
});

test('request counts add up across coordinators', async () => {
  const nowMs = Date.now();
  const counts = [1, 2].map(
    () =>
      new SharedCounts({ database, clock: () => nowMs, log: pino({ level: 'silent' }) }, 10_000),
  );
  const [one, two] = counts as [SharedCounts, SharedCounts];
  for (let i = 0; i < 60; i += 1) one.count('token:a');
  for (let i = 0; i < 70; i += 1) two.count('token:a');
  two.count('token:b');
  for (const each of [one, two, one]) await each.run();
  expect([one, two].map((each) => each.count('token:a').current)).toEqual([131, 131]);
  expect(one.count('token:b').current).toBe(1);
});

let behindProxy: Promise<ApiClient> | null = null;
/** The API of a coordinator that trusts a proxy on this machine. */
const proxied = (): Promise<ApiClient> =>
  (behindProxy ??= network
    .start({ trustedProxies: ['127.0.0.0/8', '10.0.0.0/8'] })
    .then(() => network.api));

describe('X-Forwarded-For', () => {
  /** The address that the audit log has for a caller who sends this header. */
  async function seenAs(at: ApiClient, forwarded: string): Promise<string | null> {
    const name = `from ${forwarded}`.slice(0, 100);
    const made = await at.call<{ id: string }>('POST', '/v1/tokens', {
      body: { name, scopes: ['read'] },
      headers: { 'x-forwarded-for': forwarded },
    });
    expect(made.status).toBe(201);
    const [row] = await sql.rows<{ address: string | null }>(
      "select address from audit where action = 'token.created' and subject = $1",
      [made.body.id],
    );
    return row?.address ?? null;
  }

  test('is ignored by default', async () => {
    expect(await seenAs(api, '203.0.113.7')).toBe('127.0.0.1');
  });

  test('is read from the end, and only as far as trusted proxies go', async () => {
    const behind = await proxied();
    expect(await seenAs(behind, '203.0.113.7')).toBe('203.0.113.7');
    expect(await seenAs(behind, '2001:db8::7, 10.1.2.3')).toBe('2001:db8::7');
    // The caller's own value precedes what the proxy added.
    expect(await seenAs(behind, '127.0.0.1, 198.51.100.4, 203.0.113.7, 10.1.2.3')).toBe(
      '203.0.113.7',
    );
    expect(await seenAs(behind, 'not an address')).toBe('127.0.0.1');

    await sql.rows(
      `insert into ban (subject, reason, offence, until)
       values ('address:203.0.113.66', 'too much', 1, now() + interval '1 hour')`,
    );
    const ask = (forwarded: string) =>
      behind.as('wrong').call('GET', '/v1/agents', { headers: { 'x-forwarded-for': forwarded } });
    await until('the ban to hold', async () => (await ask('203.0.113.66')).status === 429);
    expect((await ask('203.0.113.66, 203.0.113.7')).status).toBe(401);
  });
});

test('a stale token gets its address banned, which refuses nothing but further guesses', async () => {
  const admin = await proxied();
  const headers = { 'x-forwarded-for': '172.17.0.1', 'x-trustmonitor-console': '1' };
  const addToken = async (name: string) => {
    const body = { name, scopes: ['read'] };
    return (await admin.call<{ id: string; token: string }>('POST', '/v1/tokens', { body })).body;
  };
  const ask = (token: string | null, path = '/v1/agents', more = {}) =>
    admin.as(token).call('GET', path, { headers: { ...headers, ...more } });
  const signIn = (token: string) =>
    admin.as(null).call('POST', '/v1/session', { body: { token }, headers });
  const pingPath = pathOf(await heartbeatsOf(network).write('sync', DAILY));
  const page = { id: 'all', title: 'All', groups: [{ name: 'All', select: {} }] };
  await admin.call('PUT', '/v1/status-pages/all', { body: page });
  const stale = await addToken('dashboard');
  await admin.call('DELETE', `/v1/tokens/${stale.id}`);

  await until('the ban', async () => {
    const answers = await Promise.all(Array.from({ length: 60 }, () => ask(stale.token)));
    return answers.every(({ body }) => body.code === 'rate.banned');
  });
  await until('the ban to be stored', async () => {
    const longer = `update ban set until = now() + interval '1 hour' where subject = 'address:172.17.0.1'`;
    await sql.rows(longer);
    return Number((await ask(stale.token)).headers.get('retry-after')) > 3_000;
  });

  const { token } = await addToken('created during the ban');
  const valid = await ask(token);
  expect(valid.status).toBe(200);
  expect(Number(valid.headers.get('ratelimit-remaining'))).toBeLessThan(
    Number(valid.headers.get('ratelimit-limit')),
  );
  expect(valid.headers.get('ratelimit-reset')).toMatch(/^\d+$/);
  const cookie = (await signIn(token)).headers.get('set-cookie')?.split(';')[0];
  expect((await ask(null, '/v1/agents', { cookie })).status).toBe(200);
  expect((await ask(null, '/v1/session')).status).toBe(401);
  for (const path of [pingPath, '/status/all/api/v2/status.json', '/readyz'])
    expect((await ask(stale.token, path)).status, path).toBe(200);

  const guesses = await Promise.all(Array.from({ length: 30 }, () => signIn(stale.token)));
  const checked = guesses.filter(({ body }) => body.code !== 'rate.banned');
  // They may fall into two windows.
  expect(checked.length).toBeLessThanOrEqual(10);

  const { data } = await admin.get<List<BanResource>>('/v1/bans');
  const ban = data.find(({ subject }) => subject === 'address:172.17.0.1');
  expect(ban?.state).toBe('active');
  expect((await admin.call('DELETE', `/v1/bans/${ban!.id}`)).status).toBe(204);
  expect((await ask(stale.token)).status).toBe(401);
  expect((await admin.get<List<BanResource>>('/v1/bans')).data).toContainEqual(
    expect.objectContaining({ id: ban!.id, state: 'lifted', liftedBy: 'admin' }),
  );
});

test('over https, a session cookie that another subdomain could plant is ignored; over http it works', async () => {
  const behind = (await proxied()).as(null);
  const ours = { 'x-trustmonitor-console': '1' };
  const https = { ...ours, 'x-forwarded-proto': 'https' };
  const signIn = async (headers: Record<string, string>): Promise<string> => {
    const body = { token: await network.token() };
    const { headers: answered } = await behind.call('POST', '/v1/session', { body, headers });
    return answered.get('set-cookie')?.split(';')[0] ?? '';
  };
  const statusOf = async (method: string, cookie: string, headers: object = https) =>
    (await behind.call(method, '/v1/session', { headers: { ...headers, cookie } })).status;
  const [cookie, plain] = [await signIn(https), await signIn(ours)];
  expect([cookie, plain].map((one) => one.split('=')[0])).toEqual([
    '__Host-tm_session',
    'tm_session',
  ]);
  // It comes first: it was set for a longer path.
  expect(await statusOf('GET', `${plain}; ${cookie}`)).toBe(200);
  await statusOf('DELETE', `${plain}; ${cookie}`);
  expect(await statusOf('GET', `${plain}; ${cookie}`)).toBe(401);
  expect([await statusOf('GET', plain), await statusOf('DELETE', plain)]).toEqual([401, 401]);
  // Direct access on the server's machine, without the proxy.
  expect([await statusOf('GET', plain, ours), await statusOf('GET', cookie, ours)]).toEqual([
    200, 401,
  ]);
});
