/** The console, status pages and the API under a sub-path, behind real proxies and in a real browser. */
// @module-tag scenario
// @module-tag soak
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SignInCode } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { lacksProxies, startCaddy, startNginx } from '../support/proxies.ts';
import { startTarget } from '../support/target.ts';
import { promisedMs } from '../faults/support/scale.ts';

const chromium = findChromium();
const isMissing = chromium === null || lacksProxies('nginx', 'caddy');

describe.skipIf(because('it needs chromium, nginx and caddy', isMissing))('/uptime', async () => {
  if (isMissing) return;
  const port = await freePort();
  const base = `http://127.0.0.1:${port}/uptime`;
  const { api } = await startNetwork({
    members: [{ region: 'eu-west', group: 'one' }],
    env: (name) => (name === 'coordinator' ? { TM_PUBLIC_URL: base } : {}),
  });
  const target = await startTarget();
  const folder = await mkdtemp(join(tmpdir(), 'tm-sub-path-'));
  const browser = await startChromium(chromium);
  afterAll(async () => {
    await target.close();
    await browser.close();
    await rm(folder, { recursive: true, force: true });
  });

  const PROXIES = {
    // It takes the sub-path off, and replaces the host.
    nginx: () =>
      startNginx(
        folder,
        port,
        `server { listen 127.0.0.1:${port}; location /uptime/ { proxy_pass ${api.url}/; } location / { return 404; } }`,
      ),
    // It leaves both as they are.
    caddy: () =>
      startCaddy(folder, port, `handle /uptime/* {\nreverse_proxy ${api.url}\n}\nrespond 404`),
  };

  test.for(['nginx', 'caddy'] as const)('works behind %s', async (name) => {
    const proxy = await PROXIES[name]();
    const context = await browser.newContext();
    onTestFinished(async () => {
      await context.close();
      await proxy.stop();
    });
    const faults: string[] = [];
    context.on('request', (request) => {
      if (!request.url().startsWith(`${base}/`)) faults.push(request.url());
    });
    const page = await context.newPage();
    page.on('pageerror', (error) => faults.push(error.message));
    const created = await api.call('POST', '/v1/monitors', { name, url: target.url });
    expect(created.status).toBe(201);

    // As an alert links to it: a page that is loaded later, deep below the sub-path.
    const { code } = (await api.call('POST', '/v1/session/codes')).body as SignInCode;
    await page.goto(`${base}/monitors/${name}#sign-in=${code}`);
    await page.getByRole('heading', { level: 1, name }).waitFor();
    expect(await context.cookies()).toMatchObject([{ name: 'tm_session', path: '/uptime/' }]);
    await page.getByRole('link', { name: 'Regions', exact: true }).first().click();
    await page.getByRole('heading', { name: 'Monitors by region' }).waitFor();
    expect(page.url()).toBe(`${base}/regions`);
    const links = await page.evaluate<string[]>('[...document.links].map(({ href }) => href)');
    expect(links.filter((href) => !href.startsWith(`${base}/`))).toEqual([]);

    // Without the overview's polls, only the event stream can bring this.
    await page.addInitScript(`if (location.href === '${base}/') window.setInterval = () => 0`);
    await page.goto(`${base}/`);
    await page.locator('[class="live live"]').first().waitFor({ state: 'attached' });
    await page.getByRole('link', { name }).first().waitFor();
    await api.call('POST', '/v1/monitors', { name: `${name} later`, url: target.url });
    await page
      .getByText(`${name} later`)
      .first()
      .waitFor({ timeout: promisedMs(10_000) });
    expect(await page.getByText('Disconnected').count()).toBe(0);

    const locked = {
      id: name,
      title: `Status of ${name}`,
      access: 'password',
      password: 'open sesame',
      groups: [{ name: 'All', select: { monitors: [name] } }],
    };
    const stored = await api.call('PUT', `/v1/status-pages/${name}`, locked);
    expect(stored.status, JSON.stringify(stored.body)).toBe(200);
    await page.goto(`${base}/status/${name}`);
    await page.getByLabel('Password').fill('open sesame');
    await page.keyboard.press('Enter');
    await page.getByText('Past incidents').waitFor();
    expect(page.url()).toBe(`${base}/status/${name}/`);

    await page.goto(`${base}/docs`);
    await page.getByText('/v1/monitors', { exact: true }).first().waitFor();
    expect(faults).toEqual([]);
  });
});
