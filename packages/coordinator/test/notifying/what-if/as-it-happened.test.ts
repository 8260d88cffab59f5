/** Review and Tune count the pages of the time, also where only a webhook was notified. */
import { DAY_MS, formatTimestamp, type AlertReview, type Tuning } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { nextTick } from '../../../src/core/rounds/schedule.ts';
import { addTallies } from '../../../src/notifying/what-if/tally.ts';
import { suggestWindow } from '../../../src/notifying/what-if/tune.ts';
import { writeReplay } from '../../../src/notifying/what-if/words.ts';
import { THREE, testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { callOk } from '../../support/sources.ts';

const network = await testNetwork(THREE, { movesClock: true });
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
afterAll(() => receiver.close());

test('the messages to an only webhook are pages, and stay so when a phone is added', async () => {
  const put = (path: string, body: object) => callOk(api, 'PUT', `/v1/${path}`, body);
  await put('channels/hook', { id: 'hook', type: 'webhook', url: `${receiver.url}/hook` });
  await put('routing', { notify: ['hook'], groupInterval: '0s' });
  // A blip of 15 seconds, and then an outage of 55.
  let blipMs = Infinity;
  const isDown = (ms: number) => (ms >= 0 && ms < 15_000) || (ms >= 60_000 && ms < 115_000);
  network.behave('shop', () => (isDown(Date.now() - blipMs) ? 'down' : 'up'));
  await api.create('shop', { interval: '10s', timeout: '8s', confirm: { rounds: 2, after: '2s' } });
  await api.verdict('shop', 'up');
  blipMs = nextTick('shop', 10_000, Date.now() + 25_000) - 1_000;
  await network.fastForward(blipMs + 150_000 - Date.now());
  await until('deliveries', async () => (await sql.count('outbox', 'delivered_at is null')) === 0);

  const count = async () => [
    (await api.get<AlertReview>('/v1/alert-review')).pages,
    (await api.get<Tuning>('/v1/monitors/shop/tuning?after=30s')).replay.pages,
  ];
  const expected = [2, { before: 2, least: 1, most: 1 }];
  expect(await count()).toEqual(expected);
  await put('channels/phone', { id: 'phone', type: 'ntfy', topic: 'ops', url: receiver.url });
  expect(await count()).toEqual(expected);
  expect((await api.call('GET', '/v1/monitors/shop/tuning?timezone=Mars')).status).toBe(422);
});

test('an unchanged count does not say "as before" of a spared outage', () => {
  const spared = { alert: { facts: { key: 'a' } }, outcome: 'spared', fromMs: 0, toMs: 1 } as never;
  const tally = { ...addTallies([]), before: 2, least: 2, most: 2, counted: 2, outcomes: [spared] };
  expect(writeReplay(tally, { fromMs: 0, toMs: DAY_MS }, []).summary).toContain(
    '2 pages, as many as before, but not for the same outages',
  );
});

/** Six nights around the start of Berlin's summer time, which is on the fourth. */
const nights = (hourOf: (night: number) => number) => ({
  outages: Array.from({ length: 6 }, (_, night) => ({
    monitor: 'shop',
    name: 'Shop',
    incident: `incident-${night}`,
    beganAt: formatTimestamp(Date.UTC(2027, 2, 25 + night, hourOf(night), 2, 30)),
    durationMs: 60_000,
    outcome: 'paged' as const,
  })),
});

test('a window is in the reader’s time zone, unless the outages keep UTC', () => {
  const [local, utc] = [nights((night) => (night < 3 ? 4 : 3)), nights(() => 4)];
  expect(suggestWindow(local, 'Europe/Berlin')).toMatchObject({
    summary: 'All 6 outages began between 05:02 and 05:03 Europe/Berlin.',
    window: { cron: '0 5 * * *', timezone: 'Europe/Berlin' },
  });
  expect(suggestWindow(utc, 'Europe/Berlin')?.window).toMatchObject({ timezone: 'UTC' });
  expect(suggestWindow(utc, 'Asia/Tokyo')?.window).toMatchObject({ cron: '0 13 * * *' });
});
