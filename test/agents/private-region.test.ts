/** A server with its own agent gets an office, whose agent reaches it through a line that records every byte. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import type { Envelope, JoinTokenResource, KeyRing, SignInCode } from '@trustmonitor/protocol';
import { because } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, test } from 'vitest';
import { runQuickly } from '../program/support/quick-command.ts';
import { NOT_BUILT, releasedProgram } from '../released/program.ts';
import { ApiClient } from '../support/api-client.ts';
import { findChromium, startChromium } from '../support/chromium.ts';
import { succeed, trustmonitor } from '../support/installed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { startStack } from '../support/stack.ts';
import { startTarget } from '../support/target.ts';

const chromium = findChromium();
const released = releasedProgram();
const stack = await startStack('private-region', CLI, {}, ['--no-demo']);
const api = new ApiClient(
  stack.url,
  (await readFile(stack.at('stack/admin.token'), 'utf8')).trim(),
);
const [billing, printer] = [await startTarget(), await startTarget()];
const DATA = ['--data', stack.at('stack')];
const agents = new Map<string, TestProcess>();

/** What the server has sent to the office, by connection. */
const received: Buffer[][] = [];
const line = createServer((agent) => {
  const server = connect(Number(new URL(stack.url).port), '127.0.0.1');
  const chunks: Buffer[] = [];
  received.push(chunks);
  server.on('data', (chunk: Buffer) => chunks.push(chunk));
  pipeline(agent, server, agent, () => undefined);
}).listen(0, '127.0.0.1');
await once(line, 'listening');

afterAll(async () => {
  for (const agent of agents.values()) await agent.end('SIGTERM');
  line.close();
  await Promise.all([stack.end(), billing.close(), printer.close()]);
});

async function command(...words: string[]): Promise<string> {
  // Adding a region may start the process that vouches for its agent.
  if (words[1] === 'add' && !words.includes('--dry-run'))
    return (await succeed([...words, ...DATA])).said;
  const { code, stdout, stderr } = await runQuickly([...words, ...DATA]);
  expect(code, stderr).toBe(0);
  return stderr + stdout;
}

async function startAgent(region: string, url: string): Promise<void> {
  const { body } = await api.call('POST', '/v1/join-tokens', { region });
  await writeFile(stack.at('token'), (body as JoinTokenResource).token);
  const [name, data] = [`${region}-1`, ['--data', stack.at(region)]];
  await succeed([
    'agent',
    'join',
    '--url',
    url,
    '--name',
    name,
    '--token-file',
    stack.at('token'),
    ...data,
  ]);
  const env = { TM_NATS_URL: `${url.replace('http', 'ws')}/v1/broker` };
  agents.set(region, new TestProcess(name, CLI, env, ['agent', ...data]));
  await until(name, async () =>
    (await api.agents()).data.some(({ agent, state }) => agent === name && state === 'alive'),
  );
}

async function watch(id: string, url: string, more = {}): Promise<void> {
  const http = { headers: { 'x-key': { secret: `secret-of-${id}` } } };
  const monitor = {
    id,
    url,
    http,
    interval: '3s',
    timeout: '2s',
    mode: 'all',
    confirm: { rounds: 1, after: '0s' },
  };
  expect((await api.call('POST', '/v1/monitors', { ...monitor, ...more })).status).toBe(201);
  await until(
    'its rule',
    async () => (await api.call('GET', `/log/monitors/${id}`)).status === 200,
  );
}

/** Returns what the verifier says of the monitor's incident. */
async function prove(id: string, cli = CLI, flags = ['--require-rule']): Promise<string> {
  const incident = await until('an incident', async () => (await api.incidents(id)).data[0]);
  await writeFile(stack.at('bundle.json'), await api.evidence(incident.id));
  const words = [
    cli,
    'verify',
    stack.at('bundle.json'),
    '--root',
    stack.at('stack/root.json'),
    ...flags,
  ];
  const { stdout, stderr } = await promisify(execFile)(process.execPath, words);
  return stdout + stderr;
}

test('an office checks its own network without settings, and its outage has evidence', async () => {
  await watch('billing', billing.url);
  expect(await command('regions', 'add', 'office', '--dry-run')).toContain('from 1 of 1 to 2 of 2');
  expect(await command('regions', 'add', 'office', '--private')).toContain('No quorum changes');
  await startAgent('office', `http://127.0.0.1:${(line.address() as AddressInfo).port}`);
  await watch('printer', printer.url, { regions: ['office'] });
  await command('keys', 'vouch', '--voters', 'any');
  printer.fail('all');
  await prove('printer');
  expect([...printer.requests.keys()]).toEqual(['office']);
});

test.skipIf(because('it needs chromium', chromium === null))(
  'the console offers the office for a private address',
  async () => {
    const browser = await startChromium(chromium!);
    try {
      const page = await browser.newPage();
      const { body } = await api.call('POST', '/v1/session/codes');
      await page.goto(`${api.url}/monitors/new#sign-in=${(body as SignInCode).code}`);
      await page.getByLabel('URL or host').fill(printer.url);
      const offers = page.getByRole('group', { name: 'Regions that reach it' });
      await offers.getByRole('button', { name: 'office' }).click();
      await offers.getByRole('button', { name: 'office', pressed: true }).waitFor();
      await page.getByText('503').first().waitFor();

      await page.goto(`${api.url}/regions`);
      await page.getByLabel('New region').fill('depot');
      await page.getByLabel('Access').last().selectOption('private');
      await page.getByRole('button', { name: 'Add region' }).click();
      await page.getByText('No quorum changes.').waitFor();
      await page.getByRole('button', { name: 'Settings of office' }).click();
      const office = page.getByRole('group', { name: 'office', exact: true });
      await office.getByText('Remove region').click();
      await office.getByRole('button', { name: 'Review removal' }).click();
      await office.getByText('1 monitor (printer) would get no verdict').waitFor();
      await page.getByRole('button', { name: 'Add depot' }).click();
      await page.getByText('Waiting for the agent').waitFor();
    } finally {
      await browser.close();
    }
  },
);

test('its traffic and disk hold nothing of another monitor, whose evidence does not wait for it', async () => {
  billing.fail('all');
  expect(await prove('billing')).not.toContain('office');
  await trustmonitor(['check', `${billing.url}billing`, ...DATA]);
  await agents.get('office')!.end('SIGTERM');
  const traffic = Buffer.concat(received.flat()).toString('latin1');
  const files = (
    await readdir(stack.at('office'), { recursive: true, withFileTypes: true })
  ).filter((one) => one.isFile());
  const disk = await Promise.all(
    files.map((one) => readFile(join(one.parentPath, one.name), 'latin1')),
  );
  const plain = [traffic, ...disk, agents.get('office')!.log].join('\n');
  const decoded = (plain.match(/[\w+/-]{20,}/g) ?? []).map((text) =>
    Buffer.from(text, 'base64').toString('latin1'),
  );
  expect([traffic.includes('secret-of-printer'), disk.join().includes('office-1')]).toEqual([
    true,
    true,
  ]);
  expect([plain, ...decoded].join().match(/.{0,40}billing.{0,40}/g)).toBeNull();

  await watch('later', billing.url);
  await prove('later', CLI, []);
});

test('one of two witnesses becomes private and is removed, and evidence goes on', async () => {
  await command('regions', 'add', 'branch');
  await startAgent('branch', stack.url);
  await until('its witness key', async () => {
    const { body } = await api.call<Envelope[]>(
      'GET',
      '/.well-known/trustmonitor/keyring.json?newest=true',
    );
    const { keys } = JSON.parse(atob(body.at(-1)!.payload)) as KeyRing;
    return keys.some(({ agent, role }) => agent === 'branch-1' && role === 'agent-witness');
  });
  expect(await command('keys', 'list')).toMatch(/agent-witness.*branch-1|branch-1.*agent-witness/);
  await command('keys', 'vouch', '--voters', 'any');
  expect(await command('regions', 'edit', 'branch', '--private')).toContain('The witnesses change');
  await until('its own network to open', () =>
    agents.get('branch')!.log.includes('may check its own network'),
  );
  const asked = await runQuickly(['regions', 'delete', 'branch', ...DATA]);
  expect(asked.stderr + asked.stdout).toMatch(/agents are revoked: branch-1[^]*--yes/);
  await command('regions', 'delete', 'branch', '--yes');
  await watch('last', billing.url);
  await prove('last', CLI, []);
  await command('log', 'audit');
});

test.skipIf(because(NOT_BUILT, released === null))(
  'the previous release verifies all of that evidence',
  async () => {
    for (const id of ['printer', 'billing', 'last'])
      expect(await prove(id, released!.cli, [])).toContain(id);
  },
);
