/** The console shows what the server says an action costs, and asks. */
// @module-tag scenario
// @module-tag soak
import { HOUR_MS, type SilenceResource } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { THREE, testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { startReceiver } from '../../packages/coordinator/test/support/receiver.ts';
import { callOk } from '../../packages/coordinator/test/support/sources.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { confirmReview } from '../support/review.ts';

const chromium = findChromium();

describe.skipIf(because('Chromium is not installed', chromium === null))('reviews', async () => {
  if (chromium === null) return;
  const network = await testNetwork(THREE.slice(1));
  const httpPort = await freePort();
  await network.start({ httpPort, publicUrl: `http://127.0.0.1:${httpPort}` });
  const { api } = network;
  const [browser, pager] = [await startChromium(chromium), await startReceiver()];
  afterAll(() => Promise.all([browser.close(), pager.close()]));
  const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP });
  const headers = { 'x-trustmonitor-console': '1', origin: api.url };
  await page.request.post('/v1/session', { data: { token: await network.token() }, headers });
  const dialog = page.getByRole('alertdialog');
  await callOk(api, 'PUT', '/v1/channels/pager', { type: 'webhook', url: pager.url });
  await network.watch('cart', { name: 'Cart' });
  await network.watch('search', { name: 'Search' });
  await network.watch('shop', { name: 'Shop', regions: ['us'] });

  test('End silence on one alert names every monitor that then pages', async () => {
    const until = new Date(Date.now() + HOUR_MS).toISOString();
    const body = { match: { monitors: ['*'] }, all: true, until, reason: 'Load test' };
    const { id } = await callOk<SilenceResource>(api, 'POST', '/v1/silences', body);
    const readState = async () => (await api.get<SilenceResource>(`/v1/silences/${id}`)).state;
    await network.trigger(['cart', 'search'], 'down');
    await page.goto('/monitors/cart');
    const end = page.getByRole('main').getByRole('button', { name: 'End silence' }).first();

    await end.click();
    await dialog.getByText('It ends for 3 monitors (Cart, Search, Shop).').waitFor();
    await review(page, 'review-silence');
    await dialog.getByRole('button', { name: 'Cancel' }).click();
    expect(await readState()).toBe('active');

    await end.click();
    expect(await confirmReview(page)).toMatch(/go out at once for 2 alerts \(Cart.*, Search.*\)/);
    await expect.poll(readState).toBe('ended');
  });

  test('Drain says what forcing it costs, and offers that', async () => {
    await network.agent('us-1').beat();
    const alive = setInterval(
      () =>
        void network
          .agent('us-1')
          .beat()
          .catch(() => undefined),
      500,
    );
    onTestFinished(() => clearInterval(alive));
    await network.stored();
    await page.goto('/regions');
    const row = page.getByRole('row', { name: /us-1/ });
    await row.getByRole('button', { name: 'Drain' }).click();
    await dialog.getByRole('button', { name: 'Drain anyway' }).waitFor();
    await review(page, 'review-drain');
    expect(await confirmReview(page)).toContain('No other agent of us is alive');
    await row.getByRole('button', { name: 'Undrain' }).click();
    await row.getByRole('button', { name: 'Drain', exact: true }).waitFor();
  });

  test('Revoke names the monitors that lose their region or their quorum', async () => {
    await page.goto('/regions');
    await page.getByRole('row', { name: /us-1/ }).getByRole('button', { name: 'Revoke' }).click();
    await dialog.getByText('Outages of 1 monitor (shop) go unnoticed').waitFor();
    await review(page, 'review-revoke');
    expect(await confirmReview(page)).toContain(
      'The quorum of 2 monitors (cart, search) changes from 2 of 2 to 1 of 1.',
    );
    await expect
      .poll(async () => (await api.agents()).data.map(({ agent }) => agent))
      .not.toContain('us-1');
  });
});
