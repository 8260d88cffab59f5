/** One flood in real time through every process: nginx, agent, helper, coordinator, webhook, command line and console. */
// @module-tag scenario
// @module-tag long
// @module-tag alone
// @module-tag soak
import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { TrafficBanResource } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { isLongRun } from '../support/long-run.ts';
import { showLogsOnFailure, startNetwork, type Network } from '../support/network.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { whyNoFloods } from './support/needs.ts';
import { startSite } from './support/site.ts';

const chromium = findChromium();
const why = whyNoFloods() ?? (chromium === null ? ' (chromium is not installed)' : null);
const started =
  isLongRun && why === null
    ? await startNetwork({ members: [{ region: 'eu', group: 'eu' }] })
    : null;
const BOTS = ['198.18.200.7', '198.18.201.7'] as const;

/** With a saved baseline, which takes ten minutes to learn. */
async function restartAgent(network: Network, source: object): Promise<void> {
  await network.agent('eu').end('SIGTERM');
  const folder = join(network.dataDirectory('eu'), 'traffic');
  const minute = { address: 20, network: 20, all: 200, errors: 2, addresses: 30, networks: 30 };
  const shop = {
    atMs: Date.now(),
    recent: Array.from({ length: 30 }, () => minute),
    peaks: [],
    floodedMinutes: 0,
  };
  await mkdir(folder);
  await writeFile(join(folder, 'baselines.json'), JSON.stringify({ shop }));
  await writeFile(`${folder}.yaml`, JSON.stringify([source]));
  network.startAgent('eu');
  await until('the protected addresses', async () =>
    /"protect":\[/.exec(await readFile(join(folder, 'bans.json'), 'utf8')),
  );
}

test.skipIf(because(why?.trim() ?? '', why !== null))(
  `a flood is banned, notified, listed and lifted${why ?? ''}`,
  async () => {
    const network = started!;
    const { api } = network;
    showLogsOnFailure(network, ['eu']);
    const env = { TM_URL: api.url, TM_TOKEN_FILE: network.adminTokenFile };
    const tm = async (...args: string[]) =>
      (await promisify(execFile)(process.execPath, [CLI, ...args], { env })).stdout;
    const site = await startSite('nginx', 'nftables');
    const receiver = await startReceiver();
    onTestFinished(() => receiver.close());
    expect(
      (await api.call('PUT', '/v1/channels/ops', { id: 'ops', type: 'webhook', url: receiver.url }))
        .status,
    ).toBeLessThan(300);
    const monitor = { name: 'shop', url: `${api.url}/readyz`, labels: { service: 'shop' } };
    expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
    await restartAgent(network, {
      service: 'shop',
      log: site.log,
      addresses: 'shown',
      ban: { mode: 'enforce', helper: site.socket },
    });

    const visitors = Array.from({ length: 30 }, (_, i) => ({
      from: `198.18.${180 + i}.9`,
      count: 25,
      everyMs: 2_000,
    }));
    const floodAtMs = Date.now();
    const statuses = await site.visit([
      ...BOTS.map((from) => ({ from, count: 12_000, everyMs: 10 })),
      ...visitors,
    ]);
    expect(statuses).toEqual([0, 0, ...visitors.map(() => 200)]);
    expect(site.dropped()).toBeGreaterThan(0);

    const bans = async () =>
      JSON.parse(await tm('bans', '--all', '--json')) as TrafficBanResource[];
    await expect
      .poll(bans, { interval: 2_000 })
      .toMatchObject([{ state: 'active' }, { state: 'active' }]);
    const afterMs = Date.parse((await bans())[0]!.startedAt) - floodAtMs;
    process.stdout.write(
      `Banned ${afterMs} ms after the first request; ${site.dropped()} packets dropped\n`,
    );
    for (const bot of BOTS)
      await expect
        .poll(() => JSON.stringify(receiver.notifications))
        .toContain(`Banned ${bot} for 10m`);
    expect(await tm('bans')).toMatch(/active +198\.18\.200\.7 +shop/);

    await tm('bans', 'delete', BOTS[0]);
    await expect.poll(() => site.statuses(...BOTS)).toEqual([200, 0]);

    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    await page.goto(/http\S+/.exec(await tm('console'))![0]);
    await page.getByRole('link', { name: 'Alerts' }).first().waitFor();
    await page.goto(`${api.url}/monitors/shop?tab=traffic`);
    await page.getByRole('button', { name: 'Lift ban' }).click();
    await expect
      .poll(bans, { interval: 2_000 })
      .toMatchObject([{ state: 'lifted' }, { state: 'lifted' }]);
    expect(await site.statuses(...BOTS)).toEqual([200, 200]);
  },
);
