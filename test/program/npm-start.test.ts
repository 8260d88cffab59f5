/** The README's first screen, by its own command. Outages and their evidence are in outage.test.ts. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmod, cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { WarningResource } from '@trustmonitor/protocol';
import { freePort, makeAuthority, makeCertificate } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeEach, expect, onTestFailed, test } from 'vitest';
import { ApiClient } from '../support/api-client.ts';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const { scripts } = JSON.parse(await readFile(join(ROOT, 'package.json'), 'utf8')) as {
  scripts: { start: string };
};
const folder = await mkdtemp(join(tmpdir(), 'tm-npm-start-'));
// PostgreSQL runs as another user when this is root, and has to reach its data.
await chmod(folder, 0o755);
const data = join(folder, 'mine');
const address = `127.0.0.1:${await freePort()}`;

const issuer = makeAuthority();
const { certificate: cert, key } = makeCertificate({
  commonName: 'shop.example',
  names: ['127.0.0.1'],
  validFromDays: -87,
  validForDays: 3,
  issuer,
});
const shop = createServer({ cert, key }, (_request, response) => response.end('ok'));
await once(shop.listen(0, '127.0.0.1'), 'listening');

let stack: TestProcess;
let api: ApiClient;

async function start(): Promise<void> {
  const env = { TM_HTTP_ADDR: address, TM_CACHE_DIR: join(ROOT, '.cache') };
  const args = ['--no-demo', '--data', data];
  // As npm runs it. The shell drops the Node.js that `TestProcess` puts before the script.
  const asNpm = ['sh', '-c', `cd "$0" && shift 2 && ${scripts.start} "$@"`, ROOT];
  stack = new TestProcess('npm start', 'start', env, args, asNpm);
  await until('the start', () => stack.log.includes('is running.') || !stack.isRunning || null);
  expect(stack.isRunning).toBe(true);
  const token = await readFile(join(data, 'admin.token'), 'utf8');
  api = new ApiClient(`http://${address}`, token.trim());
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

beforeEach(() => onTestFailed(() => void process.stderr.write(stack.log)));
afterAll(async () => {
  await stack.end('SIGINT');
  shop.close();
  await rm(folder, { recursive: true, force: true });
});

test('`npm start -- --no-demo --data mine` starts empty, with one agent and the console', async () => {
  await start();
  expect((await api.agents()).data).toMatchObject([{ state: 'alive' }]);
  expect((await api.call('GET', '/v1/monitors')).body).toMatchObject({ data: [] });
  const page = await fetch(api.url, { headers: { accept: 'text/html' } });
  expect(await page.text()).toContain('<title>TrustMonitor');
});

test('no launcher stays beside `up`', async () => {
  const described = await readFile(join(data, 'stack.json'), 'utf8');
  expect(JSON.parse(described)).toMatchObject({ pids: { stack: stack.pid } });
});

test('an expiring certificate raises a warning that costs no uptime', async () => {
  const url = `https://127.0.0.1:${(shop.address() as AddressInfo).port}/`;
  const monitor = { id: 'shop', url, http: { tls: { ca: issuer.certificate } } };
  expect((await api.call('POST', '/v1/monitors', monitor)).status).toBe(201);
  const warning = await until('the warning', async () => {
    return (await api.call<{ data: WarningResource[] }>('GET', '/v1/warnings')).body.data[0];
  });
  expect(warning).toMatchObject({ kind: 'certificate', monitors: ['shop'] });
  expect((await api.monitor('shop')).verdict).toBe('up');
  expect((await api.incidents('shop')).data).toEqual([]);
});

test('Ctrl-C stops everything, and the data is kept', async () => {
  const described = await readFile(join(data, 'stack.json'), 'utf8');
  const pids = Object.values((JSON.parse(described) as { pids: Record<string, number> }).pids);
  const rounds = (await api.rounds('shop')).data.map(({ id }) => id);
  expect(pids.filter(isAlive).length).toBeGreaterThanOrEqual(4);
  expect(rounds).not.toEqual([]);

  // The terminal sends the first, and npm passes on a second.
  stack.signal('SIGINT');
  expect(await stack.end('SIGTERM')).toBe(0);
  expect(pids.filter(isAlive)).toEqual([]);

  await start();
  expect((await api.rounds('shop')).data.map(({ id }) => id)).toEqual(
    expect.arrayContaining(rounds),
  );
});

test('`npm start -- --help` gives the help of `up`, and needs no build', async () => {
  const { stdout } = spawnSync(process.execPath, [CLI, 'up', '--help'], { encoding: 'utf8' });
  const help = stdout.replace('trustmonitor up', 'npm start --');
  await expect(help).toMatchFileSnapshot('../../scripts/start/help.txt');
  const copy = join(folder, 'unbuilt/scripts');
  await cp(join(ROOT, 'scripts'), copy, { recursive: true });
  const args = [join(copy, 'start/start.sh'), '--no-demo', '--help'];
  expect(spawnSync('sh', args, { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stdout: help,
  });
});

test('a failed build ends with its reason, and starts nothing', async () => {
  const copy = join(folder, 'incomplete/scripts');
  await cp(join(ROOT, 'scripts'), copy, { recursive: true });
  const ended = spawnSync('sh', [join(copy, 'start/start.sh')], { encoding: 'utf8' });
  expect(ended.stderr.trim()).toMatch(/this is not a whole checkout\.$/);
  expect(ended.status).toBe(1);
});

test('a checkout with CRLF is refused before anything is installed', async () => {
  await cp(join(ROOT, 'scripts'), join(folder, 'crlf/scripts'), { recursive: true });
  await writeFile(join(folder, 'crlf/LICENSE'), 'Apache License\r\n');
  const ended = spawnSync('sh', [join(folder, 'crlf/scripts/start/start.sh')], {
    encoding: 'utf8',
  });
  expect(ended.stderr).toMatch(/CRLF[^]*Clone the repository again/);
  expect(ended.status).toBe(1);
});

test.each([
  ['memory', 'process.constrainedMemory=()=>2e8', /needs 340 MB of memory, and 200 MB[^]*add swap/],
  [
    'disk space',
    'fs.statfsSync=()=>({blocks:9,bavail:5,bsize:1e6})',
    /600 MB of disk space.* 5 MB/,
  ],
])('too little %s is named before anything is installed', async (name, change, words) => {
  const clone = join(folder, name);
  await cp(join(ROOT, 'scripts'), join(clone, 'scripts'), { recursive: true });
  await cp(join(ROOT, 'package-lock.json'), join(clone, 'package-lock.json'));
  const machine =
    `data:text/javascript,import fs from 'node:fs';import module from 'node:module';${change};` +
    `const read=fs.readFileSync;fs.readFileSync=(file,...rest)=>file==='/proc/meminfo'` +
    `&&'MemAvailable: 900000 kB\\nSwapFree: 0 kB'||read(file,...rest);module.syncBuiltinESMExports()`;
  const args = ['--import', machine, join(clone, 'scripts/start/bootstrap.mjs')];
  const ended = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(ended).toMatchObject({ status: 1, stdout: '' });
  expect(ended.stderr).toMatch(words);
});

test.each([
  ['npm start', [join(ROOT, 'scripts/start/refuse-windows.mjs')]],
  ['up', [CLI, 'up']],
])('on Windows, `%s` says at once to use WSL', (_name, command) => {
  const asWindows =
    'data:text/javascript,Object.defineProperty(process,"platform",{value:"win32"})';
  const args = ['--import', asWindows, ...command, '--data', data, '--http-addr', address];
  const ended = spawnSync(process.execPath, args, { encoding: 'utf8' });
  expect(ended).toMatchObject({ stdout: '', stderr: expect.stringContaining('WSL') as string });
  expect(ended.status).toBeGreaterThan(0);
});
