// @module-tag scenario
/** The alerts of other tools, from the request to the channel. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { PlanResult, SourceResource, WarningDetail } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { claimOutbox, insertOutbox } from '../../../src/recipients/channels/outbox-table.ts';
import { SourceWatch } from '../../../src/alerting/sources/watch.ts';
import { buildStory, type Message } from '../../../src/messages/story.ts';
import { findLinked } from '../../../src/notifying/delivery/ack-link.ts';
import { storedAlerts } from '../../../src/notifying/routing/stored-alerts.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { addSource, callOk, firing, resolved } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([receiver.close(), database.close()]));

const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
const got = (id: string, ...texts: string[]) =>
  receiver
    .of(`/hook/${id}`)
    .filter(({ body }) => texts.every((one) => JSON.stringify(body).includes(one)));
const first = (id: string, ...texts: string[]) =>
  until(`${id} to get ${texts.join()}`, () => got(id, ...texts)[0]);
const listSteps = (text: string) =>
  got('ops', text).map(({ body }) => String(body['type']).slice('warning.'.length));
const routing = (tree: object = {}) =>
  callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s', notify: ['ops'], ...tree });
const inHours = (hours: number) => new Date(Date.now() + hours * 3_600_000).toISOString();

for (const id of ['ops', 'pay', 'boss']) await callOk(api, 'PUT', `/v1/channels/${id}`, hook(id));
beforeEach(async () => {
  network.showLogsOnFailure();
  await routing();
});

test('repeats are one alert, which is stored before it is accepted, and is no incident', async () => {
  const source = await addSource(api, 'infra');
  const disk = firing('DiskFull', { instance: 'db-1' });
  await Promise.all([source.send(disk, disk), source.send(disk)]);
  await source.send({ ...disk, annotations: { summary: 'Disk at 99%' } });
  expect(await source.listOpen()).toMatchObject([
    { severity: 'critical', summary: 'Disk at 99% (db-1)' },
  ]);
  await source.send(resolved(disk), resolved(firing('NeverSeen')));
  await first('ops', 'source:infra', 'warning.resolved');
  expect(listSteps('source:infra')).toEqual(['opened', 'resolved']);
  expect([await sql.count('incident', 'true'), await sql.count('record', 'true')]).toEqual([0, 0]);
});

test('labels and severity select routes, escalations and silences', async () => {
  const escalate = [{ after: '1s', notify: ['boss'] }];
  await routing({ routes: [{ match: { labels: { app: 'db' } }, severity: ['error'], escalate }] });
  const source = await addSource(api, 'routed');
  const match = { monitors: ['source:routed'], labels: { alertname: 'Muted' } };
  const silence = await callOk(api, 'POST', '/v1/silences', {
    match,
    until: inHours(1),
    reason: 'known',
  });
  expect(silence).not.toHaveProperty('warnings');
  await source.send(firing('Muted'), firing('Lag', { app: 'db', severity: 'High' }));
  await first('boss', 'Not acknowledged: Lag');
  const muted = (await source.listOpen()).find(({ summary }) => summary === 'Muted');
  const { alerts } = await api.get<WarningDetail>(`/v1/warnings/${muted?.id}`);
  expect(alerts).toMatchObject([{ held: { kind: 'silence' } }]);
});

test('each test alert reaches whom the preview names, and is no sign of life', async () => {
  const labels = { app: 'till' };
  await routing({ routes: [{ match: { labels }, notify: ['pay'] }] });
  const question = { source: { id: 'tried', type: 'grafana', labels } };
  expect(await callOk(api, 'POST', '/v1/routing/preview', question)).toMatchObject({
    recipients: [{ channel: 'pay' }],
  });
  const both = await api.call('POST', '/v1/routing/preview', {
    body: { ...question, monitor: 'a' },
  });
  expect(both.text).toContain('only with routing');
  const source = await addSource(api, 'tried', { labels });
  for (let i = 0; i < 2; i++) {
    const { warning } = await callOk<{ warning: string }>(api, 'POST', '/v1/sources/tried/test');
    await first('pay', warning, 'Test alert');
  }
  expect(await source.show()).toMatchObject({ openAlerts: 1, lastFiredAt: null });
  expect(await api.get('/v1/warnings?source=tried&severity=info')).toMatchObject({ data: [] });
  await database.query(
    `update warning set inbound = inbound || '{"firedAtMs": 0}' where inbound ->> 'source' = 'tried'`,
  );
  await first('pay', 'the test is over');
});

test('a new firing after a lost recovery pages again, and the late recovery does not end it', async () => {
  const source = await addSource(api, 'forgetful');
  const early = firing('Queue', {}, { startsAt: inHours(-1) });
  await source.send(early);
  await callOk(api, 'POST', `/v1/warnings/${(await source.listOpen())[0]?.id}/ack`, {});
  await source.send({ ...early, startsAt: inHours(0) });
  expect((await source.listOpen())[0]?.acknowledged).not.toBeNull();
  await source.send({ ...early, startsAt: inHours(1) });
  await source.send(resolved({ ...early, endsAt: inHours(0) }));
  await first('ops', 'Queue', 'warning.updated');
  const [open] = await source.listOpen();
  expect(open?.acknowledged).toBeNull();
  await callOk(api, 'POST', `/v1/warnings/${open?.id}/resolve`);
  await first('ops', 'Queue', 'manually');
});

test('events trigger, acknowledge, worsen and resolve an alert', async () => {
  const source = await addSource(api, 'jobs', { type: 'pagerduty' });
  const send = (action: string, more: object) =>
    source.post({ routing_key: source.key, event_action: action, ...more });
  const payload = {
    summary: 'Backup failed',
    source: 'cron',
    custom_details: { db: 'a', log: 'x\ny' },
  };
  const made = await send('trigger', { payload: { ...payload, severity: 'warning' } });
  expect([made.status, made.body]).toMatchObject([202, { status: 'success' }]);
  const same = { dedup_key: (JSON.parse(made.text) as { dedup_key: string }).dedup_key };
  await routing({ ackTimeout: '4h' });
  await send('acknowledge', same);
  const { at = '', until: end = '' } = (await source.listOpen())[0]?.acknowledged ?? {};
  expect(Date.parse(end) - Date.parse(at)).toBe(4 * 3_600_000);
  await send('trigger', { ...same, payload: { ...payload, severity: 'critical' } });
  expect(await source.listOpen()).toMatchObject([
    {
      severity: 'critical',
      acknowledged: null,
      reason: 'log: x\ny',
      inbound: { labels: { source: 'cron', db: 'a' } },
    },
  ]);
  await send('resolve', same);
  await first('ops', 'Resolved: Backup failed');
  expect(listSteps('Backup failed')).toEqual(['opened', 'acknowledged', 'updated', 'resolved']);
  for (const action of ['trigger', 'resolve', 'snooze'])
    expect((await send(action, {})).status).toBe(400);
});

test("Grafana's text stays text, and only http links are kept", async () => {
  const source = await addSource(api, 'grafana', { type: 'grafana' });
  const labels = { long: '字'.repeat(5_000), 'a\0b': '\uD800' };
  await source.send(
    firing('Odd', labels, {
      annotations: {
        summary: '<b>hot</b>\0\u001B[31m\n\u202Ecpu',
        runbook_url: 'javascript:alert(1)',
      },
      generatorURL: '/relative',
      dashboardURL: 'https://grafana.example/d/a b',
      panelURL: '',
      values: null,
    }),
  );
  const story = buildStory((await first('ops', 'source:grafana')).body as unknown as Message);
  expect(story.title).toBe('<b>hot</b> cpu');
  expect(story.links.slice(1)).toEqual([
    { label: 'Dashboard', url: 'https://grafana.example/d/a%20b' },
  ]);
});

test('an unreadable alert is counted and reported once, and the others of its request are kept', async () => {
  const source = await addSource(api, 'broken');
  for (const body of [undefined, null, [], {}, { alerts: [{ status: 'firing' }, 7] }]) {
    expect((await source.post(body)).status).toBe(400);
  }
  expect(await source.listOpen()).toMatchObject([{ severity: 'warning' }]);
  const port = firing('Port', { port: 80, tls: null }, { annotations: { value: 0.5 } });
  const alerts = [firing('Fine'), firing('Bad', { n: {} }), { labels: {} }, port];
  for (let i = 0; i < 2; i++) {
    const { status, text } = await source.post({ alerts });
    expect([status, text]).toEqual([202, expect.stringContaining('except for 2 of its alerts')]);
  }
  expect(await source.show()).toMatchObject({
    openAlerts: 3,
    unreadableAlerts: 10,
    lastProblem: { detail: expect.stringContaining('/alerts/1/labels') },
  });
  await first('ops', 'source:broken', '"port":"80"', 'value: 0.5');
  await source.post({ alerts: [], truncatedAlerts: 7 });
  await first('ops', 'SourceOverLimit', 'left out 7 alerts');
  await first('ops', 'broken sends alerts that cannot be read', 'critical');
  expect(await sql.count('warning', "summary like 'Source broken sends%'")).toBe(1);
});

test('only a writer sees the key, and rotating ends the old one', async () => {
  const source = await addSource(api, 'keyed');
  const reader = await api.withScopes('read');
  expect(await reader.get('/v1/sources/keyed')).not.toHaveProperty('address');
  const { address } = await callOk<SourceResource>(api, 'POST', '/v1/sources/keyed/rotate');
  const post = async (key = '') =>
    (await api.call('POST', `/alerts/${key}`, { body: { alerts: [] } })).status;
  const keys = [address?.key, source.key, address?.key.slice(0, 10).padEnd(32, '0'), 'x'];
  expect(await Promise.all(keys.map(post))).toEqual([202, 404, 404, 404]);
});

test('a file keeps the key, and pruning resolves the alerts', async () => {
  const source = await addSource(api, 'filed');
  const apply = async (...sources: object[]) => {
    const file = { owner: 'repo', prune: true, monitors: [], sources };
    return (await callOk<PlanResult>(api, 'POST', '/v1/apply', file)).resources?.[0]?.action;
  };
  const filed = { id: 'filed', type: 'alertmanager', group: 'Hosts' };
  expect([await apply(filed), await apply(filed)]).toEqual(['update', 'unchanged']);
  await source.send(firing('Filed'));
  expect(await apply()).toBe('delete');
  await first('ops', 'source filed was deleted');
});

test("a team sees only its alerts, and a team's source cannot reach another", async () => {
  await callOk(api, 'PUT', '/v1/teams/pay', {
    selector: { labels: { team: 'pay' } },
    channels: ['pay'],
  });
  await callOk(api, 'PUT', '/v1/teams/web', { selector: { groups: ['Web'] } });
  const member = await joined(api, 'pay@example.com', { role: 'editor', team: 'pay' });
  await routing({ notify: ['ops', 'pay'] });
  const [shared, web] = [
    await addSource(api, 'shared'),
    await addSource(api, 'web', { group: 'Web' }),
  ];
  await web.send(firing('Foreign', { team: 'pay' }));
  await shared.send(firing('Unowned'), firing('Theirs', { team: 'pay' }));
  const [[foreign], theirs] = [await web.listOpen(), await shared.listOpen(member)];
  expect([theirs, await web.listOpen(member)]).toMatchObject([[{ summary: 'Theirs' }], []]);
  await first('pay', 'Theirs');
  await first('pay', 'alert.withheld', foreign!.id);
  expect([...got('pay', 'Foreign'), ...got('pay', 'Unowned')]).toEqual([]);
  for (const action of ['ack', 'resolve']) {
    expect((await member.post(`/v1/warnings/${foreign?.id}/${action}`, {})).status).toBe(404);
    await callOk(member, 'POST', `/v1/warnings/${theirs[0]?.id}/${action}`, {});
  }
});

test('a silent source alerts until it fires again, and what is not repeated expires', async () => {
  const source = await addSource(api, 'dog');
  await source.send(firing('Watchdog'), firing('Stale'));
  await addSource(api, 'dog', { expectWithin: '5s', resolveAfter: '5s' });
  await first('ops', 'Source dog is silent', 'critical');
  await first('ops', 'Resolved: Stale (not repeated');
  await source.send(resolved(firing('Watchdog')));
  expect(await source.listOpen()).toMatchObject([{ summary: 'Source dog is silent' }]);
  await addSource(api, 'dog', { expectWithin: '1h' });
  await source.send(firing('Watchdog'));
  expect(await source.listOpen()).toEqual([]);
});

test('an alert that Alertmanager has silenced resolves after 25 hours', async () => {
  const source = await addSource(api, 'muted');
  await source.send(firing('Silenced'), firing('Daily'));
  await database.query(
    `update warning set inbound = inbound || jsonb_build_object('firedAtMs',
       (inbound ->> 'firedAtMs')::float8 - 3600000 * case summary when 'Daily' then 24.5 else 25.5 end)
      where inbound ->> 'source' = 'muted'`,
  );
  // Senders get five minutes to retry after a start.
  let nowMs = Date.now();
  const deps = { database, apiUrl: api.url, log: network.log(), clock: () => nowMs };
  const watch = new SourceWatch(deps);
  for (let i = 0; i <= 10; i += 1, nowMs += 30_000) await watch.run();
  expect(await source.listOpen()).toMatchObject([{ summary: 'Daily' }]);
});

test("an outage's message passes the waiting ones of sources", async () => {
  const claimed = await database.transaction(async (tx) => {
    for (const isInbound of [true, false]) {
      const message = { channels: ['gone'], incidents: [], keys: [], payload: { isInbound } };
      await insertOutbox(tx, { ...message, isInbound });
    }
    return claimOutbox(tx, 'gone', 60);
  });
  expect(claimed?.payload).toEqual({ isInbound: false });
});

test('a link is read from a database that answers, however long its alerts take', async () => {
  const source = await addSource(api, 'slow');
  await source.send(firing('Slow'));
  await first('ops', 'source:slow');
  const { rows } = await database.query<{ id: string }>(
    "select id from outbox where payload::text like '%source:slow%'",
  );
  const memory = { isDatabaseAway: false, findMessage: () => Promise.resolve({ alerts: [] }) };
  const release = await sql.hold('lock table alert');
  const finding = findLinked({ database, stored: storedAlerts(database), memory }, rows[0].id);
  // Longer than a database may take for one row.
  await sleep(8_500);
  await release();
  expect(await finding).toMatchObject({ isFromMemory: false, message: { alerts: [{}] } });
});

test('a storm of 5,000 is a few messages behind the page of a later outage', async () => {
  const person = await joined(api, 'duty@example.com', { role: 'editor' });
  await callOk(person, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel: hook('duty') });
  const match = { monitors: ['source:storm', 'shop'] };
  await routing({ routes: [{ match, notify: ['person:duty@example.com'], groupInterval: '10s' }] });
  const source = await addSource(api, 'storm');
  // The router finds both at once.
  const release = await sql.hold('select from alert_turn for update');
  await source.send(
    ...Array.from({ length: 5_000 }, (_, i) => firing('Storm', { instance: `h${i}` })),
  );
  network.voteAll('shop', 'down');
  await api.create('shop');
  await api.incidentOf('shop', 'open');
  await release();
  const listSizes = () =>
    receiver
      .of('/hook/duty')
      .map(({ body }) => (body['alerts'] as unknown[] | undefined)?.length ?? 0);
  await until('the whole storm', () => listSizes().reduce((a, b) => a + b, 0) === 5_000);
  const [page, ...storm] = receiver.of('/hook/duty');
  expect(page?.body['type']).toBe('incident.opened');
  expect(storm.length).toBeLessThanOrEqual(11);
  await callOk(api.as(null), 'POST', new URL(String(storm[1]?.body['acknowledgeUrl'])).pathname);
  expect(await sql.count('warning', "subject like 'storm/%' and acknowledged is null")).toBe(0);
  expect(await sql.count('incident_note', "kind = 'ack'")).toBe(0);
});
