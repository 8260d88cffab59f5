// @module-tag scenario
/** The monitor's page offers the stricter judgements that are off. */
import type { SignInCode } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { sharedNetwork } from '../support/shared.ts';

const { api } = await sharedNetwork();

test('a button turns one of them on', async ({ skip }) => {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const strict = { wholeBody: false, rateLimit: false };
  await api.call('PUT', '/v1/monitors/lenient', { url: api.url, enabled: false, strict });
  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/#sign-in=${body.code}`);
  await page.getByRole('button', { name: 'Sign out' }).waitFor();

  await page.goto(`${api.url}/monitors/lenient?tab=settings`);
  await page.getByRole('button', { name: 'Turn on wholeBody' }).click();
  await page.getByText('A body that does not end in time').waitFor({ state: 'detached' });
  expect((await api.monitor('lenient')).lenient).toEqual(['rateLimit']);
});
