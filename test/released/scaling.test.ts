/** Agents scale out and in, and the previous release's verifier accepts the evidence that is made meanwhile. */
// @module-tag scenario
// @module-tag soak
import { readFile, writeFile } from 'node:fs/promises';
import {
  isEphemeral,
  type JoinTokenResource,
  type SignInCode,
  type WitnessesResource,
} from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { execFile } from 'node:child_process';
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFailed,
  onTestFinished,
  test,
} from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { Outages } from '../support/outages.ts';
import { TestProcess } from '../support/process.ts';
import { AGENT, CLI } from '../support/program.ts';
import { startStack, type Stack } from '../support/stack.ts';
import { NOT_BUILT, releasedProgram } from './program.ts';
import { confirmReview } from '../support/review.ts';

const released = releasedProgram();
const chromium = findChromium();
const machines: TestProcess[] = [];
let stack: Stack;
let api: ApiClient;
let rootFile: string;

beforeAll(async () => {
  stack = await startStack('scaling');
  api = new ApiClient(stack.url, (await readFile(stack.at('stack', 'admin.token'), 'utf8')).trim());
  rootFile = stack.at('stack', 'root.json');
});
afterAll(async () => {
  await scaleIn(machines);
  await stack.end();
});
beforeEach(() => {
  onTestFailed(
    () => void process.stderr.write([stack.process, ...machines].map(({ log }) => log).join('\n')),
  );
});

/** All that the command prints. */
function run(cli: string, args: readonly string[]): Promise<string> {
  const env = { PATH: process.env['PATH'], TM_DATA_DIR: stack.at('stack') };
  return new Promise((done) => {
    execFile(process.execPath, [cli, ...args], { env }, (_error, out, err) => done(out + err));
  });
}
const tm = (...args: string[]) => run(CLI, args);
const tmReleased = (...args: string[]) => run(released!.cli, [...args, '--root', rootFile]);

async function invite(region: string, ...flags: string[]): Promise<JoinTokenResource> {
  return JSON.parse(
    await tm('agents', 'add', '--region', region, '--json', ...flags),
  ) as JoinTokenResource;
}

function start(name: string, token: string, more = {}): TestProcess {
  const env = {
    TM_JOIN_TOKEN: token,
    TM_DATA_DIR: stack.at(name),
    TM_ALLOW_TARGETS: '127.0.0.0/8',
    TM_BROWSER: 'off',
  };
  machines.push(new TestProcess(name, AGENT, { ...env, ...more }));
  return machines.at(-1)!;
}

const scaleIn = (some: readonly TestProcess[]) =>
  Promise.all(some.map((one) => one.end('SIGKILL')));
const soon = <T>(what: string, look: Parameters<typeof until<T>>[1]) =>
  until(what, look, undefined, 500);
const countVersions = async () =>
  (await api.call<unknown[]>('GET', '/.well-known/trustmonitor/keyring.json')).body.length;
const readWitnesses = async () =>
  (await api.call<WitnessesResource>('GET', '/v1/log/witnesses')).body;
const awaitEphemeral = (count: number) =>
  soon(
    `${count} ephemeral agents`,
    async () => (await api.agents()).data.filter(isEphemeral).length === count,
  );

/** Makes an outage that begins and ends, and returns its id once the released verifier has accepted it. */
async function proveOutage(
  monitor: string,
  settings = {},
  whileUp?: () => Promise<unknown>,
): Promise<string> {
  const outages = new Outages({ api, rootFile });
  await using target = await outages.watch(monitor, settings);
  await outages.verdictOf(monitor, 'up');
  await whileUp?.();
  target.fail('all');
  await outages.incidentOf(monitor, 'open');
  target.fail([]);
  const { id } = await outages.incidentOf(monitor, 'resolved');
  await expectAccepted(id);
  return id;
}

async function expectAccepted(incident: string): Promise<void> {
  await writeFile(stack.at('bundle.json'), await api.evidence(incident));
  expect(await tmReleased('verify', stack.at('bundle.json'))).toContain('PASSED');
}

async function awaitEphemeralVote(monitor: string, region: string): Promise<void> {
  await soon('an ephemeral agent’s vote', async () =>
    (await api.rounds(monitor)).data.some(({ votes }) =>
      votes.some((vote) => vote.region === region && isEphemeral(vote)),
    ),
  );
}

describe.skipIf(because(NOT_BUILT, released === null))('the previous verifier', () => {
  test('accepts outages while ephemeral agents come and go', async () => {
    const eu = await invite('eu-west', '--reusable', '--limit', '3', '--ttl', '60d');
    const us = await invite('us-east', '--reusable', '--limit', '1');
    const versions = await countVersions();
    const group = ['a', 'b', 'c'].map((name) => start(name, eu.token));
    const suspended = start('suspended', us.token);
    await awaitEphemeral(4);
    expect(await tm('agents', 'tokens')).toMatch(/eu-west +reusable +3 of 3/);
    const first = await proveOutage('out', {}, () => awaitEphemeralVote('out', 'us-east'));
    await suspended.end('SIGTERM');
    const successor = start('successor', us.token);
    await proveOutage('one-region', { regions: ['eu-west'] });

    expect(await tm('keys', 'vouch')).toContain('3 of 3 witnesses can cosign; 1 can still be lost');
    await proveOutage('in', {}, () => scaleIn(group));
    await soon('the successor to get the slot', () => successor.log.includes('joined us-east'));
    expect(successor.log).toContain('at its limit of 1');
    await awaitEphemeral(1);
    await proveOutage('again', {}, () => awaitEphemeralVote('again', 'us-east'));
    // One for each token, and the root's.
    expect(await countVersions()).toBe(versions + 3);
    expect(await tmReleased('log', 'audit')).toContain('PASSED');

    const back = start('suspended', '');
    await soon('it to wait for a slot, with the token that it kept', () =>
      back.log.includes('at its limit'),
    );
    await tm('agents', 'tokens', 'delete', us.id);
    await soon('the token’s agents to stop', () => !back.isRunning && !successor.isRunning);
    expect(successor.log).toContain('was revoked');
    await expectAccepted(first);
  });

  test('accepts outages again after the way out of lost witnesses', async () => {
    const versions = await countVersions();
    const names = ['w1', 'w2', 'w3'];
    const added: TestProcess[] = [];
    for (const name of names)
      added.push(start(name, (await invite('ap-south')).token, { TM_AGENT: name }));
    await soon('their vote and witness keys', async () => (await countVersions()) === versions + 6);
    await scaleIn(added.slice(-1));
    await soon('w3 to be lost', async () =>
      (await api.agents()).data.some(({ agent, state }) => agent === 'w3' && state === 'lost'),
    );
    expect(await tm('keys', 'vouch')).toMatch(
      /w3 is left out[^]*5 of 5 witnesses can cosign; 2 can/,
    );
    added.push(start('w3', ''));
    await soon('its witness key again', async () => (await countVersions()) === versions + 8);
    expect(await tm('keys', 'vouch')).toContain('6 of 6 witnesses can cosign; 2 can');
    await proveOutage('six');

    await scaleIn(added);
    await soon('the log to be blocked', async () => (await readWitnesses()).blockedBy);
    expect(await tm('agents', 'delete', 'w1')).toMatch(
      /the log is blocked[^]*bring back w[23], w[23]/,
    );
    for (const name of ['w2', 'w3']) await api.call('POST', `/v1/agents/${name}/revoke`);
    const wayOut = /an earlier key ring block the log: only 3 of 6[^]*log unblock/;
    expect(await tm('keys', 'vouch')).toMatch(wayOut);
    expect(await tm('doctor')).toMatch(wayOut);
    expect(await tm('log', 'unblock')).toContain('Evidence is available again');
    await proveOutage('pinned');
    expect(await readWitnesses()).toMatchObject({ spare: 1, blockedBy: null });
  });
});

test.skipIf(because('Chromium is not installed', chromium === null))(
  'the console creates, lists and revokes a reusable token',
  async () => {
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    const browser = await startChromium(chromium!);
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    await page.goto(`${api.url}/#sign-in=${body.code}`);
    await page.getByRole('link', { name: 'Regions', exact: true }).click();
    await page.getByText('Ephemeral agents').click();
    await page.getByLabel('Agents at a time').fill('7');
    await page.getByRole('button', { name: 'Create reusable token' }).click();
    const copy = page.getByRole('button', { name: 'Copy: the join token' });
    start(
      'from-console',
      await page.locator('.copyable', { has: copy }).locator('code').innerText(),
    );
    const row = page.getByRole('row', { name: /reusable 1 of 7/ });
    await row.waitFor();
    await row.getByRole('button', { name: 'Revoke token' }).click();
    await confirmReview(page);
    await row.waitFor({ state: 'detached' });
    await awaitEphemeral(0);
  },
);
