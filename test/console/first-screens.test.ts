/** What the overview, a monitor's page and "Add monitor" show without scrolling, on a real server. */
// @module-tag scenario
// @module-tag soak
import type { SignInCode, UserLink } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import type { Locator } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { unfold } from '../support/first-sight.ts';
import { isLongRun } from '../support/long-run.ts';
import { startNetwork } from '../support/network.ts';
import { startReceiver } from '../support/receiver.ts';
import { DESKTOP, PHONE, expectInFirstScreen, review } from '../support/review-page.ts';
import { startTarget } from '../support/target.ts';
import { visit } from './support/visit.ts';

const chromium = findChromium();
const BROKEN = ['cart', 'checkout', 'search'];

describe.skipIf(because('it needs chromium', chromium === null))('first screens', async () => {
  if (chromium === null) return;
  const { api } = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });
  const servers = await Promise.all([
    startTarget(),
    startReceiver(),
    ...BROKEN.map(() => startTarget('fine', 300)),
  ]);
  // Each on its own server, so that their outages are no group.
  const [healthy, receiver, ...broken] = servers;
  // The refusal of an assertion which is none, and a server that a starved machine holds up.
  const expected = /status of (?:4\d\d .*\/v1\/monitors\)$|503)/;
  const browser = await startChromium(chromium, { isStrict: true, expected });
  afterAll(() => Promise.all([browser, ...servers].map((one) => one.close())));
  const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP });

  const field = (label: string) => page.getByLabel(label, { exact: true });
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const create = async (path: string, body: object): Promise<void> => {
    const answer = await api.call('POST', `/v1/${path}`, body);
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300);
  };
  /** An open page reads again after each round, so monitors are quick only while a test waits for them. */
  const slowDown = async (id: string): Promise<void> => {
    const path = `/v1/monitors/${id}`;
    const { status } = await api.call('PATCH', path, { interval: '5m' }, { 'if-match': '*' });
    expect(status).toBe(200);
  };
  const bottomOf = async (part: Locator): Promise<number> => {
    const { y, height } = await until('its place', () => part.boundingBox());
    return y + height;
  };
  const isInSight = (part: Locator) => expectInFirstScreen(page, [part]);

  test('the overview has a line and a button for each outage, and twelve monitors below', async () => {
    await create('channels', { id: 'ops', type: 'webhook', url: receiver.url });
    const quick = {
      interval: '2s',
      confirm: { rounds: 1, after: '0s' },
      labels: { service: 'shop' },
      values: { code: { from: 'status' } },
    };
    const monitors = [
      ...BROKEN.map((name, i) => ({ name, group: 'Shop', url: broken[i]!.url, ...quick })),
      ...Array.from({ length: 17 }, (_, i) => ({
        name: `Service ${i}`,
        group: `Team ${i % 4}`,
        url: healthy.url,
        interval: '5m',
      })),
    ];
    await create('apply', { monitors });
    await page.goto('/');
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto('about:blank');
    await page.goto(`/#sign-in=${body.code}`);
    for (const id of BROKEN) await page.locator(`[data-monitor=${id}].tone-up`).waitFor();
    for (const one of broken) one.fail('all');

    for (const name of BROKEN) {
      const line = page.getByRole('article', { name });
      await line.getByText('HTTP 503 Service Unavailable').waitFor();
      await line.getByText('Notified ops').waitFor();
      expect(await line.getByRole('button').allInnerTexts()).toEqual(['Acknowledge']);
      await expect.poll(async () => (await line.boundingBox())?.height).toBeLessThan(50);
    }
    await isInSight(page.getByText('Nobody has an account yet'));
    await isInSight(page.locator('.monitor-row').nth(11));
    await review(page, 'first-screen-overview');
    expect(await page.evaluate(`[...document.fonts].some((one) => one.status === 'loaded')`)).toBe(
      true,
    );
  });

  test('advice stays dismissed, and an update is typed at once', async () => {
    await button('Dismiss advice').click();
    await page.reload();
    const line = page.getByRole('article', { name: 'checkout' });
    await line.getByRole('button', { name: 'Acknowledge' }).press('Enter');
    await line.getByText('Acknowledged by').waitFor();
    await line.and(page.locator(':focus')).waitFor();
    expect(await page.getByText('Nobody has an account yet').count()).toBe(0);
    await line.getByRole('button', { name: 'Post update' }).press('Enter');
    await line.locator('textarea:focus').waitFor();
    await button('Cancel').click();
  });

  test('the list of alerts sorts them by who knows, and takes an answer back', async () => {
    const row = (section: string) =>
      page.getByRole('region', { name: section }).getByRole('article', { name: 'checkout' });
    await visit(page, '/alerts');
    await row('Somebody knows').getByText('Acknowledged by').waitFor();
    await review(page, 'first-screen-alerts');
    await row('Somebody knows').getByRole('button', { name: 'Unacknowledge' }).click();
    await row('Unacknowledged').getByText('Notified ops').waitFor();
    await page.getByRole('heading', { name: /^\d+ alerts need an answer$/ }).waitFor();
  });

  test('somebody who joins sees the outages first, also on a phone', async () => {
    const ada = { email: 'ada@example.com', name: 'Ada', roles: [{ role: 'admin' }] };
    const { body } = await api.call<UserLink>('POST', '/v1/users', ada);
    const phone = await browser.newPage({ baseURL: api.url, viewport: PHONE });
    await phone.goto(`/${new URL(body.url).hash}`);
    await phone.locator('[type=password]').fill('four words make it long');
    await phone.getByRole('button', { name: 'Set password' }).click();
    const outage = await bottomOf(phone.getByRole('article', { name: 'checkout' }));
    expect(await bottomOf(phone.getByText('Alerts cannot reach you yet'))).toBeGreaterThan(outage);
    await phone.close();
  });

  test('after its recovery, a monitor shows the outage before anything else', async () => {
    await create('deployments', { service: 'shop', version: 'v2.14' });
    for (const one of broken) one.fail([]);
    await until('the recovery', async () => (await api.incidents('checkout')).data[0]?.resolvedAt);
    for (const id of ['cart', 'search']) {
      await until(
        `the recovery of ${id}`,
        async () => (await api.incidents(id)).data[0]?.resolvedAt,
      );
      await slowDown(id);
    }
    await api.untilTimed('checkout', ['eu-west']);
    await page.goto('/monitors/checkout');
    const summary = page.getByRole('region', { name: 'Summary' });
    const incident = page.getByRole('region', { name: 'What happened' }).getByText(/^Down for/);
    const explanation = page.locator('.explanation');
    for (const part of [
      page.getByRole('heading', { name: 'checkout up' }),
      summary.getByText(/^[\d.]+ %$/),
      summary.getByText('Incidents'),
      summary.getByRole('img', { name: /^State: .*down in/ }),
      page.locator('.chart-mark.outage').first(),
      page.getByTitle('Deployed v2.14'),
      explanation.getByText('HTTP 503 Service Unavailable'),
    ])
      await isInSight(part);
    await expect.poll(() => page.locator('.u-legend').innerText()).toMatch(/wait\s*[\d.]+ ms/);
    await incident.waitFor();
    await review(page, 'first-screen-monitor');
  });

  test('on one machine, no tab of a monitor speaks of regions or a quorum', async () => {
    const tabs = page.getByRole('navigation', { name: 'Monitor' });
    for (const name of ['Overview', 'Checks', 'Values', 'Alerts', 'Settings']) {
      await tabs.getByRole('link', { name }).click();
      await tabs.locator('[aria-current]', { hasText: name }).waitFor();
      if (name === 'Values') await page.getByText('(the latest average)').waitFor();
      // The test before has reviewed the first tab.
      if (isLongRun || name !== 'Overview')
        await review(page, `first-screen-monitor-${name.toLowerCase()}`);
      expect
        .soft(await page.locator('main').innerText(), name)
        .not.toMatch(/region|quorum|location|second opinion|eu-west/i);
    }
    await slowDown('checkout');
  });

  test('an address is enough: it is checked as it is typed, and the answer offers assertions', async () => {
    await page.goto('/');
    await page.getByRole('link', { name: 'Add monitor' }).waitFor();
    await page.keyboard.press('c');
    await page.locator('input.address:focus').waitFor();
    expect(await page.locator('form input').count()).toBe(1);
    expect(await field('Type').inputValue()).toBe('');
    await page.keyboard.type(`${healthy.url}docs/pricing?key=secret`);
    const answer = page.getByRole('group', { name: 'Answer' });
    await answer.getByText('HTTP 200').waitFor();
    await button('Status is 200').click();
    await field('Page must contain').fill('sold "out"');
    await answer.getByText('Down from 1 region').waitFor();
    await field('Page must contain').fill('fine');
    await answer.getByText('Up from 1 region').waitFor();
    await isInSight(field('Page must contain'));
    await review(page, 'first-screen-add');
    await field('Page must contain').press('Enter');
    await page.waitForURL('**/monitors/*-docs-pricing');
    expect((await api.monitor(page.url().split('/').at(-1)!)).spec).toMatchObject({
      name: `${new URL(healthy.url).host}/docs/pricing`,
      assertions: ['status == 200', 'body contains "fine"'],
    });
  });

  test('a word is no assertion, and a name that is taken gets a free id', async () => {
    await visit(page, '/monitors/new');
    await field('URL or host').fill(healthy.url);
    await field('Name').fill('Cart');
    await unfold(page, 'Assertions and regions');
    await field('Assertions (one per line)').fill('Welcome');
    await button('Create monitor').click();
    await page.locator('textarea:focus').waitFor();
    const refusal = await page.locator('form').getByRole('alert').innerText();
    expect(refusal).toContain('body contains "Welcome"');
    expect(refusal).not.toMatch(/latency\.total|\/assertions/);
    await field('Assertions (one per line)').fill('');
    await button('Create monitor').click();
    await page.waitForURL('**/monitors/cart-2');
  });

  test('the palette finds "cron", and a heartbeat takes a schedule or any period', async () => {
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox', { name: 'Command' }).fill('cron');
    await page.getByRole('option', { name: 'Add monitor: Heartbeat' }).click();
    await field('Name').fill('Backup');
    await field('Expected every').fill('1d');
    await field('Schedule').selectOption('cron');
    await field('Cron expression').fill('30 25 * * *');
    await field('Time zone').selectOption('Europe/Berlin');
    await button('Create monitor').click();
    await field('Cron expression')
      .and(page.locator('[aria-invalid=true]:focus'))
      .fill('30 2 * * *');
    await review(page, 'first-screen-heartbeat');
    await button('Create monitor').click();
    await page.getByText('at 30 2 * * * (Europe/Berlin)').first().waitFor();

    await visit(page, '/monitors/backup/edit');
    expect(await field('Cron expression').inputValue()).toBe('30 2 * * *');
    await field('Schedule').selectOption('period');
    await field('Expected every').fill('45m');
    await field('Expected every').press('Enter');
    await page.getByText('Expected every 45 min').first().waitFor();
  });

  test('diagnostics has the warnings of doctor', async () => {
    await visit(page, '/diagnostics');
    const status = page.getByRole('region', { name: 'System status' });
    await status.getByText('nobody is notified if the server dies').waitFor();
    await status.getByText(/\d+ warnings/).waitFor();
    await review(page, 'first-screen-diagnostics');
  });

  test('the palette opens a form with the focus, and reports log no error', async () => {
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox', { name: 'Command' }).fill('add rotation');
    await page.getByRole('option', { name: 'Add rotation' }).click();
    await page.locator('form input:focus').waitFor();
    await visit(page, '/reports?monitor=cart');
    await page.getByText('With an SLA').waitFor();
  });
});
