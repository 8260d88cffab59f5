/** History from another tool is shown as such, and counts nowhere. */
import { DAY_MS, type ImportedHistory, type UptimeOverview } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { testNetwork } from '../../support/network.ts';

const network = await testNetwork();
await network.start();
const { api } = network;

const PATH = '/v1/monitors/shop/imported-history';
const dayOf = (ago: number) => new Date(Date.now() - ago * DAY_MS).toISOString().slice(0, 10);
const put = (days: object[]) => api.call('PUT', PATH, { body: { source: 'Uptime Kuma', days } });

test('is replaced whole, marked on status pages, and not part of the uptime', async () => {
  await api.create('shop');
  const days = [400, 4, 3].map((ago) => ({ day: dayOf(ago), up: 23, down: ago === 3 ? 1 : 0 }));
  await put([{ day: dayOf(9), up: 1, down: 0 }]);
  await put(days.toReversed());
  for (const wrong of [[dayOf(-2)], ['2025-02-30'], [dayOf(1), dayOf(1)]]) {
    const { body } = await put(wrong.map((day) => ({ day, up: 1, down: 0 })));
    expect(body).toMatchObject({ code: 'input.invalid' });
  }
  expect(await api.get<ImportedHistory>(PATH)).toMatchObject({ source: 'Uptime Kuma', days });

  const groups = [{ name: 'All', select: { monitors: ['shop'] } }];
  await api.call('PUT', '/v1/status-pages/shop', { body: { id: 'shop', title: 'Shop', groups } });
  const page = await (await fetch(`${api.url}/status/shop/`)).text();
  expect(page).toContain('2 days imported and not signed');
  expect(page).toContain('imported, not signed: down for about 1');
  const { data } = await api.get<UptimeOverview>(`/v1/uptime?from=${dayOf(30)}T00:00:00Z`);
  expect(data).toMatchObject([{ downMs: 0 }]);

  await put([]);
  expect(await api.get<ImportedHistory>(PATH)).toMatchObject({ source: null, days: [] });
});
