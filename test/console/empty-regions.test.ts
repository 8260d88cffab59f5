/** Regions without an agent: one that lost its only agent, and one that was added with a typo. */
// @module-tag soak
import { join } from 'node:path';
import { freePort } from '@trustmonitor/testkit/targets';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { DESKTOP, review } from '../support/review-page.ts';

const network = await testNetwork();
const httpPort = await freePort();
const rootKeyFile = join(network.keys.folder, 'root.pem');
await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}`, rootKeyFile });
const { api } = network;
const beat = () => Promise.allSettled(['eu-1', 'us-1'].map((one) => network.agent(one).beat()));
const keepalives = setInterval(() => void beat(), 2_000);
afterAll(() => clearInterval(keepalives));

test('a region without an agent has a row, shows its drain, and can be removed', async ({
  skip,
}) => {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const context = await browser.newContext({ baseURL: api.url, viewport: DESKTOP });
  const headers = { 'x-trustmonitor-console': '1', origin: api.url };
  await context.request.post('/v1/session', { data: { token: await network.token() }, headers });
  const page = await context.newPage();
  page.setDefaultTimeout(30_000);
  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const row = (region: string) => page.getByRole('row', { name: `Settings of ${region}` });
  const tile = (region: string) => page.locator('.tile', { hasText: region });
  async function remove(region: string): Promise<void> {
    await page.getByText('Remove region').click();
    await press('Review removal');
    await press(`Remove ${region}`);
    await row(region).waitFor({ state: 'detached' });
    await tile(region).waitFor({ state: 'detached' });
  }

  await api.call('PUT', '/v1/regions/ap/drain', { body: { reason: 'moving racks' } });
  await api.call('POST', '/v1/agents/ap-1/revoke');
  await page.goto('/regions');
  await row('ap').getByText('Drained, no agents').waitFor();
  await page.getByRole('heading', { name: 'No agents in ap · All others are healthy' }).waitFor();
  await press('Settings of ap');
  await page.getByText('moving racks').waitFor();
  await review(page, 'empty-region');
  await press('Undrain');
  await row('ap').getByText('No agents', { exact: true }).waitFor();
  await remove('ap');

  await page.getByLabel('New region').fill('eu-wset');
  await press('Add region');
  await press('Add eu-wset');
  await page.getByText('TrustMonitor is already installed there').click();
  await page.getByText(/agent join --url \S+ --name eu-wset-\w{4}$/).waitFor();
  await press('Settings of eu-wset');
  await remove('eu-wset');
  expect(await page.getByText('Waiting for the agent').count()).toBe(0);
  await page.getByRole('heading', { name: 'All regions are healthy' }).waitFor();
});
