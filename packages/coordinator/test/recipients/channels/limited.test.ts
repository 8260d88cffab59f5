/** Writing a limited channel, what may name it, and its previews. `routing/clients.test.ts` has what it gets. */
import type { Channel, ChannelSample, PlanResult, RoutingPreview } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test, vi } from 'vitest';
import { storedViews } from '../../../src/notifying/delivery/stored-directory.ts';
import { limitedMessage } from '../../../src/notifying/delivery/limited-message.ts';
import type { IncidentMessage } from '../../../src/messages/kinds/incident.ts';
import { groupMessages } from '../../../src/messages/message.ts';
import { buildStory, type Message } from '../../../src/messages/story.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import type { List } from '../../support/api-client.ts';
import { describeGaps } from '../../support/gaps.ts';
import { startInboxes } from '../../support/inboxes.ts';
import { testNetwork } from '../../support/network.ts';
import { startSmtp } from '../../support/smtp.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const { receiver, webhook, types } = await startInboxes();
const only = { groups: ['Bakery'] };
const bakery = { ...webhook('bakery'), only };
const shown = { ...bakery, url: `${new URL(receiver.url).origin}/***`, client: 'bakery' };
await network.watch('shop', { group: 'Bakery', runbook: 'Ask Ada' });
await callOk(api, 'PUT', '/v1/channels/bakery', bakery);

const post = async <T>(path: string, body: object) =>
  (await api.call<T>('POST', path, { body })).body;

test('it covers nothing, and the previous release cannot see it', async () => {
  expect((await api.get<List<Channel>>('/v1/channels')).data).toEqual([shown]);
  expect((await describeGaps(api)).join()).toContain('there is no channel');
  expect(await sql.count('channel')).toBe(0);
});

test('the preview shows it besides the default rule', async () => {
  await callOk(api, 'PUT', '/v1/channels/ops', webhook('ops'));
  const { recipients } = await post<RoutingPreview>('/v1/routing/preview', { monitor: 'shop' });
  expect(recipients).toMatchObject([
    { channel: 'ops', rule: '' },
    { channel: 'bakery', limited: true },
  ]);
  const warned = await post<RoutingPreview>('/v1/routing/preview', {
    monitor: 'shop',
    alert: 'warning',
  });
  expect(warned.recipients).toMatchObject([{ channel: 'ops' }]);
});

const alerts = [{ notify: 'bakery' }];
const NAMED = 'bakery is a limited channel';

test.each([
  ['/v1/routing', { routes: [{ match: only, notify: ['bakery'] }] }, NAMED],
  ['/v1/routing', { escalate: [{ after: '5m', notify: ['bakery'] }] }, NAMED],
  ['/v1/monitors/blog', { name: 'blog', url: 'https://blog.example', alerts }, NAMED],
  ['/v1/slos/up', { name: 'up', target: 99, selector: only, alerts }, NAMED],
  ['/v1/channels/bakery', { ...bakery, lastResort: ['eu-1'] }, 'cannot be used with only'],
])('PUT %s refuses %j', async (path, body, why) => {
  expect((await api.call('PUT', path, { body })).text).toContain(why);
});

test('a channel that a rule names is limited only together with that rule, and keeps its secret', async () => {
  const chat = { id: 'chat', type: 'slack', url: `${receiver.url}/chat` };
  await callOk(api, 'PUT', '/v1/channels/chat', chat);
  await callOk(api, 'PUT', '/v1/routing', { notify: ['ops', 'chat'], groupInterval: '0s' });
  const limited = { ...chat, url: { secretRef: 'url' }, only: { groups: ['Law'] } };
  const file = { owner: 'test', monitors: [], channels: [limited] };
  const why = 'chat cannot be limited while it is named by the routing';
  expect((await api.call('PUT', '/v1/channels/chat', { body: limited })).text).toContain(why);
  expect((await api.call('POST', '/v1/apply', { body: file })).text).toContain(why);
  await callOk(api, 'POST', '/v1/apply', { ...file, routing: { groupInterval: '0s' } });
  expect(await api.get('/v1/channels/chat')).toEqual({ ...limited, client: 'law' });
  expect(await post('/v1/channels/chat/test', {})).toMatchObject({ state: 'delivered' });
  const { only: _only, ...again } = limited;
  await callOk(api, 'PUT', '/v1/channels/chat', again);
  expect(await sql.count('limited_channel', "id = 'chat'")).toBe(0);
  await callOk(api, 'DELETE', '/v1/channels/chat');
});

test('it follows a renamed group, and a move that takes a monitor from it says so', async () => {
  const move = { ids: ['shop'], action: 'move', group: 'Crumb' };
  expect(await post('/v1/bulk', { ...move, dryRun: true })).toMatchObject({
    gaps: [{ summary: 'The limited channel bakery no longer gets shop' }],
  });
  await callOk(api, 'POST', '/v1/bulk', { ...move, renameGroup: true });
  expect(await api.get('/v1/channels/bakery')).toEqual({ ...shown, only: { groups: ['Crumb'] } });
  await callOk(api, 'POST', '/v1/bulk', { ...move, group: 'Bakery', renameGroup: true });
});

test('the sample has the facts of a real message, and neither has a link', async () => {
  const { monitors, messages } = await post<ChannelSample>('/v1/channel-samples', { only });
  expect(monitors).toBe(1);
  expect(messages.map(({ title }) => title)).toEqual([
    'shop is down: connection refused',
    'shop is up again after 5 min',
  ]);
  await network.trigger('shop', 'down');
  const { body } = await until('the outage', () => receiver.of('/bakery')[0]);
  const real = buildStory(body as unknown as Message);
  expect(messages[0]!.facts).toEqual(real.facts);
  expect([...messages[0]!.links, ...real.links]).toEqual([]);
  expect(JSON.stringify(body)).not.toContain('/incidents/');
  expect(await post('/v1/channel-samples', { only: { groups: ['Law'] } })).toEqual({
    monitors: 0,
    messages: [],
  });
});

test('fitting a message costs one query, however many alerts it has', async () => {
  const database = await openDatabase({ url: network.config.databaseUrl });
  onTestFinished(() => database.close());
  const alert = receiver.of('/bakery')[0]!.body as unknown as IncidentMessage;
  const alerts = Array.from({ length: 5 }, () => alert);
  const query = vi.spyOn(database, 'query');
  const fitted = await limitedMessage(
    storedViews(database),
    groupMessages(alerts, 0),
    only,
    Reach.ALL,
  );
  expect(fitted).toMatchObject({ alerts: alerts.map(({ summary }) => ({ summary })) });
  expect(query).toHaveBeenCalledOnce();
});

test('a monitor that leaves during an outage ends under the name that they knew', async () => {
  await network.watch('shop', { name: 'Lawyers', group: 'Law' }, 'down');
  await network.trigger('shop', 'up');
  await until('the end', () => types('bakery').length > 1);
  expect(
    receiver
      .of('/bakery')
      .slice(1)
      .map(({ body }) => body['summary']),
  ).toEqual(['shop is no longer reported here, and its alert is resolved']);
});

const openChat = (id: string, group: string) =>
  callOk(api, 'PUT', `/v1/channels/${id}`, {
    id,
    type: 'slack',
    url: `${receiver.url}/${id}`,
    only: { groups: [group] },
  });
const readChat = (id: string): string[] =>
  receiver.of(`/hook/${id}`).map(({ body }) => JSON.stringify(body));
const hears = (id: string, text: string) =>
  until(text, () => readChat(id).some((one) => one.includes(text)));

test('a monitor that arrives during an outage has only its new name and address', async () => {
  await openChat('emberly', 'Emberly');
  await network.watch('site', {
    name: 'Fjord site',
    group: 'Fjord',
    url: 'https://fjord.example/',
  });
  await network.trigger('site', 'down');
  await network.watch(
    'site',
    { name: 'Moved site', group: 'Emberly', url: 'https://moved.example/' },
    'down',
  );
  await hears('emberly', 'Moved site is down');
  await network.trigger('site', 'up');
  await hears('emberly', 'Moved site is up again');
  expect(readChat('emberly').join()).not.toMatch(/fjord/i);
});

test('the wording for all channels is in no message, test or sample of it', async () => {
  await callOk(api, 'PUT', '/v1/routing', {
    groupInterval: '0s',
    wording: { title: '[INTERNAL] {{ title }}' },
  });
  await openChat('quill', 'Quill');
  await network.watch('ink', { group: 'Quill' });
  await post('/v1/channels/quill/test', {});
  await network.trigger('ink', 'down');
  await hears('quill', 'ink is down');
  const sample = await post<ChannelSample>('/v1/channel-samples', { only: { groups: ['Quill'] } });
  expect(JSON.stringify([readChat('quill'), sample])).not.toContain('INTERNAL');
});

test.each(['plan', 'apply'])('%s names a limited channel that matches nothing', async (verb) => {
  const limit = (id: string, group: string) => ({ ...webhook(id), only: { groups: [group] } });
  const { pagingNotes } = await post<PlanResult>(`/v1/${verb}`, {
    owner: 'limits',
    monitors: [{ name: 'pine', url: 'https://pine.example/', group: 'Pine' }],
    channels: [limit('pine', 'Pine'), limit('pens', 'Quill'), limit('typo', 'Pnie')],
  });
  expect(pagingNotes).toEqual([
    'The channel typo gets no alerts, because its `only` matches no monitor.',
  ]);
});

test('a test names the operator, and says what the client will get', async () => {
  await callOk(api, 'PUT', '/v1/operator', { name: 'Northwind Web' });
  await callOk(api, 'POST', '/v1/channel-tests', bakery);
  const sent = JSON.stringify(receiver.of('/bakery').at(-1));
  expect(sent).toContain('Northwind Web will notify you here when one of your services is down');
  expect(sent).not.toContain('asked for by');
});

test.for([
  ['Northwind Web', 'Northwind Web'],
  ['Clyde Web', undefined],
])(
  'an outage in Discord is from %s, unless Discord refuses that name',
  async ([name, username]) => {
    await callOk(api, 'PUT', '/v1/operator', { name });
    const id = username ? 'named' : 'unnamed';
    const channel = { id, type: 'discord', url: `${receiver.url}/${id}`, only: { monitors: [id] } };
    await network.watch(id);
    await callOk(api, 'PUT', `/v1/channels/${id}`, channel);
    await network.trigger(id, 'down');
    const { body } = await until('the message', () => receiver.of(`/hook/${id}?wait=true`)[0]);
    expect(body['username']).toBe(username);
  },
);

test.for([
  { type: 'pagerduty', routingKey: 'a'.repeat(32), field: 'client' },
  { type: 'opsgenie', apiKey: '0'.repeat(36), field: 'source' },
])('a client’s $type alert is from the operator', async ({ field, ...kind }) => {
  await callOk(api, 'PUT', '/v1/operator', { name: 'Northwind Web' });
  const apiUrl = `${receiver.url}/${kind.type}`;
  await callOk(api, 'POST', '/v1/channel-tests', { id: 'pager', ...kind, apiUrl, only });
  const sent = receiver.messages.filter(({ path }) => path.startsWith(`/hook/${kind.type}/`));
  expect(sent[0]?.body[field]).toBe('Northwind Web');
  expect(JSON.stringify(sent.map(({ body }) => body))).not.toMatch(/trustmonitor/i);
});

test('a client’s mail is headed by the operator', async () => {
  const smtp = await startSmtp();
  onTestFinished(() => smtp.close());
  await callOk(api, 'PUT', '/v1/operator', { name: 'Northwind Web' });
  await callOk(api, 'POST', '/v1/channel-tests', { ...smtp.channel, only });
  expect(JSON.stringify(smtp.mails)).not.toContain('TrustMonitor');
  expect(smtp.mails).toHaveLength(1);
});

test('a removed client’s channel gets nothing more, also if the next client has its id and its site', async () => {
  const limit = { id: 'notary', only: { groups: ['Notary'] } };
  await network.watch('deeds', { group: 'Notary' });
  await callOk(api, 'PUT', '/v1/channels/notary', { ...webhook('old-notary'), ...limit });
  await network.trigger('deeds', 'down');
  await until('the outage', () => types('old-notary').length > 0);
  await callOk(api, 'POST', '/v1/client-removals', { group: 'Notary' });
  await callOk(api, 'PUT', '/v1/channels/notary', { ...webhook('new-notary'), ...limit });
  await callOk(api, 'POST', '/v1/bulk', { action: 'move', ids: ['deeds'], group: 'Notary' });
  await until('the outage, for the next client', () => types('new-notary').length > 0);
  await network.trigger('deeds', 'up');
  await until('its end', () => types('new-notary').includes('incident.resolved'));
  expect(await sql.count('outbox', "channel like 'notary~%'")).toBe(0);
  expect(types('old-notary')).toEqual(['incident.opened']);
});

test('the next client’s outage begins when the site is handed to it', async () => {
  await network.watch('stand', { group: 'Baker' });
  for (const id of ['baker', 'florist']) {
    const groups = [id === 'baker' ? 'Baker' : 'Florist'];
    await callOk(api, 'PUT', `/v1/channels/${id}`, { ...webhook(id), only: { groups } });
  }
  await network.trigger('stand', 'down');
  await until('the outage', () => types('baker').length > 0);
  const movedMs = Date.now();
  await callOk(api, 'POST', '/v1/bulk', { action: 'move', ids: ['stand'], group: 'Florist' });
  await until('the outage, for the next client', () => types('florist').length > 0);
  await network.trigger('stand', 'up');
  await until('its end', () => types('florist').includes('incident.resolved'));
  const sent = receiver.of('/florist').map(({ body }) => body);
  const times = JSON.stringify(sent).match(/\d{4}-[\d-]+T[\d:.]+Z/g);
  expect(times?.filter((at) => Date.parse(at) < movedMs)).toEqual([]);
  expect(sent.at(-1)?.['outageMs']).toBeLessThanOrEqual(Date.now() - movedMs);
});
