/** What a server hands out, each by the line that the console shows. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { DownloadsResource } from '@trustmonitor/protocol';
import { afterAll, expect, test } from 'vitest';
import { testNetwork } from '../../packages/coordinator/test/support/network.ts';
import { freePort } from '@trustmonitor/testkit/targets';
import { startNodeMirror } from '../support/node-mirror.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const folder = await mkdtemp(join(tmpdir(), 'tm-downloads-'));
const mirror = await startNodeMirror();
afterAll(() => Promise.all([rm(folder, { recursive: true }), mirror.close()]));
const httpPort = await freePort();
const url = `http://127.0.0.1:${httpPort}`;
const cacheFolder = join(folder, 'cache');
const network = await testNetwork();
await network.start({ httpPort, publicUrl: url, nodeMirror: mirror.url, cacheFolder });

const get = (path: string) => fetch(`${url}${path}`);
const listed = (await (await get('/v1/downloads')).json()) as DownloadsResource;
const lineOf = (id: string): string => listed.downloads.find((one) => one.id === id)!.command!;
const fetchOf = (id: string): string => lineOf(id).split(' && ')[0]!;

/** Gives the exit code, and then what was said. Each `place` is a home folder. */
async function sh(place: string, line: string, env = {}): Promise<string> {
  const cwd = join(folder, place);
  await mkdir(cwd, { recursive: true });
  const all = { PATH: process.env['PATH'], HOME: cwd, TM_BIN: join(cwd, 'bin'), ...env };
  return new Promise((done) => {
    execFile('/bin/sh', ['-c', line], { cwd, env: all }, (error, out, err) =>
      done(`${error?.code ?? 0} ${err}${out}`),
    );
  });
}

test('every file has its listed size and checksum, also after it was packed again', async () => {
  await rm(cacheFolder, { recursive: true });
  const checksums = await (await get('/install/SHA256SUMS')).text();
  for (const { file, url: address, bytes, sha256 } of listed.downloads) {
    const content = Buffer.from(await (await fetch(address)).arrayBuffer());
    expect([file, content.length, hash('sha256', content)]).toEqual([file, bytes, sha256]);
    expect(checksums).toContain(`${sha256}  ${file}\n`);
  }
});

test('the command line installs without PostgreSQL, upgrades, and installs the provider', async () => {
  expect(await sh('cli', lineOf('cli'))).toMatch(/^0 .*not on your PATH[^]*Installed trustmonitor/);
  expect(await sh('cli', lineOf('terraform'))).toMatch(/^0 [^]*Installed the provider/);
  expect(await sh('cli', 'bin/tm --version')).toBe(`0 ${listed.version}\n`);
  expect(await readdir(join(folder, 'cli/bin'))).toEqual([
    '.trustmonitor-cli',
    'tm',
    'trustmonitor',
  ]);
  expect(await readdir(join(folder, 'cli/bin/.trustmonitor-cli'))).not.toContain('node_modules');
});

test('the installer leaves another trustmonitor alone, and refuses a damaged download', async () => {
  await sh('taken', 'mkdir bin && echo theirs > bin/trustmonitor');
  expect(await sh('taken', lineOf('cli'))).toMatch(/^1 .*installed in another way/);
  expect(await readFile(join(folder, 'taken/bin/trustmonitor'), 'utf8')).toBe('theirs\n');

  const line = lineOf('cli').replace('| sh', `| sed "s/^CLI_SHA256='./&0/" | sh`);
  expect(await sh('damaged', line)).toMatch(/^1 .*cli\.tgz is damaged/);
  expect(await readdir(join(folder, 'damaged/bin'))).toEqual([]);
});

test('the TypeScript client runs from node_modules, and its types refuse a wrong field', async () => {
  const modules = join(folder, 'ts/node_modules');
  await mkdir(join(modules, '@trustmonitor/client'), { recursive: true });
  for (const name of ['openapi-fetch', 'eventsource-parser'])
    await symlink(join(ROOT, 'node_modules', name), join(modules, name));
  await writeFile(
    join(folder, 'ts/main.mts'),
    `import { createClient } from '@trustmonitor/client';
     const { data } = await createClient({ url: '${url}' }).GET('/v1/downloads');
     // @ts-expect-error
     console.log(data?.version, data?.versoin);`,
  );
  const unpack = 'tar -xzf *.tgz --strip-components=1 -C node_modules/@trustmonitor/client';
  const check = `node ${ROOT}/node_modules/typescript-native/bin/tsc --noEmit --strict --module nodenext main.mts`;
  expect(await sh('ts', `${fetchOf('typescript')} && ${unpack} && ${check} && node main.mts`)).toBe(
    `0 ${listed.version} undefined\n`,
  );
});

test.for([
  [
    'python',
    ['trustmonitor-python/pyproject.toml', 'trustmonitor-python/trustmonitor/__init__.py'],
  ],
  ['go', ['trustmonitor-go/go.mod', 'trustmonitor-go/api.go']],
  ['chart', ['trustmonitor/Chart.yaml', 'trustmonitor/files/rules.yml']],
  [
    'monitoring',
    ['rules.yml', 'dashboards/overview.json'].map((f) => `trustmonitor-monitoring/${f}`),
  ],
] as const)('the archive of %s has its files', async ([id, files]) => {
  const tests = files.map((file) => `test -s ${file}`).join(' && ');
  expect(await sh(id, `${fetchOf(id)} && tar -xzf *.tgz && ${tests}`)).toBe('0 ');
});

test('Node.js of another platform is fetched once, and only with its makers’ checksum', async () => {
  const program = join(folder, 'node');
  await writeFile(program, 'a program');
  await mirror.publish('darwin-arm64', program);
  await mirror.publish('darwin-x64', program, '0'.repeat(64));

  const replies = await Promise.all([1, 2, 3].map(() => get('/install/node/darwin-arm64')));
  const [packed] = await Promise.all(replies.map((reply) => reply.bytes()));
  expect(gunzipSync(packed!).toString()).toBe('a program');
  expect(await (await get('/install/node-status/darwin-arm64')).text()).toBe(
    `ready ${hash('sha256', packed!)}\n`,
  );
  expect(await (await get('/install/node-status/darwin-x64')).text()).toMatch(
    /^the server cannot prepare Node.js for darwin-x64.*TM_NODE_MIRROR/,
  );
  expect((await get('/install/node/darwin-x64')).status).toBe(500);
  expect((await get('/install/node/..%2Fx')).status).toBe(422);
  expect(mirror.requests.filter((name) => name.endsWith('.tar.gz'))).toHaveLength(2);
});
