/** Routes with hours on a running coordinator. `test/sim/hours.test.ts` judges them in random nights. */
import {
  DAY_MS,
  MINUTE_MS,
  type RoutingPreview,
  type RoutingResource,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { change, describeGaps, listGaps } from '../../support/gaps.ts';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { webhook, types } = await startInboxes();
await callOk(api, 'PUT', '/v1/channels/chat', webhook('chat'));
const ada = await joined(api, 'ada@example.com', { role: 'admin' });
await callOk(ada, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel: webhook('ada') });
await network.watch('shop');

const ADA = ['person:ada@example.com'];
const hours = [{ days: ['mon', 'tue', 'wed', 'thu', 'fri'], from: '08:00', to: '18:00' }];
const OFFICE = { notify: ADA, timezone: 'Europe/Berlin', routes: [{ hours, notify: ['chat'] }] };

test.each([
  [{ hours, timezone: 'UTC' }, '/hours is not used here'],
  [{ routes: [{ hours }] }, '/routes/0/timezone is required with hours'],
  [{ routes: [{ hours, timezone: 'Berlin' }] }, '/routes/0/timezone'],
])('refuses %j', async (body, why) => {
  expect((await api.call('PUT', '/v1/routing', { body })).text).toContain(why);
});

test('a chat by day and a person by night is no paging problem', async () => {
  expect(await change(api, 'PUT', '/v1/routing', OFFICE)).toBe('');
  expect((await api.get<RoutingResource>('/v1/routing')).spec).toEqual(OFFICE);
  expect(await describeGaps(api)).toEqual([]);
  expect(await ada.get('/v1/on-call/me')).toMatchObject({ pagedFor: 'routed' });
});

test.each([
  ['2030-03-29T06:59:59.000Z', ''],
  ['2030-03-29T07:00:00.000Z', '/routes/0'],
  ['2030-03-29T17:00:00.000Z', ''],
  ['2030-03-30T12:00:00Z', ''],
  // Summer time has begun.
  ['2030-04-01T06:00:00.000Z', '/routes/0'],
  ['2030-04-01T16:00:00.000Z', ''],
])('the preview at %s takes the rule "%s"', async (at, rule) => {
  const { recipients } = await callOk<RoutingPreview>(api, 'POST', '/v1/routing/preview', {
    monitor: 'shop',
    at,
  });
  expect(recipients.map((one) => one.rule)).toEqual([rule]);
});

test('at night, a warning that may not page goes to the chat of the day, and to no other', async () => {
  const pager = {
    id: 'pager',
    type: 'pagerduty',
    routingKey: 'a'.repeat(32),
    apiUrl: 'http://127.0.0.1:9',
  };
  const others = [pager, webhook('other')];
  for (const one of others) await callOk(api, 'PUT', `/v1/channels/${one.id}`, one);
  const { recipients } = await callOk<RoutingPreview>(api, 'POST', '/v1/routing/preview', {
    monitor: 'shop',
    alert: 'warning',
    at: '2030-03-30T02:00:00Z',
    routing: { ...OFFICE, notify: ['pager'] },
  });
  expect(recipients.map((one) => one.rule)).toEqual(['/routes/0']);
  for (const { id } of others) await api.call('DELETE', `/v1/channels/${id}`);
});

const timeIn = (ms: number): string => new Date(Date.now() + ms).toISOString().slice(11, 16);

test('a time for which no rule names anybody is a paging problem ahead', async () => {
  const to = timeIn(DAY_MS / 4);
  const routes = [{ hours: [{ from: timeIn(-DAY_MS / 4), to }], timezone: 'UTC', notify: ADA }];
  await sql.rows('update account set paged_for = null');
  expect(await change(api, 'PUT', '/v1/routing', { routes })).toContain(
    'pages nobody outside the hours of its rules',
  );
  expect((await listGaps(api)).map(({ from }) => from?.slice(11, 16))).toEqual([to]);
});

test('an open outage reaches its new receiver when the hours end, and both hear the end', async () => {
  const routes = [
    { hours: [{ from: timeIn(-DAY_MS / 4), to: timeIn(3 * MINUTE_MS) }], notify: ['chat'] },
  ];
  await change(api, 'PUT', '/v1/routing', {
    notify: ADA,
    timezone: 'UTC',
    groupInterval: '0s',
    routes,
  });
  const listOutages = (id: string) => types(id).filter((type) => type.startsWith('incident.'));
  await network.trigger('shop', 'down');
  await until('the chat', () => listOutages('chat').length);
  expect(listOutages('ada')).toEqual([]);
  await network.fastForwardUntil('the night', () => listOutages('ada').length);
  await network.trigger('shop', 'up');
  for (const id of ['chat', 'ada'])
    await expect.poll(() => listOutages(id)).toEqual(['incident.opened', 'incident.resolved']);
});
