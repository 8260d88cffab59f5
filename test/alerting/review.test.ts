/** Alerts → Review and `alerts review`, on a past of noisy monitors. */
// @module-tag soak
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { quick } from '../../packages/coordinator/test/support/api-client.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { insertNoisyPast } from '../../packages/coordinator/test/support/noisy-past.ts';
import { joined } from '../../packages/coordinator/test/support/people.ts';
import { startReceiver } from '../../packages/coordinator/test/support/receiver.ts';
import { callOk } from '../../packages/coordinator/test/support/sources.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { CLI } from '../support/program.ts';
import { DESKTOP, review } from '../support/review-page.ts';

const network = await testNetwork();
const httpPort = await freePort();
await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
const { api, sql } = network;
const token = await network.token();
const receiver = await startReceiver();
afterAll(() => receiver.close());

const kim = await joined(api, 'kim@example.com', { role: 'admin' });
const channel = { id: 'phone', type: 'webhook', url: receiver.url, timezone: 'UTC' };
await callOk(kim, 'POST', '/v1/on-call/me/channels', { by: 'channel', channel });
await callOk(api, 'PUT', '/v1/channels/chat', { id: 'chat', type: 'slack', url: receiver.url });
const notify = ['chat', 'person:kim@example.com'];
await callOk(api, 'PUT', '/v1/routing', { notify, groupInterval: '0s' });

/** One real outage, of which the past has copies. */
async function runOutage(monitor: string, name: string, isAnswered: boolean) {
  const delivered = () =>
    until('deliveries', async () => (await sql.count('outbox', 'delivered_at is null')) === 0);
  await network.watch(monitor, { name });
  await network.trigger(monitor, 'down');
  const { id } = await api.incidentOf(monitor, 'open');
  await delivered();
  if (isAnswered) await callOk(api, 'POST', `/v1/alerts/${id}/ack`, {});
  await network.trigger(monitor, 'up');
  await delivered();
  return { id, monitor };
}

const search = await runOutage('search', 'Search', false);
const checkout = await runOutage('checkout', 'Checkout', true);
const todayMs = Date.now() - (Date.now() % DAY_MS);
const fromMs = todayMs - 14 * DAY_MS;
for (const [original, hour, everyMs, count, lengthMs] of [
  [search, 3, DAY_MS, 13, 45_000],
  [checkout, 9, 99 * HOUR_MS, 3, 10 * MINUTE_MS],
] as const) {
  const noise = { fromMs: fromMs + hour * HOUR_MS, everyMs, count, lengthMs };
  await insertNoisyPast(sql, { original, monitors: [original.monitor], ...noise });
}
const [from, to] = [fromMs, todayMs - HOUR_MS].map((ms) => new Date(ms).toISOString()) as [
  string,
  string,
];

async function run(...flags: string[]): Promise<string> {
  const args = [CLI, 'alerts', 'review', '--from', from, '--to', to, ...flags];
  const env = { TM_URL: api.url, TM_TOKEN: token };
  return (await promisify(execFile)(process.execPath, args, { env })).stdout;
}

test('the command prints a table, JSON and CSV', async () => {
  expect(await run()).toMatch(
    /search +13 +13 +13 +0 +13 +9 min 45 s\ncheckout +3 +0 +0 +0 +3 +30 min +5 min/,
  );
  expect(JSON.parse(await run('--json'))).toMatchObject({ pages: 16, atNight: 13 });
  expect(await run('--by', 'person', '--csv')).toContain(
    '\r\nkim,person,16,13,13,16,2385,300,UTC,',
  );
});

const executablePath = findChromium();

test.skipIf(because('Chromium is not installed', executablePath === null))(
  'the page sorts, exports, and opens the alerts behind a figure',
  async ({ onTestFinished }) => {
    const browser = await startChromium(executablePath!);
    onTestFinished(() => browser.close());
    const page = await (
      await browser.newContext({ baseURL: api.url, viewport: DESKTOP })
    ).newPage();
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    await page.request.post('/v1/session', { data: { token }, headers });
    const press = (name: string | RegExp) => page.getByRole('button', { name }).first().click();
    const names = () => page.getByRole('rowheader').allInnerTexts();
    const listed = page.getByRole('dialog').getByRole('listitem');

    await page.goto('/alerts');
    await page.getByRole('link', { name: 'Past' }).waitFor();
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox').fill('woken');
    await page.getByRole('option', { name: /Review pages/ }).click();
    await page.getByRole('heading', { name: 'Review' }).waitFor();

    await page.goto(`/alerts/review?from=${from}&to=${to}`);
    await expect.poll(names).toEqual(['Search', 'Checkout']);
    await page.getByText('0 in the period before').waitFor();
    await review(page, 'review');
    await press('Downtime');
    await expect.poll(names).toEqual(['Checkout', 'Search']);

    await page
      .getByRole('row', { name: /Checkout/ })
      .getByRole('button')
      .first()
      .click();
    await expect.poll(() => listed.count()).toBe(3);
    expect(await listed.first().innerText()).toMatch(/Checkout is down.*Paged kim.*after 5 min/s);
    await review(page, 'review-alerts');
    await listed.first().getByRole('link').click();
    await page.waitForURL(/\/incidents\//);
    await page.goBack();
    await press('Close');
    await press(/03:00 to 04:00: 1 page/);
    await expect.poll(() => listed.count()).toBe(1);
    await page.keyboard.press('Escape');

    await press('By person');
    await expect.poll(names).toEqual(['kim UTC']);
    const [download] = await Promise.all([page.waitForEvent('download'), press('Export CSV')]);
    expect(await readFile(await download.path(), 'utf8')).toBe(
      await run('--by', 'person', '--csv'),
    );
  },
);

test('90 days of 1,000 monitors that page every day', { tags: 'long' }, async ({ annotate }) => {
  const monitors = Array.from({ length: 1_000 }, (_, i) => `noisy-${i}`);
  const file = { owner: 'noise', monitors: monitors.map((id) => quick(id, { enabled: false })) };
  await callOk(api, 'POST', '/v1/apply', file);
  const noise = { fromMs: Date.now() - 90 * DAY_MS, everyMs: DAY_MS, count: 89, lengthMs: 60_000 };
  await insertNoisyPast(sql, { original: search, monitors, ...noise });
  await sql.rows('analyze');
  const period = `from=${new Date(noise.fromMs).toISOString()}`;
  for (const path of ['?', '?by=person&', '/alerts?subject=monitor:noisy-1&']) {
    const startMs = performance.now();
    const { pages, total } = await api.get<{ pages?: number; total?: number }>(
      `/v1/alert-review${path}${period}`,
    );
    await annotate(`${path} took ${Math.round(performance.now() - startMs)} ms`);
    expect(pages ?? total).toBe(path.startsWith('?') ? 89_018 : 89);
  }
});
