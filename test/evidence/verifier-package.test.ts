/** The verifier as others get it: packed, installed into an empty folder, and run there. */
// @module-tag scenario
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { incidentFixture } from '../../packages/evidence/test/fixture/incident.ts';
import { CLI } from '../support/program.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const BUILT = join(ROOT, 'packages/cli/dist/verifier');

let folder: string;
let alone: string;

interface Ran {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

function run(command: string, args: readonly string[], cwd: string): Promise<Ran> {
  return new Promise((done) => {
    execFile(command, args, { cwd }, (error, stdout, stderr) => {
      done({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr });
    });
  });
}

async function succeed(command: string, args: readonly string[], cwd: string): Promise<string> {
  const { code, stdout, stderr } = await run(command, args, cwd);
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} ended with ${code}: ${stderr}`);
  return stdout;
}

const pack = async (source: string): Promise<string> => {
  const flags = ['pack', source, '--pack-destination', folder, '--json', '--ignore-scripts'];
  const [packed] = JSON.parse(await succeed('npm', flags, folder)) as { filename: string }[];
  return join(folder, packed!.filename);
};

beforeAll(async () => {
  await succeed(process.execPath, [join(ROOT, 'scripts/build/verifier.ts')], ROOT);
  folder = await mkdtemp(join(tmpdir(), 'tm-verifier-'));
  const tarball = await pack(BUILT);
  const home = join(folder, 'home');
  await mkdir(home);
  await writeFile(join(home, 'package.json'), '{"private":true}');
  await succeed('npm', ['install', '--offline', '--no-audit', '--no-fund', tarball], home);
  alone = join(home, 'node_modules/.bin/trustmonitor-verify');
});

afterAll(() => rm(folder, { recursive: true, force: true }));

async function verifyBoth(bundle: Uint8Array, flags: readonly string[] = []) {
  const { net } = incidentFixture();
  const files = await mkdtemp(join(folder, 'case-'));
  await writeFile(join(files, 'bundle.json'), bundle);
  await writeFile(join(files, 'root.json'), JSON.stringify(net.root));
  const args = ['bundle.json', '--root', 'root.json', ...flags];
  const [packed, whole] = await Promise.all([
    run(alone, args, files),
    run(process.execPath, [CLI, 'verify', ...args], files),
  ]);
  expect(packed).toEqual(whole);
  return packed;
}

test('verifies a valid bundle with the same output as the full CLI', async () => {
  const { bytes } = incidentFixture();
  const { code, stdout, stderr } = await verifyBoth(bytes);
  expect(code).toBe(0);
  expect(stderr).toMatch(/^Verified: [^]*\nok {4}bundle\.format /);
  expect(stderr).toMatch(/PASSED: incident \S+ of checkout \(resolve\), 25 checks\n$/);
  expect(stdout).toContain('https://shop.example/checkout');
});

test('the bundled program runs `verify` without loading the other commands', async () => {
  // V8's coverage lists every script that was loaded.
  const coverage = join(folder, 'coverage');
  const command = [process.execPath, CLI, 'verify', '--help'];
  await succeed('env', [`NODE_V8_COVERAGE=${coverage}`, ...command], folder);
  const loaded = await readFile(join(coverage, (await readdir(coverage))[0]!), 'utf8');
  expect(loaded.includes('cli/dist/verifier.js')).toBe(true);
  expect(loaded.match(/dist\/program\/[^"]*\bstart\b[^"]*/)).toBeNull();
});

test('rejects a tampered bundle in text and JSON output', async () => {
  const { bytes } = incidentFixture();
  const text = new TextDecoder().decode(bytes);
  const tampered = new TextEncoder().encode(text.replace(/durationMs\\":84/, 'durationMs\\":85'));
  expect(await verifyBoth(tampered)).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringMatching(/FAILED: votes\.inclusion: .*\n$/),
  });
  const { code, stdout } = await verifyBoth(tampered, ['--format', 'json']);
  expect([code, JSON.parse(stdout)]).toEqual([1, expect.objectContaining({ passed: false })]);
});

test('reports usage errors and invalid files, and includes the verifier page', async () => {
  expect(await verifyBoth(new TextEncoder().encode('hello'))).toMatchObject({ code: 2 });
  expect(await run(alone, ['bundle.json'], folder)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('no trusted root key was given'),
  });
  const page = join(folder, 'page.html');
  expect(await run(alone, ['--save-page', page], folder)).toMatchObject({ code: 0 });
  expect(await readFile(page, 'utf8')).toMatch(/^<!doctype html>/);
});

test.for([
  [
    'an old Node.js',
    "Object.defineProperty(process.versions,'node',{value:'20.1.0'})",
    'needs Node.js 26',
  ],
  ['a missing built-in', 'globalThis.TextDecoder=undefined', 'cannot run'],
  [
    'cryptography that fails',
    "process.getBuiltinModule('crypto').verify=()=>false",
    'cannot check Ed25519',
  ],
  ['an internal error', "Date.now=()=>{throw Error('no clock')}", 'no clock'],
])('with %s, it exits with 2 and gives no verdict', async ([, fault, reason]) => {
  const { net, bytes } = incidentFixture();
  await writeFile(join(folder, 'sound.json'), bytes);
  await writeFile(join(folder, 'root.json'), JSON.stringify(net.root));
  const args = [`--import=data:text/javascript,${fault}`, alone, 'sound.json', '--root=root.json'];
  const { code, stderr } = await run(process.execPath, args, folder);
  expect([code, stderr]).toEqual([2, expect.stringContaining(reason!)]);
  expect(stderr).not.toMatch(/not verified/i);
});
