/** What counts as a ping, and as which. */
import type { History, GateDecision, PingResource, StatusResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, describe, expect, test } from 'vitest';
import { DAILY, QUICK, heartbeatsOf, pathOf } from '../../support/heartbeats.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { packMinutes } from '../../support/minutes.ts';

const network = await testNetwork(THREE);
afterAll(() => network.close());
await network.start();
beforeEach(() => network.showLogsOnFailure());
const { sql } = network;
const { write, ping, dueAt, failureOf } = heartbeatsOf(network);

const pingsOf = async (id: string): Promise<PingResource[]> =>
  (await network.api.get<{ data: PingResource[] }>(`/v1/monitors/${id}/pings`)).data;

describe('a job that was written for another tool', () => {
  test('says success or failure in the query', async () => {
    const path = pathOf(await write('moved', DAILY));
    const post = { method: 'POST', headers: { authorization: 'Bearer token-of-gatus' } };
    expect(await ping(`${path}?status=up&msg=OK&ping=`)).toBe(200);
    expect(await ping(`${path}?success=true&error=&duration=10s`, post)).toBe(200);
    expect(await ping(`${path}?status=down&msg=disk+full`)).toBe(200);
    const incident = await network.api.incidentOf('moved', 'open');
    expect((await failureOf(incident)).detail).toContain('"disk full"');
    expect(await ping(`${path}/0?success=false&error=no+space`, post)).toBe(200);
    expect(await pingsOf('moved')).toMatchObject([
      { kind: 'fail', output: 'no space' },
      { kind: 'fail', output: 'disk full' },
      { kind: 'ok' },
      { kind: 'ok' },
    ]);
  });

  test('is never refused for its query, in which only a known success is a success', async () => {
    const path = pathOf(await write('worded', DAILY));
    const send = async (query: string) => (await network.api.call('GET', `${path}?${query}`)).body;
    for (const query of [
      'status=0',
      'status=200',
      'status=Finished',
      'success=yes',
      'msg=a&msg=b',
      `rid=${'x'.repeat(200)}`,
    ]) {
      expect(await send(query)).toEqual({ recorded: 'ok' });
    }
    for (const value of ['1', '2', '127', '137', '226', '255', 'ko', 'aborted']) {
      expect(await send(`status=${value}%00`)).toEqual({
        recorded: 'fail',
        warning: expect.stringContaining(`status=${value} is not a known success`),
      });
    }
    const incident = await network.api.incidentOf('worded', 'open');
    expect((await failureOf(incident)).detail).toMatch(/"status=\w+"/);
    for (const query of ['status=503', 'success=0', 'status=up&success=no']) {
      expect(await send(query)).toEqual({ recorded: 'fail' });
    }
    const started = await network.api.call('GET', `${path}/start?status=running`);
    expect(started.body).toEqual({ recorded: 'start' });
  });

  test('logs without changing its state', async () => {
    const path = pathOf(await write('logging', DAILY));
    const due = await dueAt('logging');
    expect(await ping(`${path}/log`, { method: 'POST', body: 'half done' })).toBe(200);
    expect(await pingsOf('logging')).toMatchObject([{ kind: 'log', output: 'half done' }]);
    expect(await dueAt('logging')).toBe(due);
  });

  test('is down while one run hangs, although a later one has ended', async () => {
    const heartbeat = { period: '1d', maxRuntime: '1h' };
    const path = pathOf(await write('overlapping', { ...QUICK, heartbeat }));
    for (const rest of ['/start?rid=a', '/start?rid=b', '/start?rid=c']) await ping(path + rest);
    await sql.rows("update heartbeat_run set due_at = started_at where rid = 'a'");
    await ping(`${path}?rid=b`);
    const incident = await network.api.incidentOf('overlapping', 'open');
    const [ended, , , first] = await pingsOf('overlapping');
    expect(ended).toMatchObject({ rid: 'b', runMs: expect.any(Number) });
    expect((await failureOf(incident)).detail).toContain(`started at ${first?.at} and has not`);
    await ping(`${path}?rid=c`);
    expect(await sql.count('heartbeat_run', "rid = 'a'")).toBe(1);
    // A killed run never reports; one that starts after the alert shows that the job works.
    for (const rest of ['/start?rid=d', '?rid=d']) await ping(path + rest);
    await network.api.incidentOf('overlapping', 'resolved');
  });

  test('does not prolong a hung run by starting another without an id', async () => {
    const heartbeat = { period: '1d', maxRuntime: '1h' };
    const path = pathOf(await write('restarting', { ...QUICK, heartbeat }));
    await ping(`${path}/start`);
    await sql.rows("update heartbeat set run_due_at = last_start_at where monitor = 'restarting'");
    await ping(`${path}/start`);
    expect(await sql.count('heartbeat', "monitor = 'restarting' and run_due_at <= now()")).toBe(1);
    await network.api.incidentOf('restarting', 'open');
  });
});

describe('a ping URL', () => {
  test('takes no link preview for a ping', async () => {
    const path = pathOf(await write('pasted', DAILY));
    const previews = [
      { 'user-agent': 'Slackbot-LinkExpanding 1.0 (+https://api.slack.com/robots)' },
      { 'user-agent': 'Mozilla/5.0 (compatible; Discordbot/2.0; +https://discordapp.com)' },
      { 'user-agent': 'Mozilla/5.0 (Windows NT 6.1; WOW64) SkypeUriPreview Preview/0.5' },
      { 'sec-purpose': 'prefetch;prerender' },
    ];
    for (const headers of previews) {
      expect([await ping(path, { headers }), await ping(`${path}/fail`, { headers })]).toEqual([
        403, 403,
      ]);
    }
    expect(await pingsOf('pasted')).toEqual([]);
    expect(await ping(path, { headers: { 'user-agent': 'certbot/2.11' } })).toBe(200);
  });

  test('takes only POST where the monitor demands it', async () => {
    const shown = await write('posted', { ...DAILY, pingMethod: 'POST' });
    expect(shown.spec.pingMethod).toBe('POST');
    for (const method of ['GET', 'HEAD']) expect(await ping(pathOf(shown), { method })).toBe(405);
    expect(await pingsOf('posted')).toEqual([]);
    expect(await ping(pathOf(shown), { method: 'POST' })).toBe(200);
  });
});

test('a heartbeat waits, unmeasured and without an alert, until its first success', async () => {
  const tags = { group: 'new', labels: { service: 'new' } };
  const path = pathOf(await write('new', { ...DAILY, interval: '1s', ...tags }));
  const rounds = await until('three rounds', async () => {
    const { data } = await network.api.rounds('new');
    return data.length >= 3 ? data : null;
  });
  expect(new Set(rounds.map(({ verdict }) => verdict))).toEqual(new Set(['unknown']));
  expect((await network.api.monitor('new')).verdict).toBeNull();
  expect((await network.api.call('GET', '/metrics')).text).toContain(
    '{monitor="new",verdict="pending"} 1',
  );
  const gate = await network.api.call<GateDecision>('POST', '/v1/gate', {
    body: { service: 'new' },
  });
  expect(gate.body).toMatchObject({ outcome: 'allowed' });
  const pending = async () =>
    (await network.api.get<StatusResource>('/v1/status')).monitors.pending;
  const listedAs = async (state: string) =>
    (await network.api.get<{ data: unknown[] }>(`/v1/monitors?group=new&state=${state}`)).data;
  await ping(`${path}/log`);
  expect((await network.api.monitor('new')).shown).toEqual({ state: null, reason: 'verdict' });
  expect(await listedAs('pending')).toHaveLength(1);
  const before = await pending();
  await ping(path);
  await network.api.verdict('new', 'up');
  expect((await network.api.monitor('new')).shown).toEqual({ state: 'up', reason: 'verdict' });
  expect(await listedAs('up')).toHaveLength(1);
  expect(await pending()).toBe(before - 1);
});

test('the first success shows at once, whatever the interval', async () => {
  const path = pathOf(await write('first', DAILY));
  await until('a round', async () => (await network.api.rounds('first')).data[0]);
  await ping(path);
  await network.api.verdict('first', 'up');
});

test('a run that a restart has excused warns, unless its ping still comes', async () => {
  const settings = { ...QUICK, heartbeat: { period: '1d', grace: '1h' } };
  const dead = pathOf(await write('dead', settings));
  const retrying = pathOf(await write('retrying', settings));
  const pass = (time: string) =>
    network.sql.rows(
      `update heartbeat set due_at = due_at - $1::interval, last_ok_at = last_ok_at - $1::interval,
              warn_at = warn_at - $1::interval where monitor in ('dead', 'retrying')`,
      [time],
    );
  const listWarnings = () =>
    network.sql.rows(
      `select summary from warning where subject in ('dead', 'retrying') and resolved_at is null`,
    );
  for (const path of [dead, retrying]) await ping(path);
  await pass('24 hours');
  await network.restart();
  await ping(retrying);
  await network.stored();
  expect(await listWarnings()).toEqual([]);
  await pass('2 hours');
  await until('the warning', async () => (await listWarnings()).length);
  expect(await listWarnings()).toEqual([{ summary: 'dead may have missed a run' }]);
  expect(await network.sql.count('incident', `monitor = 'dead'`)).toBe(0);
  await ping(dead);
  expect(await listWarnings()).toEqual([]);
});

test('a heartbeat has no response time, in the overview or in its history', async () => {
  await ping(pathOf(await write('timeless', DAILY)));
  await network.api.verdict('timeless', 'up');
  await network.stored();
  // What the rollup makes of a ping.
  await network.sql.rows(
    `insert into rollup_minute (monitor, region, at, up, down, abstain, slow, total_us, buckets, counts)
     values ('timeless', 'eu', date_trunc('minute', now()) - interval '5 minutes', 1, 0, 0, 0, 0, '{0}', '{1}')`,
  );
  await packMinutes(network.sql);
  expect(await network.api.get('/v1/uptime?q=timeless')).toMatchObject({
    data: [{ latencyUs: null }],
  });
  const { buckets } = await network.api.get<History>('/v1/monitors/timeless/history?step=1m');
  expect(buckets.flatMap(({ regions }) => regions['eu'] ?? [])).toMatchObject([
    { up: 1, latency: null },
  ]);
});
