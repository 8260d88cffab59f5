/** `regions: ['*', '!ap']` on a real coordinator. */
import { matchRegions } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;

test.each([
  [['*', '!ap-south'], 'eu-north eu-west'],
  [['!eu-*', '*'], 'ap-south'],
  [['!eu-west'], 'ap-south eu-north'],
  [['eu-*', '!*-north'], 'eu-west'],
  [['eu-west', '!eu-west'], ''],
  [[], ''],
])('%j selects "%s"', (patterns, expected) => {
  const all = ['eu-west', 'ap-south', 'eu-north'].map((region) => ({ region }));
  expect(
    matchRegions(patterns, all)
      .map(({ region }) => region)
      .join(' '),
  ).toBe(expected);
});

test('a region that is left out is no member, and what is signed has no exclusion', async () => {
  const regions = ['*', '!ap'];
  network.behave('shop', () => 'up');
  await api.create('shop', { regions });
  await api.verdict('shop', 'up');
  const [round] = (await api.rounds('shop')).data;
  expect(round?.members.map(({ region }) => region)).toEqual(['eu', 'us']);
  expect(JSON.stringify(await api.get('/v1/monitors/shop'))).toContain(JSON.stringify(regions));
  expect(await sql.rows(`select definition -> 'regions' as signed from monitor_revision`)).toEqual([
    { signed: ['*'] },
  ]);
  // The two that are left are both needed.
  const drain = await api.call('PUT', '/v1/regions/eu/drain', { body: {} });
  expect(drain.status).toBe(409);
});

test('leaving out every region is refused', async () => {
  const input = { name: 'none', url: 'https://shop.example/', regions: ['!*'] };
  const { body } = await api.call('POST', '/v1/monitors', { body: input });
  expect(body).toMatchObject({ code: 'monitor.unknown_region' });
});
