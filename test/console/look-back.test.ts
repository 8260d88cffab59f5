/** Looking back in a real browser: over several regions, and beyond the kept checks. */
// @module-tag soak
import { DAY_MS, HOUR_MS, MINUTE_MS, formatTimestamp } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { openDatabase } from '../../packages/coordinator/src/platform/store/database.ts';
import { takes, writePast } from '../../packages/coordinator/test/history/look-back/past.ts';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { review } from '../support/review-page.ts';
import { openConsole } from './support/signed-in.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => database.close());

const NOW_MS = Math.floor(Date.now() / HOUR_MS) * HOUR_MS;
const NIGHT_MS = NOW_MS - 10 * HOUR_MS;
const INTERVAL_MS = 2 * MINUTE_MS;
const FROM_MS = NOW_MS - DAY_MS;
const NIGHT = `/monitors/shop?from=${formatTimestamp(NIGHT_MS)}&to=${formatTimestamp(NIGHT_MS + HOUR_MS)}`;

test('one slow region of three is named, and its hour outlasts its checks', async ({ skip }) => {
  await api.create('shop', { enabled: false });
  await writePast(database, 'shop', {
    fromMs: FROM_MS,
    toMs: NOW_MS,
    intervalMs: INTERVAL_MS,
    change(atMs) {
      // The regions take turns: ap, eu, us.
      const isEurope = ((atMs - FROM_MS) / INTERVAL_MS) % 3 === 1;
      return isEurope && atMs >= NIGHT_MS && atMs < NIGHT_MS + HOUR_MS ? takes(3_000_000) : {};
    },
  });
  const { page } = await openConsole(skip, api.url, { token: await network.token() });
  const explanation = page.getByRole('region', { name: 'Explanation' });
  const tab = (name: string) => page.locator('.tabs').getByRole('link', { name }).click();
  const timesOf = (region: string) => page.getByRole('row', { name: new RegExp(`^${region} `) });

  await page.goto(NIGHT);
  await explanation.getByText(/slower than usual .*eu\b/).waitFor();
  await explanation.getByText(/in 10 of 30 checks/).waitFor();
  await review(page, 'look-back-region');
  await tab('Regions');
  await timesOf('eu').getByText('3 s').first().waitFor();
  expect(await timesOf('us').innerText()).not.toMatch(/\d s/);
  await page.goto(`${NIGHT}&tab=checks&result=slow`);
  await expect.poll(() => page.getByText('wait 3 s').count()).toBe(10);

  await sql.rows('delete from round_block where hour <= $1', [new Date(NIGHT_MS)]);
  await page.goto(NIGHT);
  await page.getByText(/this shows rollups of whole hours/).waitFor();
  await explanation.locator('.stands-out').waitFor();
  expect(await explanation.getByRole('link', { name: 'All checks' }).count()).toBe(0);
  await review(page, 'look-back-rollups');
  await tab('Regions');
  await timesOf('eu')
    .getByText(/^[23](\.\d+)? s$/)
    .first()
    .waitFor();
  await tab('Checks');
  await page.getByText(/are no longer kept/).waitFor();
});
