/** Moving, renaming, rescheduling and cloning in a real browser. */
// @module-tag scenario
// @module-tag soak
import { because } from '@trustmonitor/testkit';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { DESKTOP, review } from '../support/review-page.ts';

const chromium = findChromium();
const network = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });

test.skipIf(because('it needs chromium', chromium === null))(
  'the console carries selectors and secrets along, and asks before a loss',
  async () => {
    showLogsOnFailure(network, []);
    const { api } = network;
    const http = { auth: { bearer: { secret: 'open sesame' } } };
    await using _cards = await new Outages(network).watch('cards', {
      group: 'Payments',
      interval: '3s',
      timeout: '3s',
      http,
    });
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP });
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    await page.request.post('/v1/session', { data: { token: api.token }, headers });
    const groups = [{ name: 'All', select: { groups: ['Payments'] } }];
    const data = {
      owner: 'pages',
      monitors: [],
      statusPages: [{ id: 'shop', title: 'Shop', groups }],
    };
    await page.request.post('/v1/apply', { data, headers });
    const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
    const open = async (edit: string, path = '/') => {
      await page.goto(path);
      await page.getByLabel('Select cards').check();
      await press(edit);
    };

    await open('Move to group', '/groups/Payments');
    await page.getByLabel('Group', { exact: true }).fill('Billing');
    await press('Move cards');
    await page.getByText('This also changes the status page shop.').waitFor();
    await review(page, 'edits-rename');
    await press('Move cards anyway');
    await page.getByText('Moved cards to Billing.').waitFor();
    await page.waitForURL('/groups/Billing');
    await page.getByLabel('Select cards').waitFor();

    await open('Move to group');
    await press('Ungroup cards');
    await page.getByText('The status page shop no longer shows cards.').waitFor();
    await review(page, 'edits-loss');
    await press('Change anyway');
    await page.getByText('Ungrouped cards.').waitFor();

    await open('Set schedule');
    await page.getByText('selects the group Billing, which matches no monitor').waitFor();
    await page.getByLabel('Interval').fill('5m');
    await page.getByLabel('Page when it has failed for').fill('40s');
    await review(page, 'edits-schedule');
    await press('Set schedule for cards');
    await page
      .getByText('Set the schedule of cards: interval 5m, time before paging 40s.')
      .waitFor();

    await page.goto('/monitors/new?from=cards');
    await press('Create monitor');
    await page.waitForURL('**/monitors/cards-copy');
    expect((await api.monitor('cards-copy')).spec).toMatchObject({
      interval: '5m',
      confirm: { after: '40s' },
      http: (await api.monitor('cards')).spec.http,
    });
  },
);
