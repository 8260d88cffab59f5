/** Paging in a real browser: from joining to an escalation, and from the page on a phone to a posted update. */
// @module-tag scenario
// @module-tag soak
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Server, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { json } from 'node:stream/consumers';
import type { MonitorResource, UserLink } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import type { Locator } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { SCREENSHOTS, findChromium, startChromium } from '../support/chromium.ts';
import { unfold } from '../support/first-sight.ts';
import { startNetwork } from '../support/network.ts';
import { DESKTOP, PHONE, expectInFirstScreen, review } from '../support/review-page.ts';
import { startTarget } from '../support/target.ts';
import { TaskMeter } from '../support/task-meter.ts';
import { ON_TRIGGER, TriggeredOutages } from '../support/triggered-outages.ts';
import { visit } from '../console/support/visit.ts';

const chromium = findChromium();
const PASSWORD = 'a long enough password';

describe.skipIf(because('it needs chromium', chromium === null))('paging', async () => {
  if (chromium === null) return;
  // Links are made before the coordinator's port is known.
  const publicPort = await freePort();
  const base = `http://127.0.0.1:${publicPort}`;
  const network = await startNetwork({
    members: [{ region: 'eu-west', group: 'one' }],
    env: (name) => (name === 'coordinator' ? { TM_PUBLIC_URL: base } : {}),
  });
  const { api } = network;
  const front = new Server((socket) => {
    pipeline(socket, connect(Number(new URL(api.url).port), '127.0.0.1'), socket, () => undefined);
  });
  await once(front.listen(publicPort, '127.0.0.1'), 'listening');
  const pushed: unknown[] = [];
  const ntfy = createServer((request, response) => {
    void json(request).then((body) => response.end(String(pushed.push(body))));
  });
  const [port, nowhere] = [await freePort(), `http://127.0.0.1:${await closedPort()}`];
  await once(ntfy.listen(port, '127.0.0.1'), 'listening');
  const [target, browser, meter] = [
    await startTarget(),
    await startChromium(chromium),
    new TaskMeter(),
  ];
  afterAll(async () => {
    process.stdout.write(meter.table);
    await browser.close();
    await target.close();
    ntfy.close();
    front.close();
  });
  const context = await browser.newContext({ baseURL: base, viewport: DESKTOP });
  await meter.watch(context);
  const page = await context.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));

  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const field = (label: string) => page.getByLabel(label, { exact: true });
  const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
  const paged = (text: RegExp) =>
    page.getByRole('group', { name: 'Who is paged' }).filter({ hasText: text }).waitFor();
  const invite = async (name: string) =>
    (
      await api.call<UserLink>('POST', '/v1/users', {
        email: `${name}@example.com`,
        name,
        roles: [{ role: 'admin' }],
      })
    ).body.url;

  async function pick(label: string, name: string): Promise<void> {
    await field(label).last().click();
    await page.getByRole('listbox').getByRole('option', { name, exact: true }).click();
  }

  async function isOnScreen(part: Locator): Promise<boolean> {
    const box = await part.boundingBox();
    return (
      box !== null &&
      Math.min(box.x, box.y) >= 0 &&
      box.x + box.width <= PHONE.width &&
      box.y + box.height <= PHONE.height
    );
  }

  test('joining offers what can work, and adds no channel whose test fails', async () => {
    await page.goto(`/${new URL(await invite('Ada')).hash}`);
    await page.locator('[type=password]').fill(PASSWORD);
    await button('Set password').click();
    const welcome = page.getByRole('region', { name: 'How should alerts reach you?' });
    await welcome.getByRole('button', { name: 'Add channel' }).click();
    await field('Topic').fill('ada');
    expect(await field('Notify me by').locator('option').allInnerTexts()).toEqual([
      'Push or chat app',
    ]);
    await welcome.getByLabel(/URL/).fill(nowhere);
    await button('Test and add').click();
    await shows('the channel was not added');
    await review(page, 'paging-join');
    await welcome.getByLabel(/URL/).fill(`http://127.0.0.1:${port}`);
    await button('Test and add').click();
    await button('Done').click();
    expect(JSON.stringify(pushed)).not.toContain('person-');
    await visit(page, '/account');
    await button('Send test').waitFor();
    await review(page, 'paging-account');
  });

  test('a monitor chooses a named escalation, and its form says who is no longer paged', async () => {
    await invite('Ben');
    for (const id of ['chat', 'boss'])
      await api.call('POST', '/v1/channels', { id, type: 'webhook', url: `${nowhere}/${id}` });
    await page.goto('/account');
    await button('Page me only by rule').click();
    await shows('Outages do not page you');
    await review(page, 'paging-not-paged');
    await page.goto('/');
    await page.getByRole('link', { name: 'Choose how alerts reach you' }).click();
    await button('Page me for outages').click();
    await shows('You are paged for every outage.');
    await button('Page me only by rule').click();
    await shows('Outages do not page you');
    await api.call('PUT', '/v1/rotations/primary', {
      id: 'primary',
      name: 'Primary',
      timezone: 'UTC',
      people: ['ada@example.com'],
      start: '2024-01-01T09:00',
    });
    await api.call('POST', '/v1/monitors', { name: 'Checkout', url: target.url, ...ON_TRIGGER });
    await visit(page, '/on-call');
    await button('Add escalation').click();
    await field('Name').fill('Shop at night');
    await pick('Notify at once', 'Primary (on call)');
    await pick('Notify at once', 'chat');
    for (const name of ['boss', 'Everybody']) {
      await button('Add step').click();
      await pick('Escalate to', name);
    }
    await paged(
      /Ada \(ntfy\) at once · again after 20 min.*chat at once.*boss after 10 min.*Ben has no personal channel/,
    );
    await review(page, 'paging-escalation-form');
    await button('Create escalation').click();
    await shows('Everybody after 20 min');
    await review(page, 'paging-escalations');

    await visit(page, '/monitors/checkout/edit');
    await field('Notify').selectOption('own');
    await pick('Recipients', 'Primary (on call)');
    await paged(/Ada.*No longer notified: boss, chat/);
    await review(page, 'paging-monitor');
    await field('Notify').selectOption('Shop at night');
    await paged(/Ada.*boss after 10 min/);
    await button('Save changes').click();
    await page.waitForURL('**/monitors/checkout');
    expect((await api.call('GET', '/v1/escalations')).body).toMatchObject({
      data: [{ id: 'shop-at-night', monitors: ['checkout'] }],
    });
  });

  test('the form picks a dependency, and keeps a selector', async () => {
    const selector = { monitors: ['check*'] };
    await api.call('POST', '/v1/monitors', {
      name: 'Cart',
      url: target.url,
      interval: '1h',
      dependsOn: [selector],
    });
    await visit(page, '/monitors/cart/edit');
    await unfold(page, 'Dependencies');
    await pick('Depends on', 'Checkout');
    await review(page, 'paging-depends-on');
    await button('Save changes').click();
    await page.waitForURL('**/monitors/cart');
    await visit(page, '/monitors/cart?tab=settings');
    await page.getByText('check*; Checkout', { exact: true }).waitFor();
    await api.call('DELETE', '/v1/monitors/cart');
  });

  test('a change that stops a page asks first, and one button closes the gap', async () => {
    const wiki = { name: 'Wiki', url: target.url, interval: '1h' };
    await api.call('POST', '/v1/monitors', { ...wiki, alerts: [{ notify: 'rotation:primary' }] });
    const recipients = async () =>
      (await api.call<MonitorResource>('GET', '/v1/monitors/wiki')).body.alerts?.map(
        ({ notify }) => notify,
      );
    await visit(page, '/monitors/wiki/edit');
    await field('Notify').selectOption('nobody');
    await button('Save changes').click();
    await shows('1 monitor notifies nobody (wiki).');
    await review(page, 'paging-gap-question');
    await page.getByRole('alertdialog').getByRole('button', { name: 'Cancel' }).click();
    await shows('Nothing was changed.');
    expect(await recipients()).toEqual(['rotation:primary']);
    await button('Save changes').click();
    await button('Change anyway').click();
    await page.waitForURL('**/monitors/wiki');

    await page.goto('/');
    await page.getByRole('link', { name: /^Show .* problems?$/ }).click();
    await button('Add it to Primary').waitFor();
    await review(page, 'paging-gaps');
    await button('Add it to Primary').click();
    await page.getByText('1 monitor notifies nobody').waitFor({ state: 'detached' });
    expect(await recipients()).toEqual(['rotation:primary']);
    await api.call('DELETE', '/v1/monitors/wiki');
  });

  const link = () => until('the page', () => /\/ack\/[^"]+/.exec(JSON.stringify(pushed))?.[0]);

  test('a phone’s first screen has the cause, the time and every action, and a failed page is marked', async () => {
    await api.call('PUT', '/v1/status-pages/shop', {
      id: 'shop',
      title: 'Shop',
      groups: [{ name: 'All', select: {} }],
    });
    target.fail('all');
    await new TriggeredOutages(network).incidentOf('checkout', 'open');
    await link();
    const { body } = await api.call<{ data: { id: string }[] }>('GET', '/v1/incidents');
    await visit(page, `/incidents/${body.data[0]?.id}`);
    const rows = page.getByRole('region', { name: 'Notifications' }).getByRole('listitem');
    await rows.filter({ hasText: /chat.*Not delivered/ }).waitFor();
    await rows.filter({ hasText: /Ada.*Delivered/ }).waitFor();
    await review(page, 'paging-incident');
    await page.setViewportSize(PHONE);
    if (SCREENSHOTS !== '')
      await page.screenshot({ path: join(SCREENSHOTS, 'paging-first-screen.png') });
    await expectInFirstScreen(page, [
      page.locator('.cause'),
      page.locator('.incident-head p', { hasText: 'since' }),
      page.locator('.incident-head').getByText('Could not notify chat'),
      ...['Acknowledge', 'More actions'].map(button),
    ]);
    await button('More actions').click();
    await expectInFirstScreen(page, ['Post update', 'Add note', 'Resolve'].map(button));
    for (const name of ['Add note', 'Resolve', 'Post update']) {
      await page.locator('.proof').scrollIntoViewIfNeeded();
      await button(name).click();
      await expect
        .poll(() => isOnScreen(page.locator('textarea:focus')), { message: name })
        .toBe(true);
      await button('Cancel').click();
    }
  });

  test.each([
    ['signed in', 3],
    ['signed out', 6],
  ])('from the message to a posted update, %s, takes %i taps', async (state, expected) => {
    const isSignedOut = state === 'signed out';
    const headers = { 'x-trustmonitor-console': '1', origin: base };
    if (isSignedOut) await page.request.delete('/v1/session', { headers });
    const taps = await meter.measure(`from the link to a posted update, ${state}`, async () => {
      await page.goto(await link());
      await page.getByRole('link', { name: 'Post update' }).click();
      if (isSignedOut) {
        for (const [label, text] of [
          ['Email', 'ada@example.com'],
          ['Password', PASSWORD],
        ] as const) {
          await field(label).click();
          await page.keyboard.insertText(text);
        }
        await button('Sign in').click();
      }
      await expect.poll(() => isOnScreen(button('Publish'))).toBe(true);
      if (SCREENSHOTS !== '')
        await page.screenshot({ path: join(SCREENSHOTS, 'paging-update.png') });
      await button('Publish').click();
      await shows('Update posted.');
    });
    // The first tap is on the message's link.
    expect([taps + 1, faults]).toEqual([expected, []]);
    await shows('Acknowledged by');
    if (SCREENSHOTS !== '') await page.screenshot({ path: join(SCREENSHOTS, 'paging-posted.png') });
  });
});
