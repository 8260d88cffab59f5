/** Names and notes on a status page may have words of any length. */
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { filesOf } from '../../packages/coordinator/src/publishing/status-pages/export.ts';
import { siteOf } from '../../packages/coordinator/src/publishing/status-pages/render/site.ts';
import { pageView } from '../../packages/coordinator/src/publishing/status-pages/view/page-view.ts';
import {
  INCIDENT,
  monitorOf,
  NOTHING,
  NOW,
  PAGE,
  SITE,
} from '../../packages/coordinator/test/support/public-page.ts';
import { SCREENSHOTS, findChromium, startChromium } from '../support/chromium.ts';

const executablePath = findChromium();
const WORD = 'Long'.repeat(25);
const WIDTH_PX = 390;

test.skipIf(because('Chromium is not installed', executablePath === null))(
  'a long word does not widen any page',
  async () => {
    const monitors = [{ ...monitorOf('api', 'down'), name: WORD }, monitorOf('shop')];
    const definition = { ...PAGE, groups: [{ name: WORD, select: {} }] };
    const view = pageView(definition, { ...NOTHING, monitors, incidents: [INCIDENT] }, NOW);
    const files = await filesOf(siteOf(view, SITE));
    const browser = await startChromium(executablePath ?? '');
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ viewport: { width: WIDTH_PX, height: 844 } });
    await page.route('**', (route) => {
      const file = files.find(({ path }) => route.request().url() === `http://localhost/${path}`);
      return file ? route.fulfill({ body: file.text, contentType: file.type }) : route.abort();
    });
    const shown = files.filter(({ path, text }) => path.endsWith('.html') && text.includes(WORD));
    expect(shown.length).toBeGreaterThan(1);
    for (const [i, { path }] of shown.entries()) {
      await page.goto(`http://localhost/${path}`);
      expect(await page.evaluate('document.documentElement.scrollWidth'), path).toBe(WIDTH_PX);
      if (SCREENSHOTS !== '')
        await page.screenshot({ path: join(SCREENSHOTS, `status-long-${i}.png`), fullPage: true });
    }
  },
);
