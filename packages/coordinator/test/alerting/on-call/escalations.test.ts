/** Named escalations, everybody, and personal channels that are tested first. */
// @module-tag scenario
import type {
  IncidentDetail,
  MonitorResource,
  OwnOnCall,
  RoutingPreview,
  RoutingResource,
} from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { quick, type ApiClient } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { startSmtp } from '../../support/smtp.ts';
import { until } from '../../support/until.ts';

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

test('everybody is stored with names that an older coordinator pages, and read as written', async () => {
  expect(
    await sql.rows(`select definition #> '{routes,0,escalate,0,notify}' as names from routing`),
  ).toEqual([
    { names: expect.arrayContaining(['person:ada@example.com', 'person:cy@example.com']) },
  ]);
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
