/** Checks a page on a desktop in light mode and on a phone in dark mode. */
import { join } from 'node:path';
import type { Locator, Page } from 'playwright-core';
import { expect } from 'vitest';
import { violationsIn } from './axe.ts';
import { SCREENSHOTS } from './chromium.ts';
import { isLongRun } from './long-run.ts';

export const DESKTOP = { width: 1440, height: 900 };
export const PHONE = { width: 390, height: 844 };

/** A starved server says so in a banner, which is no part of any page. */
const MEASURE = `(async () => {
  scrollTo(0, 0);
  await document.fonts.ready;
  await new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
  const banners = [...document.querySelectorAll('.own-problems')];
  return banners.reduce((sum, one) => sum + one.offsetHeight + 16, 0);
})()`;

/**
 * Asserts that each part can be seen without scrolling, and would be if it stood `sparePx` lower. A place counts once
 * nothing is loading and it has been the same twice, because the layout follows fonts, data and a new viewport later.
 */
export async function expectInFirstScreen(
  page: Page,
  parts: readonly Locator[],
  sparePx = 0,
): Promise<void> {
  const { width, height } = page.viewportSize()!;
  for (const part of parts) await part.waitFor();
  await expect.poll(() => page.locator('.loading').count()).toBe(0);
  let before = '';
  const listOutside = async (): Promise<string[]> => {
    const bottom = height - sparePx + (await page.evaluate<number>(MEASURE));
    const boxes = await Promise.all(parts.map((part) => part.boundingBox()));
    const isSettled = before === JSON.stringify(boxes);
    before = JSON.stringify(boxes);
    if (!isSettled) return ['the layout still moves'];
    return boxes.flatMap((box, i) =>
      box !== null && box.x + box.width <= width && box.y + box.height <= bottom
        ? []
        : `${String(parts[i])} is at ${JSON.stringify(box)}`,
    );
  };
  await expect.poll(listOutside, { message: `${width} wide` }).toEqual([]);
}

/** A tab or a replay is dimmed while its next content loads. Its contrast counts only afterwards. */
const IS_DIMMED = `[...document.querySelectorAll('.tab-content, .replay')].some(
  (one) => one.ariaBusy === 'true' || getComputedStyle(one).opacity !== '1')`;

/**
 * Asserts no accessibility violations or horizontal overflow, and saves screenshots. The search for violations costs more
 * than the page, so the gate makes it only on the desktop. console.test.ts searches a few pages in dark mode.
 */
export async function review(page: Page, name: string): Promise<void> {
  await page.locator('h1').first().waitFor();
  await expect.poll(() => page.locator('.loading').count()).toBe(0);
  for (const [viewport, colorScheme] of [
    [PHONE, 'dark'],
    [DESKTOP, 'light'],
  ] as const) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await expect
      .poll(() => page.evaluate('document.documentElement.scrollWidth - innerWidth'), {
        message: name,
      })
      .toBe(0);
    await expect.poll(() => page.evaluate(IS_DIMMED), { message: name }).toBe(false);
    if (isLongRun || viewport === DESKTOP)
      expect.soft(await violationsIn(page, true), `${name}, ${colorScheme}`).toEqual([]);
    if (SCREENSHOTS !== '')
      await page.screenshot({
        path: join(SCREENSHOTS, `${name}-${viewport.width}.png`),
        fullPage: name !== 'overview',
      });
  }
}
