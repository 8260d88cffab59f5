/** An installed server whose agents never connect, follow a rename and a restore, and join again. */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { KeyRing } from '@trustmonitor/protocol';
import { testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';

const REGIONS = ['eu-west', 'us-east', 'ap-south'];

const folder = await mkdtemp(join(tmpdir(), 'tm-rename-'));
reapAtExit(folder);
const at = (...names: readonly string[]) => join(folder, ...names);
const [api, tls, nats, postgres] = await Promise.all(Array.from({ length: 4 }, freePort));
const SERVER = ['--root', at('server')];

function run(file: string, args: readonly string[], env = {}, input = '') {
  return new Promise<{ code: unknown; said: string }>((done) => {
    const options = { env: { PATH: process.env['PATH'], ...env } };
    execFile(file, args, options, (error, stdout, stderr) => {
      done({ code: error === null ? 0 : error.code, said: stderr + stdout });
    }).stdin?.end(input || undefined);
  });
}

const trustmonitor = (...args: string[]) => run(at('server/usr/local/bin/trustmonitor'), args);
const agent = (region: string, ...args: string[]) =>
  run(at(region, 'usr/local/bin/trustmonitor-agent'), args, { TM_ROOT: at(region) });
const ended = (code: number, said: RegExp) => ({
  code,
  said: expect.stringMatching(said) as string,
});

beforeAll(async () => {
  // PostgreSQL runs as another user when this is root, and has to reach its data.
  await chmod(folder, 0o755);
  const env = { TM_HTTP_ADDR: `127.0.0.1:${api}`, TM_NATS_SERVER: await testNatsBinary() };
  await writeFile(at('passphrase'), 'correct horse\n');
  const install = [
    ...[CLI, 'server', 'install', '--passphrase-file', at('passphrase')],
    ...[...SERVER, '--url', `https://127.0.0.1:${tls}`],
    ...['--nats-port', `${nats}`, '--postgres-port', `${postgres}`],
    ...['--region', ...REGIONS.map((region) => `${region}=provider-${region}`)],
  ];
  expect(await run(process.execPath, install, env)).toEqual(ended(0, /server is ready/));
  for (const region of REGIONS) {
    const settings = at(region, 'etc/trustmonitor/agent.env');
    await mkdir(dirname(settings), { recursive: true });
    await writeFile(settings, `TM_CANARIES=tcp://127.0.0.1:${tls}\n`);
    expect(await runNewLine(region)).toEqual(ended(0, /votes/));
  }
});

afterAll(async () => {
  await Promise.all(REGIONS.map((region) => agent(region, 'stop')));
  await trustmonitor('server', 'stop', ...SERVER);
  await rm(folder, { recursive: true, force: true });
});

async function runNewLine(region: string) {
  const { said } = await trustmonitor('agents', 'add', '--region', region);
  const line = /(\(curl .*)sudo sh/.exec(said)?.[1];
  return run('sh', ['-s'], { TM_ROOT: at(region), TM_AGENT: `${region}-1` }, `${line}sh\n`);
}

async function newestRing(): Promise<KeyRing> {
  const served = await fetch(
    `http://127.0.0.1:${api}/.well-known/trustmonitor/keyring.json?newest=true`,
  );
  const { payload = '' } = ((await served.json()) as { payload: string }[]).at(-1) ?? {};
  return JSON.parse(Buffer.from(payload, 'base64').toString()) as KeyRing;
}

const agentFile = (region: string, name: string) =>
  readFile(at(region, 'var/lib/trustmonitor-agent', name), 'utf8');

test('the root key is encrypted, and still vouches for the first agents as witnesses', async () => {
  const settings = (name: string) => readFile(at('server/etc/trustmonitor', name), 'utf8');
  expect(await settings('offline/root.key')).toContain('BEGIN ENCRYPTED PRIVATE KEY');
  await until('the root', async () => (await settings('vouch.log')).includes('is active') || null);
  const { policy } = await newestRing();
  for (const region of REGIONS) expect(policy.witness).toContain(`witness ${region}-1 `);
});

test('an agent that has joined and never connected is no witness', async () => {
  const { said } = await trustmonitor('agents', 'add', '--region', 'us-east');
  const join = [CLI, 'agent', 'join', '--name', 'idle', '--data', at('idle')];
  expect(await run(process.execPath, join, {}, `${/tmj_\S+/.exec(said)?.[0]}\n`)).toMatchObject({
    code: 0,
  });
  const { keys } = await newestRing();
  const rolesOf = (name: string) =>
    keys.filter((key) => key.agent === name).map(({ role }) => role);
  expect(rolesOf('idle')).toEqual(['agent-vote']);
  expect(rolesOf('us-east-1')).toEqual(['agent-vote', 'agent-witness']);
  expect(await trustmonitor('agents', 'delete', 'idle')).toMatchObject({ code: 0 });
});

test('the server is renamed, and agents move to its new name', async () => {
  const rename = (url: string) => trustmonitor('server', 'rename', url, ...SERVER);
  expect(await rename('https://localhost:1')).toEqual(ended(2, /cannot change the port/));
  expect(await rename(`https://localhost:${tls}`)).toEqual(ended(0, /keeps 127.0.0.1 for 90 days/));
  for (const region of REGIONS) {
    await until(`${region} at the new name`, async () => {
      const log = await agentFile(region, 'agent.log');
      return /has a new address"[^]*agent starts[^]*connected to the broker/.test(log) || null;
    });
    expect(JSON.parse(await agentFile(region, 'agent.json'))).toMatchObject({
      apiUrl: `https://localhost:${tls}`,
      natsUrl: `tls://localhost:${nats}`,
    });
  }
});

test('a backup from before the rename brings back running agents, and one that starts later', async () => {
  expect(await trustmonitor('server', 'backup', at('before.age'), ...SERVER)).toMatchObject({
    code: 0,
  });
  // Every certificate has localhost, and none has this address.
  await trustmonitor('server', 'rename', `https://127.0.0.2:${tls}`, ...SERVER);
  for (const region of REGIONS) {
    await until(
      `${region} to move`,
      async () =>
        /127\.0\.0\.2[^\n]*connected to the broker/.test(await agentFile(region, 'agent.log')) ||
        null,
    );
  }
  await agent('ap-south', 'stop');
  const key = at('server/var/lib/trustmonitor/backup.key');
  expect(
    await trustmonitor('server', 'restore', at('before.age'), '--key', key, '--replace', ...SERVER),
  ).toEqual(ended(0, /server is ready/));
  await agent('ap-south', 'restart');
  for (const region of REGIONS) {
    await until(`${region} at the earlier name`, async () => {
      const log = await agentFile(region, 'agent.log');
      return /at an earlier address"[^]*agent starts[^]*connected to the broker/.test(log) || null;
    });
    expect(JSON.parse(await agentFile(region, 'agent.json'))).toMatchObject({
      natsUrl: `tls://localhost:${nats}`,
    });
  }
});

test('an agent joins again without a purge: with its keys, or with new ones once it is revoked', async () => {
  const key = await agentFile('us-east', 'keys/vote.pem');
  expect(await runNewLine('us-east')).toEqual(ended(0, /keeps its keys[^]*us-east votes/));
  expect(await agentFile('us-east', 'keys/vote.pem')).toBe(key);
  expect(await trustmonitor('agents', 'delete', 'us-east-1')).toMatchObject({ code: 0 });
  expect(await runNewLine('us-east')).toEqual(ended(0, /us-east votes/));
  expect(await agentFile('us-east', 'keys/vote.pem')).not.toBe(key);
  expect(await agentFile('us-east', 'former/keys/vote.pem')).toBe(key);
});
