/** Undo, the list of deleted monitors, and the outcome of each monitor, in a real browser. */
// @module-tag scenario
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { findChromium, startChromium } from '../support/chromium.ts';
import { showLogsOnFailure, startNetwork } from '../support/network.ts';
import { DESKTOP, review } from '../support/review-page.ts';
import { confirmReview } from '../support/review.ts';

const chromium = findChromium();
const network = await startNetwork({ members: [{ region: 'eu-west', group: 'one' }] });

/** Counts the requests that have the password, by path. */
async function startGuarded() {
  const admitted = new Map<string, number>();
  const server = createServer(({ url = '', headers }, response) => {
    const isAdmitted = headers.authorization === `Basic ${btoa('ada:open sesame')}`;
    if (isAdmitted) admitted.set(url, (admitted.get(url) ?? 0) + 1);
    response.writeHead(isAdmitted ? 200 : 401).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server[Symbol.asyncDispose]());
  return { admitted, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

test.skipIf(because('it needs chromium', chromium === null))(
  'deleted monitors return with their passwords, by Undo, Back and the list',
  async () => {
    showLogsOnFailure(network, []);
    const { api } = network;
    const { admitted, url } = await startGuarded();
    const http = { auth: { basic: { username: 'ada', password: { secret: 'open sesame' } } } };
    const job = { type: 'heartbeat', heartbeat: { period: '1d' } };
    for (const input of [
      { name: 'Backup', ...job, enabled: false },
      { name: 'Intranet', url: `${url}/intranet`, interval: '5s', http },
      { name: 'Mailing', ...job },
      { name: 'Payroll', ...job },
    ]) {
      expect((await api.call('POST', '/v1/monitors', input)).status).toBe(201);
    }
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ baseURL: api.url, viewport: DESKTOP });
    const headers = { 'x-trustmonitor-console': '1', origin: api.url };
    await page.request.post('/v1/session', { data: { token: api.token }, headers });
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    const toast = page.locator('.notice');
    const deleteChosen = async () => {
      await button('Delete').click();
      expect(await confirmReview(page)).toContain('for 30 days');
      await toast.getByText(/^Deleted .*\.$/).waitFor();
    };
    const expectChecked = async () => {
      admitted.clear();
      await until('a check with the password', () => admitted.get('/intranet'));
    };
    const readOutcomes = async () =>
      (await toast.locator('.outcomes > div').allInnerTexts()).map((line) =>
        line.replaceAll(/[\u2068\u2069]/g, ''),
      );

    await page.goto('/monitors/intranet');
    await button('More actions').click();
    await deleteChosen();
    await button('Undo').click();
    await toast.getByText('Restored Intranet.').waitFor();
    await expectChecked();

    await page.getByRole('link', { name: 'Intranet' }).click();
    await button('More actions').click();
    await deleteChosen();
    await page.goBack();
    await page.getByRole('heading', { name: 'Intranet is deleted' }).waitFor();
    expect(await page.locator('main').innerText()).toContain(`${url}/intranet`);
    expect(await button('Pause').or(page.locator('main [role=alert]')).count()).toBe(0);
    await review(page, 'restore-deleted');
    await button('Restore monitor').click();
    await button('Check now').waitFor();

    await page.goto('/');
    for (const name of ['Backup', 'Intranet', 'Mailing'])
      await page.getByLabel(`Select ${name}`).check();
    await button('Pause').click();
    await toast.getByText('Paused 2 monitors.').waitFor();
    expect(await readOutcomes()).toEqual(['Backup\nAlready paused', 'Intranet, Mailing\nPaused']);
    await review(page, 'restore-outcomes');
    await button('Undo').click();
    await toast.getByText('Resumed 2 monitors.').waitFor();

    await page.getByLabel('Select Payroll').check();
    await deleteChosen();
    // Somebody else is quicker with one of them.
    await api.call('POST', '/v1/deleted-monitors/restore', { ids: ['mailing'] });
    await button('Undo').click();
    await toast.getByText('Restored 3 monitors.').waitFor();
    expect(await readOutcomes()).toEqual([
      'Backup, Intranet, Payroll\nRestored',
      'Mailing\nAlready restored',
    ]);
    await expectChecked();

    await api.call('POST', '/v1/bulk', { action: 'delete', ids: ['intranet', 'payroll'] });
    await page.goto('/');
    await button('deleted 2').click();
    await button('Restore these 2 monitors').waitFor();
    await review(page, 'restore-list');
    await page.goto('/?q=payr');
    await button('Restore Payroll').click();
    await page.getByLabel('Select Payroll').waitFor();
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox', { name: 'Command' }).fill('intra');
    await page.getByRole('option', { name: 'Intranet deleted' }).click();
    await button('Restore monitor').waitFor();
  },
);
