// @module-tag scenario
// @module-tag soak
/** A server with its own agent gets regions by `regions add`, and a customer gets the proof of an outage there. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import type { JoinTokenResource, SignInCode, SystemResource } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { review } from '../support/review-page.ts';
import { succeed, trustmonitor } from '../support/installed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { startTarget } from '../support/target.ts';

const chromium = findChromium();
const stack = await startStack('add-region', CLI, {}, ['--no-demo']);
const api = new ApiClient(
  stack.url,
  (await readFile(stack.at('stack/admin.token'), 'utf8')).trim(),
);
const printer = await startTarget();
const DATA = ['--data', stack.at('stack')];
const command = async (...words: string[]) => (await succeed([...words, ...DATA])).said;
const fingerprint = (await command('keys', 'root', '--fingerprint')).trim();
const agents: TestProcess[] = [];

afterAll(async () => {
  for (const agent of agents) await agent.end('SIGTERM');
  await Promise.all([stack.end(), printer.close()]);
});

async function invite(...words: string[]): Promise<string> {
  const { stdout } = await succeed([...words, '--json', ...DATA]);
  return (JSON.parse(stdout.toString()) as JoinTokenResource).token;
}

async function join(name: string, token: string): Promise<string> {
  await writeFile(stack.at(`${name}.token`), token);
  const flags = ['--token-file', stack.at(`${name}.token`), '--data', stack.at(name)];
  return (await succeed(['agent', 'join', '--name', name, ...flags])).said;
}

const readVersion = async () =>
  (await api.call<SystemResource>('GET', '/v1/system')).body.keyring.version;
const listUnvouched = async () =>
  (await api.agents()).data.flatMap(({ agent, unvouched }) => (unvouched ? agent : []));
const signerEnds = () =>
  until('no invitation to be left', async () =>
    (await readdir(stack.at('stack/invitations'))).every((name) => name === 'lock'),
  );

test('agents join in any order and are vouched for, at two versions for an office and three for a witness', async () => {
  const before = await readVersion();
  const office = await invite('regions', 'add', 'office', '--private');
  const west = await invite('regions', 'add', 'west');
  expect((await join('west-1', west)) + (await join('office-1', office))).not.toContain('vouch');
  expect(await listUnvouched()).toEqual([]);
  for (const name of ['west-1', 'office-1'])
    agents.push(new TestProcess(name, CLI, {}, ['agent', '--data', stack.at(name)]));
  expect(await command('regions', 'wait', 'west')).toMatch(/2 of 2 witnesses[^]*west-1 is alive/);
  await command('regions', 'wait', 'office');
  await signerEnds();
  expect((await readVersion()) - before).toBe(5);
});

test('the office’s outage has grade 2, and the log is audited by the fingerprint', async () => {
  const monitor = {
    name: 'Printer',
    url: printer.url,
    regions: ['office'],
    interval: '3s',
    timeout: '2s',
  };
  await api.call('POST', '/v1/monitors', { ...monitor, confirm: { rounds: 1, after: '0s' } });
  await until(
    'its rule',
    async () => (await api.call('GET', '/log/monitors/printer')).status === 200,
  );
  printer.fail('all');
  await until('an incident', async () => (await api.incidents('printer')).data[0]);
  printer.fail([]);
  await until('its end', async () => (await api.incidents('printer')).data[0]?.resolvedAt);
  expect(await command('evidence', 'printer', '-o', stack.at('proof.json'))).not.toContain('vouch');
  const { said } = await succeed(['verify', stack.at('proof.json'), '--root', fingerprint]);
  expect(said).toContain('Grade 2 of 3');
  await command('log', 'audit', '--monitor', 'printer', '--root', fingerprint);
  await command('gate', 'decisions', '--verify', '--root', fingerprint.toLowerCase());
  expect(await trustmonitor(['log', 'audit', '--root', '0'.repeat(32), ...DATA])).toMatchObject({
    code: 1,
    said: expect.stringContaining(`another key: its fingerprint is ${fingerprint}`) as string,
  });
});

test('the root signs nothing beside an agent that it has not invited, and the step that is left is named', async () => {
  const invited = await invite('regions', 'add', 'depot', '--private');
  const other = await invite('agents', 'add', '--region', 'depot');
  expect(await join('stranger', other)).toMatch(/One step is left.*stranger.*keys vouch/);
  await signerEnds();
  expect(await join('depot-1', invited)).toMatch(/One step is left.*depot-1.*keys vouch/);
  expect((await trustmonitor(['regions', 'wait', 'depot', ...DATA])).said).toMatch(
    /has not vouched[^]*keys vouch/,
  );
  expect((await listUnvouched()).toSorted()).toEqual(['depot-1', 'stranger']);
  expect(await command('evidence', 'printer', '-o', stack.at('proof.json'))).toMatch(
    /stranger.*keys vouch/,
  );
  expect((await trustmonitor(['doctor', ...DATA])).said).toMatch(
    /warn +links +Links lead to 127.0.0.1/,
  );
});

test.skipIf(because('it needs chromium', chromium === null))(
  'the console names that step, and hands a customer the PDF, the link and the fingerprint',
  async () => {
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ baseURL: api.url });
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    await page.goto(`/regions#sign-in=${body.code}`);
    await page.getByRole('note').getByText('trustmonitor keys vouch').waitFor();
    await review(page, 'regions-unvouched');
    await page.keyboard.press('Control+k');
    await page.getByRole('dialog').getByRole('combobox').fill('fingerprint');
    await page.getByRole('option', { name: 'Your fingerprint' }).click();
    await page.getByText(fingerprint).waitFor();
    await review(page, 'proofs');

    await page.getByRole('link', { name: 'View evidence' }).first().click();
    await page.getByRole('heading', { name: /^Printer was down for / }).waitFor();
    await page.getByText('HTTP 503 Service Unavailable').waitFor();
    const panel = page.getByRole('region', { name: 'Send to a customer' });
    await panel.getByText('Links lead to 127.0.0.1').waitFor();
    await panel.getByText(fingerprint).waitFor();
    await review(page, 'send-proof');
    const download = page.waitForEvent('download');
    await panel.getByRole('button', { name: 'Download PDF' }).click();
    expect((await download).suggestedFilename()).toMatch(/^incident-printer-[\d-]+\.pdf$/);
    await (await download).saveAs(stack.at('proof.pdf'));
    const { said } = await succeed(['verify', stack.at('proof.pdf'), '--root', fingerprint]);
    expect(said).toContain('HTTP 503 Service Unavailable');
    await panel.getByRole('button', { name: 'Create link' }).click();
    await panel.getByText('What the agents saw').waitFor();
    await panel.getByRole('button', { name: 'Create link' }).click();
    await panel.getByText(`${api.url}/proof/`).waitFor();
    for (const fold of await page.locator('.fold > summary').all()) await fold.click();
    await review(page, 'send-proof-unfolded');
  },
);

test('a script adds its region only after `keys vouch`', async () => {
  expect(await trustmonitor(['regions', 'add', 'east', ...DATA])).toMatchObject({
    code: 1,
    said: expect.stringMatching(/nothing was signed.*stranger[^]*keys vouch/) as string,
  });
  expect((await listUnvouched()).toSorted()).toEqual(['depot-1', 'stranger']);
  await command('keys', 'vouch');
  await command('regions', 'add', 'east');
  expect(await listUnvouched()).toEqual([]);
});
