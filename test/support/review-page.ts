/** Checks a page on a desktop in light mode and on a phone in dark mode. */
import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';
import { violationsIn } from './axe.ts';
import { SCREENSHOTS } from './chromium.ts';

export const DESKTOP = { width: 1440, height: 900 };
export const PHONE = { width: 390, height: 844 };

/** Asserts no accessibility violations or horizontal overflow, and saves screenshots. */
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
    expect.soft(await violationsIn(page, true), `${name}, ${colorScheme}`).toEqual([]);
    if (SCREENSHOTS !== '')
      await page.screenshot({
        path: join(SCREENSHOTS, `${name}-${viewport.width}.png`),
        fullPage: name !== 'overview',
      });
  }
}
