/** Pages that have waited, for a failing service or for an absent coordinator. */
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { selectFailingChannels } from '../../../src/recipients/channels/deliveries-table.ts';
import type { Queryable } from '../../../src/platform/store/database.ts';
import { findPost, linkUser } from '../../support/chats.ts';
import { failAt } from '../../support/fail-at.ts';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { joined } from '../../support/people.ts';
import { status } from '../../support/receiver.ts';
import { startTelegram } from '../../support/services/telegram.ts';
import { startTwilio } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { sql } = network;
const { receiver, phone, pager, webhook, texts, pages, types } = await startInboxes();
const TEXTS = `/2010-04-01/Accounts/AC${'0'.repeat(32)}/Messages.json`;
beforeEach(() => network.showLogsOnFailure());
afterEach(async () => {
  receiver.always(TEXTS, status(200));
  await network.api.pauseAll();
});
const soon = network.fastForwardUntil.bind(network);
const call = (method: 'PUT' | 'POST' | 'DELETE', path: string, body?: object) =>
  callOk<{ id: string }>(network.api, method, `/v1/${path}`, body);

type Channels = readonly { id: string }[];

/** The second step follows after a minute. */
async function route(first: Channels, second: Channels = []): Promise<void> {
  for (const one of [...first, ...second]) await call('PUT', `channels/${one.id}`, one);
  const [notify, later] = [first, second].map((all) => all.map(({ id }) => id));
  const escalate = second.length === 0 ? [] : [{ after: '1m', notify: later }];
  await call('PUT', 'routing', { notify, groupInterval: '0s', escalate });
}

async function fail(monitor: string): Promise<string> {
  await network.watch(monitor);
  await network.trigger(monitor, 'down');
  return (await network.api.incidentOf(monitor, 'open')).id;
}

/** Twilio refuses the first attempt, and asks for a pause. */
async function failUnheard(monitor: string): Promise<string> {
  receiver.always(TEXTS, status(429, { 'retry-after': '20' }));
  const id = await fail(monitor);
  const isRefused = "incident = $1 and channel <> 'log' and last_error ~ '429'";
  await until('a refusal', () => sql.count('outbox', isRefused, [id]));
  receiver.always(TEXTS, status(200));
  return id;
}

const drained = () => soon('an empty outbox', async () => !(await sql.count('outbox_turn')));

/** Stops the coordinator for longer than the first step lasts. */
async function beAway(meanwhile: () => unknown): Promise<void> {
  await network.stop();
  await meanwhile();
  await network.fastForwardUnstored(90_000).catch(() => undefined);
  await network.start();
}

test('a text that is retried after the recovery wakes nobody, and a webhook gets what happened', async () => {
  receiver.react('/log', status(429, { 'retry-after': '20' }));
  await route([phone('over', 1), webhook('log')]);
  await failUnheard('blip');
  await network.trigger('blip', 'up');
  await drained();
  expect(texts(1).slice(1)).toEqual([]);
  expect(await sql.count('outbox', "channel = 'over' and error_code = 'not_owed'")).toBe(2);
  expect(types('log')).toEqual(['incident.opened', 'incident.opened', 'incident.resolved']);
});

test('of a text and its acknowledgement, only the second arrives, and then the recovery', async () => {
  await route([phone('taken', 2)]);
  await call('POST', `alerts/${await failUnheard('cart')}/ack`, {});
  await network.stored();
  await drained();
  await network.trigger('cart', 'up');
  await drained();
  expect(texts(2).slice(1)).toEqual([
    expect.stringContaining('acknowledged by'),
    expect.stringContaining('is up again'),
  ]);
});

test('a text waits during a silence, as no failure of its channel, and is sent after it', async () => {
  await route([phone('held', 3)]);
  await failUnheard('wiki');
  const end = new Date(Date.now() + 3_600_000).toISOString();
  const silence = { match: { monitors: ['wiki'] }, until: end, reason: 'known' };
  const { id } = await call('POST', 'silences', silence);
  await soon('the hold', () => sql.count('outbox', "error_code = 'held'"));
  expect(texts(3)).toHaveLength(1);
  const asked = {
    query: async (text: string, values: unknown[]) => ({
      rows: await sql.rows(text.replaceAll('$now', 'now()'), values),
    }),
  };
  expect(await selectFailingChannels(asked as Queryable, 'all')).toEqual([]);
  await call('DELETE', `silences/${id}`);
  await drained();
  expect(texts(3).slice(1)).toEqual([expect.stringMatching(/^wiki.* is down/)]);
});

test('a retried text waits in quiet hours, and is dropped once its route pages somebody else', async () => {
  await route([phone('former', 9)]);
  await failUnheard('docs');
  const [from, to] = [-1, 1].map((hours) =>
    new Date(Date.now() + hours * 3_600_000).toISOString().slice(11, 16),
  );
  const quietHours = { from, to, timezone: 'UTC' };
  await call('PUT', 'routing', { notify: ['former'], groupInterval: '0s', quietHours });
  await network.stored();
  await soon('the hold', () => sql.count('outbox', "channel = 'former' and error_code = 'held'"));
  await route([webhook('log')]);
  await drained();
  expect(await sql.count('outbox', "channel = 'former' and error_code = 'not_owed'")).toBe(1);
  expect(texts(9)).toHaveLength(1);
});

test('the first text of an outage that joins an acknowledged group is retried, also before the router has that answer', async () => {
  for (const one of [phone('joined', 0), webhook('log')])
    await call('PUT', `channels/${one.id}`, one);
  for (const [id, notify] of [
    ['web', 'log'],
    ['api', 'log'],
    ['joiner', 'joined'],
  ] as const) {
    network.voteAll(id, 'up');
    await network.api.create(id, { alerts: [{ notify }] });
    await network.api.verdict(id, 'up');
  }
  for (const id of ['web', 'api']) network.behave(id, failAt('192.0.2.1'));
  await network.api.incidentOf('api', 'open');
  const { id } = await network.api.incidentOf('web', 'open');
  await network.stored();
  await call('POST', `alerts/${id}/ack`, {});
  await network.stored();
  // Stands for a router that is late with its next turn.
  await sql.rows(`
    create function refuse() returns trigger language plpgsql as 'begin raise lock_not_available; end';
    create trigger refuse before update on alert for each row
      when (new.state #> '{acknowledged,isInherited}' = 'true') execute function refuse()`);
  receiver.always(TEXTS, status(429, { 'retry-after': '20' }));
  network.behave('joiner', failAt('192.0.2.1'));
  await until('a refusal', () => sql.count('outbox', "channel = 'joined' and last_error ~ '429'"));
  receiver.always(TEXTS, status(200));
  await network.fastForwardUnstored(30_000);
  const ended = await until('the outcome', async () => {
    const isDone = "channel = 'joined' and coalesce(delivered_at, given_up_at) is not null";
    return (
      await sql.rows(`select payload ->> 'type' as type, error_code from outbox where ${isDone}`)
    )[0];
  });
  expect(ended).toEqual({ type: 'incident.opened', error_code: null });
  await sql.rows('drop trigger refuse on alert');
});

test('a text that 0.11.0 has queued has no record, and is retried all the same', async () => {
  await route([phone('earlier', 10)]);
  const id = await failUnheard('forum');
  const [row] = await sql.rows("select owed from outbox where channel = 'earlier'");
  expect(row).toEqual({ owed: { to: 'phone', alerts: { [id]: { key: id, isFirst: true } } } });
  await sql.rows("update outbox set owed = null where channel = 'earlier'");
  await drained();
  expect(await sql.count('outbox', "channel = 'earlier' and delivered_at is not null")).toBe(1);
});

test('after a start, an outage that ended meanwhile pages neither from the router nor from the outbox', async () => {
  await route([phone('queued', 4)], [phone('next', 5), pager('pd', 'a')]);
  await failUnheard('shop');
  await beAway(() => network.voteAll('shop', 'up'));
  await network.api.incidentOf('shop', 'resolved');
  await network.stored();
  await drained();
  expect([texts(4).slice(1), texts(5), pages('a')]).toEqual([[], [], {}]);
});

test.each([
  ['is still down', 'down', 6],
  ['cannot be checked', null, 7],
] as const)('after a start, an outage that %s pages within seconds', async (_, vote, number) => {
  await route([webhook('log')], [phone('next', number)]);
  const monitor = `lasts-${number}`;
  await fail(monitor);
  await beAway(() => network.behave(monitor, () => vote));
  // The clock moves by a second after each look. The time that a slow machine adds is not counted.
  const look = vi.fn(() => texts(number).length);
  await soon('the page', look);
  expect(look.mock.calls.length).toBeLessThanOrEqual(20);
});

test('after a start, a click and a reply from the gap stop the next step', async () => {
  const [chat, twilio] = [await startTelegram(), await startTwilio((url) => url)];
  const to = '+4930987654';
  const texting = { id: 'texting', ...twilio.channel, to: [to] };
  await route([{ id: 'chat', ...chat.channel }, texting], [phone('next', 8)]);
  await soon('the connection', () => chat.countConnections());
  const ids = [await fail('clicked'), await fail('replied')];
  const post = await findPost(chat, 'clicked');
  await linkUser(chat, post, '2', await joined(network.api, 'a@example.com', { role: 'editor' }));
  const sms = await until('the text', () =>
    twilio.sent.find(({ form }) => form['Body']?.startsWith('replied')),
  );
  await drained();
  await beAway(() => {
    chat.click(post, post.buttons['Acknowledge']!, '2');
    twilio.reply(to, /(\d+) to acknowledge/.exec(sms.form['Body']!)![1]!);
  });
  await until(
    'both answers',
    async () =>
      (await sql.count('incident_note', "kind = 'ack' and incident = any($1)", [ids])) > 1,
  );
  await network.stored();
  expect(await sql.count('outbox', "channel = 'next' and incident = any($1)", [ids])).toBe(0);
});
