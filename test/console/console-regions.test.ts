// @module-tag scenario
// @module-tag timed
// @module-tag soak
/** Regional outages with real agents, in real time, as the team and its customers see them. */
import type { SignInCode } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { promisedMs } from '../faults/support/scale.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { Outages } from '../support/outages.ts';
import { startReceiver } from '../support/receiver.ts';
import { review } from '../support/review-page.ts';
import { sharedNetwork } from '../support/shared.ts';

const network = await sharedNetwork();
const { api } = network;
const outages = new Outages(network);

async function signIn(skip: (why: string) => never) {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/#sign-in=${body.code}`);
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  return page;
}

test('two regions page after a minute, and the pages name them', async ({ skip }) => {
  const id = 'two-regions';
  const page = await signIn(skip);
  const receiver = await startReceiver();
  onTestFinished(() => receiver.close());
  await api.call('PUT', `/v1/channels/${id}`, { id, type: 'webhook', url: receiver.url });
  const settings = {
    quorum: 'all',
    interval: '10s',
    timeout: '5s',
    confirm: undefined,
    alerts: [{ notify: id }],
  };
  await using target = await outages.watch(id, settings);
  await outages.verdictOf(id, 'up');
  target.fail(['eu-west', 'us-east']);
  const notified = (words: string) =>
    until(words, () => receiver.notifications.find(({ summary }) => summary === `${id} ${words}`));
  await notified('fails from eu-west and us-east');
  expect(await notified('is down from eu-west and us-east')).toMatchObject({
    severity: 'critical',
  });
  const pagedAtMs = Date.now();
  const sinceMs = Date.parse((await api.monitor(id)).regionStates![0]!.since);
  expect(pagedAtMs - sinceMs).toBeLessThan(promisedMs(63_000));

  await page.goto(`${api.url}/monitors/${id}`);
  await page
    .getByLabel('Availability by region')
    .getByText(/^down since/)
    .nth(1)
    .waitFor();
  const regionNames = { 'eu-west': 'Europe', 'us-east': 'America' };
  const groups = [{ name: 'Shop', select: { monitors: [id] } }];
  await api.call('PUT', `/v1/status-pages/${id}`, { id, title: 'Shop', regionNames, groups });
  await page.goto(`${api.url}/status/${id}/`);
  await page.getByText(/Affects: .*Europe.*America/).waitFor();
  await api.call('DELETE', `/v1/status-pages/${id}`);
});

test('a button leaves out a region that a geo-block turns away', async ({ skip }) => {
  const id = 'geo-blocked';
  const page = await signIn(skip);
  await using target = await outages.watch(id, { enabled: false });
  target.fail(['ap-south'], 451);
  await api.call('PUT', `/v1/monitors/${id}`, { url: target.url, interval: '2s', timeout: '2s' });
  await page.goto(`${api.url}/monitors/${id}`);
  await page.getByText(/^turned away since/).waitFor();
  await page.getByRole('button', { name: 'Leave out ap-south' }).click();
  await page.getByText(/^turned away since/).waitFor({ state: 'detached' });
  expect((await api.monitor(id)).regions).toEqual(['*', '!ap-south']);
});

test('the Regions page shows where a monitor fails, before the others', async ({ skip }) => {
  const page = await signIn(skip);
  const settings = { interval: '3s', timeout: '3s', mode: 'all' };
  await using _healthy = await outages.watch('a-healthy-one', settings);
  await using target = await outages.watch('one-region', settings, 300);
  await outages.verdictOf('one-region', 'up');
  target.fail(['eu-west'], 503);
  await page.getByRole('link', { name: 'Regions', exact: true }).click();
  await page.getByRole('heading', { level: 1, name: /Down from .*eu-west/ }).waitFor();
  const table = page.getByRole('region', { name: 'Monitors by region' });
  const cells = () =>
    table
      .getByRole('row', { name: /^one-region / })
      .getByRole('cell')
      .allInnerTexts();
  const time = expect.stringMatching(/\d.m?s|^up$/i);
  // On a busy machine, an agent may say that it is too busy.
  await expect.poll(cells).toEqual([time, 'HTTP 503', time]);
  expect(await table.getByRole('rowheader').first().innerText()).not.toBe('a-healthy-one');
  await page
    .getByRole('row', { name: /Settings of eu-west/ })
    .getByText(/Healthy|Too busy to measure/)
    .waitFor();

  await table.getByRole('button', { name: 'Availability, 30 d' }).click();
  const afterReload = async (): Promise<string[]> => {
    await page.reload();
    await table.getByRole('rowheader').first().waitFor();
    return cells();
  };
  const [always, less] = [expect.stringMatching(/^100/), expect.stringMatching(/^\d\d?\D/)];
  await expect.poll(afterReload, { interval: 5_000 }).toEqual([always, less, always]);
  await table.getByRole('button', { name: 'p95, 24 h' }).click();
  await expect.poll(afterReload, { interval: 5_000 }).toEqual([time, time, time]);

  await table.getByRole('button', { name: 'Now' }).click();
  await page.getByRole('button', { name: 'Show addresses' }).click();
  await page.getByRole('button', { name: 'Settings of us-east' }).click();
  await review(page, 'regions-differ');
});
