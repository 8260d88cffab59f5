/** The lines of `GET /v1/alerts`: what they stand for, who knows, and what happens next. */
import type { AlertDetail, AlertResource, SilenceResource } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { prepareAlerts } from '../../support/alert-kinds.ts';
import type { List } from '../../support/api-client.ts';
import { failAt } from '../../support/fail-at.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver, status } from '../../support/receiver.ts';
import { addSource, callOk, firing, resolved } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());
beforeEach(() => network.showLogsOnFailure());

for (const id of ['first', 'second', 'broken'])
  await callOk(api, 'PUT', `/v1/channels/${id}`, {
    id,
    type: 'webhook',
    url: `${receiver.url}/${id}`,
  });
const escalate = [{ after: '1h', notify: ['second'] }];
await callOk(api, 'PUT', '/v1/routing', { notify: ['first'], escalate, groupInterval: '0s' });
await callOk(api, 'PUT', '/v1/teams/web', { selector: { labels: { team: 'web' } } });

const list = async (query: string, by = api) =>
  (await by.get<List<AlertResource>>(`/v1/alerts?${query}`)).data;
async function expectLine(monitor: string, line: object, by = api): Promise<AlertResource> {
  await expect.poll(() => list(`monitor=${monitor}`, by)).toMatchObject([line]);
  return (await list(`monitor=${monitor}`, by))[0]!;
}

test('a group is one line with one answer, until a member is answered alone', async () => {
  const ids = ['rack-1', 'rack-2', 'rack-3'];
  for (const id of ids) await network.watch(id);
  for (const id of ids) await network.trigger(id, failAt('192.0.2.7'));
  const { id } = await expectLine('rack-3', {
    title: 'rack-1 is down, and 2 monitors with it',
    needsAnswer: true,
    whoKnows: { text: 'Notified first' },
    next: { text: 'Notifies second' },
    members: { first: [{ monitor: 'rack-3' }, { monitor: 'rack-2' }] },
  });
  const { acknowledged } = await callOk<AlertDetail>(api, 'POST', `/v1/alerts/${id}/ack`, {
    for: '2h',
  });
  await expectLine('rack-3', { id, needsAnswer: false, next: { at: acknowledged!.until } });
  await network.stored();
  await callOk(api, 'DELETE', `/v1/alerts/${id}/ack?group=false`);
  await expectLine('rack-1', { title: 'rack-1 is down', state: 'firing' });
  await expectLine('rack-3', {
    whoKnows: { text: 'Acknowledged by admin' },
    members: { count: 1 },
  });
});

test('a monitor that notifies nobody does not head its group', async () => {
  await network.watch('staging', { alerts: [] });
  await network.watch('store');
  for (const id of ['staging', 'store']) await network.trigger(id, failAt('192.0.2.8'));
  await expectLine('staging', { title: 'store is down, and 1 monitor with it' });
});

test('a dependant is in the line of its dependency, which another team is not told of', async () => {
  await network.watch('db');
  await network.watch('orders', { dependsOn: ['db'], labels: { team: 'web' } });
  for (const id of ['db', 'orders']) await network.trigger(id, 'down');
  await expectLine('orders', { monitor: 'db', covers: { first: [{ name: 'orders' }] } });
  const ada = await joined(api, 'ada@example.com', { role: 'responder', team: 'web' });
  const line = await expectLine(
    'orders',
    { monitor: 'orders', needsAnswer: false, held: { by: null } },
    ada,
  );
  expect(JSON.stringify(await ada.get(`/v1/alerts/${line.id}`))).not.toMatch(/\bdb\b|second/);
});

test('a silence that begins after the page puts off the next step', async () => {
  await network.watch('index');
  await network.trigger('index', 'down');
  const end = new Date(Date.now() + 7_200_000).toISOString();
  const silence = { match: { monitors: ['index'] }, until: end, reason: 'new index' };
  const { id } = await callOk<SilenceResource>(api, 'POST', '/v1/silences', silence);
  await expectLine('index', {
    needsAnswer: false,
    held: { kind: 'silence', by: id },
    whoKnows: { text: 'Silenced by admin: “new index”' },
    next: { text: 'Notifies second', at: end },
  });
});

test('an alert that is held from its start names only its first step as next', async () => {
  await network.watch('cache');
  const end = new Date(Date.now() + 7_200_000).toISOString();
  const silence = { match: { monitors: ['cache'] }, until: end, reason: 'cold' };
  await callOk(api, 'POST', '/v1/silences', silence);
  await network.trigger('cache', 'down');
  await expectLine('cache', { next: { text: 'Notifies first', at: end } });
});

test('a lost spare can wait', async () => {
  for (const id of ['web-1', 'web-2']) await network.watch(id);
  await callOk(api, 'PUT', '/v1/monitors/site', {
    name: 'Website',
    type: 'composite',
    members: ['web-1', 'web-2'],
  });
  await api.verdict('site', 'up');
  await network.trigger('web-2', 'down');
  await expectLine('web-2', {
    title: 'web-2 is down, and Website still works',
    severity: 'warning',
    needsAnswer: false,
  });
});

test.each([
  ['staging', { silent: 'intended' }, [], false, 'Meant to wake nobody'],
  ['forgotten', {}, [], true, 'Nobody is notified'],
  ['mislabelled', { silent: 'intended' }, [{ notify: 'first' }], true, 'Notified first'],
])(
  'only an intended silence needs no answer: %s',
  async (id, labels, alerts, needsAnswer, text) => {
    await network.watch(id, { labels, alerts });
    await network.trigger(id, 'down');
    await expectLine(id, { needsAnswer, whoKnows: { text }, isUnheard: id === 'forgotten' });
    await network.trigger(id, 'up');
    await expect.poll(() => list(`monitor=${id}`)).toEqual([]);
  },
);

test('a message that has not arrived notifies nobody', async () => {
  receiver.always('/hook/broken', status(500));
  await network.watch('lonely', { alerts: [{ notify: 'broken' }] });
  await network.trigger('lonely', 'down');
  await expectLine('lonely', { isUnheard: true, whoKnows: { text: 'Could not notify broken' } });
});

test('an alert that fires again under its key is another, which the old id does not answer', async () => {
  const { anomaly } = await prepareAlerts(network, 'web');
  await anomaly(true);
  const { id } = await expectLine('search', { state: 'firing' });
  await callOk(api, 'POST', `/v1/alerts/${id}/ack`, { note: 'the first' });
  await anomaly(false);
  await network.stored();
  await anomaly(true);
  await network.stored();
  const old = { id, state: 'resolved', acknowledged: { note: 'the first' } };
  expect(await callOk(api, 'POST', `/v1/alerts/${id}/ack`, { for: '1h' })).toMatchObject(old);
  expect(await list('monitor=search&state=resolved')).toMatchObject([old]);
  expect((await expectLine('search', { state: 'firing' })).id).not.toBe(id);
});

test('pages have each line once, and a storm buries no outage', async () => {
  await network.watch('older');
  await network.trigger('older', 'down');
  const source = await addSource(api, 'storm');
  const sent = Array.from({ length: 8 }, (_, i) =>
    firing(`Alert${i}`, { severity: i % 2 ? 'warning' : 'critical' }),
  );
  const walk = async (query: string, cursor = ''): Promise<AlertResource[]> => {
    const { data, nextCursor } = await api.get<List<AlertResource>>(
      `/v1/alerts?limit=3&${query}${cursor}`,
    );
    return nextCursor === null ? data : [...data, ...(await walk(query, `&cursor=${nextCursor}`))];
  };
  await source.send(...sent);
  await network.stored();
  const lines = await walk('state=open');
  expect(lines.map(({ id }) => id)).toEqual((await list('limit=100')).map(({ id }) => id));
  expect(lines[0]).toMatchObject({ monitor: 'older' });
  expect((await walk('source=storm')).map(({ needsAnswer }) => Number(needsAnswer)).join('')).toBe(
    '11110000',
  );
  await source.send(...sent.map(resolved));
  await until('the recoveries', async () => (await list('source=storm')).length === 0);
  expect(await walk('state=resolved&source=storm&severity=critical')).toHaveLength(4);
});
