/** Every state of a status page in a real browser: accessible, no wider than its window, and closed to other sites. */
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import type { Page } from 'playwright-core';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { mediaTypeOf } from '../../packages/coordinator/src/platform/runtime/media-types.ts';
import {
  confirmForm,
  formDocument,
  passwordForm,
  subscribeForm,
  type Form,
} from '../../packages/coordinator/src/publishing/status-pages/render/forms.ts';
import type { Site } from '../../packages/coordinator/src/publishing/status-pages/render/site.ts';
import {
  BAKERY,
  RESOLVED_PATH,
  SCENES,
  stage,
} from '../../packages/coordinator/test/support/page-states.ts';
import { NOW } from '../../packages/coordinator/test/support/public-page.ts';
import { violationsIn } from '../support/axe.ts';
import { SCREENSHOTS, findChromium, startChromium } from '../support/chromium.ts';
import { sampleFirst } from '../support/long-run.ts';

const executablePath = findChromium();
const LOOKS = [
  ['wide', 960, 'light'],
  ['phone', 390, 'dark'],
  ['wide', 960, 'dark'],
  ['phone', 390, 'light'],
] as const;

const withForm = (form: Form) => (): Site =>
  new Map([...stage({}), ['form.html', () => formDocument(BAKERY, '/', form).text]]);
const CHOICE = {
  components: ['Website', 'Shop'].map((name) => ({
    id: name,
    name,
    group: 'Services',
    monitored: true,
  })),
  chosen: ['Shop'],
  isActive: false,
};

const DOCUMENTS: (readonly [name: string, make: () => Site, path: string])[] = [
  ...Object.entries(SCENES).map(
    ([name, scene]) => [name, () => stage(scene), 'index.html'] as const,
  ),
  ['month', () => stage(SCENES.down), '30-days.html'],
  ['year', () => stage(SCENES.down), '365-days.html'],
  ['history', () => stage(SCENES.down), 'history.html'],
  ['incident', () => stage({}), RESOLVED_PATH],
  ['about', () => stage(SCENES.several), 'about.html'],
  ['subscribe', withForm(subscribeForm(BAKERY, 'badEmail')), 'form.html'],
  ['confirm', withForm(confirmForm(CHOICE)), 'form.html'],
  ['password', withForm(passwordForm('/', '')), 'form.html'],
];

describe.skipIf(because('Chromium is not installed', executablePath === null))(
  'a status page',
  async () => {
    let site: Site = new Map();
    // As a static host: it sends no policy of its own.
    const host = await startHttpTarget(({ url = '' }, response) => {
      const make = site.get(url.slice(1));
      response.writeHead(make ? 200 : 404, { 'content-type': mediaTypeOf(url) });
      void Promise.resolve(make?.()).then((content) => response.end(content));
    });
    const browser = await startChromium(executablePath ?? '');
    afterAll(() => Promise.all([browser.close(), host.close()]));
    const open = (page: Page, path: string) => page.goto(`http://127.0.0.1:${host.port}/${path}`);
    const page = await browser.newPage({ locale: 'en-GB', timezoneId: 'UTC' });
    await page.clock.setFixedTime(NOW);

    test.each(DOCUMENTS)('%s is accessible, and fits its window', async (name, make, path) => {
      site = make();
      await open(page, path);
      for (const [size, width, colorScheme] of sampleFirst(LOOKS, 2)) {
        const look = `${name}-${size}-${colorScheme}`;
        await page.setViewportSize({ width, height: 400 });
        await page.emulateMedia({ colorScheme });
        if (SCREENSHOTS !== '')
          await page.screenshot({ path: join(SCREENSHOTS, `status-${look}.png`), fullPage: true });
        expect.soft(await violationsIn(page, true), look).toEqual([]);
        expect.soft(await page.evaluate('document.documentElement.scrollWidth'), look).toBe(width);
      }
    });

    test('switches its period without scripts', async () => {
      site = stage({ page: { days: 30 } });
      const plain = await browser.newPage({ javaScriptEnabled: false });
      await open(plain, 'index.html');
      const read = () => plain.locator('[aria-current], .uptime').allTextContents();
      expect((await read()).slice(0, 3)).toEqual(['30 days', '100 % uptime', '99.928 % uptime']);
      await plain.getByRole('link', { name: '1 year' }).click();
      await expect
        .poll(async () => (await read()).slice(0, 3))
        .toEqual(['1 year', '99.999 % uptime', '99.994 % uptime']);
    });

    test('applies its own CSS, which reaches no other site even if it was stored unchecked', async () => {
      const asked: string[] = [];
      const other = await startHttpTarget(({ url = '' }, response) => {
        asked.push(url);
        response.end();
      });
      onTestFinished(() => other.close());
      const at = `http://127.0.0.1:${other.port}`;
      const css = `@import "${at}/a.css"; @font-face { font-family: f; src: url(${at}/f.woff2) }
      :root { --radius: 1px; --font: f } body { background: url(${at}/b.png) }`;
      site = stage({ page: { css, logo: `${at}/logo.png` } });
      await open(page, 'index.html');
      await page.evaluate('document.fonts.ready');
      expect(
        await page.evaluate(`getComputedStyle(document.querySelector('.card')).borderRadius`),
      ).toBe('1px');
      expect(asked).toEqual(['/logo.png']);
    });
  },
);
