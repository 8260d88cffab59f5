/** Combining monitors in a real browser, and the pages of the composite. */
// @module-tag scenario
// @module-tag soak
import { because } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { unfold } from '../support/first-sight.ts';

const chromium = findChromium();
const network = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });

test.skipIf(because('it needs chromium', chromium === null))(
  'two servers become one service',
  async () => {
    const { api } = network;
    const outages = new Outages(network);
    const settings = { group: 'Shop', interval: '3s', timeout: '3s' };
    await using first = await outages.watch('web-1', settings);
    await using second = await outages.watch('web-2', settings);
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP });
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    await page.request.post('/v1/session', { data: { token: api.token }, headers });
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();

    await page.goto('/');
    for (const id of ['web-1', 'web-2']) await page.getByLabel(`Select ${id}`).check();
    await review(page, 'combine-selection');
    await press('Combine');
    await page.getByLabel('Down when').waitFor();
    await review(page, 'combine-form');
    await press('Create monitor');
    await outages.verdictOf('shop', 'up');
    expect((await api.monitor('shop')).spec).toEqual({
      id: 'shop',
      name: 'Shop',
      group: 'Shop',
      type: 'composite',
      members: ['web-1', 'web-2'],
    });

    first.fail('all');
    await page.getByText('1 of 2 down').first().waitFor();
    await review(page, 'combine-monitor');
    await page.goto('/');
    await page.getByText('1 of 2 down').first().waitFor();
    second.fail('all');
    await page.goto(`/incidents/${(await outages.incidentOf('shop', 'open')).id}`);
    await page.getByRole('heading', { name: 'Failed members' }).waitFor();
    await review(page, 'combine-incident');

    await page.goto('/monitors/web-1/edit');
    await unfold(page, 'Assertions and regions');
    await page.getByLabel('If it has several IPs').selectOption('all');
    await press('Save changes');
    await expect.poll(async () => (await api.monitor('web-1')).spec.addresses).toBe('all');
  },
);
