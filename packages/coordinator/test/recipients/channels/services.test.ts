/** How services process our requests, tested against models of their source code. */
import type { OpenedChannel } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { deliver } from '../../support/deliver.ts';
import { TEST, incidentMessage, messageOf } from '../../support/messages.ts';
import { startAlertmanager } from '../../support/services/alertmanager.ts';
import { startApprise } from '../../support/services/apprise.ts';
import { startService } from '../../support/services/service.ts';
import { startTeamChat } from '../../support/services/team-chat.ts';

const inTime = () => AbortSignal.timeout(30_000);
const MINUTE = 60_000;
const DAY = 86_400_000;
const ago = (ms: number) => new Date(Date.now() - ms).toISOString();

test.each([0, -10 * MINUTE, 10 * MINUTE, -14 * 60 * MINUTE, 14 * 60 * MINUTE])(
  'an Alertmanager whose clock is %i ms ahead fires only during the incident',
  async (aheadMs) => {
    const { url, firing } = await startAlertmanager(aheadMs);
    const channel: OpenedChannel = { id: 'am', type: 'alertmanager', url };
    const send = async (...[type, lasted, sinceMs]: ['opened' | 'resolved', number, number]) => {
      const at = ago(sinceMs - lasted);
      const payload = incidentMessage({ type: `incident.${type}`, since: ago(sinceMs), at });
      expect(await deliver(channel, messageOf(payload), inTime())).toEqual({ ok: true });
    };
    for (const lasted of [MINUTE, 3 * DAY]) {
      await send('opened', 0, lasted);
      expect(firing()).toHaveLength(1);
      expect(firing(2 * DAY)).toHaveLength(1);
      await send('resolved', lasted, lasted);
      expect(firing()).toEqual([]);
    }
    await deliver(channel, messageOf(TEST), inTime());
    expect(firing()).toHaveLength(1);
    expect(firing(6 * MINUTE)).toEqual([]);
  },
);

test.each([true, false])(
  'an alert in Alertmanager has its severity as a label, and ends (readable: %s)',
  async (isReadable) => {
    const { url, firing, alerts } = await startAlertmanager(0, isReadable);
    const [since, at] = [ago(10 * MINUTE), ago(MINUTE)];
    const send = (type: 'opened' | 'updated' | 'resolved', verdict: 'partial' | 'down' | 'up') =>
      deliver(
        { id: 'am', type: 'alertmanager', url },
        messageOf(incidentMessage({ type: `incident.${type}`, verdict, since, at })),
        inTime(),
      );
    const listSeverities = () => firing().map((labels) => /"severity","(\w+)"/.exec(labels)?.[1]);
    await send('opened', 'partial');
    expect(listSeverities()).toEqual(['error']);
    await send('updated', 'down');
    expect(listSeverities()).toEqual(isReadable ? ['critical'] : ['error', 'critical']);
    expect(await send('resolved', 'up')).toEqual({ ok: true });
    expect(firing()).toEqual([]);
    const times = { startsMs: Date.parse(since), endsMs: Date.parse(at) };
    if (isReadable) expect([...alerts.values()]).toMatchObject([times, times]);
  },
);

test('Apprise: only failed targets are reported and retried', async () => {
  const { url, inbox } = await startApprise();
  const send = (target: object, recipients?: readonly string[]) => {
    const channel = { id: 'a', type: 'apprise', url, ...target } as OpenedChannel;
    const message = { ...messageOf(TEST), ...(recipients === undefined ? {} : { recipients }) };
    return deliver(channel, message, inTime());
  };
  expect(await send({ key: 'good' })).toEqual({ ok: true });
  expect(await send({ key: 'missing' })).toMatchObject({
    ok: false,
    retry: 'slowly',
    error: expect.stringContaining('no configuration') as string,
  });
  expect(await send({ key: 'partly' })).toMatchObject({
    ok: false,
    retry: 'never',
    error: expect.stringContaining('Failed to send JSON POST') as string,
  });
  expect(await send({ key: 'bad' })).toMatchObject({ ok: false, retry: 'slowly' });
  expect(inbox).toHaveLength(2);

  const urls = ['json://good/1', 'json://bad/2', 'json://good/3'];
  const partly = await send({ urls });
  expect(partly).toMatchObject({ ok: false, refusedFor: ['urls.1'] });
  expect(inbox.slice(2).toSorted()).toEqual(['json://good/1', 'json://good/3']);
  expect(await send({ urls }, ['urls.1'])).toMatchObject({ refusedFor: ['urls.1'] });
  expect(inbox).toHaveLength(4);
  expect(await send({ urls: ['json://good/1', 'json://good/2'] }, ['urls.1'])).toEqual({
    ok: true,
  });
  expect(inbox.at(-1)).toBe('json://good/2');
});

test('a service behind a path gets its requests below that path', async () => {
  const asked: string[] = [];
  const url = await startService(({ path }) => {
    asked.push(path);
    return { status: 202 };
  });
  const apiUrl = `${url}/jsm/ops/integration/`;
  const channels: OpenedChannel[] = [
    { id: 'a', type: 'opsgenie', apiUrl, apiKey: 'k'.repeat(36) },
    { id: 'b', type: 'pagerduty', apiUrl, routingKey: 'k'.repeat(32) },
    { id: 'c', type: 'telegram', apiUrl, chatId: '1', botToken: `1:${'k'.repeat(20)}` },
  ];
  for (const channel of channels) await deliver(channel, messageOf(incidentMessage()), inTime());
  expect(asked).toEqual([
    '/jsm/ops/integration/v2/alerts',
    '/jsm/ops/integration/v2/enqueue',
    `/jsm/ops/integration/bot1:${'k'.repeat(20)}/sendMessage`,
  ]);
});

test.each([
  ['Mattermost', '/hooks/abc'],
  ['Rocket.Chat', '/chat/hooks/abc/def'],
])('%s shows the reason and our links, and names trigger no mentions', async (_service, path) => {
  const { url, posts } = await startTeamChat();
  const name = '@all <!channel> `[x](https://x.example) <https://x.example|y> '.repeat(100);
  const payload = incidentMessage({
    summary: name,
    reason: 'HTTP 503 Service Unavailable',
    monitor: { id: 'shop', name, target: 'https://shop.example/' },
  });
  const channel: OpenedChannel = { id: 'chat', type: 'slack', url: url + path };
  expect(await deliver(channel, messageOf(payload), inTime())).toEqual({ ok: true });
  const { text, links, mentions } = posts[0]!;
  expect(text).toContain('is down: HTTP 503 Service Unavailable');
  expect(links.slice(0, 2)).toEqual([
    `${payload.links.incident}#acknowledge`,
    payload.links.incident,
  ]);
  expect([mentions, links.filter((link) => link.includes('//x.example'))]).toEqual([[], []]);
});

test('Telegram: a group that has become a supergroup is followed to its new id', async () => {
  const chats: string[] = [];
  const apiUrl = await startService(({ json }) => {
    chats.push((json as { chat_id: string }).chat_id);
    if (chats.at(-1) === '-1001234567890') return { status: 200, body: { ok: true } };
    const parameters = { migrate_to_chat_id: -1_001_234_567_890 };
    return { status: 400, body: { ok: false, error_code: 400, parameters } };
  });
  const botToken = `1:${'a'.repeat(30)}`;
  const channel: OpenedChannel = { id: 't', type: 'telegram', chatId: '-42', botToken, apiUrl };
  expect(await deliver(channel, messageOf(TEST), inTime())).toEqual({ ok: true });
  expect(chats).toEqual(['-42', '-1001234567890']);
});

test('Matrix: an expired token is retried, and the error says how to get one that lasts', async () => {
  const body = { errcode: 'M_UNKNOWN_TOKEN', error: 'Token is not active', soft_logout: true };
  const url = await startService(() => ({ status: 401, body }));
  const channel: OpenedChannel = {
    id: 'm',
    type: 'matrix',
    url,
    roomId: '!a',
    accessToken: 'xyzzy',
  };
  expect(await deliver(channel, messageOf(TEST), inTime())).toMatchObject({
    retry: 'slowly',
    error: expect.stringContaining('login without refresh_token') as string,
  });
});
