/** From the demo to a server of one's own. */
// @module-tag scenario
// @module-tag soak
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { DemoResource, MonitorResource, SignInCode } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFailed, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { succeed, trustmonitor } from '../support/installed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { review } from '../support/review-page.ts';
import { startStack } from '../support/stack.ts';

const chromium = findChromium();

async function startDemo(settings = {}) {
  const stack = await startStack('demo-end', CLI, settings);
  onTestFinished(() => stack.end());
  onTestFailed(() => void process.stderr.write(stack.process.log));
  const token = await readFile(stack.at('stack/admin.token'), 'utf8');
  const api = new ApiClient(stack.url, token.trim());
  const data = ['--data', stack.at('stack')];
  const list = async <T>(path: string) => (await api.call<{ data: T[] }>('GET', path)).body.data;
  return {
    stack,
    api,
    data,
    run: (...words: string[]) => succeed([...words, ...data]),
    monitors: () => list<MonitorResource>('/v1/monitors'),
    regions: async () => (await list<{ region: string }>('/v1/regions')).map((one) => one.region),
    restart: async (...flags: string[]) => {
      const env = { TM_CACHE_DIR: `${import.meta.dirname}/../../.cache` };
      const address = ['--http-addr', new URL(stack.url).host];
      const next = new TestProcess('up', CLI, env, ['up', ...data, ...address, ...flags]);
      onTestFinished(() => next.end('SIGINT').then(() => undefined));
      await until('the start', () => next.log.includes('is running.') || !next.isRunning);
      expect(next.log).toContain('is running.');
      return next;
    },
  };
}

async function startSite(host: string) {
  const site = { status: 200, url: '' };
  const server = createServer((_request, response) => response.writeHead(site.status).end());
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  site.url = `http://${host}:${(server.address() as AddressInfo).port}/`;
  return site;
}

/** Adds monitors of the user, and saves evidence. The function that it returns checks both after the demo's end. */
async function prepareEnd(demo: Awaited<ReturnType<typeof startDemo>>) {
  const { stack, api, run, regions, restart } = demo;
  const monitors = async () => (await demo.monitors()).filter(({ id }) => id !== 'office');
  const site = await startSite('127.0.0.1');
  const shop = JSON.parse((await run('demo', 'status', '--json')).stdout.toString()) as typeof site;
  const own = [
    { id: 'copy', name: 'copy', url: shop.url, dependsOn: ['demo-shop'] },
    {
      id: 'site',
      name: 'site',
      url: site.url,
      interval: '5s',
      regions: ['eu-west', 'us-east'],
      quorum: '2',
    },
  ];
  const applied = await api.call('POST', '/v1/apply', { owner: 'mine', monitors: own });
  expect(applied).toMatchObject({ status: 200 });
  await run('demo', 'break', '--wait');
  const findIncident = (monitor: string) =>
    until('an incident', async () => {
      const path = `/v1/incidents?monitor=${monitor}`;
      return (await api.call<{ data: { id: string }[] }>('GET', path)).body.data[0]?.id;
    });
  const before = await findIncident('demo-shop');
  const saved = await api.evidence(before);
  const root = await readFile(stack.at('stack/root.json'), 'utf8');

  return async (said: string) => {
    expect(said).toContain('copy is paused, because it checked the shop');
    expect(said).toContain('site is now checked from local, and has the default quorum');
    expect(await regions()).toEqual(['local']);
    expect(await monitors()).toMatchObject([
      { id: 'copy', enabled: false },
      { id: 'site', enabled: true, owner: 'mine' },
    ]);
    await expect(fetch(shop.url)).rejects.toThrow('fetch failed');
    expect(stack.process.log).not.toContain('is started again');

    site.status = 503;
    const after = await findIncident('site');
    expect(await readFile(stack.at('stack/root.json'), 'utf8')).toBe(root);
    for (const file of [saved, await api.evidence(before), await api.evidence(after)]) {
      await writeFile(stack.at('evidence.json'), file);
      await succeed(['verify', stack.at('evidence.json'), '--root', stack.at('stack/root.json')]);
    }

    await stack.process.end('SIGINT');
    const next = await restart();
    expect(next.log).toMatch(/1 of 1 region alive \(local\).*192\.168\.0\.0\/16/);
    expect((await monitors()).map(({ id }) => id)).toEqual(['copy', 'site']);
    expect((await run('demo', 'end')).said).toContain('The demo has ended.');
    await next.end('SIGINT');
  };
}

// The last test checks the same after the console's button, and test/docs/first-pages.test.ts ends a demo by the command.
test(
  '`demo end` keeps what the user made, and evidence from before and after it verifies',
  { tags: chromium === null ? [] : ['long'] },
  async () => {
    const demo = await startDemo();
    const expectKept = await prepareEnd(demo);
    await expectKept((await demo.run('demo', 'end')).said);
  },
);

test('`--no-demo` ends it too, and a region that an agent of the user has joined stays', async () => {
  const { stack, data, run, monitors, regions, restart } = await startDemo();
  const invited = await run('agents', 'add', '--region', 'eu-west', '--json');
  const { token } = JSON.parse(invited.stdout.toString()) as { token: string };
  await writeFile(stack.at('token'), token);
  const flags = ['--token-file', stack.at('token'), '--data', stack.at('laptop')];
  await succeed(['agent', 'join', '--name', 'laptop', ...flags]);
  await stack.process.end('SIGINT');
  const next = await restart('--no-demo');
  expect(next.log).toContain('ended: its shop, monitors and regions are removed');
  expect(await monitors()).toEqual([]);
  expect(await regions()).toEqual(['eu-west', 'local']);
  expect(next.log).toContain('1 of 1 region alive (local)');
  expect((await trustmonitor(['demo', 'break', ...data])).said).toContain('its demo has ended');
  await next.end('SIGINT');
});

test.skipIf(because('it needs chromium', chromium === null))(
  'a monitor that the demo may not check offers to end it, which keeps what the user made',
  async () => {
    const demo = await startDemo({ TM_ALLOW_TARGETS: '127.0.0.1/32' });
    const { stack, api, data, run, regions } = demo;
    const office = await startSite('127.0.0.2');
    const browser = await startChromium(chromium ?? '');
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ baseURL: stack.url });
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`/#sign-in=${body.code}`);
    const button = { name: 'End the demo' };
    await page.getByRole('complementary', { name: 'Demo' }).getByRole('button', button).waitFor();
    await page.getByLabel('URL').fill((await startSite('127.0.0.1')).url.replace('http', 'https'));
    await page.getByRole('button', { name: 'Create monitor' }).click();
    await page.getByRole('button', { name: 'Create anyway' }).waitFor();
    await review(page, 'demo-overview');
    const expectKept = await prepareEnd(demo);
    await page.goto('/');
    const bar = page.getByRole('complementary', { name: 'Demo' });
    await bar.getByRole('button', { name: 'Restore the shop' }).waitFor();
    await bar.getByRole('button', button).waitFor();
    await review(page, 'demo-broken');
    await page.goto('/monitors/new');
    await page.getByLabel('URL').first().fill(office.url);
    const answer = page.getByRole('group', { name: 'Answer' });
    await answer.getByRole('button', button).waitFor();
    expect(await answer.innerText()).toContain('No region could check it');
    await review(page, 'demo-add-monitor');
    expect((await trustmonitor(['check', office.url, ...data])).said).toContain('demo end');
    const added = await run('monitors', 'add', 'http://10.0.0.1/', '--id', 'lan', 'enabled=false');
    expect(added.said).toContain('demo end');
    await api.call('DELETE', '/v1/monitors/lan');
    await api.call('POST', '/v1/monitors', { id: 'office', url: office.url, interval: '5s' });
    await page.goto('/monitors/office');
    await page.getByRole('button', button).waitFor();
    await review(page, 'demo-may-not-check');
    await page.getByRole('button', button).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByRole('button', button).waitFor();
    await review(page, 'demo-end');
    await dialog.getByRole('button', button).click();
    await dialog.getByText(/^The demo has/).waitFor();
    expect(await dialog.innerText()).toContain('The demo has ended.');
    await dialog.getByRole('link', { name: 'Show monitors' }).click();
    await page.getByText('3 monitors').first().waitFor();
    expect(await page.getByRole('button', button).count()).toBe(0);
    expect(await regions()).toEqual(['local']);
    expect((await api.call<DemoResource>('GET', '/v1/demo')).body.state).toBe('ended');
    await page.close();
    await expectKept((await run('demo', 'end')).said);
  },
);
