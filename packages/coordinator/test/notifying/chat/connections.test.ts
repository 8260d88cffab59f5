/** The connections that take clicks: who holds them, and what happens when they or the database are lost. */
import { until } from '@trustmonitor/testkit/until';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { findPost, linkUser, press } from '../../support/chats.ts';
import { startCuttableNetwork } from '../../support/cuttable-network.ts';
import { joined } from '../../support/people.ts';
import type { ChatMock } from '../../support/services/chat.ts';
import { startSlackApp } from '../../support/services/slack-app.ts';
import { startTelegram } from '../../support/services/telegram.ts';
import { callOk } from '../../support/sources.ts';

const { network, proxy, copied } = await startCuttableNetwork();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const soon = network.fastForwardUntil.bind(network);
const count = (chat: ChatMock, method: string) => chat.calls.filter((one) => one === method).length;

async function connect<Chat extends ChatMock>(chat: Chat, ...ids: string[]): Promise<Chat> {
  for (const id of ids) await callOk(api, 'PUT', `/v1/channels/${id}`, { id, ...chat.channel });
  await soon('the connection', () => chat.countConnections());
  return chat;
}

const listNotices = async () =>
  (
    await sql.rows<{ detail: string }>(
      `select detail from notice where topic = 'chat.disconnected' and ended_at is null order by subject`,
    )
  ).map(({ detail }) => detail);

async function remove(...ids: string[]): Promise<void> {
  for (const id of ids) await callOk(api, 'DELETE', `/v1/channels/${id}`);
}

test('a lost connection is a notice until it is back, and ends with its channel', async () => {
  const chats = [
    await connect(await startSlackApp(), 'a'),
    await connect(await startTelegram(), 'b'),
  ];
  await callOk(api, 'PUT', '/v1/routing', { notify: ['a'], groupInterval: '0s' });
  for (const chat of chats) chat.block(true);
  await expect
    .poll(() => network.fastForward(5_000).then(listNotices), { interval: 10 })
    .toEqual([
      expect.stringMatching(/^The buttons of the channel a do not work: .*invalid_auth/),
      expect.stringMatching(/^The buttons of the channel b do not work: .*webhook is active/),
    ]);
  const posts = chats[0]?.posts ?? [];
  expect((await soon('its message', () => posts[0])).text).toContain('Acknowledge');
  for (const chat of chats) chat.block(false);
  await soon('the recovery', async () => (await listNotices()).length === 0);
  const end = await soon('its end', () =>
    posts.slice(1).find(({ text }) => text.includes('work again')),
  );
  expect(end.text).not.toContain('Acknowledge');
  await callOk(api, 'PUT', '/v1/routing', {});
  await remove('a', 'b');
  await soon('both to close', () => chats.every((chat) => chat.countConnections() === 0));
});

test('a bot that another program polls too is a notice, although each attempt connects', async () => {
  const chat = await connect(await startTelegram(), 'shared');
  for (const _ of [1, 2, 3, 4]) {
    chat.interrupt();
    await until('the next poll', () => chat.countConnections());
  }
  const notice = await soon('the notice', async () => (await listNotices())[0]);
  expect(notice).toContain('terminated by other getUpdates request');
  await remove('shared');
});

test('a polled bot answers /start with the ids of its chat, and leaves no filter behind', async () => {
  const chat = await startTelegram();
  chat.allowedUpdates = ['callback_query', 'message'];
  await connect(chat, 'ids');
  chat.writeInTopic(5, '/start@other_bot');
  chat.writeInTopic(7, '/start@Example_bot');
  chat.write('42', '/start');
  expect(await until('the answer', () => chat.whispers[0])).toEqual({
    user: '42',
    text: 'chatId: 42',
  });
  expect(chat.posts.map(({ text }) => text)).toEqual(['chatId: -1001234\nthreadId: 7']);
  await remove('ids');
  expect(chat.allowedUpdates).toEqual([]);
});

test('Slack’s socket outlasts frames of any shape, a refresh and a limit', async () => {
  const chat = await connect(await startSlackApp(), 'odd');
  for (const frame of [null, 7, { type: 'ws_message' }, { type: 'interactive', payload: null }])
    chat.send(frame);
  chat.limited.add('apps.connections.open');
  chat.send({ type: 'disconnect', reason: 'refresh_requested' });
  await until('a new socket', () => count(chat, 'apps.connections.open') === 3);
  await until('only that one', () => chat.countConnections() === 1);
  await callOk(api, 'POST', '/v1/channels/odd/test');
  const post = await findPost(chat, 'odd');
  expect(await press(chat, post, 'Test this button', '1')).toContain('Link your account');
  await remove('odd');
});

test('Slack’s next socket opens before the last closes, and a second program is a notice', async () => {
  const chat = await connect(await startSlackApp(), 'twice');
  const renew = async (foreign: number): Promise<void> => {
    const before = count(chat, 'apps.connections.open');
    chat.foreignConnections = foreign;
    chat.send({ type: 'disconnect', reason: 'warning' });
    await until('a new socket', () => count(chat, 'apps.connections.open') > before);
    expect(chat.openAtLastRequest).toBe(1);
  };
  await renew(1);
  expect(await soon('the notice', async () => (await listNotices())[0])).toContain(
    'another program is connected to the same Slack app',
  );
  await renew(0);
  await soon('its end', async () => (await listNotices()).length === 0);
  await remove('twice');
});

test('a click counts while the database is away, and is stored afterwards', async () => {
  const chat = await connect(await startSlackApp(), 'ops');
  network.voteAll('shop', 'down');
  await api.create('shop', { alerts: [{ notify: 'ops' }] });
  const { id } = await api.incidentOf('shop', 'open');
  const first = await findPost(chat, 'shop is down');
  await linkUser(chat, first, '2', await joined(api, 'ada@example.com', { role: 'responder' }));
  await network.fastForward(10_000);
  await copied();

  proxy.cut();
  onTestFinished(() => proxy.restore());
  expect(await press(chat, first, 'Acknowledge', '2')).toBe('Acknowledged.');
  proxy.restore();
  await until('its record', () =>
    sql.count('incident_note', `incident = $1 and kind = 'ack' and actor = 'ada@example.com'`, [
      id,
    ]),
  );
  await soon('the edit', () => first.text.includes('acknowledged by ada'));
});

test('one coordinator holds one connection for all channels of an app, and another takes over', async () => {
  const first = network.coordinator;
  await network.start();
  const slack = await connect(await startSlackApp(), 'one', 'two');
  const telegram = await connect(await startTelegram(), 'three', 'four');
  await network.fastForward(10_000);
  expect([slack.countConnections(), telegram.faults]).toEqual([1, []]);
  const before = [count(slack, 'apps.connections.open'), count(telegram, 'getMe')];
  expect(before).toEqual([1, 1]);
  await network.stop(first);
  await soon(
    'the takeover',
    () => count(slack, 'apps.connections.open') + count(telegram, 'getMe') === 4,
  );
  await until('both', () => slack.countConnections() === 1 && telegram.countConnections() === 1);
});
