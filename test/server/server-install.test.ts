/**
 * Follows docs/operations.md in a scratch folder without a service manager, as in a container:
 * install, three agents, a verdict, a failed upgrade, a successful one, uninstall. `test/systemd-install`
 * does the same with packages and systemd.
 */
// @module-tag scenario
// @module-tag soak
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import {
  appendFile,
  chmod,
  cp,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import type { RootFile } from '@trustmonitor/protocol';
import { testNatsBinary } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import pg from 'pg';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { verifyAny } from '../../packages/evidence/test/fixture/failed.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';
import { reapAtExit } from '../support/reaper.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const REGIONS = ['eu-west', 'us-east', 'ap-south'];
const AGENT_FILE = 'packages/agent/dist/main.js';

const folder = await mkdtemp(join(tmpdir(), 'tm-server-'));
reapAtExit(folder);
const at = (...names: readonly string[]) => join(folder, ...names);
const [api, tls, postgres] = await Promise.all(Array.from({ length: 3 }, freePort));
const SERVER = ['--root', at('server')];
let installer: TestProcess;
let upgraded = '';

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
const upgrade = () =>
  run(process.execPath, [at('next/packages/cli/bin/trustmonitor.js'), 'upgrade', ...SERVER]);
const ended = (code: number, said: RegExp) => ({
  code,
  said: expect.stringMatching(said) as string,
});

/** Runs the printed install command without `sudo`, using the server as the canary. */
async function runLine(region: string, machine = region) {
  const settings = at(machine, 'etc/trustmonitor/agent.env');
  await mkdir(dirname(settings), { recursive: true });
  await writeFile(settings, `TM_ALLOW_TARGETS=127.0.0.0/8\nTM_CANARIES=tcp://127.0.0.1:${tls}\n`);
  const line = new RegExp(`# ${region}\n(.*)sudo sh\n`).exec(installer.log)?.[1];
  return run('sh', ['-s'], { TM_ROOT: at(machine), TM_AGENT: `${machine}-1` }, `${line}sh\n`);
}

beforeAll(async () => {
  // PostgreSQL runs as another user when this is root, and has to reach its data.
  await chmod(folder, 0o755);
  const env = { TM_HTTP_ADDR: `127.0.0.1:${api}`, TM_NATS_SERVER: await testNatsBinary() };
  installer = new TestProcess('install', CLI, env, [
    ...['server', 'install', ...SERVER, '--url', `https://127.0.0.1:${tls}`, '--wait'],
    ...['--postgres-port', `${postgres}`],
    ...['--region', ...REGIONS.map((region) => `${region}=provider-${region}`)],
  ]);
  await until(
    'the lines',
    () => installer.log.includes('# ap-south') || !installer.isRunning || null,
  );
  expect(installer.log).toContain('# ap-south');
});

afterAll(async () => {
  await installer.end('SIGTERM');
  await Promise.all(REGIONS.map((region) => agent(region, 'stop')));
  await trustmonitor('server', 'stop', ...SERVER);
  await rm(folder, { recursive: true, force: true });
});

test('one install command per region gets all regions voting', async () => {
  for (const region of REGIONS) {
    expect(await runLine(region)).toEqual(ended(0, new RegExp(`\n${region} votes\n$`)));
  }
  await until('the first verdict', () => installer.log.includes('First verdict: ') || null);
  // On a starved machine an agent may abstain from one check.
  await until('a verdict of all regions', async () => {
    const { said } = await trustmonitor('check', `tcp://127.0.0.1:${tls}`, '--quorum', 'all');
    return said.includes('up: 3 up') || null;
  });
});

test('the root vouches by itself, and evidence has the second grade', async () => {
  const log = at('server/etc/trustmonitor/vouch.log');
  await until('the root', async () => (await readFile(log, 'utf8')).includes('is active') || null);
  const monitor = { id: 'closed', type: 'tcp', host: '127.0.0.1', port: await freePort() };
  const quick = { interval: '5s', timeout: '2s', confirm: { rounds: 1, after: '0s' } };
  await writeFile(
    at('closed.json'),
    JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors: [{ ...monitor, ...quick }] }),
  );
  expect(await trustmonitor('apply', at('closed.json'))).toMatchObject({ code: 0 });
  await until('its evidence', async () => {
    const { code } = await trustmonitor('evidence', 'latest', '-o', at('bundle.json'));
    return code === 0 || null;
  });
  const root = at('server/var/lib/trustmonitor/root.json');
  const pinned = JSON.parse(await readFile(root, 'utf8')) as RootFile;
  const { checks, grade } = verifyAny(await readFile(at('bundle.json')), pinned);
  expect(checks.at(-1)?.detail).toMatch(/^the strict rules apply from key ring version \d+ on$/);
  expect(grade?.level).toBe(2);
});

test('an install command works only once', async () => {
  expect(await runLine('eu-west', 'other')).toEqual(ended(1, /token/));
  expect(existsSync(at('other/opt/trustmonitor-agent/current'))).toBe(false);
});

test('a token alone is enough to join, and revocation ends the connection to the broker', async () => {
  const { said } = await trustmonitor('agents', 'add', '--region', 'eu-west');
  const data = ['--data', at('by-token')];
  const join = [CLI, 'agent', 'join', '--name', 'by-token', ...data];
  expect(await run(process.execPath, join, {}, `${/tmj_\S+/.exec(said)?.[0]}\n`)).toEqual(
    ended(0, /in region eu-west/),
  );
  const joined = new TestProcess('by-token', CLI, { NODE_EXTRA_CA_CERTS: '' }, ['agent', ...data]);
  onTestFinished(async () => {
    await joined.end('SIGTERM');
  });
  await until('a connection', () => joined.log.includes('connected to the broker') || null);
  expect(await trustmonitor('agents', 'delete', 'by-token')).toMatchObject({ code: 0 });
  await until(
    'its end',
    () => /Authentication Revoked|Authorization Violation/i.test(joined.log) || null,
  );
});

test('an agent is removed with or without its keys', async () => {
  expect(await agent('us-east', 'uninstall')).toEqual(ended(0, /agents delete us-east-1/));
  expect(await agent('ap-south', 'uninstall', '--purge')).toEqual(ended(0, /Removed/));
  expect(await readdir(at('us-east/opt'))).toEqual([]);
  expect(await readdir(at('us-east/var/lib/trustmonitor-agent'))).toContain('agent.json');
  expect(await readdir(at('ap-south/var/lib'))).toEqual([]);
});

test('secrets are private, and doctor warns until the root key is gone', async () => {
  const rootKey = at('server/etc/trustmonitor/offline/root.key');
  for (const file of [
    rootKey,
    at('server/var/lib/trustmonitor/tls/ca.key'),
    at('server/etc/trustmonitor/server.env'),
  ]) {
    expect((await stat(file)).mode & 0o777).toBe(0o600);
  }
  expect((await trustmonitor('doctor')).said).toContain(`${rootKey} is still on this machine`);
  await rm(rootKey);
  expect((await trustmonitor('doctor')).said).not.toContain('still on this machine');
});

test('a version that migrates the database and then fails is rolled back', async () => {
  const before = await readlink(at('server/opt/trustmonitor-server/current'));
  await cp(join(ROOT, 'dist/program'), at('next'), { recursive: true });
  await symlink(join(ROOT, 'node_modules'), at('next/node_modules'));
  await writeFile(at('next/packages/coordinator/migrations/9999_next.sql'), 'create table next ()');
  // Make startup fail by putting a folder where the server writes its ready file.
  const fault = `if (process.argv[3] === 'run') require('node:fs').mkdirSync(process.env.TM_DATA_DIR + '/stack.json.' + process.pid + '.new');`;
  await writeFile(
    at('next/packages/cli/bin/trustmonitor.js'),
    `${fault}\nimport('../dist/main.js');`,
  );

  expect(await upgrade()).toEqual(ended(1, /failed to start[^]*Rolled back to /));
  expect(await readlink(at('server/opt/trustmonitor-server/current'))).toBe(before);
  expect(await trustmonitor('agents')).toEqual(ended(0, /eu-west-1/));
  const database = new pg.Client(
    (await trustmonitor('server', 'database-url', ...SERVER)).said.trim(),
  );
  await database.connect();
  const { rows } = await database
    .query('select max(name) from migration')
    .finally(() => database.end());
  expect(rows).toEqual([{ max: '9999_next.sql' }]);
});

test('the server is upgraded, and an agent follows it', async () => {
  await cp(CLI, at('next/packages/cli/bin/trustmonitor.js'));
  await appendFile(at('next', AGENT_FILE), '// next\n');
  const result = await upgrade();
  expect(result).toEqual(ended(0, /Upgraded from /));
  upgraded = result.said;
  expect(await agent('eu-west', 'upgrade')).toEqual(ended(0, /Upgraded from .* eu-west votes/));
  const program = await readFile(at('eu-west/opt/trustmonitor-agent/current', AGENT_FILE), 'utf8');
  expect(program.slice(-8)).toBe('// next\n');
  expect(await agent('eu-west', 'upgrade')).toEqual(ended(0, /installed already/));
});

test('an agent that does not start is rolled back', async () => {
  await writeFile(at('server/opt/trustmonitor-server/current', AGENT_FILE), 'process.exit(1)');
  expect(await agent('eu-west', 'upgrade')).toEqual(ended(1, /Rolled back[^]*eu-west votes/));
});

test('one command goes back to the version and the data from before the upgrade', async () => {
  const [, command = ''] = /To go back: `.+? (server .*)`/.exec(upgraded) ?? [];
  const [, before] = /Upgraded from (\S+)/.exec(upgraded) ?? [];
  expect(await trustmonitor(...command.split(' '))).toEqual(ended(0, /The server is ready/));
  expect(await readlink(at('server/opt/trustmonitor-server/current'))).toBe(`releases/${before}`);
  expect(await trustmonitor('agents')).toEqual(ended(0, /eu-west-1/));
});

test('uninstall keeps keys and data until they are purged', async () => {
  expect(await trustmonitor('uninstall', ...SERVER)).toEqual(ended(0, /Kept/));
  await expect(fetch(`http://127.0.0.1:${api}/healthz`)).rejects.toThrow('fetch failed');
  expect(await readdir(at('server/var/lib/trustmonitor'))).toContain('root.json');
  await run(process.execPath, [CLI, 'uninstall', '--purge', ...SERVER]);
  const left = await readdir(at('server'), { recursive: true });
  expect(left.filter((path) => path.includes('trustmonitor'))).toEqual([]);
});
