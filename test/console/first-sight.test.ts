/** Walks every page and form of the console, with one region: the counts of entries and fields, and the words. */
// @module-tag scenario
// @module-tag soak
import { readFile } from 'node:fs/promises';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { paths } from '../../packages/console/src/routes.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { fillPages, pagesOf } from '../support/console-pages.ts';
import { fieldsIn, jargonIn, unfold } from '../support/first-sight.ts';
import { startNetwork } from '../support/network.ts';
import { startReceiver } from '../support/receiver.ts';
import { DESKTOP, PHONE, expectInFirstScreen, review } from '../support/review-page.ts';
import { startTarget } from '../support/target.ts';
import { ON_TRIGGER, TriggeredOutages } from '../support/triggered-outages.ts';
import { visit } from './support/visit.ts';

const MAX_FIELDS = 7;
const [UP, DOWN] = ['raw-id-1', 'raw-id-2'];
const chromium = findChromium();

describe.skipIf(because('it needs chromium', chromium === null))('at first sight', async () => {
  if (chromium === null) return;
  const network = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });
  const { api, adminTokenFile } = network;
  const servers = await Promise.all([
    startTarget('fine', 300),
    startTarget(),
    startReceiver(),
    startChromium(chromium),
  ]);
  const [healthy, broken, receiver, browser] = servers;
  afterAll(() => Promise.all(servers.map((one) => one.close())));
  const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP });
  await page.request.post('/v1/session', {
    data: { token: (await readFile(adminTokenFile, 'utf8')).trim() },
    headers: { 'x-trustmonitor-console': '1', origin: api.url },
  });

  broken.fail('all');
  const shop = { group: 'Shop', labels: { team: 'web' }, ...ON_TRIGGER };
  await api.call('POST', '/v1/monitors', { id: DOWN, name: 'Checkout', url: broken.url, ...shop });
  await fillPages(api, DOWN, receiver.url);
  await api.call('POST', '/v1/users', { email: 'ada@example.com', roles: [{ role: 'admin' }] });
  await api.call('PUT', '/v1/rotations/primary', {
    id: 'primary',
    people: ['ada@example.com'],
    start: '2026-01-05T09:00',
    every: '7d',
    timezone: 'UTC',
  });
  await api.call('PUT', '/v1/status-pages/draft', {
    id: 'draft',
    title: 'Partners',
    draft: true,
    groups: [{ name: 'All', select: {} }],
  });
  const escalate = ['5m', '10m', '20m', '30m'].map((after) => ({ after, notify: ['people:all'] }));
  const steps = ['login', 'order'].map((name) => ({ name, request: { url: healthy.url } }));
  for (const [path, body] of Object.entries({
    routing: { notify: ['ops'], escalate },
    'sources/infra': { id: 'infra', type: 'grafana', labels: { site: 'a', rack: 'b' } },
    'monitors/journey': { name: 'Journey', type: 'journey', steps, enabled: false },
    'monitors/raw-id-3': {
      name: 'Payments status',
      type: 'vendor',
      url: healthy.url,
      enabled: false,
    },
  })) {
    const answer = await api.call('PUT', `/v1/${path}`, body);
    if (answer.status >= 300) throw new Error(`${path}: ${answer.body.detail}`);
  }
  const declared = await api.call<{ id: string }>('POST', '/v1/declared-incidents', {
    page: 'shop',
    title: 'Refunds are late',
    text: 'We are on it.',
  });
  const { id: incident } = await new TriggeredOutages(network).incidentOf(DOWN, 'open');
  await api.evidence(incident);

  const field = (label: string) => page.getByLabel(label, { exact: true });
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click();
  // Counted in the page, where a request that follows from an answer is seen without delay.
  await page.addInitScript(`{
    const plain = fetch;
    window.pending = 0;
    window.fetch = (...args) => (pending++, plain(...args).finally(() => setTimeout(() => pending--, 50)));
  }`);
  // The route stays: a page's code that is requested just as interception ends may never arrive.
  let isReadOnly = false;
  await page.route('**/v1/**', (route) =>
    isReadOnly && route.request().method() !== 'GET' ? route.abort() : route.continue(),
  );

  async function judge(what: string): Promise<void> {
    const isLoaded = `pending === 0 && !!document.querySelector('h1') && !document.querySelector('.loading')`;
    await expect.poll(() => page.evaluate(isLoaded), { interval: 30, message: what }).toBe(true);
    const crowded = (await fieldsIn(page)).filter(({ length }) => length > MAX_FIELDS);
    expect.soft(crowded, what).toEqual([]);
    expect.soft(await jargonIn(page, /raw-id/), what).toEqual([]);
  }

  test('eight entries lead everywhere, also to proofs', async () => {
    await page.goto('/reports');
    await page.getByRole('link', { name: 'Evidence', exact: true }).click();
    const entries = await page
      .getByRole('navigation', { name: 'Pages' })
      .getByRole('link')
      .allInnerTexts();
    expect(entries.map((one) => one.replace(/\d.*/s, '').trim())).toEqual([
      'Monitors',
      'Alerts',
      'Regions',
      'Channels',
      'On call',
      'Status pages',
      'Reports',
      'Settings',
    ]);
    await page.getByRole('link', { name: 'View evidence' }).click();
    await page.waitForURL(`**/${incident}/evidence`);
  });

  test('a phone’s first screen has the reason, or the first response time', async () => {
    await api.call('POST', '/v1/monitors', { id: UP, name: 'Search', url: healthy.url });
    await api.untilTimed(UP, ['eu-west']);
    await page.setViewportSize(PHONE);
    onTestFinished(() => page.setViewportSize(DESKTOP));
    for (const [id, text] of [
      [UP, /^[\d.]+ m?s$/],
      [DOWN, 'HTTP 503 Service Unavailable'],
    ] as const) {
      await visit(page, paths.monitor(id));
      await expectInFirstScreen(page, [page.getByText(text).first()]);
    }
    await visit(page, paths.overview);
    await expect
      .poll(() => page.locator(`[data-monitor=${UP}] .latency`).textContent())
      .toMatch(/\d m?s/);
  });

  test('a source says whom it pages, and its alert is seen like an outage', async () => {
    await visit(page, paths.sources);
    await press('Edit infra');
    await page.getByRole('group', { name: 'Who is paged' }).getByText('ops').waitFor();
    await review(page, 'first-sight-source');
    await press('Send test alert');
    await press('Yes');
    await page.waitForURL('**/warnings/*');
    await judge('an alert');
    await until('the count of both', async () => {
      // A starved server has notices of its own.
      const { body } = await api.call<{ data: { kind: string }[] }>(
        'GET',
        '/v1/alerts?severity=error',
      );
      const count = 2 + body.data.filter(({ kind }) => kind === 'notice').length;
      return page.getByRole('link', { name: `Alerts ${count} ongoing` }).count();
    });
    await page.getByRole('link', { name: /^Alerts \d+ ongoing/ }).click();
    await page.getByRole('region', { name: 'Unacknowledged' }).getByText('Test alert').waitFor();
    await review(page, 'first-sight-firing');
    for (const path of [paths.overview, paths.wall]) {
      await page.goto(path);
      await page.getByRole('heading', { name: '1 monitor down, 1 alert firing' }).waitFor();
    }
  });

  test('a vendor is picked, and an SLO says whom it pages', async () => {
    await visit(page, `/monitors/${DOWN}/edit`);
    await unfold(page, 'Group, labels and SLO');
    await expect
      .poll(() => field("Vendor's status").locator('option').allInnerTexts())
      .toEqual(['None', 'Payments status']);
    await visit(page, paths.newSlo);
    await page.getByRole('group', { name: 'Who is paged' }).getByText('ops').waitFor();
  });

  const addresses = new Set([
    ...Object.values(paths).filter((path) => typeof path === 'string'),
    ...pagesOf({ monitor: DOWN, incident: 'INCIDENT' }).map(([, path]) => path),
    '/monitors/journey/edit',
    paths.declared('DECLARED'),
    '/status/shop/',
    '/status/shop/incidents/INCIDENT.html',
  ]);

  test.each([...addresses])('%s, and what its buttons open', async (path) => {
    const address = path.replace('INCIDENT', incident).replace('DECLARED', declared.body.id);
    await (path.startsWith('/status/') ? page.goto(address) : visit(page, address));
    await judge(path);
    // So that any button can be pressed.
    isReadOnly = true;
    onTestFinished(() => void (isReadOnly = false));
    for (const button of await page
      .locator('main button:not(form *, .choice *):visible')
      .elementHandles()) {
      const name = String(await button.textContent());
      if (/Download|PNG|CSV|YAML|passkey|this browser/.test(name)) continue;
      await button.evaluate((element) => (element as unknown as { click(): void }).click());
      await judge(`${path}: ${name}`);
    }
  });

  test('every type of monitor, channel and maintenance, a declaration and an import', async () => {
    await visit(page, paths.newMonitor);
    await field('URL or host').fill(healthy.url);
    for (const label of await field('Type').locator('option').allInnerTexts()) {
      await field('Type').selectOption({ label });
      await judge(label);
    }
    await visit(page, paths.newChannel);
    await field('Type').waitFor();
    for (const label of await field('Type').locator('option').allInnerTexts()) {
      await field('Type').selectOption({ label });
      await judge(label);
    }
    await visit(page, paths.maintenance);
    await press('Add maintenance');
    for (const schedule of ['daily', 'weekly', 'monthly', 'cron']) {
      await field('Repeats').selectOption(schedule);
      await judge(schedule);
    }
    await visit(page, paths.declare);
    await field('Status page').selectOption('shop');
    await judge('a declaration');
    await visit(page, paths.import);
    await page.getByLabel('Or paste').fill(healthy.url);
    await press('Review list');
    await page.getByRole('table').waitFor();
    await judge('an import');
  });

  test('mail asks for an ordinary account, and for OAuth only when it is chosen', async () => {
    await visit(page, paths.newChannel);
    await field('Type').selectOption('email');
    expect(await fieldsIn(page)).toContainEqual([
      'Type',
      'Host',
      'Port (optional)',
      'Username (optional)',
      'Password (optional)',
      'From',
      'To',
    ]);
    await field('Host').fill('127.0.0.1');
    await field('From').fill('alerts@example.com');
    await field('To').fill('nobody');
    await press('Add channel');
    await page
      .getByRole('alert')
      .getByText(/^To.* must be an address/)
      .waitFor();
    await judge('a refusal');
    await unfold(page, 'Name and more options');
    expect(await field('Tenant ID').count()).toBe(0);
    await field('Sign in with').selectOption('microsoft');
    await field('Tenant ID').waitFor();
    expect(await page.getByLabel(/^Password|Refresh token/).count()).toBe(0);
    await review(page, 'first-sight-mail');
  });

  test('a nested webhook body takes no JSON', async () => {
    await visit(page, paths.newChannel);
    await field('Type').selectOption('template');
    await field('URL').fill(receiver.url);
    await press('Add field');
    await field('Field 2, name').fill('meta');
    await field('Field 2, content').selectOption('Nested fields');
    await press('Add field');
    await field('Field 1, name').last().fill('team');
    await field('Field 1, value').fill('The "web" team');
    await review(page, 'first-sight-template');
    await press('Add channel');
    await page.getByText('Test delivered, and template saved.').waitFor();
    const { body } = await api.call<{ body: string }>('GET', '/v1/channels/template');
    expect(body.body.replace(/\n */g, '')).toBe(
      String.raw`{"text": {{ title | json }},"meta": {"team": "The \"web\" team"}}`,
    );
  });

  test('monitors and labels are picked, by pointer or keyboard', async () => {
    await visit(page, paths.maintenance);
    await press('Add silence');
    const form = page.getByRole('dialog', { name: 'Add silence' });
    await form.getByLabel('Monitors', { exact: true }).pressSequentially('check');
    await page.keyboard.press('Enter');
    await form.getByRole('button', { name: 'Remove Checkout' }).waitFor();
    await unfold(page, 'Select by group or label');
    await form.getByLabel('Labels').click();
    await review(page, 'first-sight-picker');
    await form.getByRole('option', { name: 'team=web' }).click();
    await form.getByLabel('Reason').fill('Known');
    await press('Silence alerts');
    await page.getByText('Checkout, team=web').waitFor();
    const { body } = await api.call<{ data: { match: unknown }[] }>('GET', '/v1/silences');
    expect(body.data.map(({ match }) => match)).toContainEqual({
      monitors: [DOWN],
      labels: { team: 'web' },
    });
  });
});
