/** Named escalations, everybody, personal channels that are tested first, escalating by hand, and hours. */
// @module-tag scenario
import type {
  IncidentDetail,
  MonitorResource,
  OnCallResource,
  OwnOnCall,
  RoutingPreview,
  RoutingResource,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { quick, type ApiClient, type List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { startSmtp } from '../../support/smtp.ts';
import { addSource, callOk, firing } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const [receiver, smtp] = [await startReceiver(), await startSmtp()];
afterAll(() => Promise.all([receiver.close(), smtp.close()]));

await api.call('PUT', '/v1/channels/mail', { body: smtp.channel });
await api.call('PUT', '/v1/teams/pay', { body: { selector: { labels: { team: 'pay' } } } });
const ada = await joined(api, 'ada@example.com', { role: 'editor' });
const cy = await joined(api, 'cy@example.com', { role: 'editor', team: 'pay' });
await joined(api, 'viewer@example.com', { role: 'viewer' });
const named = (id: string, first: string, escalate: object[] = []) => ({
  name: id.toUpperCase(),
  match: { labels: { escalation: id } },
  notify: [first],
  escalate,
});
const ROUTING = {
  notify: ['mail'],
  escalate: [{ after: '5m', notify: ['person:viewer@example.com'] }],
  routes: [
    named('pay', 'person:cy@example.com', [{ after: '1s', notify: ['people:all'] }]),
    named('office', 'person:ada@example.com'),
  ],
};
await api.call('PUT', '/v1/routing', { body: ROUTING });
await joined(api, 'late@example.com', { role: 'responder' });
await api.create('cart', { labels: { team: 'pay' }, alerts: [{ notify: 'mail' }] });
await api.create('wiki');

const ask = (by: ApiClient, body: object) =>
  by.call<RoutingPreview>('POST', '/v1/routing/preview', { body });
const draft = (labels: object, alerts?: object[]) => ({
  unsaved: { id: 'new', name: 'New', group: null, labels, alerts },
});
const who = async (by: ApiClient, labels: object) =>
  (await ask(by, draft(labels))).body.recipients.map(({ person, channel }) => person ?? channel);

test('the preview follows the chosen escalation, and names who cannot get the alert', async () => {
  expect(await who(api, { escalation: 'office' })).toEqual(['ada']);
  expect(await who(api, { escalation: 'deleted' })).toEqual(['mail', 'viewer']);
  expect((await ask(api, draft({ escalation: 'pay' }))).body.problems).toEqual([
    'cy gets only the alerts of their teams.',
  ]);
  expect((await ask(api, {})).status).toBe(422);
});

test('everybody includes who joined later, and no viewer', async () => {
  const labels = { team: 'pay', escalation: 'pay' };
  expect(await who(api, labels)).toEqual(['cy', 'ada', 'late']);
  network.voteAll('till', 'down');
  await api.create('till', { labels });
  const { id } = await api.incidentOf('till', 'open');
  await until('three deliveries', async () => {
    const { alerts } = await api.get<IncidentDetail>(`/v1/incidents/${id}`);
    return alerts.filter(({ delivery }) => delivery?.state === 'delivered')[2];
  });
  await api.call('DELETE', '/v1/monitors/till');
});

test('everybody is stored twice, as the previous release needs it, and read as written', async () => {
  expect(
    await sql.rows(`select definition #> '{routes,0,escalate,0,notify}' as names from routing`),
  ).toEqual([{ names: ['people:all', 'people:all'] }]);
  expect((await api.get<RoutingResource>('/v1/routing')).spec).toEqual(ROUTING);
});

test('a team previews and chooses only what is its own', async () => {
  expect(await cy.get('/v1/escalations')).toMatchObject({ data: [{ id: 'pay', name: 'PAY' }] });
  expect(await who(cy, { team: 'pay', escalation: 'pay' })).toEqual([
    'cy',
    'another-channel',
    'another-channel',
  ]);
  const labels = { team: 'pay', escalation: 'office' };
  const refused = [
    await ask(cy, draft({})),
    await ask(cy, draft(labels)),
    await ask(cy, draft({ team: 'pay' }, [{ notify: 'person:ada@example.com' }])),
    await ask(cy, { monitor: 'cart', routing: {} }),
    await cy.post('/v1/monitors', quick('other', { labels })),
    await cy.post('/v1/bulk', { ids: ['cart'], action: 'label', labels }),
  ];
  expect(refused.map(({ status }) => status)).toEqual(refused.map(() => 403));
  expect((await ask(cy, { monitor: 'wiki' })).status).toBe(404);
});

test('many monitors take an escalation in place of their own channels', async () => {
  const change = { ids: ['cart'], action: 'set-channels', channels: null };
  expect((await cy.post('/v1/bulk', { ...change, escalation: 'typo' })).status).toBe(422);
  await cy.post('/v1/bulk', { ...change, escalation: 'pay' });
  const { spec } = await api.get<MonitorResource>('/v1/monitors/cart');
  expect([spec['labels'], spec['alerts']]).toEqual([{ team: 'pay', escalation: 'pay' }, undefined]);
});

test('a personal channel counts once its test has arrived, beside the mail', async () => {
  const path = '/v1/on-call/me/channels?test=true&keepMail=true';
  const input = {
    by: 'channel',
    channel: { id: 'phone', type: 'webhook', url: `${receiver.url}/phone` },
  };
  const responder = await joined(api, 'di@example.com', { role: 'responder' });
  expect((await responder.post(path, input)).text).toContain('With your role');
  expect(await responder.get('/v1/on-call/me')).toMatchObject({
    channels: [{ default: true }],
    ways: ['channel', 'mail'],
  });
  await ada.post(path, input);
  const { channels } = await ada.get<OwnOnCall>('/v1/on-call/me');
  expect(channels.map(({ label }) => label)).toEqual([
    'Mail to ada@example.com',
    'phone (webhook)',
  ]);
  expect(receiver.of('/hook/phone')[0]?.body['summary']).toContain('“phone (webhook)”');
});

const routing = (tree: object) =>
  callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s', ...tree });
const got = (id: string, monitor: string, step: string) =>
  receiver
    .of(`/hook/${id}`)
    .filter(({ body }) => JSON.stringify(body).includes(`"id":"${monitor}"`))
    .filter(({ body }) => String(body['type']).endsWith(`.${step}`));

async function fail(id: string): Promise<string> {
  network.voteAll(id, 'down');
  await api.create(id);
  return `/v1/incidents/${(await api.incidentOf(id, 'open')).id}`;
}

test('an incident and a warning are escalated by hand, which ends their acknowledgement', async () => {
  await callOk(api, 'PUT', '/v1/channels/boss', {
    id: 'boss',
    type: 'webhook',
    url: `${receiver.url}/boss`,
  });
  await routing({
    notify: ['person:ada@example.com'],
    escalate: [{ after: '1h', notify: ['boss'] }],
    repeat: { times: 1, after: '1h' },
  });
  const source = await addSource(api, 'infra');
  await source.send(firing('Lag'));
  const warning = `/v1/warnings/${(await source.listOpen())[0]?.id}`;
  for (const [path, monitor] of [
    [await fail('mill'), 'mill'],
    [warning, 'source:infra'],
  ] as const) {
    const escalate = () => callOk(ada, 'POST', `${path}/escalate`);
    await until('the first step', () => got('phone', monitor, 'opened')[0]);
    await callOk(ada, 'POST', `${path}/ack`, {});
    expect((await cy.post(`${path}/escalate`)).status).toBe(404);
    expect(await escalate()).toEqual({ to: ['boss'] });
    expect(await api.get(path)).toMatchObject({ acknowledged: null, hasNextStep: true });
    await until('the second step', () => got('boss', monitor, 'escalated')[0]);
    expect(await escalate()).toEqual({ to: ['ada'] });
    await until('the repeat', () => got('phone', monitor, 'escalated')[0]);
    await escalate();
    await until('its second step', () => got('boss', monitor, 'escalated')[1]);
    expect(await api.get(path)).not.toHaveProperty('hasNextStep');
    expect((await ada.post(`${path}/escalate`)).body).toMatchObject({
      code: 'alert.not_escalated',
      detail: expect.stringContaining('last step'),
    });
  }
  await callOk(ada, 'POST', `${warning}/resolve`);
  await callOk(api, 'DELETE', '/v1/monitors/mill');
  expect((await ada.post(`${warning}/escalate`)).body.detail).toContain('is resolved');
});

test('of two rotations with hours, only the one whose hours it is gets the alert, and neither has a gap', async () => {
  const at = (hours: number): string => new Date(Date.now() + hours * 3_600_000).toISOString();
  const [early, late] = [at(-2).slice(11, 16), at(2).slice(11, 16)];
  for (const [id, person, from, to] of [
    ['days', 'ada@example.com', early, late],
    ['nights', 'late@example.com', late, early],
  ]) {
    const turns = { timezone: 'UTC', people: [person], start: '2024-01-01T09:00' };
    await callOk(api, 'PUT', `/v1/rotations/${id}`, { id, ...turns, hours: [{ from, to }] });
  }
  await routing({ notify: ['rotation:days', 'rotation:nights'], repeat: { times: 1 } });
  expect((await api.get<List<OnCallResource>>('/v1/on-call')).data).toMatchObject([
    { now: { people: [{ name: 'ada' }] }, warning: null },
    { now: { people: [], offHours: true }, next: { people: [{ name: 'late' }] }, warning: null },
  ]);
  const incident = await fail('kiln');
  await until('the page', () => got('phone', 'kiln', 'opened')[0]);
  // Her mail and her phone.
  expect((await api.get<IncidentDetail>(incident)).alerts).toHaveLength(2);
  const hers = { person: 'ada', afterMs: 0, againAfterMs: [600_000] };
  expect((await ask(api, { monitor: 'kiln' })).body.recipients).toMatchObject([hers, hers]);
  const override = { person: 'ada@example.com', from: at(0), until: at(1) };
  const refused = await ada.post('/v1/rotations/nights/overrides', override);
  expect(refused.text).toContain('outside the hours');
});

test('all channels include later ones, but not those of other teams or of later steps', async () => {
  const put = (path: string, body: object) => callOk(api, 'PUT', `/v1/${path}`, body);
  const hook = (id: string) =>
    put(`channels/${id}`, { id, type: 'webhook', url: `${receiver.url}/${id}` });
  await hook('boss');
  const spec = {
    notify: ['channels:all', 'person:late@example.com'],
    escalate: [{ after: '5m', notify: ['boss'] }],
  };
  await put('routing', spec);
  await hook('added');
  await hook('of-pay');
  await put('teams/pay', { selector: { labels: { team: 'pay' } }, channels: ['of-pay'] });
  const atOnce = async (labels: object) =>
    (await ask(api, draft(labels))).body.recipients
      .filter(({ afterMs }) => afterMs === 0)
      .map(({ person, channel }) => person ?? channel);
  expect(await atOnce({})).toEqual(['added', 'mail', 'late']);
  expect(await atOnce({ team: 'pay' })).toEqual(['added', 'mail', 'of-pay', 'late']);
  expect((await api.get<RoutingResource>('/v1/routing')).spec).toEqual(spec);
  // The previous release skips the name that it does not know.
  expect(await sql.rows(`select definition -> 'notify' as names from routing`)).toEqual([
    { names: [...spec.notify, 'channels:all', 'mail'] },
  ]);
});
