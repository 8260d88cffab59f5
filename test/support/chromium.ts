/** Chromium for tests of pages. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { chromium, type Browser, type BrowserContext, type Page } from 'playwright-core';

const FULL_BROWSERS = ['chromium', 'chromium-browser', 'google-chrome'];
/** The same engine without a browser's windows, tabs and services, which cost more than most pages. */
const HEADLESS_SHELL = 'chromium-headless-shell';
/** On a busy machine, the API's reference takes longer to draw than Playwright's 30 s. */
const PATIENCE_MS = 120_000;

/** The folder for screenshots. Empty if none are wanted. */
export const SCREENSHOTS = process.env['TM_SCREENSHOTS'] ?? '';

/** Pages live too briefly to repay V8's optimizers, which take a fifth of the CPU time. */
const UNOPTIMIZED = '--js-flags=--no-turbofan --no-maglev';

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

/** The browser also logs each 4xx and 5xx, which many tests provoke. */
const isFailedRequest = (text: string): boolean => text.startsWith('Failed to load resource');

/** Collects what the console's pages log as errors. Other pages are their own tests' business. */
function watchErrors(context: BrowserContext, errors: string[], isStrict: boolean): void {
  const consoles = new WeakSet<Page>();
  context.on('page', (page) => {
    page.on('request', (request) => {
      if (request.isNavigationRequest() && request.frame() === page.mainFrame())
        consoles.delete(page);
      else if (/\/assets\/index-[\w-]+\.js$/.test(request.url())) consoles.add(page);
    });
    const add = (text: string): void => {
      if (consoles.has(page)) errors.push(`${page.url()}: ${text}`);
    };
    page.on('pageerror', ({ message }) => add(message));
    page.on('console', (message) => {
      if (message.type() === 'error' && (isStrict || !isFailedRequest(message.text())))
        add(`${message.text()} (${message.location().url})`);
    });
  });
}

interface Options {
  /** Failed requests count as errors too. */
  readonly isStrict?: boolean;
  /** The errors that a test provokes. */
  readonly expected?: RegExp;
}

/**
 * Closing it throws if the console has logged an error. Animations are off: an endless one repaints 60 times a second,
 * which takes a core.
 */
export async function startChromium(
  executablePath: string,
  { isStrict = false, expected }: Options = {},
): Promise<Browser> {
  const browser = await chromium.launch({
    executablePath,
    args: [UNOPTIMIZED, ...(process.getuid?.() === 0 ? ['--no-sandbox'] : [])],
  });
  const newContext = browser.newContext.bind(browser);
  const close = browser.close.bind(browser);
  const errors: string[] = [];
  // `newPage` also calls `newContext`.
  browser.newContext = async (options) => {
    const context = await newContext({ reducedMotion: 'reduce', ...options });
    context.setDefaultTimeout(PATIENCE_MS);
    watchErrors(context, errors, isStrict);
    return context;
  };
  browser.close = async (options) => {
    const logged = errors.splice(0).filter((text) => expected?.test(text) !== true);
    await close(options);
    if (logged.length > 0) throw new Error(`the browser logged errors:\n${logged.join('\n')}`);
  };
  return browser;
}
