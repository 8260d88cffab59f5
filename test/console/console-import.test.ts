// @module-tag scenario
/** A monitors file that is dropped on the console's Import. */
import type { SignInCode } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { sharedNetwork } from '../support/shared.ts';

const { api } = await sharedNetwork();

test('asks for its variables, shows its plan, and applies it', async ({ skip }) => {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/#sign-in=${body.code}`);
  await page.getByRole('button', { name: 'Sign out' }).waitFor();

  const monitor = `{ name: "\${NAME}", url: "http://127.0.0.1/", enabled: false }`;
  const buffer = Buffer.from(`apiVersion: trustmonitor/v1\nmonitors:\n  - ${monitor}\n`);
  await page.goto(`${api.url}/import`);
  await page
    .getByLabel('Drop files here')
    .setInputFiles({ name: 'm.yaml', mimeType: 'application/yaml', buffer });
  await page.getByText('m.yaml:3:13 monitors[0].name: enter a value for NAME').waitFor();
  await page.getByLabel('NAME', { exact: true }).fill('Dropped');
  await page.keyboard.press('Enter');
  await page.getByRole('row', { name: /^monitor dropped.*create/ }).waitFor();
  expect((await api.call('GET', '/v1/monitors/dropped')).status).toBe(404);
  await page.getByRole('button', { name: 'Apply plan' }).click();
  await page.getByText('Applied: 1 created.').waitFor();
  expect((await api.call('GET', '/v1/monitors/dropped')).status).toBe(200);
});
