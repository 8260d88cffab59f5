/** One fault under 1,000 monitors, with real agents and the default interval. */
// @module-tag scenario
// @module-tag long
// @module-tag soak
import { until } from '@trustmonitor/testkit/until';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../../packages/coordinator/test/support/api-client.ts';
import { startInboxes } from '../../packages/coordinator/test/support/inboxes.ts';
import { callOk } from '../../packages/coordinator/test/support/sources.ts';
import { startNetwork } from '../support/network.ts';

const COUNT = 1_000;
const SPREADS_MS = 30_000;

const network = await startNetwork({
  members: ['eu', 'us', 'ap'].map((region) => ({ region, group: region })),
});
const { receiver, phone, webhook, texts } = await startInboxes();
const countTold = (wanted: string): number =>
  receiver
    .of('/hook')
    .flatMap(({ body }) => (body['alerts'] as (typeof body)[] | undefined) ?? body)
    .filter(({ type }) => type === wanted).length;

test('a fault that spreads over half a minute is one page', { timeout: 900_000 }, async () => {
  let faultAtMs = Infinity;
  const checked = new Set<string>();
  const ingress = createServer(({ url = '' }, response) => {
    checked.add(url);
    const isDown = Date.now() > faultAtMs + (Number(url.slice(1)) / COUNT) * SPREADS_MS;
    response.writeHead(isDown ? 502 : 200).end();
  }).listen(0, '127.0.0.1');
  await once(ingress, 'listening');
  onTestFinished(() => void ingress.close());
  const { port } = ingress.address() as AddressInfo;

  const api = new ApiClient(network.api.url, network.api.token);
  for (const channel of [phone('sms', 1), webhook('hook')])
    await callOk(api, 'PUT', `/v1/channels/${channel.id}`, channel);
  const monitors = Array.from({ length: COUNT }, (_, i) => ({
    name: `site-${i}`,
    url: `http://127.0.0.1:${port}/${i}`,
  }));
  await callOk(api, 'POST', '/v1/apply', { monitors });
  await until('a check of each', () => checked.size === COUNT);

  faultAtMs = Date.now();
  await until('all incidents', () => countTold('incident.opened') === COUNT);
  await until('the text with its size', () => texts(1).length > 1);
  faultAtMs = Infinity;
  await until('all recoveries', () => countTold('incident.resolved') === COUNT);
  await until('the last message', () => texts(1).join().includes('up again'));
  expect(texts(1)).toEqual([
    expect.stringContaining('is down:'),
    expect.stringMatching(/is down, and \d{3} monitors with it/),
    expect.stringMatching(/is up again .* 999 monitors with it/),
  ]);
});
