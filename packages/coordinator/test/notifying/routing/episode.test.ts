/** A monitor that fails again and again, from its checks to the phones. */
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { startInboxes } from '../../support/inboxes.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const { phone, texts } = await startInboxes();
const call = (method: 'PUT' | 'POST' | 'DELETE', path: string, body?: object) =>
  callOk(api, method, `/v1/${path}`, body);
const about = (monitor: string, number: number) =>
  texts(number).filter((text) => text.includes(monitor));
const drained = () =>
  network.fastForwardUntil('an empty outbox', async () => !(await sql.count('outbox_turn')));

beforeAll(async () => {
  for (const one of [phone('ada', 1), phone('ben', 2)])
    await call('PUT', `channels/${one.id}`, one);
  const escalate = [{ after: '1m', notify: ['ben'] }];
  await call('PUT', 'routing', { notify: ['ada'], groupInterval: '0s', escalate });
});
beforeEach(() => network.showLogsOnFailure());
afterEach(() => api.pauseAll());

async function fail(monitor: string): Promise<string> {
  await network.trigger(monitor, 'down');
  await drained();
  return (await api.incidentOf(monitor, 'open')).id;
}

async function failTwice(monitor: string): Promise<string[]> {
  await network.watch(monitor);
  const ids = [];
  for (let i = 0; i < 2; i++) {
    ids.push(await fail(monitor));
    await network.trigger(monitor, 'up');
  }
  return ids;
}

test('a crash loop reaches the second person, and one acknowledgement covers it until it is taken back', async () => {
  await failTwice('shop');
  await fail('shop');
  await network.fastForward(40_000);
  await network.trigger('shop', 'up');
  const answered = await fail('shop');
  await network.fastForwardUntil('the second step', () => about('shop', 2).length);
  expect(about('shop', 2)).toEqual([expect.stringContaining('and flapping, not acknowledged')]);

  await call('POST', `alerts/${answered}/ack`, {});
  await network.trigger('shop', 'up');
  await drained();
  const before = [about('shop', 1), about('shop', 2)];
  const next = await fail('shop');
  await network.fastForward(70_000);
  expect((await api.incidentOf('shop', 'open')).acknowledged).toMatchObject({
    by: expect.any(String),
  });
  expect([about('shop', 1), about('shop', 2)]).toEqual(before);

  await call('DELETE', `alerts/${next}/ack`);
  await network.fastForwardUntil('a new page', () => about('shop', 1).length > before[0]!.length);
  expect(about('shop', 1).at(-1)).toContain('not acknowledged');
});

test('a false alarm does not make the next outage flap', async () => {
  const [first] = await failTwice('blog');
  await call('POST', `incidents/${first}/corrections`, { kind: 'false_alarm', reason: 'a test' });
  await fail('blog');
  expect(about('blog', 1).filter((text) => text.includes('is down'))).toHaveLength(3);
  expect(about('blog', 1).join()).not.toContain('flapping');
});
