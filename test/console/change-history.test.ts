// @module-tag scenario
// @module-tag soak
/** The change history names what was changed, and its search takes the words on the screen. */
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { nameToken, type CreatedToken, type SignInCode } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { CLI } from '../support/program.ts';
import { review } from '../support/review-page.ts';
import { sharedNetwork } from '../support/shared.ts';

const { api, adminTokenFile } = await sharedNetwork();

test('a revoked token is found by what the page says, in the console, its CSV and the command line', async ({
  skip,
}) => {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  const made = { name: 'kim@history.example', scopes: ['read', 'deployments:write'] };
  const token = (await api.call<CreatedToken>('POST', '/v1/tokens', made)).body;
  const deployment = { service: 'history-billing', version: '2.4.1' };
  await fetch(`${api.url}/v1/deployments`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token.token}`, 'content-type': 'application/json' },
    body: JSON.stringify(deployment),
  });
  await api.call('DELETE', `/v1/tokens/${token.id}`);

  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/audit#sign-in=${body.code}`);
  const form = page.getByRole('main').getByRole('search');
  const search = async (words: string): Promise<void> => {
    await form.getByLabel('Search').fill(words);
    await form.getByRole('button', { name: 'Search' }).click();
  };
  const readEntries = () => page.getByRole('main').getByRole('listitem').allInnerTexts();

  await search('Deployment added history-billing');
  await expect
    .poll(readEntries)
    .toEqual([expect.stringMatching(`Version: 2.4.1[^]*token ${nameToken(token)} from`)]);
  const revoked = `Token revoked ${nameToken(token)}`;
  await search(revoked);
  await expect.poll(readEntries).toEqual([expect.stringContaining(revoked)]);

  const download = page.waitForEvent('download');
  await page.getByRole('button', { name: 'Export CSV' }).click();
  const csv = await readFile(await (await download).path(), 'utf8');
  expect(csv).toContain(`,Token revoked,${nameToken(token)},`);
  const connection = ['--url', api.url, '--token-file', adminTokenFile];
  const args = [CLI, 'history', 'search', ...revoked.split(' '), ...connection];
  const run = (...more: string[]) => promisify(execFile)(process.execPath, [...args, ...more]);
  expect((await run()).stdout).toContain(`Token revoked: ${nameToken(token)}, by token admin`);
  expect((await run('--csv')).stdout).toBe(csv);

  await page.getByRole('button', { name: 'Same target' }).click();
  await expect
    .poll(readEntries)
    .toEqual([expect.stringContaining(revoked), expect.stringContaining('Token created')]);
  await page.getByRole('button', { name: 'Show all targets' }).click();
  await page.getByText('Deployment added').first().waitFor();
  await review(page, 'change-history');
});
