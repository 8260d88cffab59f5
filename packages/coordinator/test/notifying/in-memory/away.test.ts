/** A running coordinator pages and takes acknowledgements while its database is away or read-only. */
import type { FiringAlert } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { buildStory, type Message } from '../../../src/messages/story.ts';
import { failAt } from '../../support/fail-at.ts';
import { Browser, joined } from '../../support/people.ts';
import { startCuttableNetwork } from '../../support/cuttable-network.ts';
import { status } from '../../support/receiver.ts';
import { startTwilio } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';
import { PUBLIC_URL } from '../../support/test-browser.ts';
import { startInboxes } from '../../support/inboxes.ts';

const { network, proxy, receiver, copied } = await startCuttableNetwork();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(async () => {
  proxy.restore();
  await until('the pause', () => api.pauseAll().then(() => true));
});

const { pager, pages } = await startInboxes();
const toLocal = (url: unknown) => String(url).replace(PUBLIC_URL, api.url);
const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
for (const id of ['first', 'second']) await callOk(api, 'PUT', `/v1/channels/${id}`, hook(id));
const ada = await joined(api, 'ada@example.com', { role: 'admin' });
await callOk(ada, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel: hook('ada') });

const listAbout = (channel: string, monitor: string, type: string) =>
  receiver
    .of(`/hook/${channel}`)
    .filter(({ body }) => body['type'] === type && JSON.stringify(body).includes(`"${monitor}"`));
const heard = (channel: string, monitor: string, type: string, place = 0) =>
  until(`${type} of ${monitor} in ${channel}`, () => listAbout(channel, monitor, type)[place]);

async function watch(id: string, ...alerts: object[]): Promise<void> {
  network.voteAll(id, 'up');
  await api.create(id, { alerts, ...(id === 'during' && { group: 'Staging' }) });
  await api.verdict(id, 'up');
}

const isAcknowledged = (monitor: string) =>
  sql.count(
    'incident_note n join incident i on i.id = n.incident',
    `i.monitor = $1 and n.kind = 'ack'`,
    [monitor],
  );

test('a member that has only warned pages while its composite cannot', async () => {
  network.voteAll('main', 'up');
  await api.create('main', { interval: '1h', timeout: '30s' });
  network.voteAll('spare', 'up');
  await api.create('spare');
  const pair = { name: 'pair', type: 'composite', members: ['main', 'spare'] };
  await callOk(api, 'PUT', '/v1/monitors/pair', pair);
  await api.verdict('pair', 'up');
  network.voteAll('spare', 'down');
  expect((await heard('first', 'spare', 'incident.opened')).body).toHaveProperty('composite');
  await copied();
  proxy.cut();
  const { body } = await heard('first', 'spare', 'incident.escalated');
  expect(body).not.toHaveProperty('composite');
});

test('an outage that only memory has seen is signed without waiting for a long interval', async () => {
  for (const id of ['hourly', 'leaning']) network.voteAll(id, 'up');
  await api.create('hourly', { interval: '1h', timeout: '30s' });
  await api.create('leaning', { dependsOn: ['hourly'] });
  for (const id of ['hourly', 'leaning']) await api.verdict(id, 'up');
  await copied();
  proxy.cut();
  // Its dependent has it checked out of turn.
  for (const id of ['hourly', 'leaning']) network.voteAll(id, 'down');
  await until('the page from memory', () =>
    receiver.of('/hook/first').some(({ body }) => /hourly is down/.test(String(body['summary']))),
  );
  proxy.restore();
  await api.incidentOf('hourly', 'open');
  for (const id of ['leaning', 'hourly']) await callOk(api, 'DELETE', `/v1/monitors/${id}`);
});

test('one fault is one call, whose key also answers for a monitor that joins later', async () => {
  const twilio = await startTwilio(toLocal);
  await callOk(api, 'PUT', '/v1/channels/desk', {
    ...twilio.channel,
    id: 'desk',
    to: ['+4930987654'],
    by: 'call',
  });
  const all = ['rack-1', 'rack-2', 'rack-3'];
  await Promise.all(all.map((id) => watch(id, { notify: 'desk' }, { notify: 'first' })));
  const listCalls = () =>
    twilio.sent.filter(({ form }) => /rack-\d is down/.test(form['Twiml'] ?? ''));
  const fail = (id: string) => {
    network.behave(id, failAt('192.0.2.7'));
    return until(`the outage of ${id}`, () =>
      receiver
        .of('/hook/first')
        .some(({ body }) => String(body['summary']).includes(`${id} is down`)),
    );
  };
  await copied();
  proxy.cut();
  await Promise.all([fail('rack-1'), fail('rack-2')]);
  expect(await twilio.press(await until('the call', () => listCalls()[0]), '4')).toContain(
    'Acknowledged',
  );
  await fail('rack-3');
  proxy.restore();
  for (const id of all) await until(`the acknowledgement of ${id}`, () => isAcknowledged(id));
  await network.stored();
  expect((await api.incidentOf('rack-3', 'open')).group).toMatchObject({ size: 3 });
  expect(listCalls()).toHaveLength(1);
  for (const id of all) network.voteAll(id, 'up');
  for (const id of all) await heard('first', id, 'monitoring.recovered');
  const isSecondRecovery = `channel = 'desk' and payload @> '{"type": "monitoring.recovered", "topic": "outage.unrecorded"}'`;
  expect(await sql.count('outbox', isSecondRecovery)).toBe(0);
  for (const id of all) await callOk(api, 'DELETE', `/v1/monitors/${id}`);
  await callOk(api, 'DELETE', '/v1/channels/desk');
});

test('links, keys, replies and the API acknowledge, and the incidents keep that', async () => {
  const twilio = await startTwilio(toLocal);
  await callOk(api, 'PUT', '/v1/channels/phone', {
    ...twilio.channel,
    id: 'phone',
    to: ['+4930987654'],
    by: 'call',
  });
  await callOk(api, 'PUT', '/v1/channels/sms', {
    ...twilio.channel,
    id: 'sms',
    to: ['+4930987654'],
  });
  await callOk(api, 'PUT', '/v1/teams/web', { selector: { monitors: ['listed', 'hooked'] } });
  const ben = await joined(api, 'ben@example.com', { role: 'responder', team: 'web' });
  const texted = ['sms-before', 'sms-during', 'sms-later'];
  const all = ['before', 'scripted', 'during', 'later', 'called', 'listed', 'hooked', ...texted];
  const channels: Record<string, string> = {
    called: 'phone',
    hooked: 'first',
    listed: 'second',
    sms: 'sms',
  };
  const findCode = (id: string) =>
    until(`the SMS about ${id}`, () => {
      const sms = twilio.sent.find(({ form }) => form['Body']?.includes(id));
      return /(\d+) to ack/.exec(sms?.form['Body'] ?? '')?.[1];
    });
  const listFiring = async (caller: typeof ben) =>
    (await caller.get<{ data: FiringAlert[] }>('/v1/firing-alerts')).data;
  await Promise.all(
    all.map((id) => watch(id, { notify: channels[id.split('-')[0]!] ?? 'person:ada@example.com' })),
  );
  for (const id of ['before', 'scripted', 'sms-before']) network.voteAll(id, 'down');
  const opened = await heard('ada', 'before', 'incident.opened');
  const scripted = await heard('ada', 'scripted', 'incident.opened');
  await until('the question', () => sql.count('outbox_question'));
  await Promise.all([ada, ben].map(listFiring));
  await copied();
  // The token is known from this request.
  await api.call('GET', '/metrics');
  proxy.cut();
  // In two waves, so that no two share a message.
  const fail = (id: string) => network.voteAll(id, 'down');
  for (const id of ['during', 'called', 'hooked', 'sms-during']) fail(id);
  const press = async ({ body }: typeof opened) =>
    (
      await fetch(toLocal(body['acknowledgeUrl']), {
        method: 'POST',
        headers: { cookie: ada.cookie },
      })
    ).text();

  expect(await press(opened)).toContain('<h1>Acknowledged');
  await heard('ada', 'before', 'incident.acknowledged');
  await callOk(api, 'POST', `/v1/incidents/${String(scripted.body['incident'])}/ack`, {
    note: 'mine',
  });
  const during = await heard('ada', 'during', 'monitoring.failing');
  expect(during.body['summary']).toMatch(
    /during \(Staging\) is down \(HTTP 5xx.*Not yet recorded, because the database/,
  );
  expect(buildStory(during.body as unknown as Message).facts).toEqual([
    { label: 'Target', value: expect.stringMatching(/^http/) },
    { label: 'Group', value: 'Staging' },
  ]);
  expect(await press(during)).toContain('<h1>Acknowledged');
  expect((await heard('ada', 'during', 'monitoring.acknowledged')).body).toMatchObject({
    topic: 'outage.unrecorded',
    subjects: ['during'],
    summary: expect.stringMatching(/ acknowledged the outage of .*during \(Staging\)$/) as string,
  });
  const call = await until('the call', () =>
    twilio.sent.find(({ form }) => form['Twiml']?.includes('called is down')),
  );
  expect(await twilio.press(call, '4', 'another-token')).toMatch(/^403 /);
  expect(await twilio.press(call, '4')).toMatch(/^200 .*>Acknowledged\.</);
  for (const id of ['sms-before', 'sms-during']) {
    twilio.reply('+4930987654', await findCode(id));
    await until(
      `the reply to ${id}`,
      async () => (await listFiring(ada)).find(({ monitor }) => monitor === id)?.acknowledgedBy,
    );
  }
  const { body: hooked } = await heard('first', 'hooked', 'monitoring.failing');
  for (const id of ['later', 'listed', 'sms-later']) fail(id);
  const later = await heard('ada', 'later', 'monitoring.failing');
  const laterCode = await findCode('sms-later');
  await heard('second', 'listed', 'monitoring.failing');
  const [listed, outage, ...others] = await listFiring(ben);
  expect([listed?.monitor, others]).toEqual(['listed', []]);
  expect(hooked).toMatchObject({
    outages: [{ id: outage!.id, monitor: 'hooked' }],
    links: { acknowledge: expect.stringContaining('/ack/') as string },
  });
  await callOk(ben, 'POST', `/v1/incidents/${listed!.id}/ack`, {});
  expect((await ben.post(`/v1/incidents/${String(opened.body['incident'])}/ack`, {})).status).toBe(
    404,
  );

  proxy.restore();
  await api.incidentOf('later', 'open');
  await network.stored();
  expect(await press(later)).toContain('<h1>Acknowledged');
  for (const id of ['hooked', 'sms-later']) await api.incidentOf(id, 'open');
  await network.stored();
  await callOk(ben, 'POST', `/v1/incidents/${outage!.id}/ack`, {});
  twilio.reply('+4930987654', laterCode);
  for (const id of all) await until(`the acknowledgement of ${id}`, () => isAcknowledged(id));
  network.voteAll('during', 'up');
  await heard('ada', 'during', 'incident.resolved');
  await heard('ada', 'during', 'monitoring.recovered');
  expect(listAbout('ada', 'during', 'incident.opened')).toEqual([]);
});

test('a shared channel’s link acknowledges only for somebody who is signed in', async () => {
  await callOk(api, 'PUT', '/v1/channels/chat', { ...hook('chat'), type: 'slack' });
  await watch('shared', { notify: 'chat' });
  // The session is known from this request.
  await ada.status('/metrics');
  await copied();
  proxy.cut();
  network.voteAll('shared', 'down');
  const path = await until(
    'the link',
    () => /\/ack\/[\w-]{43}/.exec(JSON.stringify(receiver.of('/hook/chat')))?.[0],
  );
  expect((await new Browser(api).post(`${path}/session`)).status).toBe(401);
  expect((await ada.post(`${path}/session`)).status).toBe(204);
  proxy.restore();
  await until('the acknowledgement', () => isAcknowledged('shared'));
});

test('a page that waited in the outbox is sent from memory, and so is its recovery', async () => {
  await watch('stuck', { notify: 'first' });
  receiver.always('/hook/first', status(429, { 'retry-after': '600' }));
  network.voteAll('stuck', 'down');
  const { id } = await heard('first', 'stuck', 'incident.opened');
  await copied();
  receiver.react('/hook/first');
  proxy.cut();
  expect((await heard('first', 'stuck', 'incident.opened', 1)).id).toBe(id);
  network.voteAll('stuck', 'up');
  await heard('first', 'stuck', 'incident.resolved');
  proxy.restore();
  await until('its delivery to be stored', () =>
    sql.count('outbox', 'id = $1 and delivered_at is not null', [id]),
  );
});

test('while the database only answers reads, changes of channels and monitors apply', async () => {
  await watch('cart', { notify: 'second' });
  await copied();
  await sql.rows(`
    create function refuse() returns trigger language plpgsql as 'begin raise disk_full; end';
    create trigger refuse before insert on batch execute function refuse()`);
  receiver.always('/hook/second', status(429, { 'retry-after': '1' }));
  network.voteAll('cart', 'down');
  const attempts = [
    await heard('second', 'cart', 'monitoring.failing'),
    await heard('second', 'cart', 'monitoring.failing', 1),
  ];
  expect(attempts[1]!.atMs - attempts[0]!.atMs).toBeGreaterThan(950);
  await callOk(api, 'PUT', '/v1/channels/second', { ...hook('moved'), id: 'second' });
  await heard('moved', 'cart', 'monitoring.failing');

  network.voteAll('new', 'down');
  await api.create('new', { alerts: [{ notify: 'second' }] });
  await heard('moved', 'new', 'monitoring.failing');
  await api.create('new', { alerts: [{ notify: 'second' }], url: 'https://moved.example/' });
  await until('the new check', () =>
    JSON.stringify(network.agent('eu-1').lastJob('new')).includes('moved.example'),
  );
  await api.create('cart', { alerts: [{ notify: 'second' }], enabled: false });
  await heard('moved', 'cart', 'monitoring.recovered');
  expect(listAbout('moved', 'new', 'monitoring.recovered')).toEqual([]);
  await sql.rows('drop trigger refuse on batch');
});

test('a regional outage pages, escalates, is acknowledged and recovers, and is stored without another page', async () => {
  const all = ['lasts', 'passes', 'grows'];
  const alerts = [{ notify: 'first' }, { notify: 'boss', after: '10s' }];
  await callOk(api, 'PUT', '/v1/channels/boss', hook('boss'));
  for (const id of all) {
    network.voteAll(id, 'up');
    await api.create(id, { alerts, quorum: 3 });
  }
  for (const id of all) await api.verdict(id, 'up');
  network.vote('grows', { ap: 'down', eu: 'up', us: 'up' });
  await heard('first', 'grows', 'warning.opened');
  await copied();
  proxy.cut();
  for (const id of all) network.vote(id, { ap: 'down', eu: 'down', us: 'up' });
  const listPages = (id: string) =>
    receiver
      .of('/hook/first')
      .filter(({ body }) => String(body['summary']).startsWith(`${id} is down from`));
  const { body } = await heard('first', 'lasts', 'warning.opened');
  await network.fastForwardUnstored(60_000);
  for (const id of all) await until(`the page of ${id}`, () => listPages(id).length);
  await heard('boss', 'lasts', 'warning.escalated');
  await callOk(api, 'POST', `/v1/warnings/${String(body['warning'])}/ack`, { note: 'mine' });
  await heard('first', 'lasts', 'warning.acknowledged');
  network.voteAll('passes', 'up');
  await heard('first', 'passes', 'warning.resolved');

  proxy.restore();
  await until('the handover', () =>
    sql.count('carried_alert', 'key = $1 and carried is null', [body['key']]),
  );
  await api.verdict('lasts', 'partial');
  await network.stored();
  expect(
    await sql.rows(
      `select subject, severity, resolved_at is null as open, acknowledged ->> 'note' as note
         from warning where kind = 'region' and subject = any($1) order by 1`,
      [all],
    ),
  ).toEqual([
    { subject: 'grows', severity: 'critical', open: true, note: null },
    { subject: 'lasts', severity: 'critical', open: true, note: 'mine' },
    { subject: 'passes', severity: 'critical', open: false, note: null },
  ]);
  for (const id of all) network.voteAll(id, 'up');
  for (const id of all) await heard('first', id, 'warning.resolved');
  expect(all.map((id) => listPages(id).length)).toEqual([1, 1, 1]);
});

test('a regional outage that spreads keeps its key at a pager, and a webhook hears its incident open', async () => {
  await callOk(api, 'PUT', '/v1/channels/pd', pager('pd', 'a'));
  network.voteAll('wide', 'up');
  await api.create('wide', { alerts: [{ notify: 'first' }, { notify: 'pd' }], quorum: 3 });
  await api.verdict('wide', 'up');
  network.vote('wide', { ap: 'down', eu: 'down', us: 'up' });
  const key = String((await heard('first', 'wide', 'warning.opened')).body['key']);
  await network.fastForwardUnstored(60_000);
  await until('its page', () => pages('a')[key]);
  await copied();
  proxy.cut();
  network.voteAll('wide', 'down');
  await until('its update', () => pages('a')[key]?.startsWith('trigger trigger'));
  proxy.restore();
  const { incident } = (await heard('first', 'wide', 'incident.opened')).body;
  network.voteAll('wide', 'up');
  await until('its recovery', () => pages('a')[key]?.endsWith('resolve'));
  expect(pages('a')[key]).toMatch(/^(trigger )+resolve$/);
  expect(Object.keys(pages('a')).filter((one) => one === incident || one.includes('wide'))).toEqual(
    [],
  );
});
