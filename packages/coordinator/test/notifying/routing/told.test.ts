/** What phones and pagers get around an acknowledgement, from a running coordinator. */
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { status } from '../../support/receiver.ts';
import { startTwilio } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { receiver, phone, pager, texts, pages } = await startInboxes();
beforeEach(() => network.showLogsOnFailure());
afterEach(() => api.pauseAll());

async function route(channels: readonly { id: string }[], more = {}): Promise<void> {
  for (const one of channels) await callOk(api, 'PUT', `/v1/channels/${one.id}`, one);
  const notify = channels.map(({ id }) => id);
  await callOk(api, 'PUT', '/v1/routing', { notify, groupInterval: '0s', ...more });
}

async function fail(monitor: string, settings = {}): Promise<string> {
  await network.watch(monitor, settings);
  await network.trigger(monitor, 'down');
  return (await api.incidentOf(monitor, 'open')).id;
}

async function delivered(channel: string): Promise<void> {
  await network.stored();
  await until(
    'an empty outbox',
    async () => !(await sql.count('outbox_turn', 'channel = $1', [channel])),
  );
}

test('a pager rings once more when an acknowledgement ends, although its answer is lost', async () => {
  await route([pager('pd', 'a')]);
  const id = await fail('shop');
  await callOk(api, 'POST', `/v1/alerts/${id}/ack`, {});
  await delivered('pd');
  receiver.react('/v2/enqueue', status(202), status(502));
  await callOk(api, 'DELETE', `/v1/alerts/${id}/ack`);
  await network.fastForwardUntil('the retry', () => pages('a')[id]!.split(' ').length >= 5);
  expect(pages('a')[id]).toBe('trigger acknowledge resolve trigger trigger');
});

test('a reply answers for what its text showed, and one more text has the rest', async () => {
  const twilio = await startTwilio((url) => url);
  const to = '+4930987654';
  await route([{ id: 'texting', ...twilio.channel, to: [to] } as { id: string }]);
  const list = () => twilio.sent.map(({ form }) => form['Body']!).filter((one) => /^db/.test(one));
  await fail('db');
  const page = await until('the page', () => list()[0]);
  for (const id of ['web', 'blog', 'api']) await fail(id, { dependsOn: ['db'] });
  twilio.reply(to, /(\d+) to acknowledge/.exec(page)![1]!);
  await until('the acknowledgement', async () => {
    await sql.rows("update outbox_question set check_at = now() - interval '1 day'");
    return (await api.incidents('web')).data[0]?.acknowledged;
  });
  await network.fastForwardUntil('the size', () => list().some((one) => one.includes('Also down')));
  expect(list().slice(1)).toEqual([
    expect.stringMatching(
      /^db.* is down, and 3 monitors with it, acknowledged by phone ending in 654.*\nAlso down: .*web/,
    ),
  ]);
  expect(list()[1]).not.toContain('Reply');
  expect(await sql.count('alert', "state #> '{acknowledged,isInherited}' = 'true'")).toBe(3);
});

test('a text that was accepted is not sent again while its record cannot be written', async () => {
  await route([phone('sms', 1)]);
  await sql.rows(
    `create function refuse_write() returns trigger language plpgsql as 'begin raise ''starved''; end';
     create trigger starved before update of delivered_at on outbox for each row execute function refuse_write()`,
  );
  const feed = () => sql.rows('drop trigger if exists starved on outbox');
  onTestFinished(async () => {
    await feed();
  });
  await fail('till');
  await network.fastForwardUntil('further claims', () =>
    sql.count('outbox', "channel = 'sms' and attempts > 2"),
  );
  await feed();
  await delivered('sms');
  expect(texts(1).filter((text) => text.startsWith('till'))).toHaveLength(1);
});

test('a call that waits is dropped when its alert is acknowledged', async () => {
  const calls = `/2010-04-01/Accounts/AC${'0'.repeat(32)}/Calls.json`;
  receiver.always(calls, status(429, { 'retry-after': '30' }));
  await route([{ ...phone('ring', 2), by: 'call' } as { id: string }]);
  const id = await fail('wiki');
  await until('a refusal', () =>
    sql.count('outbox', "channel = 'ring' and last_error is not null"),
  );
  await callOk(api, 'POST', `/v1/alerts/${id}/ack`, {});
  await network.fastForwardUntil('its end', () =>
    sql.count('outbox', "channel = 'ring' and error_code = 'not_owed'"),
  );
});

test('a monitor with a long interval that has healed wakes no second person', async () => {
  await callOk(api, 'PUT', '/v1/channels/ben', phone('ben', 4));
  await route([phone('ada', 3)], { escalate: [{ after: '1m', notify: ['ben'] }] });
  const id = await fail('docs', { recover: { rounds: 2 } });
  network.voteAll('docs', 'up');
  await network.fastForwardUntil('the step to wait, or the end', () =>
    sql.count(
      'alert',
      "key = $1 and (state::text like '%last check passed%' or ended_at is not null)",
      [id],
    ),
  );
  expect(texts(4).filter((text) => text.startsWith('docs'))).toEqual([]);
});

test('the recovery of a renamed monitor has both names', async () => {
  await route([phone('both', 5)]);
  await fail('store', { name: 'Shop' });
  await api.call('PATCH', '/v1/monitors/store', {
    body: { name: 'Webstore' },
    headers: { 'if-match': '*' },
  });
  await network.trigger('store', 'up');
  await until('the recovery', () => texts(5).some((text) => text.includes('is up again')));
  expect(texts(5).at(-1)).toMatch(/^Webstore \(formerly Shop\) is up again/);
});
