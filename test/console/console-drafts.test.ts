// @module-tag scenario
/** What is typed survives a look at another page, and an outcome does not outlive its cause. */
import type { IncidentResource, SignInCode } from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test, type TestContext } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startReceiver } from '../support/receiver.ts';
import { sharedNetwork } from '../support/shared.ts';
import { startTarget } from '../support/target.ts';

const { api } = await sharedNetwork();

async function signIn(skip: TestContext['skip']) {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/#sign-in=${body.code}`);
  await page.getByRole('button', { name: 'Sign out' }).waitFor();
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click();
  return { page, press };
}

test('a note survives a look at the checks, until it is added', async ({ skip }) => {
  const { page, press } = await signIn(skip);
  const target = await startTarget();
  target.fail('all');
  onTestFinished(async () => {
    await api.call('DELETE', '/v1/monitors/drafted');
    await target.close();
  });
  const silent = { alerts: [], labels: { silent: 'intended' } };
  await api.call('PUT', '/v1/monitors/drafted', {
    url: target.url,
    interval: '2s',
    timeout: '1s',
    ...silent,
  });
  const { id } = await until('the incident', async () => {
    const path = '/v1/incidents?monitor=drafted';
    return (await api.call<{ data: IncidentResource[] }>('GET', path)).body.data[0];
  });
  await page.goto(`${api.url}/incidents/${id}?do=note`);
  await page.getByText('This monitor is meant to wake nobody.').waitFor();
  const note = page.getByRole('textbox', { name: 'Note' });
  await note.fill('The disk is full');
  await page.getByRole('link', { name: 'View checks of this period' }).click();
  await note.waitFor({ state: 'detached' });
  await page.goBack();
  expect(await note.inputValue()).toBe('The disk is full');
  await press('Add note');
  await page.locator('.timeline').getByText('The disk is full').waitFor();
  await page.goto(`${api.url}/incidents/${id}?do=note`);
  expect(await note.inputValue()).toBe('');
});

test('a channel shows only the outcome of its latest test', async ({ skip }) => {
  const { page } = await signIn(skip);
  const receiver = await startReceiver();
  onTestFinished(async () => {
    await api.call('DELETE', '/v1/channels/retested');
    await receiver.close();
  });
  const channel = { type: 'webhook', url: receiver.url, only: { monitors: ['drafted'] } };
  await api.call('PUT', '/v1/channels/retested', { id: 'retested', ...channel });
  await page.goto(`${api.url}/notifications`);
  const line = page.getByRole('region', { name: 'retested' });
  await line.getByRole('button', { name: 'Send test' }).click();
  await line.getByText('Test delivered.').waitFor();
  receiver.answerWith(500);
  await line.getByRole('button', { name: 'retested' }).first().click();
  await line.getByRole('button', { name: 'Edit', exact: true }).click();
  await line.getByRole('button', { name: 'Test channel' }).click();
  await line.getByText('Test not delivered').waitFor();
  expect(await line.getByText('Test delivered.').count()).toBe(0);
});
