/** The forms of a limited channel and of a rule's hours, in a real browser on a real server. */
// @module-tag scenario
// @module-tag soak
import { readFile } from 'node:fs/promises';
import { because } from '@trustmonitor/testkit';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { afterAll, describe, expect, test } from 'vitest';
import { paths } from '../../packages/console/src/routes.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { DESKTOP, review } from '../support/review-page.ts';

const chromium = findChromium();

describe.skipIf(because('it needs chromium', chromium === null))('limits and hours', async () => {
  if (chromium === null) return;
  const { api, adminTokenFile } = await startNetwork({
    members: [{ region: 'eu-west', group: 'one' }],
  });
  const slack = await startHttpTarget((_request, response) => response.end('ok'));
  const browser = await startChromium(chromium);
  afterAll(() => Promise.all([browser.close(), slack.close()]));
  const context = await browser.newContext({
    baseURL: api.url,
    viewport: DESKTOP,
    timezoneId: 'Europe/Berlin',
  });
  const page = await context.newPage();
  const token = (await readFile(adminTokenFile, 'utf8')).trim();
  const headers = { 'x-trustmonitor-console': '1', origin: api.url };
  await page.request.post('/v1/session', { data: { token }, headers });

  const press = (name: string) => page.getByRole('button', { name, exact: true }).click();
  const shows = (text: string | RegExp) => page.getByText(text).first().waitFor();
  const field = (label: string) => page.getByLabel(label, { exact: true });

  test('a channel is limited to a client, and a rule to office hours', async () => {
    const escalate = [{ after: '10m', notify: ['lead'] }];
    const applied = await api.call('POST', '/v1/apply', {
      monitors: [{ name: 'Refunds', group: 'Payments', url: slack.url }],
      channels: ['ops', 'lead'].map((id) => ({ id, type: 'slack', url: slack.url })),
      routing: {
        notify: ['ops'],
        routes: [{ match: { groups: ['Payments'] }, notify: ['ops'], escalate }],
      },
    });
    expect(applied.status).toBe(200);

    await page.goto(paths.newChannel);
    await field('Type').selectOption('slack');
    await field('Name').fill('Client');
    await field('URL').fill(slack.url);
    await field('Gets').selectOption('Only the outages of some monitors');
    await press('Add channel');
    await shows('Choose the monitors, groups or labels');
    await field('Groups').pressSequentially('Payments\n');
    await shows(/^Matches .*Refunds/);
    await review(page, 'forms-limited-channel');
    await press('Add channel');
    await shows('for Payments');
    expect((await api.call('GET', '/v1/channels/client')).body).toMatchObject({
      only: { groups: ['Payments'] },
    });

    await page.getByRole('link', { name: 'Edit rules' }).click();
    await press('Edit rule');
    await page.locator('summary', { hasText: /^Hours/ }).click();
    await press('Add hours');
    await field('If the monitor').selectOption('Refunds');
    const preview = page.getByRole('region', { name: 'Who would be notified?' });
    await field('When').fill('2030-04-01T10:00');
    await preview.getByText('limited to these monitors').waitFor();
    await preview.getByText('after 10 min, unless acknowledged').waitFor();
    await review(page, 'forms-rule-hours');
    await field('When').fill('2030-04-01T20:00');
    await preview.getByText('after 10 min, unless acknowledged').waitFor({ state: 'detached' });
    await press('Save routing rules');
    await shows('only Mon, Tue, Wed, Thu, Fri 09:00–17:00 Europe/Berlin');
  });
});
