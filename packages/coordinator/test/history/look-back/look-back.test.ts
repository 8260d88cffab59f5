/** The API's view of a monitor's past: packed and journalled checks, a sample of many, and rollups alone. */
import {
  DAY_MS,
  HOUR_MS,
  MINUTE_MS,
  formatTimestamp,
  type MonitorPeriod,
  type PastCheck,
} from '@trustmonitor/protocol';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { openDatabase } from '../../../src/platform/store/database.ts';
import type { List } from '../../support/api-client.ts';
import { testNetwork } from '../../support/network.ts';
import { takes, writePast } from './past.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

const NOW_MS = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
const INTERVAL_MS = 5 * MINUTE_MS;
const NIGHT_MS = NOW_MS - 10 * HOUR_MS;
const FAILED_MS = NOW_MS - 50 * HOUR_MS;
const FAILURE = { class: 'connect_refused', attribution: 'target', detail: '' } as const;

const between = (fromMs: number, toMs: number): string =>
  `from=${formatTimestamp(fromMs)}&to=${formatTimestamp(toMs)}`;
const NIGHT = between(NIGHT_MS, NIGHT_MS + HOUR_MS);
const readPeriod = (query: string, by = api) =>
  by.get<MonitorPeriod>(`/v1/monitors/shop/period?${query}`);

async function listAll(query: string): Promise<PastCheck[]> {
  const all: PastCheck[] = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const path: string = `/v1/monitors/shop/results?${query}${cursor && `&cursor=${cursor}`}`;
    const page = await api.get<List<PastCheck>>(path);
    all.push(...page.data);
    cursor = page.nextCursor;
  }
  return all;
}

beforeAll(async () => {
  await api.create('shop', { name: '=1+1', enabled: false, labels: { service: 'shop' } });
  await writePast(database, 'shop', {
    fromMs: NOW_MS - 3 * DAY_MS,
    toMs: NOW_MS,
    intervalMs: INTERVAL_MS,
    change(atMs) {
      if (atMs === FAILED_MS) return { outcome: 'down', failure: FAILURE };
      const minute = (atMs - NIGHT_MS) / MINUTE_MS;
      return minute >= 20 && minute < 50 ? takes(3_000_000) : {};
    },
  });
  const deployedAt = formatTimestamp(NIGHT_MS + 12 * MINUTE_MS);
  const body = { service: 'shop', version: 'v2.14', deployedAt };
  expect((await api.call('POST', '/v1/deployments', { body })).status).toBe(201);
});

test('a slow spell is explained afterwards, and the hour before it is quiet', async () => {
  const { explanation, events, basis, latency } = await readPeriod(NIGHT);
  expect(explanation).toMatchObject({
    phases: ['processingUs'],
    detail: expect.stringContaining('6 of 12 checks. This began 8 min after v2.14 was deployed.'),
  });
  expect([events, basis, latency?.count]).toMatchObject([[{ kind: 'deployment' }], null, 12]);
  const before = await readPeriod(between(NIGHT_MS - HOUR_MS, NIGHT_MS));
  expect(before.explanation.headline).toBe('Nothing stands out.');
});

test('a young monitor shows a lasting slowdown, and has no usual before it', async () => {
  const fromMs = NOW_MS - 8 * HOUR_MS;
  await api.create('young', { enabled: false });
  await writePast(database, 'young', {
    fromMs,
    toMs: NOW_MS,
    intervalMs: INTERVAL_MS,
    change: (atMs) => (atMs < fromMs + 2 * HOUR_MS ? {} : takes(3_000_000)),
  });
  const explain = async (toMs: number) =>
    (await api.get<MonitorPeriod>(`/v1/monitors/young/period?${between(0, toMs)}`)).explanation;
  expect((await explain(NOW_MS)).detail).toMatch(/3\.0 s instead of 5\d ms, in 72 of 96 checks/);
  expect((await explain(fromMs + HOUR_MS)).detail).toContain('too few earlier checks');
});

test('a longer interval leaves the steps of the past as they were', async () => {
  await api.create('slowed', { enabled: false, interval: '1m' });
  await sql.rows("update monitor set created_at = $1 where id = 'slowed'", [new Date(FAILED_MS)]);
  const edit = { body: { interval: '30m' }, headers: { 'if-match': '*' } };
  expect((await api.call('PATCH', '/v1/monitors/slowed', edit)).status).toBe(200);
  await sql.rows(
    "update monitor_revision set created_at = $1 where monitor = 'slowed' and revision = 2",
    [new Date(NIGHT_MS + HOUR_MS)],
  );
  const readStepMs = async (query: string) =>
    (await api.get<MonitorPeriod>(`/v1/monitors/slowed/period?${query}`)).stepMs;
  expect(await readStepMs(NIGHT)).toBe(MINUTE_MS);
  expect(await readStepMs(between(NOW_MS - HOUR_MS, NOW_MS))).toBe(30 * MINUTE_MS);
});

test('a token that may not read deployments learns of none', async () => {
  const shown = await readPeriod(NIGHT, await api.withScopes('monitors:read'));
  expect(shown.explanation.standsOut).toBe(true);
  expect(JSON.stringify(shown)).not.toContain('v2.14');
});

test('pages have each check once, newest first, across the journal and blocks', async () => {
  expect(await sql.count('round_block')).toBeGreaterThan(60);
  const times = (await listAll(`limit=25&${between(NOW_MS - 6 * HOUR_MS, NOW_MS)}`)).map(
    ({ at }) => at,
  );
  expect(times).toEqual(
    Array.from({ length: 72 }, (_, i) => formatTimestamp(NOW_MS - (i + 1) * INTERVAL_MS)),
  );
});

test('the list keeps only failed or slow checks', async () => {
  expect(await listAll('result=failed')).toMatchObject([
    { at: formatTimestamp(FAILED_MS), reason: expect.stringContaining('refused') },
  ]);
  expect((await listAll('result=slow')).map(({ phases }) => phases?.processingUs)).toEqual(
    Array(6).fill(3_000_000),
  );
  expect(await listAll('result=slow&result=failed&limit=2')).toHaveLength(7);
});

test('a long period reads its worst hours, and says so', async () => {
  const { basis, explanation, latency } = await readPeriod(between(0, NOW_MS));
  expect(basis).toContain('the worst hour of every 2 h');
  expect(explanation.detail).toMatch(/first byte.*Also, 1 of \d+ checks failed/);
  expect(latency?.count).toBe(3 * 288 - 1);
});

test.each([
  [between(0, DAY_MS), 200],
  [between(NOW_MS + DAY_MS, NOW_MS + 2 * DAY_MS), 200],
  ['from=0001-01-01T00:00Z&to=0002-01-01T00:00Z', 200],
  ['from=0001-01-01T00:00Z&to=9999-01-01T00:00Z', 200],
  [between(NOW_MS, NOW_MS), 422],
  ['from=02:00', 422],
  ['from=0000-01-01T00:00:00Z', 422],
  ['from=0001-01-01T00:00%2B01:00', 422],
  ['from=2026-01-01T00:00Z&to=9999-12-31T23:00-05:00', 422],
])('%s is answered with %i', async (query, status) => {
  for (const path of ['monitors/shop/period?', 'monitors/shop/results?', 'alerts?state=resolved&'])
    expect((await api.call('GET', `/v1/${path}${query}`)).status, path).toBe(status);
});

test('uptime comes as CSV, in which a name is no formula', async () => {
  const { text, headers } = await api.call('GET', '/v1/uptime?format=csv');
  expect(headers.get('content-type')).toBe('text/csv; charset=utf-8');
  expect(text).toMatch(/monitor,name,group,uptime \(%\),.*\r\nshop,'=1\+1,/);
});

test('once its checks are gone, a period shows its rollups, and says so', async () => {
  await sql.rows('delete from round_block where hour <= $1', [new Date(NIGHT_MS)]);
  const { basis, explanation, buckets } = await readPeriod(NIGHT);
  expect(basis).toContain('rollups of whole hours, without phases or addresses');
  expect(explanation).toMatchObject({ standsOut: true, phases: [] });
  expect(buckets).toMatchObject([{ meanUs: expect.closeTo(1_526_000, -4) }]);
});
