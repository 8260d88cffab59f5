// @module-tag scenario
// @module-tag soak
/** A ping's figures, from a real agent to the monitor's page. */
import { whyNoPing } from '@trustmonitor/probes';
import type { SignInCode } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { sharedNetwork } from '../support/shared.ts';

const { api } = await sharedNetwork();

test('loss and jitter are charted by region', async ({ skip }) => {
  if ((await whyNoPing()) !== null) skip('ping cannot be used here');
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const monitor = {
    type: 'icmp',
    host: '127.0.0.1',
    interval: '5s',
    assertions: ['latency < 100ms'],
  };
  await api.call('PUT', '/v1/monitors/pinged', monitor);
  onTestFinished(async () => {
    await api.call('DELETE', '/v1/monitors/pinged');
  });
  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/#sign-in=${body.code}`);
  await page.getByRole('button', { name: 'Sign out' }).waitFor();

  const showsLoss = async (): Promise<boolean> => {
    await page.goto(`${api.url}/monitors/pinged?tab=values`);
    await page.getByText(/^loss: |^No measurements/).waitFor();
    return page.getByText(/^loss: 0 % from/).isVisible();
  };
  await expect.poll(showsLoss, { interval: 10_000, timeout: 200_000 }).toBe(true);
  await page.getByLabel('Measurement', { exact: true }).selectOption('jitter');
  await page.getByText(/^jitter: [\d.]+ ms from/).waitFor();
});
