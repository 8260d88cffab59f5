/** Only the shop's script breaks: the HTTP check stays up, and the browser check proves an outage with a picture. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdir, readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { CaptureResource, SignInCode } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { listen } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { expect, onTestFinished, test } from 'vitest';
import { WELL } from '../../packages/supervisor/src/demo-target/modes.ts';
import { DEMO_LOGIN } from '../../packages/supervisor/src/demo-target/orders.ts';
import { openShop } from '../../packages/supervisor/src/demo-target/shop.ts';
import { missing } from '../../packages/probes/test/support/browsing.ts';
import { findChromium, SCREENSHOTS, startChromium } from '../support/chromium.ts';
import { showLogsOnFailure, startNetwork, tellSoon } from '../support/network.ts';
import { Outages } from '../support/outages.ts';
import { CLI } from '../support/program.ts';

const REGIONS = ['ap-south', 'eu-west', 'us-east'];

const purchase = (url: string, screenshot = 'private') => ({
  id: 'purchase',
  name: 'Purchase',
  type: 'browser',
  url,
  interval: '45s',
  timeout: '45s',
  regions: REGIONS,
  quorum: 'all',
  confirm: { rounds: 1, after: 0 },
  browser: { screenshot },
  steps: [
    { fill: { label: 'Password', with: { secret: DEMO_LOGIN.password } } },
    { click: { role: 'button', name: 'Sign in' } },
    { expect: { text: 'Welcome' } },
    { click: { role: 'button', name: 'Buy a teapot' } },
    { expect: { text: 'Your order is confirmed' } },
  ],
});

const network = await startNetwork({
  members: [...REGIONS, 'plain'].map((region) => ({ region, group: region })),
  env: (name) => ({
    TM_BROWSER: name === 'plain' ? 'off' : 'auto',
    TM_LOOP_DELAY_LIMIT_MS: '5000',
  }),
});

test.skipIf(because(missing, missing !== ''))('a broken script is an outage', async () => {
  showLogsOnFailure(network, REGIONS);
  const { api } = network;
  const outages = new Outages(network);
  const shop = await openShop(0, WELL);
  onTestFinished(() => shop.close());
  const url = `http://127.0.0.1:${shop.port}/shop`;
  const posts: Buffer[] = [];
  const discord = await listen(
    createServer((request, response) => {
      void buffer(request).then((body) => (posts.push(body), response.writeHead(204).end()));
    }),
  );
  onTestFinished(() => discord.close());
  const channel = { id: 'team', type: 'discord', url: `http://127.0.0.1:${discord.port}/` };
  expect((await api.call('PUT', '/v1/channels/team', channel)).status).toBe(200);
  await tellSoon(api);

  const nowhere = { id: 'nowhere', type: 'browser', url, regions: ['plain'], enabled: false };
  for (const monitor of [nowhere, { id: 'page', url, interval: '10s' }, purchase(url)]) {
    expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
  }
  await expect
    .poll(async () => (await api.monitor('nowhere')).unable)
    .toBe('No region has a browser. TM_BROWSER is off.');
  const list = [CLI, 'monitors', '--url', api.url, '--token-file', network.adminTokenFile];
  const { stdout } = await promisify(execFile)(process.execPath, list);
  expect(stdout).toContain('nowhere: No region has a browser.');
  await outages.verdictOf('purchase', 'up');

  await shop.setState({ mode: 'script', regions: [] });
  const incident = await outages.incidentOf('purchase', 'open');
  expect(incident.regionsDown).toEqual(REGIONS);
  expect(incident.reason).toMatch(/4\. expect "Welcome": the element did not appear .*TypeError/);
  expect((await api.monitor('page')).verdict).toBe('up');

  const path = `/v1/incidents/${incident.id}`;
  // A vote waits only briefly for its capture.
  const items = await until('the capture of each region', async () => {
    const { body } = await api.call<{ items: CaptureResource[] }>('GET', `${path}/captures`);
    return body.items.length === REGIONS.length ? body.items : null;
  });
  expect(items.map(({ log }) => log?.errors[0]?.source)).toEqual(
    Array(3).fill(expect.stringContaining('/shop.js:')),
  );
  const token = (await readFile(network.adminTokenFile, 'utf8')).trim();
  const download = async (digest: string): Promise<Buffer> => {
    const address = `${api.url}${path}/screenshots/${digest}`;
    expect((await fetch(address)).status).toBe(401);
    const answer = await fetch(address, { headers: { authorization: `Bearer ${token}` } });
    return Buffer.from(await answer.arrayBuffer());
  };
  const captured = await Promise.all(
    items.flatMap(({ screenshot }) => screenshot ?? []).map(download),
  );
  const picture = await until('a picture in the message', () =>
    captured.find((one) => posts.some((body) => body.includes(one))),
  );

  const bundle = await api.evidence(incident.id);
  expect(await outages.verify(bundle)).toMatchObject({ code: 0 });
  const text = Buffer.from(bundle).toString();
  expect(text).toContain(createHash('sha256').update(picture).digest('hex'));
  expect(text).not.toContain(DEMO_LOGIN.password);

  expect((await api.call('PUT', `${path}/proof-link`)).status).toBe(200);
  const proof = `${api.url}/proof/${incident.id}`;
  expect(await (await fetch(`${proof}/screenshots`)).json()).toEqual([]);

  const browser = await startChromium(findChromium()!);
  onTestFinished(() => browser.close());
  const page = await browser.newPage();
  const keep = async (name: string): Promise<void> => {
    if (SCREENSHOTS === '') return;
    await mkdir(SCREENSHOTS, { recursive: true });
    await page.screenshot({ path: `${SCREENSHOTS}/browser-${name}.png`, fullPage: true });
  };
  const shownWidth = (name: RegExp) => () =>
    page
      .getByRole('img', { name })
      .first()
      .evaluate((image: { naturalWidth: number }) => image.naturalWidth);
  const { code } = (await api.call<SignInCode>('POST', '/v1/session/codes')).body;
  await page.goto(`${api.url}/incidents/${incident.id}#sign-in=${code}`);
  await expect.poll(shownWidth(/The page at the failure/)).toBe(1_280);
  expect(await page.getByRole('list', { name: 'Requests' }).textContent()).toContain('/shop.js');
  await keep('incident');

  // The form keeps the steps and their stored secret.
  await page.goto(`${api.url}/monitors/purchase/edit`);
  await page.getByLabel('Screenshots of failures').selectOption('public');
  await page.getByText('Edit steps').click();
  await page.getByRole('button', { name: 'Add step' }).click();
  await page.getByLabel('Text', { exact: true }).last().fill('A teapot costs');
  await page.getByText('Step options').last().click();
  await page.getByLabel('Wait before the step').last().fill('1s');
  await page.getByLabel('Skip if the element does not appear').last().check();
  await page.getByLabel('In the newest pop-up or tab').last().check();
  await page.getByText('Browser options').click();
  await page.getByLabel('Device').selectOption('phone');
  await page.getByLabel('Blocked third parties').fill('ads.example, cdn.example/tags/*');
  await keep('form');
  await page.getByRole('button', { name: 'Save changes' }).click();
  await expect
    .poll(async () => (await api.monitor('purchase')).spec.steps?.at(-1))
    .toEqual({ expect: { text: 'A teapot costs' }, wait: '1s', optional: true, popup: true });
  const { spec, check } = await api.monitor('purchase');
  expect(spec.browser).toMatchObject({
    device: 'phone',
    block: ['ads.example', 'cdn.example/tags/*'],
  });
  expect(check).toMatchObject({ browser: { viewport: { width: 390 } } });

  await page.goto(proof);
  await expect.poll(shownWidth(/The page as seen from/)).toBe(1_280);
  await keep('proof');
});
