/** A phone that is added rings or says that it will not, and what people then read of an outage. */
import type { OwnOnCall, PlanResult } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { buildStory, type Message } from '../../../src/messages/story.ts';
import { readNoticeChannels } from '../../../src/recipients/on-call/notice-channels.ts';
import { channelIdOf } from '../../../src/platform/store/channels.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { dailyTurns, describeGaps } from '../../support/gaps.ts';
import type { ApiClient } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
beforeEach(() => network.showLogsOnFailure());
afterAll(() => receiver.close());

async function ok(by: ApiClient, method: string, path: string, body?: unknown): Promise<void> {
  const answer = await by.call(method, path, { body });
  expect([path, answer.status < 300 ? '' : answer.text]).toEqual([path, '']);
}

const hook = (id: string) => ({ id, type: 'webhook', url: `${receiver.url}/${id}` });
const readPaging = async (by: ApiClient) => (await by.get<OwnOnCall>('/v1/on-call/me')).pagedFor;

async function fail(id: string, more: object = {}) {
  network.voteAll(id, 'down');
  await api.create(id, more);
  const incident = await api.incidentOf(id, 'open');
  return until('its messages', async () => {
    const rows = await sql.rows<{ channel: string; payload: Message }>(
      'select channel, payload from outbox where incident = $1 order by channel',
      [incident.id],
    );
    const paged = rows.map(({ channel }) => channel.split('-')[1] ?? channel);
    return rows[0] && { paged, story: buildStory(rows[0].payload) };
  });
}

const ada = await joined(api, 'ada@example.com', { role: 'admin' });
const ben = await joined(api, 'ben@example.com', { role: 'editor' });
for (const by of [ada, ben])
  await ok(by, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel: hook('phone') });
await ok(api, 'PUT', '/v1/routing', { groupInterval: '0s' });

test('the first shared channel takes no pages away', async () => {
  expect([await readPaging(ada), await readPaging(ben)]).toEqual(['routed', 'none']);
  await ok(api, 'PUT', '/v1/channels/chat', hook('chat'));
  expect([await readPaging(ada), await readPaging(ben)]).toEqual(['unrouted', 'none']);
  expect((await fail('wiki')).paged).toEqual(['chat', 'ada']);
});

test('a plan names the person whose new channel no outage would reach', async () => {
  const person = 'ben@example.com';
  const personalChannels = [{ id: 'second', person, by: 'channel', channel: hook('second') }];
  const plan = async (notify: string) => {
    const body = { monitors: [], personalChannels, routing: { notify: ['chat', notify] } };
    const answer = await api.call<PlanResult>('POST', '/v1/plan', { body });
    expect(answer.status, answer.text).toBe(200);
    return answer.body.pagingNotes;
  };
  expect(await plan('person:ada@example.com')).toEqual([
    expect.stringContaining(`No outage reaches the personal channels of ${person}.`),
  ]);
  expect(await plan(`person:${person}`)).toBeUndefined();
});

async function listNoticed(): Promise<string[]> {
  const query = async (text: string, values: unknown[]) => ({ rows: await sql.rows(text, values) });
  const channels = await readNoticeChannels({ query } as Queryable, Date.now());
  return channels.map(channelIdOf).map((id) => id.split('-')[1] ?? id);
}

test('nor the pages for notices, or for a gap in a rotation', async () => {
  expect(await listNoticed()).toEqual(['chat', 'ada']);
  const rotation = { ...dailyTurns('later', ['ben@example.com']), start: '2099-01-01T09:00' };
  await ok(api, 'PUT', '/v1/rotations/later', rotation);
  const { paged } = await fail('till', { alerts: [{ notify: 'rotation:later' }] });
  expect(paged).toEqual(['chat', 'ben']);
  await ok(api, 'DELETE', '/v1/monitors/till');
  await ok(api, 'DELETE', '/v1/rotations/later');
});

test('people turn their pages on and off', async () => {
  await ok(ada, 'PUT', '/v1/on-call/me/paging', { pagedFor: 'routed' });
  expect(await listNoticed()).toEqual(['chat']);
  expect(await describeGaps(api)).toEqual([expect.stringMatching(/^No outage reaches .* of ben/i)]);
  await ok(ben, 'PUT', '/v1/on-call/me/paging', { pagedFor: 'all' });
  expect([await readPaging(ada), await readPaging(ben)]).toEqual(['none', 'all']);
  expect(await describeGaps(api)).toEqual([]);
  expect((await fail('shop')).paged).toEqual(['chat', 'ben']);
  await api.create('blog', { alerts: [{ notify: 'person:ada@example.com' }] });
  expect(await readPaging(ada)).toBe('routed');
});

test('a message names target and group, and its title tells namesakes apart', async () => {
  const { story } = await fail('api-1', { name: 'API', group: 'Production' });
  expect(story.title).toMatch(/^API is down/);
  expect(story.facts.slice(-2)).toEqual([
    { label: 'Target', value: expect.stringMatching(/^http/) },
    { label: 'Group', value: 'Production' },
  ]);
  const staging = { name: 'API', group: 'Staging' };
  expect((await fail('api-2', staging)).story.title).toMatch(/^API \(Staging\) is down/);
  expect((await fail('api-3', staging)).story.title).toMatch(/^API \(api-3\) is down/);
});

test('customers read that a paused outage is no longer observed', async () => {
  await fail('kiosk');
  const groups = [{ name: 'All', select: { monitors: ['kiosk'] } }];
  await ok(api, 'PUT', '/v1/status-pages/all', { id: 'all', title: 'All', groups });
  await api.create('kiosk', { enabled: false });
  const { text } = await api.call('GET', '/status/all/api/v2/incidents.json');
  expect(text).toContain('No longer observed');
  expect(text).not.toContain('Resolved manually');
});
