/** Outages that began without the database, and still last when it returns. */
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { startCuttableNetwork } from '../../support/cuttable-network.ts';
import { failAt } from '../../support/fail-at.ts';
import { startInboxes } from '../../support/inboxes.ts';
import { status } from '../../support/receiver.ts';
import { startTwilio } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';

const { network, proxy, receiver, copied } = await startCuttableNetwork();
const { api, sql } = network;
const inboxes = await startInboxes();
beforeEach(() => network.showLogsOnFailure());
const put = (id: string, fields: object) =>
  callOk(api, 'PUT', `/v1/channels/${id}`, { id, ...fields });
const listPosts = (id: string, words: RegExp) =>
  receiver
    .of(`/hook/${id}`)
    .map(({ body }) => String(body['text']))
    .filter((text) => words.test(text));

test('an acknowledged group rings nobody again, and each chat gets one recovery', async () => {
  const twilio = await startTwilio((url) => url);
  const [to, all] = ['+4930987654', ['web', 'api', 'cart', 'login']];
  await put('ada', { ...twilio.channel, to: [to] });
  await put('chat', { type: 'slack', url: `${receiver.url}/chat` });
  await put('client', { type: 'slack', url: `${receiver.url}/client`, only: { groups: ['Shop'] } });
  await callOk(api, 'PUT', '/v1/routing', { notify: ['ada', 'chat'], groupInterval: '0s' });
  for (const id of all) network.voteAll(id, 'up');
  for (const id of all) await api.create(id, { group: 'Shop' });
  for (const id of all) await api.verdict(id, 'up');
  const listTexts = () => twilio.sent.map(({ form }) => form['Body'] ?? '');
  const listAsking = () => listTexts().filter((text) => /is down[^]*to acknowledge/.test(text));
  const listAlerts = async () =>
    (
      await api.get<{ data: { monitor: string | null; acknowledgedBy: string | null }[] }>(
        '/v1/firing-alerts',
      )
    ).data.filter(({ monitor }) => all.includes(monitor ?? ''));
  await listAlerts();
  await copied();

  proxy.cut();
  onTestFinished(() => proxy.restore());
  network.behave('web', failAt('192.0.2.7'));
  const page = await until('the page', () => listAsking()[0]);
  for (const id of all) network.behave(id, failAt('192.0.2.7'));
  await until('all outages', async () => (await listAlerts()).length === all.length);
  twilio.reply(to, /(\d+) to acknowledge/.exec(page)![1]!);
  await until('the answer', async () => (await listAlerts()).every((one) => one.acknowledgedBy));

  // The member that paged gets its incident last.
  network.behave('web', () => null);
  proxy.restore();
  await api.incidentOf('api', 'open');
  network.behave('web', failAt('192.0.2.7'));
  await until(
    'the stored acknowledgements',
    async () => (await sql.count('incident_note', "kind = 'ack'")) >= all.length,
  );
  await network.stored();
  for (const id of all) network.voteAll(id, 'up');
  for (const id of all) await api.incidentOf(id, 'resolved');
  await network.fastForwardUntil(
    'the end of all notices and messages',
    async () =>
      (await sql.count('notice', "topic = 'outage.unrecorded' and ended_at is null")) +
        (await sql.count('alert', "ended_at is null and key ~ '^[0-9a-f-]{36}$'")) +
        (await sql.count('outbox_turn')) ===
      0,
  );
  expect(listAsking()).toEqual([page]);
  const incident = await network.fastForwardUntil('its earlier start', async () => {
    const one = await api.incidentOf('api', 'resolved');
    return one.unsigned === 'start' && one;
  });
  const amendments = await sql.rows<{ envelope: { payload: string } }>(
    "select envelope from record where incident = $1 and step = 'amend'",
    [incident.id],
  );
  expect(amendments.map(({ envelope }) => atob(envelope.payload))).toEqual([
    expect.stringContaining(`the outage began at ${incident.beganAt}`),
  ]);
  for (const id of ['chat', 'client']) {
    const recorded = listPosts(id, /is down/).filter((text) => !text.includes('acknowledged'));
    expect(
      await sql.rows(
        "select payload ->> 'summary' from outbox where channel = $1 and payload ->> 'type' in ('incident.opened', 'incident.updated') and not payload ? 'isSummary'",
        [id],
      ),
      id,
    ).toEqual([]);
    expect(recorded.length, id).toBeGreaterThan(0);
    expect(listPosts(id, /up again after|No longer reported/), id).toEqual([
      expect.stringContaining('up again'),
    ]);
  }
});

test('a recovery without the database says that the records end later, and the API names that time', async () => {
  network.voteAll('wiki', 'down');
  await api.create('wiki', { alerts: [{ notify: 'chat' }] });
  await api.incidentOf('wiki', 'open');
  await copied();
  proxy.cut();
  onTestFinished(() => proxy.restore());
  await network.fastForwardUnstored(20_000);
  network.voteAll('wiki', 'up');
  const recovery = await until('the recovery', () =>
    receiver.of('/hook/chat').find(({ body }) => /wiki.* is up again/.test(String(body['text']))),
  );
  expect(JSON.stringify(recovery.body)).toContain('the time until then is not measured');
  const recoveredAtMs = Date.now();
  await network.fastForwardUnstored(30_000);
  proxy.restore();
  const { beganAt, outageMs, unobservedMs } = await api.incidentOf('wiki', 'resolved');
  expect(outageMs).toBeLessThanOrEqual(recoveredAtMs - Date.parse(beganAt));
  expect(unobservedMs).toBeGreaterThanOrEqual(30_000);
});

test('a text that is retried from memory after the recovery wakes nobody', async () => {
  const path = `/2010-04-01/Accounts/AC${'0'.repeat(32)}/Messages.json`;
  const listTexts = (monitor: string) => inboxes.texts(1).filter((text) => text.includes(monitor));
  await put('sms', inboxes.phone('sms', 1));
  for (const id of ['blip', 'later']) {
    network.voteAll(id, 'up');
    await api.create(id, { alerts: [{ notify: 'sms' }, { notify: 'chat' }] });
    await api.verdict(id, 'up');
  }
  await copied();
  proxy.cut();
  onTestFinished(() => proxy.restore());
  inboxes.receiver.always(path, status(429, { 'retry-after': '20' }));
  network.voteAll('blip', 'down');
  await until('a refusal', () => listTexts('blip').length);
  network.voteAll('blip', 'up');
  await until('the recovery in the chat', () => listPosts('chat', /No longer.*blip/).length);
  const { length } = listTexts('blip');
  inboxes.receiver.always(path, status(200));
  await network.fastForwardUnstored(30_000);
  network.voteAll('later', 'down');
  await until('a later text', () => listTexts('later').length);
  expect(listTexts('blip')).toHaveLength(length);
});

test('a retried text is still sent from memory if only the first of its group has recovered', async () => {
  const path = `/2010-04-01/Accounts/AC${'0'.repeat(32)}/Messages.json`;
  const racks = ['rack-1', 'rack-2', 'rack-3'];
  await put('group-sms', inboxes.phone('group-sms', 2));
  await put('log', inboxes.webhook('log'));
  for (const id of racks) {
    network.voteAll(id, 'up');
    await api.create(id, { alerts: [{ notify: 'group-sms' }, { notify: 'log' }] });
    await api.verdict(id, 'up');
  }
  const logged = (type: string, id: string) =>
    until(`${type} of ${id}`, () =>
      inboxes.receiver
        .of('/log')
        .some(({ body }) => body['type'] === type && String(body['subjects']).includes(id)),
    );
  await copied();
  proxy.cut();
  onTestFinished(() => proxy.restore());
  inboxes.receiver.always(path, status(429, { 'retry-after': '120' }));
  network.behave('rack-1', failAt('192.0.2.8'));
  // The notice about the database may come first.
  const page = await until('a refusal', () =>
    inboxes.texts(2).find((text) => text.includes('rack-1')),
  );
  for (const id of racks) network.behave(id, failAt('192.0.2.8'));
  for (const id of racks) await logged('monitoring.failing', id);
  network.voteAll('rack-1', 'up');
  await logged('monitoring.recovered', 'rack-1');
  const { length } = inboxes.texts(2);
  inboxes.receiver.always(path, status(200));
  await network.fastForwardUnstored(130_000);
  await until('the retry', () => inboxes.texts(2).slice(length).includes(page));
  for (const id of racks) network.voteAll(id, 'up');
});

test.for([
  ['for its next batch', '90s', status(200)],
  ['for a retry', '0s', status(429, { 'retry-after': '90' })],
] as const)(
  'a recovery that waits %s is sent without the database, and once',
  async ([, groupInterval, answer]) => {
    const id = `store-${groupInterval}`;
    await put(id, inboxes.webhook(id));
    await callOk(api, 'PUT', '/v1/routing', { notify: [id], groupInterval });
    const listRecoveries = () => inboxes.types(id).filter((type) => type === 'incident.resolved');
    await network.watch(id);
    await network.trigger(id, 'down');
    await until('the page', () => inboxes.types(id).includes('incident.opened'));
    inboxes.receiver.always(`/${id}`, answer);
    await network.trigger(id, 'up');
    if (groupInterval === '0s')
      await until('a refusal', () =>
        sql.count('outbox', "channel = $1 and last_error ~ '429'", [id]),
      );
    await copied();
    const { length } = listRecoveries();
    inboxes.receiver.always(`/${id}`, status(200));
    proxy.cut();
    onTestFinished(() => proxy.restore());
    await network.fastForwardUnstored(100_000);
    await until('the recovery', () => listRecoveries().length > length);
    proxy.restore();
    const isRecovery = "channel = $1 and payload ->> 'type' = 'incident.resolved'";
    await until('its record', () =>
      sql.count('outbox', `${isRecovery} and delivered_at is not null`, [id]),
    );
    await network.stored();
    expect([await sql.count('outbox', isRecovery, [id]), listRecoveries().length]).toEqual([
      1,
      length + 1,
    ]);
  },
);
