// The pages, as the first person of the team sees them.
import { execFileSync } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { chromium } from 'playwright-core';
import { PEOPLE } from './shop.mjs';

const DEVICES = {
  desktop: { viewport: { width: 1440, height: 900 } },
  phone: { viewport: { width: 390, height: 844 }, hasTouch: true },
};

async function listPictures({ call }, isAll) {
  const [open, past] = (await call('GET', '/v1/incidents?limit=2')).data;
  const pages = {
    console: '/?range=30d',
    monitor: '/monitors/checkout',
    phone: `/incidents/${open.id}`,
    'past-incident': `/incidents/${past.id}`,
    'on-call': '/on-call',
    runbook: `/runbooks/incident.down.md?incident=${open.id}&monitor=${open.monitor}`,
  };
  if (isAll) {
    return Object.keys(DEVICES).flatMap((device) =>
      ['light', 'dark'].flatMap((colorScheme) =>
        Object.entries(pages).map(([name, path]) => {
          return { name: `${name}-${device}-${colorScheme}`, path, device, colorScheme };
        }),
      ),
    );
  }
  return [
    { name: 'console', path: pages.console, device: 'desktop', colorScheme: 'light' },
    { name: 'monitor', path: pages.monitor, device: 'desktop', colorScheme: 'light' },
    { name: 'phone', path: pages.phone, device: 'phone', colorScheme: 'dark' },
  ];
}

/** A page asks for its charts only once it has its data, so it is complete when it has stopped asking. */
async function open(page, path) {
  let answeredAt = performance.now();
  const note = () => (answeredAt = performance.now());
  page.on('response', note);
  await page.goto(path);
  await page.locator('h1').first().waitFor();
  await until(
    path,
    async () => {
      const isLoading = (await page.locator('.loading, [aria-busy=true]').count()) > 0;
      return !isLoading && performance.now() - answeredAt > 1_500;
    },
    60_000,
  );
  page.off('response', note);
}

export async function photograph(world, folder, isAll) {
  const { url, clock } = world;
  await mkdir(folder, { recursive: true });
  const browser = await chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: process.getuid?.() === 0 ? ['--no-sandbox'] : [],
  });
  const tabs = new Map();
  async function openTab(device) {
    const settings = { baseURL: url, timezoneId: 'UTC', reducedMotion: 'reduce' };
    const page = await browser.newPage({ ...DEVICES[device], ...settings });
    await page.clock.setSystemTime(clock.now());
    const [{ email, password }] = PEOPLE;
    const headers = { 'x-trustmonitor-console': '1' };
    await page.request.post('/v1/session/password', { data: { email, password }, headers });
    return page;
  }
  try {
    for (const { name, path, device, colorScheme } of await listPictures(world, isAll)) {
      if (!tabs.has(device)) tabs.set(device, await openTab(device));
      const page = tabs.get(device);
      await page.emulateMedia({ colorScheme });
      await open(page, path);
      const file = join(folder, `${name}.png`);
      const input = await page.screenshot();
      execFileSync('pngquant', ['--nofs', '--force', '--output', file, '-'], { input });
      process.stdout.write(`${file}\n`);
    }
  } finally {
    await browser.close();
  }
}
