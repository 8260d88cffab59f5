/** Chromium for tests of pages. */
import { existsSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { chromium, type Browser } from 'playwright-core';

const FULL_BROWSERS = ['chromium', 'chromium-browser', 'google-chrome'];
/** The same engine without a browser's windows, tabs and services, which cost more than most pages. */
const HEADLESS_SHELL = 'chromium-headless-shell';

/** The folder for screenshots, which CI keeps by default. Empty if they are disabled. */
export const SCREENSHOTS =
  process.env['TM_SCREENSHOTS'] ??
  (process.env['CI'] === undefined ? '' : resolve(import.meta.dirname, '../../.cache/screenshots'));

/** Warns and returns null if Chromium is missing. `npm test` installs it where permitted. */
export function findChromium({ fullBrowser = false } = {}): string | null {
  const folders = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/bin'];
  const found = [...(fullBrowser ? [] : [HEADLESS_SHELL]), ...FULL_BROWSERS]
    .flatMap((name) => folders.map((folder) => join(folder, name)))
    .find((path) => existsSync(path));
  if (found !== undefined) return found;
  process.stderr.write(
    'Pages are not tested: chromium is not on PATH (apt-get install chromium)\n',
  );
  return null;
}

/** Disables animations: an endless one repaints 60 times a second, which takes a core. */
export async function startChromium(executablePath: string): Promise<Browser> {
  const browser = await chromium.launch({
    executablePath,
    args: process.getuid?.() === 0 ? ['--no-sandbox'] : [],
  });
  const newContext = browser.newContext.bind(browser);
  // `newPage` also calls `newContext`.
  browser.newContext = (options) => newContext({ reducedMotion: 'reduce', ...options });
  return browser;
}
