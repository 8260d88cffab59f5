/** A crowd reads the API and a status page at once, while an outage opens, pages and ends. crowd.test.ts calls every route. */
// @module-tag scenario
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { startNetwork } from '../support/network.ts';
import { startReceiver } from '../support/receiver.ts';
import { TriggeredOutages } from '../support/triggered-outages.ts';

const CLIENTS = 20;
const PATHS = [
  '/v1/monitors',
  '/v1/incidents',
  '/v1/monitors/shop/uptime?window=90d',
  '/status/all/',
];

const network = await startNetwork({ members: [{ region: 'eu-west', group: 'provider' }] });
const { api } = network;

/** Returns the statuses that one client got for each path. */
function readAll(): Promise<string[]> {
  return Array.fromAsync(PATHS, async (path) => {
    const response = await fetch(api.url + path, {
      headers: { authorization: `Bearer ${api.token}` },
    });
    await response.arrayBuffer();
    return `${response.status} ${path}`;
  });
}

test('no request fails, and both messages arrive', async () => {
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  await api.call('PUT', '/v1/channels/ops', { type: 'webhook', url: receiver.url });
  await api.call('PUT', '/v1/routing', { groupInterval: '0s', notify: ['ops'] });
  const outages = new TriggeredOutages(network);
  await using shop = await outages.watch('shop');
  const groups = [{ name: 'All', select: {} }];
  await api.call('PUT', '/v1/status-pages/all', { id: 'all', title: 'All', groups });
  await outages.verdictOf('shop', 'up');

  const answers: string[] = [];
  const underCrowd = async (state: 'open' | 'resolved', message: string) => {
    const crowd = Promise.all(Array.from({ length: CLIENTS }, readAll));
    await outages.incidentOf('shop', state);
    await until(message, () => receiver.notifications.some(({ type }) => type === message));
    answers.push(...(await crowd).flat());
  };
  shop.fail('all');
  await underCrowd('open', 'incident.opened');
  shop.fail([]);
  await underCrowd('resolved', 'incident.resolved');
  expect(new Set(answers)).toEqual(new Set(PATHS.map((path) => `200 ${path}`)));
});
