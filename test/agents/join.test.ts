/**
 * Grows a running single-machine network: the root adds a region, and an agent joins, votes,
 * witnesses and is revoked. First through the CLI, then through the console.
 */
// @module-tag scenario
// @module-tag soak
import { readFile, writeFile } from 'node:fs/promises';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, onTestFailed, test } from 'vitest';
import type { SignInCode } from '@trustmonitor/protocol';
import { runProgram, runQuickly } from '../program/support/quick-command.ts';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startStack, type Stack } from '../support/stack.ts';
import { confirmReview } from '../support/review.ts';

let stack: Stack;
let api: ApiClient;
const joined: TestProcess[] = [];
const executablePath = findChromium();
const at = (...names: readonly string[]) => stack.at(...names);

async function tm(...args: readonly string[]) {
  // These two run on other machines than the server's.
  const run = ['agent', 'verify'].includes(args[0] ?? '') ? runProgram : runQuickly;
  const { code, stdout, stderr } = await run(args, { TM_DATA_DIR: at('stack') });
  return { code, out: stdout, err: stderr };
}

async function ok(...args: readonly string[]): Promise<string> {
  const { code, out, err } = await tm(...args);
  if (code !== 0) throw new Error(`${args.join(' ')} ended with ${code}: ${err}`);
  return out;
}

const json = async <T>(...args: readonly string[]) => JSON.parse(await ok(...args, '--json')) as T;

interface Agent {
  readonly agent: string;
  readonly state: string;
}
interface Round {
  readonly verdict: string;
  readonly members: readonly { readonly region: string }[];
}

beforeAll(async () => {
  stack = await startStack('join');
  const { apiUrl } = JSON.parse(await readFile(at('stack', 'stack.json'), 'utf8')) as {
    apiUrl: string;
  };
  // Poll the API: starting a CLI process for each poll would saturate the machine.
  api = new ApiClient(apiUrl, (await readFile(at('stack', 'admin.token'), 'utf8')).trim());
});
afterAll(async () => {
  for (const agent of joined) await agent.end('SIGTERM');
  await stack.end();
});

function startAgent(name: string, folder: string): void {
  const env = { TM_ALLOW_TARGETS: '127.0.0.0/8' };
  joined.push(new TestProcess(name, CLI, env, ['agent', '--data', folder]));
}

function showLogs(): void {
  onTestFailed(() => {
    const logs = [stack.process, ...joined].map(({ log }) => log);
    process.stderr.write(`${logs.join('\n')}\n`);
  });
}

test('an agent joins a running network, votes and is revoked', async () => {
  showLogs();
  await until(
    'the rule to be logged',
    async () => ((await api.call('GET', '/log/monitors/demo-shop')).status === 200 ? true : null),
    240_000,
    500,
  );
  const early = await tm('agents', 'add', '--region', 'sa-east');
  expect([early.code, early.err]).toEqual([2, expect.stringContaining('regions add')]);
  await ok(
    'keys',
    'region',
    'allow',
    'sa-east',
    '--voting-group',
    'ovh',
    '--operator',
    'contractor',
  );
  const invitation = await json<{ token: string }>('agents', 'add', '--region', 'sa-east');

  const join = ['agent', 'join', '--url', api.url, '--name', 'sa-1', '--data'];
  await writeFile(at('wrong'), `${invitation.token.slice(0, -1)}-\n`);
  await writeFile(at('token'), `${invitation.token}\n`);
  await ok(...join, at('agent'), '--token-file', at('token'));
  startAgent('sa-1', at('agent'));
  const wrong = await tm(...join, at('other'), '--token-file', at('wrong'));
  expect(wrong.code).toBe(2);
  const twice = await tm(...join, at('other'), '--token-file', at('token'));
  expect([twice.code, twice.err]).toEqual([4, expect.stringContaining('was used')]);

  await until('the agent to be alive', async () =>
    (await api.agents()).data.find(({ agent, state }) => agent === 'sa-1' && state === 'alive'),
  );
  const listed = (await json<Agent[]>('agents')).find(({ agent }) => agent === 'sa-1');
  expect(listed?.state).toBe('alive');
  // Regions take turns, which can be slow on a busy machine.
  await until('its region to vote', async () =>
    (await api.rounds('demo-shop')).data.find(({ votes }) =>
      votes.some(({ region, vote }) => region === 'sa-east' && vote === 'up'),
    ),
  );
  await ok('demo', 'break');
  const opened = await until(
    'an incident',
    async () => (await api.incidents('demo-shop')).data.at(0) ?? null,
  );
  await api.evidence(opened.id);
  await writeFile(at('bundle.json'), await ok('evidence', opened.id));
  await writeFile(at('root.json'), await ok('keys', 'root'));
  const verify = () => tm('verify', at('bundle.json'), '--root', at('root.json'));
  const before = await verify();
  // On a busy machine one region may miss the round, but it is still a member.
  expect([before.code, before.out]).toEqual([0, expect.stringMatching(/[34] of 4 regions/)]);
  // It becomes a witness only once the root vouches for it.
  expect(before.err).not.toMatch(/witness\.policy .*sa-1/);

  await ok('agents', 'delete', 'sa-1');
  await ok('demo', 'restore');
  const incident = await until('the end of the incident', async () =>
    (await api.incidents('demo-shop')).data.find(({ state }) => state === 'resolved'),
  );
  const newest = (await json<Round[]>('rounds', 'demo-shop'))[0];
  expect(newest?.members.map(({ region }) => region)).not.toContain('sa-east');
  // The incident spans the revocation. The agent's votes provably precede it and still count.
  await api.evidence(incident.id);
  await writeFile(at('bundle.json'), await ok('evidence', incident.id));
  const after = await verify();
  expect([after.code, after.err]).toEqual([0, expect.stringContaining('PASSED')]);
  expect((await tm('log', 'audit', '--root', at('root.json'))).code).toBe(0);

  // Two agents are replaced, one under its old name. Their earlier signatures still verify.
  await ok('agents', 'delete', 'us-east-1');
  const again = await json<{ token: string }>('agents', 'add', '--region', 'sa-east');
  await writeFile(at('token'), `${again.token}\n`);
  await ok(...join, at('agent-again'), '--token-file', at('token'));
  startAgent('sa-1', at('agent-again'));
  await until('the new agent to vote', async () =>
    (await api.rounds('demo-shop')).data.find(({ votes }) =>
      votes.some(({ region, vote }) => region === 'sa-east' && vote === 'up'),
    ),
  );
  await writeFile(at('bundle.json'), await ok('evidence', incident.id));
  const replaced = await verify();
  expect([replaced.code, replaced.err]).toEqual([0, expect.stringContaining('PASSED')]);
  // A new key ring is published before a cosigned checkpoint contains it.
  const audit = async () => {
    const { code, out } = await tm('log', 'audit', '--root', at('root.json'));
    return [code, out];
  };
  await expect.poll(audit, { interval: 1_000 }).toEqual([0, expect.stringContaining('PASSED')]);
});

test('the same commands work after the root vouches for the agents', async () => {
  showLogs();
  const vouched = await tm('keys', 'vouch');
  expect([vouched.code, vouched.err]).toEqual([0, expect.stringContaining('needs a majority of')]);
  const known = new Set((await api.incidents('demo-shop')).data.map(({ id }) => id));
  await ok('demo', 'break');
  const opened = await until('another incident', async () =>
    (await api.incidents('demo-shop')).data.find(({ id }) => !known.has(id)),
  );
  await ok('agents', 'delete', (await api.agents()).data.at(-1)?.agent ?? '');
  await ok('demo', 'restore');
  const incident = await until('the end of the incident', async () => {
    const { data } = await api.incidents('demo-shop');
    return data.find(({ id, state }) => id === opened.id && state === 'resolved');
  });
  await api.evidence(incident.id);
  await writeFile(at('root.json'), await ok('keys', 'root'));
  await writeFile(at('bundle.json'), await ok('evidence', incident.id));
  const proven = await tm('verify', at('bundle.json'), '--root', at('root.json'));
  expect([proven.code, proven.err]).toEqual([0, expect.stringContaining('PASSED')]);
  expect(proven.err).toMatch(/keyring\.witnessed +\d versions cosigned by the witnesses before/);
  expect(proven.err).toMatch(/votes\.vouched +the root vouches for \d voters/);
  expect(proven.err).toMatch(/time\.opened +witnesses saw it open at/);

  // The next version needs the previous version's witnesses, then revokes the set-aside keys.
  await ok('keys', 'vouch');
  await api.evidence(incident.id);
  const audit = await tm('log', 'audit', '--root', at('root.json'));
  expect([audit.code, audit.out]).toEqual([0, expect.stringContaining('PASSED')]);
  await writeFile(at('bundle.json'), await ok('evidence', incident.id));
  const after = await tm('verify', at('bundle.json'), '--root', at('root.json'));
  expect([after.code, after.err]).toEqual([0, expect.stringContaining('PASSED')]);
});

test.skipIf(because('Chromium is not installed', executablePath === null))(
  'the console creates a join token, shows the agent online, and revokes it',
  async () => {
    showLogs();
    const { body } = await api.call<SignInCode>('POST', '/v1/session/codes');
    const browser = await startChromium(executablePath ?? '');
    try {
      const page = await browser.newPage();
      await page.goto(`${api.url}/#sign-in=${body.code}`);
      await page.getByRole('link', { name: 'Regions', exact: true }).click();
      await page
        .getByRole('region', { name: 'Add agent' })
        .getByRole('button', { name: /^eu-west/ })
        .click();
      await page.getByText('Waiting for the agent').waitFor();
      const copy = page.getByRole('button', { name: 'Copy: the install command' });
      const line = await page.locator('.copyable', { has: copy }).locator('code').innerText();
      const token = /echo join ([^\s)]+)/.exec(line)?.[1];
      await writeFile(at('token'), `${token ?? ''}\n`);
      const join = ['agent', 'join', '--url', api.url, '--name', 'eu-2', '--data', at('eu-2')];
      await ok(...join, '--token-file', at('token'));
      await page.getByText('eu-2 registered.').waitFor();
      startAgent('eu-2', at('eu-2'));
      await page.getByText('eu-2 is online').waitFor();
      const row = page.getByRole('row', { name: /eu-2/ });
      await row.getByRole('button', { name: 'Revoke' }).click();
      await confirmReview(page);
      await row.waitFor({ state: 'detached' });
    } finally {
      await browser.close();
    }
  },
);
