/** The way of the main job on the stack of `npm start`: agents join, check, agree, page and sign, and an outsider verifies. */
// @module-tag main
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { SignInCode } from '@trustmonitor/protocol';
import { because, createTestDatabase } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFailed, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startReceiver } from '../support/receiver.ts';
import { startStack } from '../support/stack.ts';
import { TriggeredOutages } from '../support/triggered-outages.ts';

const chromium = findChromium();
const { url: databaseUrl } = await createTestDatabase();
const stack = await startStack('main-job', CLI, { DATABASE_URL: databaseUrl }, ['--no-demo']);
const api = new ApiClient(
  stack.url,
  (await readFile(stack.at('stack/admin.token'), 'utf8')).trim(),
);
const rootFile = stack.at('root.json');
const outages = new TriggeredOutages({ api, rootFile, databaseUrl });
const pager = await startReceiver();
let agent: TestProcess | undefined;
let shop: Awaited<ReturnType<typeof outages.watch>> | undefined;

beforeEach(() =>
  onTestFailed(() => void process.stderr.write(`${stack.process.log}${agent?.log}`)),
);
afterAll(async () => {
  await agent?.end('SIGTERM');
  await Promise.all([stack.end(), pager.close(), shop?.close()]);
});

async function run(...args: string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], TM_DATA_DIR: stack.at('stack') };
  return (await promisify(execFile)(process.execPath, [CLI, ...args], { env })).stdout;
}

const listPages = () =>
  pager.notifications
    .map(({ type }) => type)
    .filter((type) => /^incident\.(opened|resolved)$/.test(type));

test('an agent joins a new region', async () => {
  await run('keys', 'region', 'allow', 'sa-east', '--voting-group', 'ovh', '--operator', 'me');
  const invitation = await run('agents', 'add', '--region', 'sa-east', '--json');
  await writeFile(stack.at('token'), (JSON.parse(invitation) as { token: string }).token);
  const data = ['--data', stack.at('agent')];
  await run(
    'agent',
    'join',
    '--url',
    api.url,
    '--name',
    'sa-1',
    '--token-file',
    stack.at('token'),
    ...data,
  );
  agent = new TestProcess('sa-1', CLI, { TM_ALLOW_TARGETS: '127.0.0.0/8' }, ['agent', ...data]);
  await expect
    .poll(async () => (await api.agents()).data.map(({ state }) => state))
    .toEqual(['alive', 'alive']);
});

test('both regions confirm an outage, which pages and verifies offline', async () => {
  await api.call('PUT', '/v1/channels/pager', { id: 'pager', type: 'webhook', url: pager.url });
  await api.call('PUT', '/v1/routing', { groupInterval: '0s' });
  shop = await outages.watch('shop');
  await outages.verdictOf('shop', 'up');
  shop.fail('all');
  const { id, regionsDown } = await outages.incidentOf('shop', 'open');
  expect(regionsDown.toSorted()).toEqual(['local', 'sa-east']);
  await expect.poll(listPages).toEqual(['incident.opened']);

  await writeFile(rootFile, await run('keys', 'root'));
  const { code, stderr } = await outages.verify(await api.evidence(id));
  expect([code, stderr]).toEqual([0, expect.stringContaining('PASSED')]);
});

test.skipIf(because('there is no chromium here', chromium === null))(
  'the console verifies its proof',
  async () => {
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ reducedMotion: 'reduce' });
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`${api.url}/#sign-in=${body.code}`);
    await page.getByText('HTTP 503').first().waitFor();
    const { id } = await outages.incidentOf('shop', 'open');
    await page.goto(`${api.url}/incidents/${id}/evidence`);
    await page.getByText('Compare with a fingerprint').press('Enter');
    await page.getByLabel('Fingerprint or root file').fill(await readFile(rootFile, 'utf8'));
    await page.getByRole('button', { name: 'Compare' }).press('Enter');
    await page.locator('[data-verdict="good"]').waitFor();
    expect(await page.locator('.checks li.fail').count()).toBe(0);
  },
);

test('the recovery is paged and signed', async () => {
  shop!.fail([]);
  const { id } = await outages.incidentOf('shop', 'resolved');
  await until('the recovery', () => listPages().includes('incident.resolved'));
  expect(listPages()).toEqual(['incident.opened', 'incident.resolved']);
  expect((await api.incident(id)).records.at(-1)?.step).toBe('resolve');
});
