/** A team's first day in a real browser, with Chromium's virtual authenticator, and on the command line. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import type { ChangeResource, MonitorResource } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { closedPort, freePort } from '@trustmonitor/testkit/targets';
import type { Page } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, describe, expect, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { DESKTOP, PHONE, review } from '../support/review-page.ts';
import { confirmReview } from '../support/review.ts';
import { startTarget } from '../support/target.ts';
import { TaskMeter } from '../support/task-meter.ts';
import { ON_TRIGGER } from '../support/triggered-outages.ts';
import { visit } from './support/visit.ts';

const chromium = findChromium();

describe.skipIf(because('it needs chromium', chromium === null))('people', async () => {
  if (chromium === null) return;
  // Passkeys need a host name, and links are made before the coordinator's port is known.
  const port = await freePort();
  const base = `http://localhost:${port}`;
  const { api, adminTokenFile } = await startNetwork({
    members: [{ region: 'eu-west', group: 'one' }],
    env: (name) => (name === 'coordinator' ? { TM_PUBLIC_URL: base } : {}),
  });
  const front = createServer((socket) => {
    pipeline(socket, connect(Number(new URL(api.url).port), '127.0.0.1'), socket, () => undefined);
  });
  await once(front.listen(port, '127.0.0.1'), 'listening');
  const target = await startTarget();
  const browser = await startChromium(chromium);
  const meter = new TaskMeter();
  const faults: string[] = [];
  afterAll(async () => {
    process.stdout.write(meter.table);
    await browser.close();
    await target.close();
    front.close();
  });

  async function cli(...args: string[]): Promise<string> {
    const all = [CLI, ...args, '--url', base, '--token-file', adminTokenFile];
    return (await promisify(execFile)(process.execPath, all)).stdout.trim();
  }

  async function device(viewport: typeof DESKTOP): Promise<Page> {
    const permissions = ['clipboard-read', 'clipboard-write'];
    const context = await browser.newContext({ baseURL: base, viewport, permissions });
    await meter.watch(context);
    const page = await context.newPage();
    page.on('pageerror', (error) => faults.push(error.message));
    page.on('response', (one) => one.status() === 403 && faults.push(one.url()));
    const devtools = await context.newCDPSession(page);
    await devtools.send('WebAuthn.enable');
    const abilities = { hasResidentKey: true, hasUserVerification: true, isUserVerified: true };
    await devtools.send('WebAuthn.addVirtualAuthenticator', {
      options: { protocol: 'ctap2', transport: 'internal', ...abilities },
    });
    return page;
  }

  const [ada, ben] = [await device(DESKTOP), await device(PHONE)];
  const press = (page: Page, name: string) =>
    page.getByRole('button', { name, exact: true }).first().click();
  const shows = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor();
  for (const [name, group] of [
    ['Checkout', 'Payments'],
    ['Wiki', 'Office'],
  ]) {
    await api.call('POST', '/v1/monitors', { name, group, url: target.url, interval: '30s' });
  }

  test('the first sign-in link creates the first account', async () => {
    await ada.goto(await cli('console'));
    await shows(ada, 'Nobody has an account yet');
    await review(ada, 'people-first');
    await ada.getByRole('link', { name: 'Create your account' }).click();
    await ada.getByLabel('Email').fill('ada@example.com');
    await press(ada, 'Create account');
    await ada.getByLabel('Your name').fill('Ada');
    await press(ada, 'Create passkey');
    await ada.getByRole('link', { name: 'Your account: Ada' }).waitFor();
    expect(await ada.getByText('Nobody has an account yet').count()).toBe(0);
  });

  test('an admin adds a team, and invites a colleague, who signs in with a passkey', async () => {
    await visit(ada, '/people');
    await press(ada, 'Add team');
    await ada.getByLabel('Name').fill('Payments');
    await ada.getByLabel('Groups').fill('Payments');
    await shows(ada, 'Matches 1 monitor: Checkout');
    await review(ada, 'people-team');
    await press(ada, 'Create team');
    await shows(ada, '1 monitor: group Payments');
    await ada.goto('/');
    const toInvite = await meter.measure('invite a colleague', async () => {
      await ada.getByRole('link', { name: 'Settings', exact: true }).click();
      await ada.getByLabel('Email').waitFor();
      await ada.keyboard.type('ben@example.com');
      await press(ada, 'Invite');
      await press(ada, 'Copy: the link');
      await shows(ada, 'Copied');
    });
    expect(toInvite).toBe(3);
    const link = await ada.evaluate<string>('navigator.clipboard.readText()');
    await review(ada, 'people-invited');

    await ben.goto(link);
    await review(ben, 'people-join');
    await ben.setViewportSize(PHONE);
    const toJoin = await meter.measure(
      'the colleague signs in with a passkey, after the link',
      async () => {
        await press(ben, 'Create passkey');
        await shows(ben, 'Wiki');
      },
    );
    expect(toJoin).toBe(1);
    expect(ben.url()).toBe(`${base}/`);
  });

  test("a role in a team shows only that team, and an alert's link leads through sign-in", async () => {
    // A page that was loaded under the former role would go on asking for what that role may read.
    await ben.goto('about:blank');
    await ada.reload();
    await press(ada, 'Manage ben');
    const form = ada.locator('.opened');
    await form.getByLabel('Role').selectOption('Editor');
    await form.getByLabel('For').selectOption('Payments');
    await press(ada, 'Save roles');
    await confirmReview(ada);
    await shows(ada, 'Editor of Payments');
    await review(ada, 'people-manage');

    const failing = {
      name: 'Refunds',
      group: 'Payments',
      url: `http://127.0.0.1:${await closedPort()}/`,
      ...ON_TRIGGER,
    };
    const made = await api.call('POST', '/v1/monitors', failing);
    expect([made.status, made.body.detail]).toEqual([201, undefined]);
    const incident = await until('the incident', async () => {
      const { body } = await api.call<MonitorResource>('GET', '/v1/monitors/refunds');
      return body.openIncident;
    });
    await cli('users', 'sign-out', 'ben@example.com');
    await ben.goto(`/incidents/${incident}`);
    await review(ben, 'people-sign-in');
    await ben.setViewportSize(PHONE);
    const clicks = await meter.measure('from an alert, signed out, to its incident', async () => {
      await press(ben, 'Sign in with a passkey');
      await ben.getByRole('heading', { level: 1, name: /Refunds/ }).waitFor();
    });
    expect(clicks).toBe(1);
    for (const path of [
      'incidents',
      'warnings',
      'slos',
      'maintenance',
      'people',
      'monitors/checkout',
      'monitors/new',
      '',
    ]) {
      await visit(ben, `/${path}`);
      await ben.locator('h1').waitFor();
      await expect.poll(() => ben.locator('.loading').count()).toBe(0);
      // A starved server says so to everybody.
      const unwanted = ben.locator('.fault:not(.own-problems), :text("Wiki")');
      expect([path, await unwanted.allInnerTexts()]).toEqual([path, []]);
    }
    await review(ben, 'people-limited');
    expect(faults).toEqual([]);
  });

  test('who changed this monitor, and undo it', async () => {
    await visit(ben, '/monitors/checkout');
    await press(ben, 'More actions');
    await press(ben, 'Pause');
    await ben.getByRole('button', { name: 'Resume' }).waitFor();
    await ada.goto('/');
    const clicks = await meter.measure('who changed this monitor, and undo it', async () => {
      await ada.getByRole('link', { name: 'Checkout' }).first().click();
      await shows(ada, 'ben (ben@example.com) changed it');
      expect(await ada.locator('.difference').innerText()).toMatch(/Running\s+yes → no/);
      await press(ada, 'Restore this version');
      await shows(ada, 'Ada (ada@example.com) changed it');
    });
    expect(clicks).toBe(2);
    await review(ada, 'people-changes');
    expect(await cli('history', 'checkout')).toMatch(
      /ben \(ben@example.com\) changed it.*\n +enabled: true -> false/,
    );
    const [, paused] = JSON.parse(await cli('history', 'checkout', '--json')) as ChangeResource[];
    await cli('history', 'restore', 'checkout', paused!.id);
    expect((await api.call<MonitorResource>('GET', '/v1/monitors/checkout')).body.enabled).toBe(
      false,
    );
  });

  test('recovery from the command line, a password with a second factor, and removal', async () => {
    await ben.goto(await cli('users', 'reset', 'ben@example.com'));
    await press(ben, 'Use a password instead');
    await ben.getByLabel('New password').fill('a long enough password');
    await press(ben, 'Set password');
    await ben.getByRole('link', { name: 'Your account: ben' }).waitFor();
    const laptop = await device(DESKTOP);
    await laptop.goto('/');
    await laptop.getByLabel('Email').fill('ben@example.com');
    await laptop.getByLabel('Password').fill('a long enough password');
    await press(laptop, 'Sign in');
    await laptop.getByRole('link', { name: 'Your account: ben' }).waitFor();
    await ben.getByRole('link', { name: 'Your account: ben' }).click();
    await shows(ben, 'End session');
    await ben.getByLabel('New password').fill('another long password');
    await press(ben, 'Change password');
    await ben.getByText('End session').waitFor({ state: 'detached' });
    await press(ben, 'Add passkey');
    await shows(ben, /^Added/);
    await press(ben, 'Set up app');
    await ben.getByRole('img', { name: 'QR code of the key' }).waitFor();
    await review(ben, 'people-account');
    await press(ben, 'Sign out');
    await ben.getByLabel('Email').fill('ben@example.com');
    await ben.getByLabel('Password').fill('another long password');
    await press(ben, 'Sign in');
    await ben.getByRole('heading', { name: 'Your account' }).waitFor();

    await cli('teams', 'add', 'office', '--group', 'Office');
    const link = await cli(
      'users',
      'add',
      'cy@example.com',
      '--role',
      'viewer',
      '--role',
      'editor:office',
    );
    expect(link).toMatch(/\/#join=[\w-]{43}$/);
    expect(await cli('users')).toMatch(/cy@example.com .* viewer, editor:office +invited/);
    await cli('users', 'delete', 'ben@example.com');
    await ben.getByRole('heading', { name: 'Sign in' }).waitFor();
  });

  test('an admin moves a monitor to another team, and back', async () => {
    expect(await cli('teams', 'move', 'checkout', '--to', 'office')).toBe(
      'Moved checkout to office.',
    );
    await ada.goto('/monitors/checkout?tab=settings');
    await shows(ada, /^Team: office/);
    await press(ada, 'Change team');
    await ada.getByRole('checkbox', { name: 'office' }).uncheck();
    await ada.getByRole('checkbox', { name: 'Payments' }).check();
    await review(ada, 'people-move');
    await press(ada, 'Move monitor');
    await shows(ada, /^Team: Payments/);
  });
});
