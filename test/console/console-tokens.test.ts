// @module-tag scenario
// @module-tag soak
/** The list of tokens, and the one time that a token is shown. */
import type { SignInCode } from '@trustmonitor/protocol';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { sharedNetwork } from '../support/shared.ts';
import { confirmReview } from '../support/review.ts';

const { api } = await sharedNetwork();

test('a token names its team, and a revoked one is not offered for copying', async ({ skip }) => {
  const browser = await startChromium(findChromium() ?? skip('there is no chromium here'));
  onTestFinished(() => browser.close());
  await api.call('PUT', '/v1/teams/token-owners', { selector: { groups: ['token-owners'] } });
  onTestFinished(async () => {
    await api.call('DELETE', '/v1/teams/token-owners');
  });
  const ofTeam = { name: 'of-a-team', scopes: ['read'], team: 'token-owners' };
  expect((await api.call('POST', '/v1/tokens', ofTeam)).status).toBe(201);
  const page = await browser.newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`${api.url}/settings#sign-in=${body.code}`);
  await page.getByText('read for the team token-owners').waitFor();

  const form = page.locator('form', { hasText: 'Create token' });
  await form.getByLabel('Name').fill('short-lived');
  await form.getByRole('button', { name: 'Create token' }).click();
  await page.getByText('Copy it now').waitFor();
  const row = page.getByRole('listitem').filter({ hasText: 'short-lived' });
  await row.getByRole('button', { name: 'Revoke' }).click();
  await confirmReview(page);
  await page.getByText('Copy it now').waitFor({ state: 'detached' });
});
