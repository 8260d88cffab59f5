/** One fault over a running coordinator: what phones and webhooks get, and what each team can see and do. */
import type { IncidentGroupResource, IncidentResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, expect, test } from 'vitest';
import { failAt } from '../../support/fail-at.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import { startTwilio } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';
import { PUBLIC_URL } from '../../support/test-browser.ts';

const network = await testNetwork();
const receiver = await startReceiver();
afterAll(async () => {
  await network.close();
  await receiver.close();
});
await network.start();
const { sql } = network;
beforeEach(() => network.showLogsOnFailure());
afterEach(() => network.api.pauseAll());

const post = (id: string, verb: string, body?: object) =>
  callOk(network.api, 'POST', `/v1/incidents/${id}/${verb}`, body);
const readGroup = async (id: string, api = network.api) =>
  (await api.call<IncidentGroupResource>('GET', `/v1/incidents/${id}/group`)).body;
const listAcknowledged = async (id: string) =>
  (await readGroup(id)).members.flatMap(({ acknowledged, monitor }) =>
    acknowledged ? monitor : [],
  );

/** Returns the incident's id, once it is routed. */
async function fail(monitor: string, address: string, settings: object = {}): Promise<string> {
  network.behave(monitor, failAt(address));
  await network.api.create(monitor, { ...settings });
  const { id } = await network.api.incidentOf(monitor, 'open');
  await network.stored();
  return id;
}

for (const id of ['hook', 'later'])
  await callOk(network.api, 'PUT', `/v1/channels/${id}`, {
    id,
    type: 'webhook',
    url: `${receiver.url}/${id}`,
  });

test('a team sees, acknowledges and merges only its own members', async () => {
  const { api } = network;
  const labels = { team: 'pay' };
  await callOk(api, 'PUT', '/v1/teams/pay', { selector: { labels } });
  const eve = await joined(api, 'eve@example.com', { role: 'editor', team: 'pay' });
  const secret = await fail('secret', '192.0.2.1');
  const [till, cards] = await Promise.all([
    fail('till', '192.0.2.1', { labels, dependsOn: ['secret'] }),
    fail('cards', '192.0.2.1', { labels }),
  ]);
  const seen = await readGroup(till, eve);
  expect(seen.members).toMatchObject([{ group: { size: 2 } }, { group: { size: 2 } }]);
  expect(JSON.stringify(seen)).not.toContain('secret');
  expect((await eve.post(`/v1/incidents/${till}/merge`, { incidents: [secret] })).status).toBe(404);
  await callOk(eve, 'POST', `/v1/incidents/${cards}/ack`, { group: true });
  await network.stored();
  expect((await listAcknowledged(till)).toSorted()).toEqual(['cards', 'till']);
});

test('a person merges, escalates, takes back and splits', async () => {
  const { api } = network;
  const alerts = [{ notify: 'hook' }, { notify: 'later', after: '1h' }];
  const [left, right] = await Promise.all([
    fail('left', '192.0.2.2', { alerts }),
    fail('right', '192.0.2.3', { alerts }),
  ]);
  const listRows = async () =>
    (await api.call<{ data: IncidentResource[] }>('GET', '/v1/incidents?state=open&grouped=true'))
      .body.data;
  expect(await listRows()).toHaveLength(2);
  await post(left, 'merge', { incidents: [right] });
  expect(await listRows()).toMatchObject([{ group: { size: 2, open: 2, reason: 'merged' } }]);
  expect((await readGroup(right)).next?.channels).toEqual([{ channel: 'later' }]);
  await post(left, 'escalate?group=true');
  await until(
    'both at the next step',
    () =>
      receiver.of('/hook/later').filter(({ body }) => body['type'] === 'incident.escalated')
        .length === 2,
  );
  await post(left, 'ack', { group: true });
  await callOk(api, 'DELETE', `/v1/incidents/${right}/ack?group=true`);
  expect(await listAcknowledged(left)).toEqual([]);
  await post(left, 'ack', { group: true });
  await network.stored();
  await post(right, 'split');
  expect([await listAcknowledged(left), await listAcknowledged(right)]).toEqual([['left'], []]);
  expect((await listRows()).map(({ group }) => group)).toEqual([undefined, undefined]);
});

test('one SMS, one call and one recovery, also over a restart', async () => {
  const twilio = await startTwilio((url) => url.replace(PUBLIC_URL, network.api.url));
  await callOk(network.api, 'PUT', '/v1/channels/phone', {
    ...twilio.channel,
    id: 'phone',
    to: ['+4930999999'],
  });
  const ada = await joined(network.api, 'ada@example.com', { role: 'editor' });
  const to = '+4930111111';
  for (const by of ['sms', 'call'])
    await callOk(ada, 'POST', '/v1/on-call/me/channels', { by, to, after: '0s' });
  const listSent = (field: string) =>
    twilio.sent.filter(({ form }) => form['To'] === to && form[field]?.includes('shop-'));
  const alerts = [{ notify: 'person:ada@example.com' }, { notify: 'hook' }];
  const first = await fail('shop-1', '192.0.2.7', { alerts });
  const [second, unrelated] = await Promise.all([
    fail('shop-2', '192.0.2.7', { alerts }),
    fail('blog', '192.0.2.8', { alerts }),
  ]);
  expect(await twilio.press(await until('the call', () => listSent('Twiml')[0]), '4')).toContain(
    'Acknowledged 2',
  );
  const delivered = () =>
    until(
      'all deliveries',
      async () => !(await sql.count('outbox', 'delivered_at is null and given_up_at is null')),
    );
  await network.stored();
  await delivered();
  const listPaged = async (id: string) =>
    (await network.api.incident(id)).timeline
      .flatMap((one) =>
        one.type === 'notified' && one.message === 'incident.opened' ? one.channel : [],
      )
      .toSorted();
  expect(await listPaged(first)).toHaveLength(3);
  expect(await listPaged(second)).toEqual(['hook']);

  await network.restart();
  const last = await fail('shop-3', '192.0.2.7', { alerts });
  await expect.poll(() => listAcknowledged(first)).toEqual(['shop-1', 'shop-2', 'shop-3']);
  expect(await listAcknowledged(unrelated)).toEqual([]);
  expect(
    (await readGroup(first)).timeline.filter(({ type }) => type === 'acknowledged'),
  ).toHaveLength(1);

  // On a starved machine, one would recover so late that it outlasts the others.
  const release = await sql.hold('select from alert_turn for update');
  for (const n of [1, 2, 3]) network.voteAll(`shop-${n}`, 'up');
  for (const n of [1, 2, 3]) await network.api.incidentOf(`shop-${n}`, 'resolved');
  await release();
  await network.stored();
  await delivered();
  expect(listSent('Twiml')).toHaveLength(1);
  expect(listSent('Body').map(({ form }) => form['Body'])).toEqual([
    expect.stringMatching(/^shop-1 is down: HTTP 502/),
    expect.stringMatching(/^shop-1 is up again after .*, and 2 monitors with it/),
  ]);
  const group = { id: first, reason: 'address', place: '192.0.2.7' };
  expect(
    receiver.of('/hook/hook').flatMap(({ body }) => (body['incident'] === last ? body : [])),
  ).toMatchObject(
    ['opened', 'acknowledged', 'resolved'].map((step) => ({ type: `incident.${step}`, group })),
  );
});
