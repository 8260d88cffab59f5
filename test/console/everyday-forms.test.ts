/** The forms for channels, routing, monitors, SLOs, maintenance and updates, in a real browser on a real server. */
// @module-tag scenario
// @module-tag soak
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { because } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { DESKTOP, PHONE, expectInFirstScreen, review } from '../support/review-page.ts';
import { unfold } from '../support/first-sight.ts';
import { ON_TRIGGER } from '../support/triggered-outages.ts';
import { visit } from './support/visit.ts';

const chromium = findChromium();

describe.skipIf(because('it needs chromium', chromium === null))('everyday forms', async () => {
  if (chromium === null) return;
  const { api, adminTokenFile } = await startNetwork({
    members: [{ region: 'eu-west', group: 'one' }],
  });
  const received: string[] = [];
  const slack = createServer((request, response) => {
    received.push(request.url ?? '');
    request.resume().on('end', () => response.end('ok'));
  });
  const port = await freePort();
  await once(slack.listen(port, '127.0.0.1'), 'listening');
  const nowhere = `http://127.0.0.1:${await closedPort()}`;
  const browser = await startChromium(chromium);
  const context = await browser.newContext({
    baseURL: api.url,
    viewport: DESKTOP,
    timezoneId: 'Europe/Berlin',
  });
  const page = await context.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));
  afterAll(async () => {
    await browser.close();
    slack.close();
  });
  const token = (await readFile(adminTokenFile, 'utf8')).trim();
  const headers = { 'x-trustmonitor-console': '1', origin: api.url };
  await page.request.post('/v1/session', { data: { token }, headers });

  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
  const field = (label: string) => page.getByLabel(label, { exact: true });
  const read = async (path: string) => (await api.call<Record<string, unknown>>('GET', path)).body;
  const stored = () => page.evaluate<string>('JSON.stringify([sessionStorage, localStorage])');

  test('a channel of any name is tested before it is saved', async () => {
    await visit(page, '/notifications');
    await field('Type').selectOption('slack');
    await field('Name').fill('Ops Slack');
    await field('URL').fill(`${nowhere}/hunter2`);
    await press('Add channel');
    await shows('Test not delivered');
    expect(await read('/v1/channels')).toMatchObject({ data: [] });
    expect(await stored()).not.toContain('hunter2');
    await page.reload();
    await shows('enter these again');
    await review(page, 'forms-channel');
    await field('URL').fill(`http://127.0.0.1:${port}/hook`);
    await press('Add channel');
    const line = page.getByRole('region', { name: 'Ops Slack' });
    await line.getByText('Slack', { exact: true }).waitFor();
    await line.getByText(/^Delivered/).waitFor();
    expect(received).toEqual(['/hook']);
  });

  test('a wording is previewed, refused if it is wrong, and saved', async () => {
    await visit(page, '/notifications');
    await page.getByTitle('ops-slack (slack)').click();
    await press('Edit');
    await page.getByText('More options').first().click();
    await field('Outage title').fill('Störung: {{ monitor.nam }}');
    await shows('there is no variable monitor.nam');
    const down = { title: 'Störung: {{ monitor.name }}', text: 'Grund: {{ reason }}\nTel. 110' };
    const wording = { down, title: '[Prod] {{ title }}' };
    await field('Outage title').fill(down.title);
    await field('Outage text').fill(down.text);
    await field('Shared title').fill(wording.title);
    await shows('This is for all messages');
    await shows('[Prod] version of Shop changed');
    await shows('Grund: HTTP 503');
    await shows('Shop is up again after 5 min');
    await review(page, 'forms-wording');
    await press('Save');
    await expect.poll(() => read('/v1/channels/ops-slack')).toMatchObject({ wording });
  });

  test('an admin approves an email channel', async () => {
    const made = await api.call<{ token: string }>('POST', '/v1/tokens', {
      name: 'ci',
      scopes: ['channels:write'],
    });
    await fetch(`${api.url}/v1/channels`, {
      method: 'POST',
      headers: { authorization: `Bearer ${made.body.token}`, 'content-type': 'application/json' },
      body: JSON.stringify({
        id: 'mail',
        type: 'email',
        host: '127.0.0.1',
        port: await closedPort(),
        from: 'a@x.example',
        to: ['b@x.example'],
      }),
    });
    await visit(page, '/notifications');
    await press('Approve channel');
    await press('Yes');
    await press('mail');
    await shows('Approved for invitations');
  });

  test('a monitor begins with its address, and outlasts a reload and an expired session', async () => {
    await visit(page, '/monitors/new');
    await page.getByRole('button', { name: 'Composite' }).waitFor();
    await review(page, 'forms-monitor-blank');
    await field('URL or host').fill(nowhere.replace('http://', ''));
    await shows('Suggested type: Port');
    await review(page, 'forms-monitor-new');
    await field('URL or host').fill(`http://127.0.0.1:${port}/`);
    await field('Name').fill('Checkout (EU)');
    await unfold(page, 'Group, labels');
    await field('Group').fill('Payments');
    await field('Notify').selectOption('own');
    await field('Recipients').fill('Ops Slack');
    for (const title of ['Headers', 'Retries', 'Slow threshold', 'TLS', 'Reminders'])
      await unfold(page, title);
    await field('Retries').fill('3');
    await field('Failed checks').fill('4');
    await field('Slow threshold').fill('800ms');
    await field('Certificate expiry: within').fill('30d');
    await field('Lowest version').selectOption('1.3');
    await field('Remind every').fill('1h');
    await page.reload();
    await shows('Your unsaved draft is restored.');
    await unfold(page, 'Headers');
    await field('Authentication').selectOption('bearer');
    await field('Token').fill('hunter2');
    expect(await stored()).not.toContain('hunter2');
    await field('Type').selectOption({ label: 'Ping' });
    await shows('Saving it as this type removes');
    await field('Type').selectOption('http');
    await review(page, 'forms-monitor');

    await context.clearCookies();
    // Any request now finds the session gone.
    await page.evaluate(`document.querySelector('.editor')?.requestSubmit()`);
    await field('API token').fill(token);
    await page.keyboard.press('Enter');
    await press('Create monitor');
    await page.waitForURL('**/monitors/checkout-eu');
    expect((await read('/v1/monitors/checkout-eu'))['spec']).toMatchObject({
      retries: 3,
      confirm: { rounds: 4 },
      degradedAfter: '800ms',
      warnings: { certificate: '30d' },
      http: { tls: { minVersion: '1.3' }, auth: { bearer: { secretRef: expect.any(String) } } },
      alerts: [{ notify: 'ops-slack', remindEvery: '1h' }],
    });
    expect(await stored()).not.toContain('Checkout');
  });

  test('routing says who would be notified, and refuses to undo a colleague’s change', async () => {
    await api.call('POST', '/v1/monitors', {
      name: 'Refunds',
      group: 'Payments',
      type: 'heartbeat',
      heartbeat: { period: '1d' },
    });
    await page.goto('/notifications');
    await page.getByRole('link', { name: 'Edit rules' }).click();
    await field('Remind every').fill('2h');
    await api.call('PUT', '/v1/routing', { notify: ['mail'], groupBy: ['group'] });
    await page.reload();
    await shows('Someone has changed this');
    await press('Discard draft');
    await press('Add rule');
    const rule = page.getByRole('group', { name: 'Rule 1' });
    await rule.getByLabel('Groups').pressSequentially('Payments\nWeb');
    await rule.getByRole('button', { name: 'Add step' }).click();
    await shows('Rule 1: Pick who is notified');
    await rule.getByLabel('Escalate to').fill('Ops Slack');
    await field('If the monitor').selectOption('Refunds');
    await shows('after 10 min, unless acknowledged');
    await unfold(page, 'Grouping and quiet hours');
    await page.getByLabel('Quiet hours').first().check();
    await review(page, 'forms-routing');
    await press('Save routing rules');
    await shows('Routing rules saved.');
    await shows('after 10m: Ops Slack');
    await expectInFirstScreen(page, [
      page.getByRole('region', { name: 'Ops Slack' }),
      page.getByText('All other alerts → mail'),
    ]);
    await review(page, 'forms-channels');
    expect((await read('/v1/routing'))['spec']).toEqual({
      notify: ['mail'],
      groupBy: ['group'],
      quietHours: {
        from: '22:00',
        to: '07:00',
        timezone: 'Europe/Berlin',
        minSeverity: 'critical',
      },
      routes: [
        {
          match: { groups: ['Payments', 'Web'] },
          escalate: [{ after: '10m', notify: ['ops-slack'] }],
        },
      ],
    });
  });

  test('an SLO and recurring maintenance take neither YAML nor cron', async () => {
    await visit(page, '/slos');
    await page.getByRole('link', { name: 'Add SLO' }).click();
    await field('Name').fill('Paying customers');
    await field('Groups').fill('Payments');
    await field('Target, %').clear();
    await field('Target, %').pressSequentially('99.05');
    await field('Notify').selectOption('nobody');
    await page
      .getByRole('group', { name: 'Who is paged' })
      .getByText('No longer notified')
      .waitFor();
    await review(page, 'forms-slo');
    await field('Notify').selectOption('default');
    await press('Create SLO');
    await shows('SLO created.');
    expect(await read('/v1/slos/paying-customers')).toMatchObject({
      selector: { groups: ['Payments'] },
      level: { target: 99.05 },
    });

    await visit(page, '/maintenance');
    await press('Add maintenance');
    await field('Public description').fill('Database upgrade');
    await field('Monitors').click();
    await page.getByRole('option', { name: 'All monitors' }).click();
    await field('Repeats').selectOption('weekly');
    await review(page, 'forms-maintenance');
    await field('Repeats').selectOption('monthly');
    await field('On').selectOption('the last Sunday');
    await press('Schedule maintenance');
    await shows('Every month on the last Sunday at 03:00');
    const next = new Date(String((await read('/v1/maintenance/database-upgrade'))['nextAt']));
    expect([next.getUTCDay(), next.getUTCDate() > 21]).toEqual([0, true]);
    await page.getByRole('link', { name: 'Edit', exact: true }).click();
    await field('Starts at').fill('04:30');
    await field('Public description').fill('Index rebuild');
    await press('Save changes');
    await shows('Every month on the last Sunday at 04:30');
    expect(await read('/v1/maintenance')).toMatchObject({
      data: [{ id: 'database-upgrade', reason: 'Index rebuild' }],
    });

    const nowMs = Date.now();
    const [from, until] = [24, 26].map((hours) =>
      new Date(nowMs + hours * 3_600_000).toISOString(),
    );
    await api.call('POST', '/v1/maintenance', {
      id: 'disks',
      selector: {},
      reason: 'Disks',
      from,
      until,
    });
    await page.reload();
    await page.locator(`li:has-text("Ends") time[datetime="${until}"]`).waitFor();
  });

  test('the month of a report fits its field', async () => {
    await visit(page, '/reports');
    for (const viewport of [PHONE, DESKTOP]) {
      await page.setViewportSize(viewport);
      const { width } = (await field('Month').boundingBox())!;
      const needed = await field('Month').evaluate((select) => {
        select.style.minWidth = 'max-content';
        const { offsetWidth } = select as unknown as { offsetWidth: number };
        select.style.minWidth = '';
        return offsetWidth;
      });
      expect(needed).toBeLessThanOrEqual(Math.ceil(width));
    }
  });

  test('an outage is traced to its release, found by a search, and acknowledged in the list', async () => {
    await api.call('POST', '/v1/deployments', { service: 'till', version: 'v1' });
    await api.call('POST', '/v1/deployments', { service: 'till', version: 'v2' });
    for (let i = 0; i < 12; i++)
      await api.call('POST', '/v1/deployments', { service: 'wiki', version: `r${i}` });
    await api.call('POST', '/v1/channels', { id: 'void', type: 'webhook', url: nowhere });
    await api.call('POST', '/v1/monitors', {
      name: 'Till',
      url: nowhere,
      ...ON_TRIGGER,
      labels: { service: 'till' },
      alerts: [{ notify: 'ops-slack' }, { notify: 'void' }],
    });
    await visit(page, '/deployments');
    await page.locator('.releases > li:first-child', { hasText: 'Till has been down' }).waitFor();
    const release = (version: string) => page.locator('.releases > li', { hasText: version });
    await expectInFirstScreen(page, [
      page.getByText('Change failure rate'),
      release('v2').getByRole('link', { name: /^Till has been down/ }),
      release('r11').getByText('Deployed'),
    ]);
    await release('v1').getByText('Deployed').waitFor();
    await api.call('POST', '/v1/gate', { service: 'till', version: 'v3' });
    await page.reload();
    await release('v3').getByText('Gate refused production').waitFor();
    await review(page, 'forms-deployments');
    await visit(page, '/notifications');
    await expectInFirstScreen(page, [page.getByText('Messages do not reach void.')]);
    await page.setViewportSize(PHONE);
    await expectInFirstScreen(page, [
      page.getByText('Messages do not reach void.'),
      page.getByText('All other alerts → mail'),
      page.getByRole('button', { name: 'mail', exact: true }),
    ]);
    await review(page, 'forms-failing-channel');
    await press('Ops Slack');
    await page
      .getByRole('region', { name: 'Ops Slack' })
      .getByText(/^Till is down/)
      .first()
      .waitFor();

    await visit(page, '/incidents');
    await field('Search incidents').fill('warehouse');
    await shows('No incidents match “warehouse”');
    await field('Search incidents').fill('TILL');
    await page.locator('.incident-row').getByRole('button', { name: 'Acknowledge' }).click();
    await shows('Acknowledged by');
    await api.call('DELETE', '/v1/monitors/till');
    await api.call('DELETE', '/v1/channels/void');
  });

  test('an update is previewed and shown as the page renders it', async () => {
    await api.call('PUT', '/v1/status-pages/shop', {
      id: 'shop',
      title: 'Shop',
      groups: [{ name: 'All', select: {} }],
    });
    await page.goto('/');
    await page.getByRole('link', { name: 'Declare incident' }).click();
    await field('Title').fill('Refunds are late');
    await field('Message').fill('**Cards** only:\n\n- Visa <b>x</b>\n- Amex');
    await press('Preview');
    await page.locator('.markdown strong').waitFor();
    await review(page, 'forms-preview');
    await press('Publish');
    await page.locator('.status-updates .markdown li', { hasText: 'Visa <b>x</b>' }).waitFor();
    await review(page, 'forms-update');
    expect(faults).toEqual([]);
  });
});
