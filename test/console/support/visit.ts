/** Opens a page of the console as its links do, at a fraction of the cost of a page load. */
import type { Page } from 'playwright-core';
import { isLongRun } from '../../support/long-run.ts';

/** It passes through a path that is no page, so nothing stays unfolded or open. False if that needs a page load. */
const navigate = (path: string): string => `(async () => {
  if (!document.querySelector('nav[aria-label=Pages]')) return false;
  const show = () => (dispatchEvent(new PopStateEvent('popstate')), new Promise((done) => setTimeout(done)));
  document.querySelector('.notices .close')?.click();
  history.pushState(null, '', '/nowhere');
  await show();
  if (document.querySelector('dialog[open]')) return false;
  history.replaceState(null, '', ${JSON.stringify(path)});
  scrollTo(0, 0);
  await show();
  return true;
})()`;

/**
 * A page first shows the data of its last visit, so wait for what has changed since. The soak loads the page, and
 * console.test.ts loads the pages by their addresses.
 */
export async function visit(page: Page, path: string): Promise<void> {
  if (isLongRun || !(await page.evaluate<boolean>(navigate(path)))) await page.goto(path);
}
