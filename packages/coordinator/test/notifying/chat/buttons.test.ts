/** Buttons, threads and edits in Slack and Telegram, over a running coordinator. */
import type { OwnOnCall } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { writeLinkUrl } from '../../../src/recipients/on-call/chat-users.ts';
import { openSecretBox } from '../../../src/platform/runtime/secret-box.ts';
import { findPost, linkUser, press, readLinkCode } from '../../support/chats.ts';
import { testNetwork, THREE } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { startReceiver } from '../../support/receiver.ts';
import type { ChatMock, Posted } from '../../support/services/chat.ts';
import { startSlackApp } from '../../support/services/slack-app.ts';
import { startTelegram } from '../../support/services/telegram.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
const receiver = await startReceiver();
afterAll(async () => {
  await network.close();
  await receiver.close();
});
await network.start();
const { api, sql } = network;
beforeEach(() => network.showLogsOnFailure());

const addChannel = (id: string, fields: object) =>
  callOk(api, 'PUT', `/v1/channels/${id}`, { id, ...fields });
await callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s' });
await addChannel('next', { type: 'webhook', url: `${receiver.url}/next` });
const ada = await joined(api, 'ada@example.com', { role: 'responder' });
const bob = await joined(api, 'bob@example.com', { role: 'editor' });

// The mocks end with their test, and their channels would raise notices.
afterEach(async () => {
  for (const { id } of await sql.rows<{ id: string }>(
    'select id from monitor where deleted_at is null',
  ))
    await callOk(api, 'DELETE', `/v1/monitors/${id}`);
  for (const { id } of await sql.rows<{ id: string }>(`select id from channel where id <> 'next'`))
    await callOk(api, 'DELETE', `/v1/channels/${id}`);
});

const soon = network.fastForwardUntil.bind(network);
const labels = ({ buttons }: Posted) => Object.keys(buttons);
const listAcks = async (incident: string) =>
  (
    await sql.rows<{ actor: string }>(
      `select actor from incident_note where incident = $1 and kind = 'ack'`,
      [incident],
    )
  ).map(({ actor }) => actor);

/** A chat, and a monitor of the same name whose outage it has got. */
async function failIn<Chat extends ChatMock>(chat: Chat, id: string, ...alerts: object[]) {
  await addChannel(id, chat.channel);
  onTestFinished(() => expect(chat.faults).toEqual([]));
  await network.watch(id, { alerts: alerts.length > 0 ? alerts : [{ notify: id }] });
  await network.trigger(id, 'down');
  const first = await findPost(chat, `${id} is down`);
  await soon('the connection', () => chat.countConnections());
  return { chat, first, incident: (await api.incidentOf(id, 'open')).id };
}

describe.each<[string, () => Promise<ChatMock>]>([
  ['slack', startSlackApp],
  ['telegram', startTelegram],
])('%s', (service, start) => {
  test('a linked user acknowledges, and the first message follows the alert to its end', async () => {
    const id = `${service}-shop`;
    const { chat, first, incident } = await failIn(await start(), id);
    expect(labels(first)).toEqual(['Acknowledge']);
    const invitation = await press(chat, first, 'Acknowledge', '11');
    expect(invitation).toContain('Nothing was changed');
    expect([await listAcks(incident), chat.posts.length]).toEqual([[], 1]);
    await callOk(ada, 'POST', '/v1/on-call/me/chat-users', { code: readLinkCode(invitation) });

    expect(await press(chat, first, 'Acknowledge', '11')).toBe('Acknowledged.');
    expect(await listAcks(incident)).toEqual(['ada@example.com']);
    await soon('the edit', () => first.text.includes('acknowledged by ada'));
    expect(labels(first)).toEqual([]);
    const news = await until('the news of it', () => chat.posts[1]);
    expect(news).toMatchObject({ parent: first.id, isInChannel: service === 'telegram' });

    await callOk(ada, 'DELETE', `/v1/incidents/${incident}/ack`);
    await soon('the button to return', () => labels(first).length);
    expect(first.text).not.toContain('acknowledged by');

    await network.trigger(id, 'up');
    await soon('the recovery', () => /🟢.*is up again/u.test(first.text));
    expect(chat.posts.at(-1)).toMatchObject({ parent: first.id, isInChannel: true });
    await soon('all buttons to go', () => chat.posts.flatMap(labels).length === 0);

    await network.trigger(id, 'down');
    await until('a new thread', () => chat.posts.filter((one) => one.parent === null)[1]);
    expect(first.text).toContain('is up again');
  });

  test('edits and the thread go on when a response does not confirm the reply', async () => {
    const id = `${service}-terse`;
    const steps = [{ notify: id }, { notify: id, after: '1h' }];
    const { chat, first, incident } = await failIn(await start(), id, ...steps);
    chat.isTerse = true;
    await callOk(api, 'POST', `/v1/incidents/${incident}/escalate`, {});
    await until('the escalation', () => chat.posts[1]);
    await callOk(ada, 'POST', `/v1/incidents/${incident}/ack`, {});
    await until('the acknowledgement', () => chat.posts[2]);
    await network.trigger(id, 'up');
    await until('the recovery', () => chat.posts[3]);
    expect(chat.posts.map(({ parent }) => parent)).toEqual([null, first.id, first.id, first.id]);
    await soon('the edit', () => first.text.includes('is up again'));
    await soon('all buttons to go', () => chat.posts.flatMap(labels).length === 0);
  });

  test('a click that arrives twice escalates once, and undoes nothing', async () => {
    const id = `${service}-steps`;
    const steps = [{ notify: id }, { notify: id, after: '1h' }, { notify: 'next', after: '2h' }];
    const { chat, first, incident } = await failIn(await start(), id, ...steps);
    expect(labels(first)).toEqual(['Acknowledge', 'Escalate']);
    const { Acknowledge: acknowledge = '', Escalate: escalate = '' } = first.buttons;
    await linkUser(chat, first, '12', ada);
    const repeats = [chat.click(first, acknowledge, '12'), chat.click(first, escalate, '12')];
    await until('both replies', () => chat.whispers[2]);
    for (const repeat of repeats) repeat();
    expect(await press(chat, first, 'forged', '12')).toContain('belongs to another server');
    const replies = chat.whispers.slice(1, -1).map(({ text }) => text);
    expect(replies).toEqual(['Acknowledged.', 'Escalated.']);
    await network.stored();
    expect(await listAcks(incident)).toEqual([]);
    expect(await sql.count('outbox', `channel = 'next' and incident = '${incident}'`)).toBe(0);

    expect(await press(chat, first, 'Escalate', '12')).toBe('Escalated.');
    await until('the last step', () =>
      receiver.of('/hook/next').some(({ body }) => JSON.stringify(body).includes(incident)),
    );
    await soon('Escalate to go', () => labels(first).join() === 'Acknowledge');
  });

  test('a limit delays a message or an edit, and loses neither', async () => {
    const id = `${service}-limit`;
    const { chat, first } = await failIn(await start(), id);
    chat.limited.add(chat.methods.send).add(chat.methods.edit);
    await network.trigger(id, 'up');
    await soon('the recovery', () => first.text.includes('is up again'));
    expect([chat.limited.size, chat.posts.length]).toEqual([0, 2]);
  });

  test('after the first message is deleted, the next one takes its place', async () => {
    const id = `${service}-deleted`;
    const steps = [{ notify: id }, { notify: id, after: '1h' }];
    const { chat, first, incident } = await failIn(await start(), id, ...steps);
    first.isDeleted = true;
    await callOk(api, 'POST', `/v1/incidents/${incident}/escalate`, {});
    const second = await findPost(chat, `${id} is down`);
    expect([second.parent, labels(second)]).toEqual([null, ['Acknowledge']]);
    await network.trigger(id, 'up');
    await soon('the recovery', () => second.text.includes('is up again'));
    expect(chat.posts.map(({ parent }) => parent)).toEqual([null, null, second.id]);
  });

  test('the first message ends without a recovery too, and an edit of a deleted one is given up', async () => {
    const id = `${service}-quiet`;
    const { chat, first } = await failIn(await start(), id, { notify: id, onResolve: false });
    await network.trigger(id, 'up');
    await soon('the edit', () => first.text.includes(`Resolved: ${id} is down`));
    expect([labels(first), chat.posts.length]).toEqual([[], 1]);
    expect(first.text).not.toMatch(/🔴|Acknowledge/u);

    await network.trigger(id, 'down');
    const second = await until('a new thread', () => chat.posts[1]);
    expect(second.parent).toBeNull();
    second.isDeleted = true;
    await network.trigger(id, 'up');
    await soon('the last edit', () => chat.calls.filter((one) => one === chat.methods.edit)[1]);
    await until('no edit to be owed', async () => {
      return (await sql.count('chat_post', `channel = '${id}' and not is_settled`)) === 0;
    });
  });
});

test.each([
  { mention: 'channel', isReply: false },
  { mention: '@here', isReply: false },
  { mention: 'S0123ABCD', isReply: true },
])(
  'an escalation that mentions $mention goes where Slack notifies of it',
  async ({ mention, isReply }) => {
    const id = `calls-${mention.replace('@', '').toLowerCase()}`;
    const chat = await startSlackApp();
    chat.channel = { ...chat.channel, mention: [mention] };
    const { first, incident } = await failIn(chat, id, { notify: id }, { notify: id, after: '1h' });
    await callOk(api, 'POST', `/v1/incidents/${incident}/escalate`, {});
    const second = await until('the escalation', () => chat.posts[1]);
    expect(second.text).toContain(mention.replace('@', ''));
    expect([second.parent, labels(second)]).toEqual([isReply ? first.id : null, ['Acknowledge']]);

    await network.trigger(id, 'up');
    const recovery = await until('the recovery', () => chat.posts[2]);
    expect(recovery.parent).toBe(isReply ? first.id : second.id);
    await soon('the edit', () => first.text.includes('is up again'));
    await soon('all buttons to go', () => chat.posts.flatMap(labels).length === 0);
  },
);

test('a recovery that waited for its batch is shown in both threads of its outage', async () => {
  const id = 'two-threads';
  const chat = await startSlackApp();
  chat.channel = { ...chat.channel, mention: ['@here'] };
  await callOk(api, 'PUT', '/v1/routing', { groupInterval: '1m' });
  onTestFinished(async () => {
    await callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s' });
  });
  const { first, incident } = await failIn(chat, id, { notify: id }, { notify: id, after: '1h' });
  await callOk(api, 'POST', `/v1/incidents/${incident}/escalate`, {});
  const second = await soon('the escalation', () => chat.posts[1]);
  expect(second.parent).toBeNull();

  await network.trigger(id, 'up');
  await soon('the end without its recovery', () => first.text.includes(`Resolved: ${id} is down`));
  await soon('the recovery in both', () =>
    [first, second].every(({ text }) => text.includes('is up again')),
  );
});

test('a click needs a link, from that service, to an account that may answer this alert', async () => {
  const { chat, first, incident } = await failIn(await startTelegram(), 'rights');
  await callOk(api, 'PUT', '/v1/teams/blog', { selector: { labels: { team: 'blog' } } });
  const eve = await joined(api, 'eve@example.com', { role: 'responder', team: 'blog' });
  await linkUser(chat, first, '21', eve);
  expect(await press(chat, first, 'Acknowledge', '21')).toContain('may not respond');

  // Any editor can give a channel a server that claims to speak for a user.
  const other = await startTelegram();
  await addChannel('elsewhere', other.channel);
  await soon('its connection', () => other.countConnections());
  const { chatUsers = [] } = await linkUser(chat, first, '22', bob);
  expect(await press(other, first, 'Acknowledge', '22')).toContain('does not know you');

  const own = chatUsers.find(({ name }) => name === 'user22');
  expect((await ada.call('DELETE', `/v1/on-call/me/chat-users/${own?.id}`)).status).toBe(404);
  await callOk(bob, 'DELETE', `/v1/on-call/me/chat-users/${own?.id}`);
  expect(await press(chat, first, 'Acknowledge', '22')).toContain('does not know you');
  expect(await listAcks(incident)).toEqual([]);
});

test('a test message links an account, by a code that is whole, fresh and nobody else’s', async () => {
  const chat = await startSlackApp();
  await addChannel('trial', chat.channel);
  await callOk(api, 'POST', '/v1/channels/trial/test');
  await soon('the connection', () => chat.countConnections());
  const [post] = chat.posts as [Posted];
  const code = readLinkCode(await press(chat, post, 'Test this button', '31'));
  const link = (person: typeof ada, given: string) =>
    person.post<OwnOnCall>('/v1/on-call/me/chat-users', { code: given });
  for (const wrong of ['', 'ä', code.slice(0, -1), `A${code}`])
    expect((await link(ada, wrong)).text).toContain('this link is incomplete');
  expect((await link(ada, code)).body.chatUsers).toContainEqual(
    expect.objectContaining({ service: 'slack', name: 'user31' }),
  );
  expect((await link(bob, code)).text).toContain('user31 is linked to another account');
  expect(await press(chat, post, 'Test this button', '31')).toMatch(/You answer as ada/);
  expect(chat.unacknowledged.size).toBe(0);
  const secretBox = await openSecretBox(network.config.secretKeyFile);
  const past = { secretBox, apiUrl: '', clock: () => Date.now() - 16 * 60_000 };
  const old = writeLinkUrl(past, { service: 'slack', issuer: 'T', id: 'U', name: 'late' });
  expect((await link(ada, readLinkCode(old))).text).toContain('older than 15 minutes');
});

test('a personal chat takes only its owner’s clicks', async () => {
  const chat = await startTelegram();
  const channel = { id: 'phone', ...chat.channel };
  await callOk(bob, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel });
  await network.watch('mine', { alerts: [{ notify: 'person:bob@example.com' }] });
  await network.trigger('mine', 'down');
  const first = await findPost(chat, 'mine is down');
  await soon('the connection', () => chat.countConnections());
  await linkUser(chat, first, '41', ada);
  await linkUser(chat, first, '42', bob);
  expect(await press(chat, first, 'Acknowledge', '41')).toContain('for somebody else');
  expect(await press(chat, first, 'Acknowledge', '42')).toBe('Acknowledged.');
  expect(await sql.count('chat_post', `parts::text like '%/ack/%'`)).toBe(0);
  // Its mock ends, and the notice of that would reach the chat of a later test.
  const { channels } = await bob.get<OwnOnCall>('/v1/on-call/me');
  await callOk(bob, 'DELETE', `/v1/on-call/me/channels/${channels[0]?.id}`);
});

test('without `buttons`, Telegram gets plain messages, and the bot’s updates are left alone', async () => {
  const chat = await startTelegram();
  await addChannel('plain', { ...chat.channel, buttons: undefined });
  await network.watch('plain', { alerts: [{ notify: 'plain' }] });
  await network.trigger('plain', 'down');
  await findPost(chat, 'plain is down');
  await network.trigger('plain', 'up');
  await findPost(chat, 'plain is up again');
  await network.fastForward(10_000);
  expect(new Set(chat.calls)).toEqual(new Set(['sendMessage']));
  expect(chat.posts.filter((one) => one.parent !== null || labels(one).length > 0)).toEqual([]);
});

test('a message about several alerts shows the end of each, and keeps its button for the rest', async () => {
  const chat = await startSlackApp();
  await addChannel('both', chat.channel);
  for (const id of ['cart', 'search'])
    await network.watch(id, { url: `https://${id}.example`, alerts: [{ notify: 'both' }] });
  await callOk(api, 'PUT', '/v1/routing', { groupWait: '5s', groupInterval: '0s' });
  onTestFinished(async () => {
    await callOk(api, 'PUT', '/v1/routing', { groupInterval: '0s' });
  });
  await network.trigger(['cart', 'search'], 'down');
  const first = await soon('the page', () => chat.posts[0]);
  expect(first.text).toMatch(/cart is down.*search is down|search is down.*cart is down/);
  await network.trigger('cart', 'up');
  await soon('the first recovery', () => first.text.includes('cart is up again'));
  expect([first.text.includes('search is down'), labels(first)]).toEqual([true, ['Acknowledge']]);
  await network.trigger('search', 'up');
  await soon('the second', () => first.text.includes('search is up again'));
  expect([labels(first), chat.faults]).toEqual([[], []]);
  expect(chat.posts.map(({ parent }) => parent)).toEqual([null, first.id, first.id]);
});

test('a limited channel has threads and edits, but no button, no connection and no responder’s name', async () => {
  const chat = await startSlackApp();
  await addChannel('client', { ...chat.channel, only: { monitors: ['bakery'] } });
  await network.watch('bakery', { alerts: [{ notify: 'next' }] });
  await network.trigger('bakery', 'down');
  const first = await findPost(chat, 'bakery is down');
  expect(labels(first)).toEqual([]);
  await callOk(ada, 'POST', `/v1/incidents/${(await api.incidentOf('bakery', 'open')).id}/ack`, {});
  await network.fastForward(6_000);
  expect(JSON.stringify(chat.posts)).not.toMatch(/acknowledge/i);
  await network.trigger('bakery', 'up');
  await soon('the recovery', () => first.text.includes('is up again'));
  expect(chat.posts.at(-1)?.parent).toBe(first.id);
  expect(new Set(chat.calls)).toEqual(new Set(Object.values(chat.methods)));
});
