// @module-tag scenario
/** A source in the console and on the command line. */
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { SignInCode } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { violationsIn } from '../support/axe.ts';
import { SCREENSHOTS, findChromium, startChromium } from '../support/chromium.ts';
import { CLI } from '../support/program.ts';
import { sharedNetwork } from '../support/shared.ts';
import { confirmReview } from '../support/review.ts';

const { api, adminTokenFile } = await sharedNetwork();

async function sources(...args: string[]): Promise<string> {
  const env = { TM_URL: api.url, TM_TOKEN: (await readFile(adminTokenFile, 'utf8')).trim() };
  return (await promisify(execFile)(process.execPath, [CLI, 'sources', ...args], { env })).stdout;
}

const findPath = (text: string) => /\/alerts\/[0-9a-f]{32}/.exec(text)?.[0] ?? 'no address';

test('the command line prints the address, which outlasts an edit', async () => {
  const added = await sources('add', 'infra', '--type', 'alertmanager', '--label', 'site=a');
  expect(added).toContain('\n    webhook_configs:\n');
  await expect(sources('add', 'infra', '--type', 'grafana')).rejects.toThrow('already exists');
  const edited = await sources('edit', 'infra', '--expect-within', '1h');
  for (const text of [findPath(added), 'site=a', 'Watchdog']) expect(edited).toContain(text);
  const until = new Date(Date.now() + 3_600_000).toISOString();
  await api.call('POST', '/v1/silences', {
    match: { monitors: ['source:infra'] },
    until,
    reason: 'test',
  });
  expect(await sources('edit', 'infra', '--urgency', 'high')).toContain('every severity');
  expect(await sources('test', 'infra')).toContain('warnings resolve');
  expect(await sources('rotate', 'infra')).not.toContain(findPath(added));
  expect(await sources('delete', 'infra')).toContain('Deleted');
});

test('the console shows the lines to paste, and then the alert', async ({ skip }) => {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  // Other tests' channels must get nothing.
  const until = new Date(Date.now() + 3_600_000).toISOString();
  await api.call('POST', '/v1/silences', {
    match: { monitors: ['source:hosts'] },
    until,
    reason: 'test',
  });
  const page = await browser.newPage();
  const press = (name: string) => page.getByRole('button', { name }).click();
  const review = async (name: string) => {
    if (SCREENSHOTS !== '') await page.screenshot({ path: join(SCREENSHOTS, `${name}.png`) });
    expect(await violationsIn(page)).toEqual([]);
  };
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/#sign-in=${body.code}`);
  await page.getByRole('button', { name: 'Sign out' }).waitFor();

  await page.goto(`${api.url}/sources`);
  await press('Add source');
  await page.getByLabel('Name', { exact: true }).fill('Hosts');
  await page.getByLabel('Type', { exact: true }).selectOption('pagerduty');
  expect(await page.getByLabel('Page for').inputValue()).toBe('high');
  await review('source-form');
  await page.getByLabel('Type', { exact: true }).selectOption('alertmanager');
  await press('Create source');
  const path = findPath(await page.getByText('webhook_configs').innerText());
  await review('source-setup');
  const annotations = { summary: '<b>Disk</b> is full', runbook_url: 'https://wiki.example/disk' };
  await api.call('POST', path, {
    alerts: [{ status: 'firing', labels: { job: 'db' }, annotations }],
  });
  await page.getByRole('link', { name: '1 open alert' }).click();
  await page.getByRole('link', { name: annotations.summary }).click();
  await page.getByRole('link', { name: 'wiki.example' }).waitFor();
  await review('source-alert');
  await press('Silence alert');
  await press('1 hour');
  await page.getByText('Silenced alerts with these labels').waitFor();
  await press('Resolve manually');
  await confirmReview(page);
  await page.getByText('manually, by').waitFor();
});
