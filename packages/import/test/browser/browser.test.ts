/** Imports recordings and scripts as browser checks. */
import { expect, test } from 'vitest';
import {
  importBetterStack,
  importCheckly,
  importKuma,
  importRecorder,
  readKumaBackup,
  type Imported,
} from '../../src/index.ts';

const of = (content: unknown) => [{ file: 'a.json', text: JSON.stringify(content) }];
const notesOf = ({ notes }: Imported) => notes.map(({ where, what }) => `${where}: ${what}`);

test('a recording becomes steps, without its typing and its password', () => {
  const password = [
    ['aria/Kennwort'],
    ['#password'],
    ['xpath///*[@id="password"]'],
    ['text/hunter22'],
  ];
  const imported = importRecorder(
    of({
      title: 'Sign in',
      steps: [
        { type: 'setViewport', width: 905, height: 2_000 },
        { type: 'navigate', url: 'https://shop.example/?token=hunter22' },
        { type: 'change', value: 'hunter', selectors: password, target: 'main' },
        { type: 'keyDown', key: 'Shift' },
        { type: 'change', value: 'hunter22', selectors: password, target: 'main' },
        { type: 'keyDown', key: 'Tab' },
        { type: 'keyUp', key: 'Tab' },
        {
          type: 'click',
          selectors: [['aria/Sign in'], ['div > button'], ['text/Sign in']],
          assertedEvents: [{ type: 'navigation', url: 'https://shop.example/account/4711?new' }],
        },
        { type: 'click', selectors: [['#pay']], frame: [0] },
        { type: 'waitForExpression', expression: 'window.ready' },
        { type: 'waitForElement', selectors: [['my-cart', '.item']], count: 2, timeout: 3_000 },
      ],
    }),
  );
  expect(imported.monitors).toEqual([
    {
      id: 'sign-in',
      name: 'Sign in',
      type: 'browser',
      interval: '5m',
      browser: { viewport: { width: 905, height: 1_600 } },
      steps: [
        {
          open: 'https://shop.example/',
          query: { token: { secretRef: 'steps.0.http.query.token' } },
        },
        { fill: { css: '#password', with: { secretRef: 'steps.1.fill' } } },
        { press: { key: 'Tab' } },
        { click: { text: 'Sign in', exact: true } },
        { expect: { url: 'https://shop.example/account/*' } },
        { expect: { css: 'my-cart .item', nth: 2 }, timeout: '3000ms' },
      ],
    },
  ]);
  expect(notesOf(imported)).toEqual([
    'a.json step 9: click was left out: it is in a frame: add it with `frame`',
    'a.json step 10: waitForExpression was left out: there is no such step for a browser check',
  ]);
  expect(JSON.stringify(imported)).not.toContain('hunter');
  expect(() => importRecorder(of({ log: {} }))).toThrow('a.json is not a recording');
});

const SCRIPT = `/**
 * Signs in.
 */
const { test, expect } = require('@playwright/test');

test('sign in', async ({ page }) => {
  const response = await page.goto('https://shop.example/login');
  expect(response.status()).toBeLessThan(400);
  await page.fill('#user', 'ann');
  await page.getByLabel('Code').fill(process.env.CODE);
  await page.getByRole('button', { name: 'Sign in (it\\'s free)', exact: true }).first().click();
  await expect(page.getByText('Loading')).not.toBeVisible();
  await expect(page.locator('h1')).toContainText('Welcome');
  await expect(page).toHaveTitle(/Shop|Store/);
  await page.screenshot({ path: 'a.png' });
});`;

test('a plain Playwright script becomes steps, and any other is left out whole', () => {
  const check = (name: string, script: string) => ({
    id: name,
    name,
    checkType: 'BROWSER',
    script,
  });
  const branching = SCRIPT.replace('await page.fill', 'if (isNew) await page.fill');
  const imported = importCheckly(of([check('plain', SCRIPT), check('branching', branching)]));
  const steps = [
    { open: 'https://shop.example/login' },
    { fill: { css: '#user', with: 'ann' } },
    { fill: { label: 'Code', with: { secretRef: 'steps.2.fill' } } },
    { click: { role: 'button', name: "Sign in (it's free)", exact: true } },
    { expect: { text: 'Loading', visible: false } },
    { expect: { css: 'h1', text: 'Welcome' } },
  ];
  expect(imported.monitors.map((one) => one.steps)).toEqual([steps]);
  expect(notesOf(imported).join('\n')).toMatch(
    /"plain": the assertion in line 14 [^]*"branching": was left out: line 9 of its script/,
  );
  const attributes = {
    pronounceable_name: 'A',
    monitor_type: 'playwright',
    playwright_script: SCRIPT,
  };
  const { monitors } = importBetterStack(of({ data: [{ id: '1', type: 'monitor', attributes }] }));
  expect(monitors[0]?.steps).toEqual(steps);
});

test('a real-browser monitor of Uptime Kuma opens its page', () => {
  const monitor = {
    id: 1,
    name: 'Shop',
    type: 'real-browser',
    url: 'https://shop.example/',
    interval: 60,
    active: 1,
  };
  const [backup] = of({ version: '1.23.0', monitorList: [monitor], notificationList: [] });
  expect(importKuma(readKumaBackup(backup!), 0).monitors).toMatchObject([
    {
      type: 'browser',
      browser: { stepTimeout: '48s' },
      steps: [{ open: 'https://shop.example/' }],
    },
  ]);
});

test.each([
  ['/v2/thanks', '/v2/thanks'],
  ['/2fa?a=1', '/2fa'],
  ['/#/orders/12', '/#/orders/*'],
  ['/shop/4711/thanks', '/shop/*/thanks'],
])('a recording on a phone that arrives at %s expects %s', (path, kept) => {
  const site = 'https://shop.example';
  const imported = importRecorder(
    of({
      steps: [
        { type: 'setViewport', width: 400, height: 800, isMobile: true, deviceScaleFactor: 3 },
        { type: 'navigate', url: `${site}/shop` },
        { type: 'click', selectors: ['#send'], assertedEvents: [{ url: site + path }] },
      ],
    }),
  );
  expect(imported.monitors).toMatchObject([
    {
      browser: { device: 'phone' },
      steps: [{}, {}, { expect: { url: site + kept, exact: true } }],
    },
  ]);
  expect(notesOf(imported)).toEqual(['a.json: deviceScaleFactor was left out']);
});

test('the timeout of a script at Better Stack is in seconds', () => {
  const attributes = {
    pronounceable_name: 'A',
    monitor_type: 'playwright',
    playwright_script: SCRIPT,
    check_frequency: 1_800,
    request_timeout: 600,
  };
  const imported = importBetterStack(of({ data: [{ id: '1', type: 'monitor', attributes }] }));
  expect(imported.monitors).toHaveLength(1);
  expect(notesOf(imported).join()).toContain('600s was cut to the limit of 300s');
});

test('a script may have constants, a hook, frames, pauses and a base URL', () => {
  const script = `const who: string = 'Ann'
    test.beforeEach(async ({ page }) => {
      await page.goto('/cart')
    })
    test('pays', async ({ page }) => {
      const holder = page.frameLocator('#pay').frameLocator('#card').getByLabel('who')
      await holder.fill(who)
      await page.waitForTimeout(1000)
      await page.locator('a').filter({ hasText: 'Pay' }).click()
      await expect(page).toHaveTitle(/Thank you/)
    })`;
  const playwrightConfig = { use: { baseURL: 'https://shop.example' } };
  const { monitors } = importCheckly(
    of([{ id: 'a', name: 'A', checkType: 'BROWSER', script, playwrightConfig }]),
  );
  expect(monitors[0]?.steps).toEqual([
    { open: 'https://shop.example/cart' },
    { fill: { frame: '#pay >> #card', label: 'who', with: 'Ann' } },
    { click: { css: 'a', text: 'Pay' }, wait: '1000ms' },
    { expect: { title: 'Thank you' } },
  ]);
});

test('a script keeps its pop-ups, and expects whole texts where it did', () => {
  const script = `await page.goto('https://shop.example/cart')
    const page1Promise = page.waitForEvent('popup');
    await page.locator('#pay').contentFrame().getByText('Pay').click()
    const page1 = await page1Promise;
    await expect(page1.locator('h1')).toHaveText('Paid')
    await expect(page.getByLabel('Items')).toHaveText('0')
    await expect(page).toHaveURL('https://shop.example/')`;
  const imported = importCheckly(of([{ id: 'a', name: 'A', checkType: 'BROWSER', script }]));
  expect(imported.monitors[0]?.steps?.slice(1)).toEqual([
    { click: { frame: '#pay', text: 'Pay' } },
    { expect: { css: 'h1', text: 'Paid', exact: true }, popup: true },
    { expect: { label: 'Items', text: '0' } },
    { expect: { url: 'https://shop.example/', exact: true } },
  ]);
  expect(notesOf(imported).join()).toContain('expects "0" and');
});
