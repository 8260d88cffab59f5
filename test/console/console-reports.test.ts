/** The console's Reports page and the page behind its links, in a real browser. */
// @module-tag scenario
import { readFile } from 'node:fs/promises';
import { rootFingerprint, verifyReport } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { RootFile, SignInCode, SlaResource } from '@trustmonitor/protocol';
import type { Page } from 'playwright-core';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { refuse, startSmtp } from '../../packages/coordinator/test/support/smtp.ts';
import { findChromium, SCREENSHOTS, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { review } from '../support/review-page.ts';
import { confirmReview } from '../support/review.ts';

const executablePath = findChromium();
// Not the shared network: every monitor there would notify the email channel.
const network =
  executablePath === null
    ? null
    : await startNetwork({ members: [{ region: 'eu', group: 'hetzner' }] });
const GROUP = 'Billing <b>& co';

async function downloaded(page: Page, role: 'button' | 'link', name: string): Promise<Buffer> {
  const waiting = page.waitForEvent('download');
  await page.getByRole(role, { name }).first().click();
  const download = await waiting;
  if (SCREENSHOTS !== '') await download.saveAs(`${SCREENSHOTS}/${download.suggestedFilename()}`);
  return readFile(await download.path());
}

test('reports, SLAs and links', async ({ skip }) => {
  if (executablePath === null || network === null) return skip('there is no chromium here');
  const { api, rootFile } = network;
  const [smtp, browser] = await Promise.all([
    startSmtp({ onRcptTo: refuse(550, 'gone@example.com') }),
    startChromium(executablePath),
  ]);
  onTestFinished(async () => {
    await browser.close();
    await smtp.close();
  });
  const put = async (path: string, body: object) => {
    const answer = await api.call('PUT', path, body);
    expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300);
  };
  const outages = new Outages(network);
  await using target = await outages.watch('invoices', {
    name: 'Invoices',
    interval: '6s',
    group: GROUP,
    alerts: [],
  });
  const monitor = { url: target.url, group: GROUP, alerts: [] };
  await put('/v1/monitors/ledger', { ...monitor, name: 'Ledger' });
  await outages.verdictOf('invoices', 'up');
  target.fail('all');
  await outages.incidentOf('invoices', 'open');
  target.fail([]);
  await outages.incidentOf('invoices', 'resolved');
  await put('/v1/monitors/invoices', { ...monitor, name: 'Invoices', interval: '10m' });

  const context = await browser.newContext({ baseURL: api.url });
  const page = await context.newPage();
  const faults: string[] = [];
  page.on('pageerror', (error) => faults.push(error.message));
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`/#sign-in=${body.code}`);
  await page.getByRole('link', { name: 'Reports' }).click();
  await page.getByLabel(/^Monitor(,| or) group/).selectOption({ label: 'Invoices' });

  const press = (name: string) => page.getByRole('button', { name }).click();
  await press('Email this report');
  await page.getByText('Email is not set up').waitFor();
  await put('/v1/channels/mail', smtp.channel);
  await page.reload();
  await press('Email every month');
  await page.getByLabel('Recipients').fill('ada@example.com, bo@example.com');
  await page.getByText('Evidence shows the names of your regions').waitFor();
  await press('Save recipients');
  await page.getByText('Emailed every month to ada@example.com, bo@example.com.').waitFor();
  await page.getByText(/^Next: \w+ \d{4}, on 1 \w+ \d{4}/).waitFor();

  await page.getByLabel('Uptime below (%)').fill('99.9');
  await page.getByLabel('Credit (%)').fill('10');
  await page.getByRole('button', { name: 'Add credit' }).click();
  await page.getByLabel('Uptime below (%)').last().fill('99');
  await page.getByLabel('Credit (%)').last().fill('25');
  await page.getByLabel('Minimum time measured (%)').fill('99.5');
  await page.getByLabel(/Agreed for revision 2/).check();
  await page.getByText(/takes about [\d.]+\s\w+ more disk space/).waitFor();
  await page.getByLabel('Keep results for 46 days').check();
  await page.getByRole('button', { name: 'Create SLA' }).click();
  await page.getByRole('button', { name: 'Delete SLA' }).waitFor();
  expect((await api.call<SlaResource>('GET', '/v1/monitors/invoices/sla')).body.spec).toEqual({
    credits: [
      { below: 99.9, credit: 10 },
      { below: 99, credit: 25 },
    ],
    minCoverage: 99.5,
    agreedRevisions: [2],
    keepResults: true,
    email: { channel: 'mail', to: ['ada@example.com', 'bo@example.com'] },
  });

  // The running month ends a few seconds ago.
  const preview = page.getByRole('region', { name: /^Invoices, / });
  await until(
    'the edit to be in the period',
    async () => {
      await page.reload();
      await preview.getByText('History, as the report lists it').click();
      return (await preview.innerText()).includes('interval changed from 6 s to 10 min') || null;
    },
    undefined,
    1_000,
  );
  const sheet = page.frameLocator('.report-sheet');
  await sheet.getByText(/Invoices missed its target of 99.9\s%/).waitFor();
  await sheet.locator('.outages tbody tr').waitFor();
  expect(await preview.innerText()).toContain('Preview');
  expect((await downloaded(page, 'button', 'Download PDF')).toString('latin1')).toMatch(/^%PDF/);
  await preview.getByText(/^Signed \d/).waitFor();
  await page.getByRole('button', { name: 'Create link' }).click();
  const revealed = page.getByRole('region', { name: 'What the link reveals' });
  await revealed.getByText('What the agents saw', { exact: true }).click();
  await revealed.getByText('Failure detail').waitFor();
  expect((await revealed.locator('dt').allInnerTexts()).join('\n')).not.toMatch(/\.|[a-z][A-Z]/);
  expect(await revealed.innerText()).toContain(target.url);
  expect((await api.call('GET', '/v1/report-links')).body).toMatchObject({ data: [] });
  await review(page, 'reports-revealed');
  await page.getByRole('button', { name: 'Create link' }).click();
  const links = page.getByRole('region', { name: 'Shared links' });
  const url = (await links.getByRole('link', { name: /^Invoices, / }).getAttribute('href'))!;
  await review(page, 'reports');

  await press('Email this report');
  await page
    .getByRole('region', { name: 'Email this report' })
    .getByText(/^Invoices, .*\d{4}/)
    .waitFor();
  // Those who get it every month are filled in.
  await press('Remove ada@example.com');
  await press('Remove bo@example.com');
  await page.getByLabel('Recipients').fill('cy@example.com, gone@example.com');
  await page.getByLabel('Also send it every month').check();
  await press('Send now');
  await page.getByText(/^Not sent to gone@example.com: .*550/).waitFor();
  await page.getByText('bo@example.com, cy@example.com.').waitFor();
  const mailsTo = (address: string) =>
    smtp.mails.filter(({ to }) => to.includes(address)).map(({ text }) => text);
  expect(mailsTo('cy@example.com')).toEqual([
    expect.stringMatching(/Subject: Uptime of Invoices[^]*application\/pdf/),
  ]);
  await review(page, 'reports-email');
  await press('Stop emailing');
  await press('Yes');
  await page.getByText('Not emailed every month.').waitFor();
  await page.getByRole('button', { name: 'Delete SLA' }).waitFor();

  const visitor = await browser.newPage();
  await visitor.goto(url);
  expect(await visitor.locator('main').innerText()).toMatch(
    /Invoices[^]*missed its target of 99.9\s%[^]*checks were changed[^]*You have to trust/,
  );
  expect(await visitor.locator('main').textContent()).toMatch(/does not prove[^]*interval changed/);
  await visitor.getByRole('button', { name: 'Verify this report' }).click();
  await visitor.getByText('The signatures are valid').waitFor();
  await review(visitor, 'report-link');
  const root = JSON.parse(await readFile(rootFile, 'utf8')) as RootFile;
  await visitor.getByLabel('Fingerprint that you were given').fill(rootFingerprint(root));
  await visitor.getByText('The key is the right one').waitFor();
  await visitor.getByText('Signed files', { exact: true }).click();
  const file = await downloaded(visitor, 'link', 'uptime-invoices');
  const { checks, statement } = verifyReport(file, root, {
    verifier: nodeVerifier,
  });
  expect(checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(statement?.predicate.figure.downMs).toBeGreaterThan(0);
  expect((await fetch(`${url}/files/ledger`)).status).toBe(404);
  // A valid file of another monitor proves nothing about this page.
  await visitor.reload();
  await visitor.evaluate("document.querySelector('[data-claim]').dataset.claim = 'ledger'");
  await visitor.getByRole('button', { name: 'Verify this report' }).click();
  await visitor.getByText('the signed file has other figures than this page').waitFor();

  await page.getByLabel(/^Monitor(,| or) group/).selectOption({ label: `Group: ${GROUP}` });
  await page.getByLabel('Time zone').first().selectOption('Asia/Tokyo');
  await page.getByRole('heading', { name: /\(Asia\/Tokyo\)$/ }).waitFor();
  await sheet.getByRole('rowheader', { name: 'Ledger' }).waitFor();
  const pdf = (await downloaded(page, 'button', 'Download PDF')).toString('latin1');
  expect(pdf).toMatch(/uptime-invoices-[\d-]+\.json[^]*uptime-ledger-[\d-]+\.json/);
  await press('Create link');
  await revealed.getByRole('button', { name: 'Create link' }).click();
  await visitor.goto((await links.getByRole('link', { name: GROUP }).getAttribute('href'))!);
  expect(await visitor.locator('h1').innerText()).toContain(GROUP);
  await visitor.getByText('Asia/Tokyo time').waitFor();
  await press('Email this report');
  await page.getByLabel('Recipients').fill('di@example.com');
  await page.getByLabel('Also send it every month').check();
  await press('Send now');
  await page.getByText('Report sent to di@example.com.').waitFor();
  expect(mailsTo('di@example.com')).toEqual([
    expect.stringMatching(/Invoices\s+Downtime[^]*Ledger\s+Downtime/),
  ]);
  await page.getByText('Emailed every month to di@example.com.').waitFor();
  await page.getByLabel('Uptime below (%)').fill('99');
  await page.getByLabel('Credit (%)').fill('5');
  await press('Create SLA');
  await page.getByRole('button', { name: 'Delete SLA' }).waitFor();
  expect((await api.call('GET', '/v1/slas')).body).toMatchObject({
    data: [
      {
        monitors: ['invoices', 'ledger'],
        spec: {
          name: GROUP,
          timezone: 'Asia/Tokyo',
          credits: [{ below: 99, credit: 5 }],
          email: { to: ['di@example.com'] },
        },
      },
    ],
  });
  await review(page, 'reports-group');
  await review(visitor, 'report-link-group');

  const row = links.getByRole('listitem').filter({ hasText: 'invoices, ' });
  await row.getByRole('button', { name: 'Stop sharing' }).click();
  await confirmReview(page);
  await row.waitFor({ state: 'detached' });
  for (const part of ['', '/pdf', '/files/invoices'])
    expect((await fetch(url + part)).status).toBe(404);

  await page.getByRole('link', { name: 'Set your name and logo' }).click();
  await page.getByLabel('Organisation', { exact: true }).fill('Northwind Web');
  await page
    .getByLabel('Logo', { exact: true })
    .setInputFiles('packages/coordinator/test/publishing/documents/logo.png');
  await page.getByRole('button', { name: 'Remove logo' }).waitFor();
  await press('Save organisation');
  await page.getByText('Organisation saved.').waitFor();
  await review(page, 'settings-operator');
  await visitor.reload();
  await visitor.getByText('You have to trust Northwind Web').waitFor();
  await review(visitor, 'report-link-operator');
  expect(faults).toEqual([]);
});
