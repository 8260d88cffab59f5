/** The everyday views of the console, in a real browser on a real network with an invented past. */
// @module-tag scenario
// @module-tag soak
import { readFile } from 'node:fs/promises';
import type { MonitorResource, SignInCode, StatusPage } from '@trustmonitor/protocol';
import { afterAll, describe, expect, test } from 'vitest';
import { Sql } from '../../packages/coordinator/test/support/database.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { sampleFirst } from '../support/long-run.ts';
import { startNetwork } from '../support/network.ts';
import { startReceiver } from '../support/receiver.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { inventPast } from '../support/showcase.ts';
import { startTarget } from '../support/target.ts';
import { visit } from './support/visit.ts';
import { packMinutes } from '../../packages/coordinator/test/support/minutes.ts';

const executablePath = findChromium();
const REGIONS = sampleFirst(['eu-west', 'us-east', 'ap-south']);

/** The checkout was down for 18 of the last 60 minutes, and its users' requests failed meanwhile. */
const PAST = [
  `insert into verdict_minute
   select 'checkout', date_trunc('minute', now()) - n * interval '1 minute', 0, 0, 0, 2, 0, 0, 0, 0, 0, 0
     from generate_series(20, 37) n`,
  `insert into timeline (monitor, at_ms, state)
   select monitor, (extract(epoch from now()) - minutes * 60) * 1000, state
     from (values ('checkout', 38, 'down'), ('checkout', 20, 'up'), ('wiki', 1440, 'unwatched'), ('wiki', 20, 'up'))
          c (monitor, minutes, state)`,
  `insert into alert_monitor (monitor, state, flapping_since) values ('cart', '{}', now())`,
  `insert into traffic_step (service, at, stage, report, agent, requests, errors, client_errors, unread,
                             total_us, buckets, counts, saturation_ppm)
   select 'shop', date_trunc('minute', now()) - n * interval '10 seconds', stage, uuid7(), 'a', requests,
          case when n between 120 and 228 then requests / 3 else 0 end, 0, 0, requests * 80000,
          array[latency_bucket(80000 + n * 100)], array[requests], 400000 + n * 500
     from generate_series(1, 330) n, (values ('stable', 900), ('canary', 100)) s (stage, most),
          lateral (select (most * (0.8 + 0.2 * sin(n / 40.0)))::int as requests) r`,
  `insert into traffic_ban (id, report, agent, service, client, reason, offence, dry_run, started_at, notified_at)
   values (uuid7(), uuid7(), 'a', 'shop', '203.0.113.9', '6,000 requests in a minute', 1, false, now(), now())`,
  `insert into traffic_due select distinct service, date_bin('1 hour', at, 'epoch') from traffic_step`,
];

describe('every day in the console', async () => {
  if (executablePath === null) {
    test('in a browser', (context) => context.skip('there is no chromium here'));
    return;
  }
  const { api, databaseUrl } = await startNetwork({
    members: REGIONS.map((region) => ({ region, group: region })),
  });
  const [target, receiver] = await Promise.all([startTarget(), startReceiver()]);
  const browser = await startChromium(executablePath);
  const page = await (await browser.newContext({ baseURL: api.url, viewport: DESKTOP })).newPage();
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
  const row = (id: string) => page.locator(`[data-monitor="${id}"]`);
  const monitor = async (id: string) =>
    (await api.call<MonitorResource>('GET', `/v1/monitors/${id}`)).body;
  const send = async (method: string, path: string, body?: object): Promise<void> => {
    const answer = await api.call(method, path, body);
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300);
  };
  afterAll(async () => {
    await browser.close();
    for (const server of [target, receiver]) await server.close();
  });

  test('the overview marks flapping and silenced monitors, and low coverage only of old ones', async () => {
    const { url } = target;
    await send('POST', '/v1/channels', { id: 'ops', type: 'webhook', url: receiver.url });
    await send('POST', '/v1/monitors', {
      name: 'Checkout',
      group: 'Shop',
      url,
      labels: { service: 'shop' },
      assertions: ['status == 200', 'latency < 20s'],
      warn: ['latency < 10s'],
      slo: { target: 99.9 },
    });
    await send('POST', '/v1/monitors', { name: 'Cart', group: 'Shop', url });
    await send('POST', '/v1/apply', { owner: 'infra', monitors: [{ name: 'Wiki', url }] });
    await inventPast(databaseUrl, REGIONS);
    await send('POST', '/v1/monitors', { name: 'Young', url });
    const sql = new Sql(databaseUrl);
    for (const statement of PAST) await sql.rows(statement);
    await packMinutes(sql);
    await sql.close();
    const until = new Date(Date.now() + 3_600_000).toISOString();
    await send('POST', '/v1/silences', {
      match: { monitors: ['cart'] },
      until,
      reason: 'New disks',
    });
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`/#sign-in=${body.code}`);
    await row('cart').getByText('Flapping').waitFor();
    await row('cart').getByText('Silenced').waitFor();
    // Of the last hour, the others may lack the seconds before their first check.
    const unmeasured = page.locator('.monitor-row', { hasText: /\d\d\s*min not measured/ });
    await expect.poll(() => unmeasured.locator('.name').allInnerTexts()).toEqual(['Wiki']);
    await review(page, 'views-overview');
    await page.getByRole('link', { name: '1 flapping' }).click();
    await expect.poll(() => page.locator('.monitor-row .name').allInnerTexts()).toEqual(['Cart']);
    await row('cart').getByRole('link', { name: 'Cart' }).click();
    await shows('New disks');
    await page.locator('h1').getByText('Flapping').waitFor();
    await review(page, 'views-held');
  });

  test('a monitor has a chart, assertions, traffic and a budget', async () => {
    await visit(page, '/monitors/checkout?range=1h');
    await page.getByRole('region', { name: 'Summary' }).locator('.chart canvas').waitFor();
    await review(page, 'views-monitor');
    const open = (name: string) =>
      page.getByRole('navigation', { name: 'Monitor' }).getByRole('link', { name }).click();
    await open('Settings');
    await page.getByRole('region', { name: 'Assertions' }).waitFor();
    expect(
      await page.getByRole('region', { name: 'Assertions' }).locator('code').allInnerTexts(),
    ).toEqual(['status == 200', 'latency < 20s', 'latency < 10s']);
    await open('Traffic');
    await page.locator('.small-charts canvas').nth(3).waitFor();
    await review(page, 'views-monitor-traffic');
    await open('SLOs');
    await page.getByRole('region', { name: 'SLOs' }).waitFor();
    await visit(page, '/slos/monitor:checkout');
    // Once the alert fires, the rate is that of its window.
    const rate = /[23]\d\d×\s*over 1 h|[45]\d(\.\d)?×\s*over 6 h/;
    await page.locator('.budget-of', { hasText: rate }).waitFor();
    await page.locator('.chart canvas').waitFor();
    await review(page, 'views-slo');
    await visit(page, '/traffic');
    await page.waitForURL('**/traffic?service=shop');
    await page.locator('.small-charts canvas').nth(3).waitFor();
    await review(page, 'views-traffic');
  });

  test('a ban is lifted from its service’s page', async () => {
    await visit(page, '/traffic?service=shop');
    const ban = page.getByRole('listitem').filter({ hasText: '203.0.113.9' });
    await ban.getByText('Blocked').waitFor();
    await button('Lift ban').click();
    await ban.getByText('Lifting').waitFor();
    expect((await api.call('GET', '/v1/traffic-bans')).body).toMatchObject({
      data: [{ client: '203.0.113.9', state: 'lifting' }],
    });
  });

  test('select all, move and set channels: a file’s monitor stays, and publishing is announced', async () => {
    const groups = [{ name: 'All', select: { groups: ['Public'] } }];
    await send('PUT', '/v1/status-pages/shop', { id: 'shop', title: 'The shop', groups });
    await page.goto('/');
    await page.getByLabel('Select all 4 monitors').check();
    await button('Move to group').click();
    await page.getByLabel('Group', { exact: true }).fill('Public');
    await button('Move 3 monitors').click();
    await shows('This shows 3 more monitors on the status page');
    expect((await monitor('cart')).group).toBe('Shop');
    await review(page, 'views-move');
    await button('Move 3 monitors and publish').click();
    await shows('Moved 3 monitors to Public.');
    expect([(await monitor('cart')).group, (await monitor('wiki')).group]).toEqual([
      'Public',
      null,
    ]);
    await button('Set channels').click();
    await page.getByLabel('Or only these channels').fill('ops');
    await page.getByLabel('Change anyway').check();
    await review(page, 'views-channels');
    await button('Set channels for 4 monitors').click();
    await shows('Alerts of 4 monitors go to ops.');
    expect((await monitor('wiki')).spec.alerts).toEqual([{ notify: 'ops' }]);
  });

  test('a heartbeat is pending until its first ping, and shows its period', async () => {
    await send('POST', '/v1/monitors', {
      name: 'Backup',
      type: 'heartbeat',
      heartbeat: { period: '5m', grace: '1m' },
    });
    await visit(page, '/monitors/backup');
    await page.getByRole('heading', { name: 'Backup pending' }).waitFor();
    await shows('Expected every 5 min, 1 min grace');
    await review(page, 'views-heartbeat');
  });

  test('the palette pauses a monitor', async () => {
    await visit(page, '/monitors/young');
    await button('More actions').waitFor();
    await page.keyboard.press('Control+k');
    await page.getByRole('option', { name: 'Silence Young for 1 hour' }).waitFor();
    await review(page, 'views-palette');
    await page.getByRole('combobox', { name: 'Command' }).fill('pause you');
    await page.getByRole('option', { name: 'Pause Young' }).click();
    await button('Resume').waitFor();
  });

  test('a version of a status page is restored, after a question if that publishes it', async () => {
    const stored = async () => (await api.call<StatusPage>('GET', '/v1/status-pages/shop')).body;
    await send('PUT', '/v1/status-pages/shop', { ...(await stored()), title: 'Typo', draft: true });
    await visit(page, '/status-pages/shop');
    await button('Restore this version').click();
    await shows('This version is published. Publish it?');
    await review(page, 'views-page-changes');
    await button('Yes').click();
    await button('Save page').click();
    await shows('Saved The shop.');
    expect((await stored()).draft).toBeUndefined();
  });

  test('settings, diagnostics, and the audit log', async () => {
    await visit(page, '/settings');
    await shows('Retention of raw results');
    await review(page, 'views-settings');
    await visit(page, '/diagnostics');
    await page.getByText(/^\d+ checks pass$/).click();
    await shows('PostgreSQL');
    await review(page, 'views-diagnostics');
    await visit(page, '/audit?q=monitor+paused');
    await shows('Monitor paused');
    await review(page, 'views-audit');
  });

  test('the overview loads the rows that it shows, and sorts, selects and exports all', async () => {
    const monitors = Array.from({ length: 450 }, (_, i) => ({
      name: `Spare ${i}`,
      group: `Rack ${i % 3}`,
      url: target.url,
      enabled: false,
    }));
    await send('POST', '/v1/apply', { monitors });
    const limits: (string | null)[] = [];
    page.on('request', (request) => {
      const { pathname, searchParams } = new URL(request.url());
      if (pathname === '/v1/uptime') limits.push(searchParams.get('limit'));
    });
    await page.goto('/?q=spare');
    await row('spare-0').waitFor();
    await page.evaluate('scrollTo(0, document.body.scrollHeight)');
    await row('spare-449').waitFor();
    await page.getByLabel('Search monitors').fill('');
    await button('Uptime').click();
    await page.locator('[aria-sort=ascending]').waitFor();
    await page.evaluate('scrollTo(0, 0)');
    await expect.poll(() => page.locator('.monitor-row .uptime').first().innerText()).toMatch(/%/);
    expect(await page.locator('.group-row').count()).toBe(0);
    await review(page, 'overview');
    expect(limits.filter((limit) => limit === null || Number(limit) > 200)).toEqual([]);

    await page.goto('/?q=spare');
    await page.getByLabel('Select all in Rack 0').click();
    await shows('150 selected');
    await page.getByLabel('Select all 450 monitors').click();
    await shows('450 selected');
    const download = page.waitForEvent('download');
    await button('Export CSV').click();
    const lines = (await readFile(await (await download).path(), 'utf8')).trim().split('\n');
    expect(lines).toHaveLength(451);
  });
});
