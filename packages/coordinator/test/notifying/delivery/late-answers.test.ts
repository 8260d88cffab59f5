/** Answers that come after the alert has changed. */
import { until } from '@trustmonitor/testkit/until';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { startTwilio } from '../../support/services/twilio.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { webhook, types } = await startInboxes();
beforeEach(() => network.showLogsOnFailure());
afterEach(() => network.api.pauseAll());
const soon = network.fastForwardUntil.bind(network);

/** Lets the monitor fail, and returns how to answer its first text. */
async function page(monitor: string) {
  const twilio = await startTwilio((url) => url);
  const [to, next] = ['+4930987654', `after-${monitor}`];
  await callOk(api, 'PUT', `/v1/channels/${monitor}`, { id: monitor, ...twilio.channel, to: [to] });
  await callOk(api, 'PUT', `/v1/channels/${next}`, webhook(next));
  await network.watch(monitor, { alerts: [{ notify: monitor }, { notify: next, after: '1h' }] });
  await network.trigger(monitor, 'down');
  const find = (words: string) =>
    twilio.sent.map(({ form }) => form['Body']!).find((text) => text.includes(words));
  const text = await until('the page', () => find('is down'));
  const reply = (act: string) => twilio.reply(to, new RegExp(`(\\d+) to ${act}`).exec(text)![1]!);
  return { find, reply };
}

async function failAgain(monitor: string): Promise<string> {
  await network.trigger(monitor, 'up');
  await network.fastForward(6_000);
  await network.trigger(monitor, 'down');
  return (await api.incidentOf(monitor, 'open')).id;
}

const countAcks = (id: string) =>
  sql.count('incident_note', "kind = 'ack' and incident = $1", [id]);

test('the code of an earlier outage is told that the monitor is down again', async () => {
  const { find, reply } = await page('shop');
  const id = await failAgain('shop');
  reply('acknowledge');
  await soon('the answer', () => find('is down again. Nothing was changed'));
  expect(await countAcks(id)).toBe(0);
});

test('while a monitor flaps, the code of an earlier outage acknowledges the present one', async () => {
  const { reply } = await page('loop');
  await failAgain('loop');
  const id = await failAgain('loop');
  reply('acknowledge');
  await soon('the acknowledgement', () => countAcks(id));
  expect((await api.incidentOf('loop', 'open')).acknowledged?.by).toContain('654');
});

test('the person who was paged can escalate what another has acknowledged', async () => {
  const { find, reply } = await page('cart');
  await callOk(api, 'POST', `/v1/alerts/${(await api.incidentOf('cart', 'open')).id}/ack`, {});
  reply('escalate');
  await soon('the answer', () => find('Escalated.'));
  await soon('the next step', () => types('after-cart').length);
  expect(types('after-cart')).toEqual(['incident.escalated']);
});

test('an outage that is first seen after a gap may be older', async () => {
  await callOk(api, 'PUT', '/v1/channels/log', webhook('log'));
  network.voteAll('wiki', 'up');
  await api.create('wiki', { interval: '10s', alerts: [{ notify: 'log' }] });
  await api.verdict('wiki', 'up');
  await network.stop();
  network.voteAll('wiki', 'down');
  await network.fastForwardUnstored(60_000);
  await network.start();
  await soon('the page', () => types('log').length);
  expect(await sql.rows("select channel from outbox where payload ? 'beganUnseen'")).toEqual([
    { channel: 'log' },
  ]);
});
