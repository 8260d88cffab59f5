// `engine.mjs ENGINE URL COUNT` runs that many checks, one after the other.
import { tmpdir } from 'node:os';
import { Browsers, createGuard, findBrowser, runCheck } from '../../packages/probes/src/index.ts';
import { completeMonitor } from '../../packages/protocol/src/index.ts';

const [engine, url, count] = process.argv.slice(2);

const settings = {
  browser: 'auto',
  isIsolated: true,
  hidden: tmpdir(),
  searchPath: process.env.PATH,
};
const found = await findBrowser(settings);
if ('missing' in found) throw new Error(found.missing);

const browsers = new Browsers(found.launch, { concurrency: 1, memoryBytes: 2 ** 30 });
const steps = [{ expect: { text: 'Welcome' } }];
const { check } = completeMonitor({ type: 'browser', url, steps, interval: '5m', timeout: '2m' });
const guard = createGuard({ allow: ['127.0.0.1'] });
const { signal } = new AbortController();

const ENGINES = {
  async trustmonitor() {
    const deadlineAt = performance.now() + 121_000;
    const [{ failure }] = await runCheck(check, { browsers, guard, signal, deadlineAt });
    if (failure !== null) throw new Error(failure.detail);
  },
  /** A new browser for each check too, with Playwright's defaults: no sandbox, proxy or measurements. */
  async playwright() {
    const { chromium } = await import('playwright-core');
    const browser = await chromium.launch({ executablePath: found.program });
    const page = await browser.newPage();
    await page.goto(url);
    await page.getByText('Welcome').waitFor();
    await browser.close();
  },
};

for (let i = 0; i < Number(count); i += 1) await ENGINES[engine]();
browsers.close();
