/** A vendor's status page with real processes. An edit checks at once, so nothing here waits for a minute. */
// @module-tag scenario
import type { ReportLinkResource, ReportList, SignInCode } from '@trustmonitor/protocol';
import { startStatusPage, STATUS_FEEDS, vendorFeeds } from '@trustmonitor/testkit/targets';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { startNetwork } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { startReceiver } from '../support/receiver.ts';
import { review } from '../support/review-page.ts';

const REPORTS = 'Payments reports: Elevated API errors, since 2026-01-30 03:20 UTC';
const from = new Date().toISOString();
const network = await startNetwork({
  members: ['eu', 'us'].map((region) => ({ region, group: region })),
});
const { api, rootFile } = network;
const outages = new Outages(network);
const receiver = await startReceiver();
const status = await startStatusPage(STATUS_FEEDS.statuspage('operational'));
const service = await startStatusPage({ '*': 500 });
afterAll(() => Promise.all([receiver.close(), status.close(), service.close()]));

async function put(path: string, body: object): Promise<void> {
  const answer = await api.call('PUT', `/v1/${path}`, body);
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300);
}

const confirm = { rounds: 1, after: '0s' };
const vendor = {
  name: 'Payments status',
  type: 'vendor',
  url: status.url,
  components: ['API'],
  confirm,
};
const own = { name: 'Payments API', url: service.url, interval: '5s', vendor: 'status', confirm };
const announced = (monitor: string, type: string) =>
  until(`${type} of ${monitor}`, () =>
    receiver.notifications.find((body) => body.monitor?.id === monitor && body.type === type),
  );

test('messages say what the vendor reports by then', async () => {
  await put('channels/hook', { id: 'hook', type: 'webhook', url: receiver.url });
  await put('monitors/status', vendor);
  await outages.verdictOf('status', 'up');
  await put('monitors/api', own);
  expect(await announced('api', 'incident.opened')).toMatchObject({
    vendorSays: 'Payments reports no problem',
  });

  status.files = STATUS_FEEDS.statuspage('outage');
  await put('monitors/status', { ...vendor, runbook: 'Call them' });
  expect(await announced('status', 'incident.opened')).toMatchObject({
    reason: REPORTS,
    dissent: [],
  });
  service.files = { '*': 'ok' };
  expect(await announced('api', 'incident.resolved')).toMatchObject({ vendorSays: REPORTS });
});

test('a vendor must be one, and stays while it is named', async () => {
  for (const named of ['nobody', 'api']) {
    const answer = await api.call('PUT', '/v1/monitors/other', { ...own, vendor: named });
    expect(answer.body).toMatchObject({ code: 'input.invalid', errors: [{ pointer: '/vendor' }] });
  }
  await put('monitors/idle', { ...vendor, enabled: false });
  await put('monitors/other', { ...own, vendor: 'idle', enabled: false });
  expect((await api.call('DELETE', '/v1/monitors/idle')).body).toMatchObject({
    code: 'monitor.needed',
  });
});

test('a status page shows the outage, and is itself read as a vendor', async () => {
  const groups = [{ name: 'Vendors', select: { monitors: ['status'] } }];
  await put('status-pages/shop', { id: 'shop', title: 'Shop', groups });
  const url = `${api.url}/status/shop/history.html`;
  await put('monitors/ours', {
    ...vendor,
    name: 'Shop status',
    url,
    components: ['Payments status'],
  });
  expect((await outages.incidentOf('ours', 'open')).reason).toMatch(/^Shop reports: .*, since /);
});

test('the preview, the link and the PDF have both sides', async () => {
  const choice = { monitor: 'api', from, to: new Date().toISOString() };
  const query = new URLSearchParams(choice).toString();
  const preview = () => api.call<ReportList>('GET', `/v1/reports?${query}`);
  await expect.poll(preview).toMatchObject({ status: 200 });
  expect((await preview()).body.data[0]?.vendor?.at(-1)?.text).toMatch(/Admitted .* late/);

  const { url } = (await api.call<ReportLinkResource>('POST', '/v1/report-links', choice)).body;
  await expect.poll(async () => (await fetch(url)).text()).toContain(REPORTS);
  const file = await (await fetch(`${url}/files/status`)).arrayBuffer();
  expect(await outages.verify(new Uint8Array(file))).toMatchObject({ code: 0 });
  expect(await (await fetch(`${url}/pdf`)).text()).toMatch(/uptime-api-.*uptime-status-/s);
});

test('the previous release verifies its evidence, audits the log and lists it', async ({
  skip,
}) => {
  const released = releasedProgram();
  if (released === null) return skip(NOT_BUILT);
  const file = join(dirname(network.adminTokenFile), 'vendor.json');
  await writeFile(file, await api.evidence((await outages.incidentOf('status', 'open')).id));
  const env = { TM_URL: api.url, TM_TOKEN_FILE: network.adminTokenFile };
  const run = (...args: string[]) =>
    promisify(execFile)(process.execPath, [released.cli, ...args], { env });
  expect((await run('verify', file, '--root', rootFile)).stderr).toContain('PASSED');
  await run('log', 'audit', '--root', rootFile);
  expect((await run('monitors')).stdout).toContain('status');
});

test('the console shows both timelines, and creates a vendor monitor', async ({ skip }) => {
  const executablePath = findChromium();
  if (executablePath === null) return skip('there is no chromium here');
  const browser = await startChromium(executablePath);
  onTestFinished(() => browser.close());
  const page = await (await browser.newContext({ baseURL: api.url })).newPage();
  const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
  await page.goto(`/#sign-in=${body.code}`);
  await page.getByRole('link', { name: 'Reports' }).waitFor();
  await page.goto('/monitors/api');
  await page.getByText(REPORTS).waitFor();
  await page.getByRole('img', { name: /^Measured:/ }).waitFor();
  await page.getByRole('img', { name: /^Reported:.*down/ }).waitFor();
  await review(page, 'vendor');

  await page.goto('/monitors/new');
  await page.getByLabel('URL or host').fill(status.url);
  await page.getByLabel('Type', { exact: true }).selectOption('vendor');
  await page.getByText('Pick from 3 on its page.').waitFor();
  await page.getByLabel('Components').click();
  await page.getByRole('option', { name: 'Europe / Dashboard' }).click();
  await page.getByLabel('Name', { exact: true }).fill('Dash');
  await review(page, 'vendor-editor');
  await page.getByRole('button', { name: 'Create monitor' }).click();
  await page.getByText('Payments reports no problem').waitFor();
  expect((await api.monitor('dash')).spec).toMatchObject({
    type: 'vendor',
    components: ['Europe / Dashboard'],
  });

  const cloud = await startStatusPage(vendorFeeds.awsFiles());
  onTestFinished(() => cloud.close());
  await page.goto('/monitors/new');
  await page.getByLabel('URL or host').fill(`${cloud.url}/health/status`);
  await page.getByLabel('Type', { exact: true }).selectOption('vendor');
  await page.getByLabel("Vendor's regions").click();
  await page.getByRole('option', { name: 'eu-west-1' }).click();
  await page.getByLabel('Name', { exact: true }).fill('Cloud');
  await review(page, 'vendor-regions');
  await page.getByRole('button', { name: 'Create monitor' }).click();
  await page.getByText('AWS reports no problem').waitFor();
  expect((await api.monitor('cloud')).spec).toMatchObject({ vendorRegions: ['eu-west-1'] });
});
