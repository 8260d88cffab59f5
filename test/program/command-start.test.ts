/** The installed command keeps its compiled code between runs, and never depends on it. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { CLI } from '../support/program.ts';

const FILE = 'apiVersion: trustmonitor/v1\nmonitors: [{ id: shop, url: "https://shop.example/" }]';

function scratch() {
  const root = fs.mkdtempSync(join(tmpdir(), 'tm-start-'));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const file = join(root, 'monitors.yaml');
  fs.writeFileSync(file, FILE);
  const caches = join(root, `trustmonitor-compiled-${process.geteuid?.()}`);
  const run = (env = {}) =>
    spawnSync(process.execPath, [CLI, 'validate', file], {
      env: { TMPDIR: root, ...env },
      encoding: 'utf8',
    });
  const validate = (env = {}): void => {
    const { status, stderr } = run(env);
    expect([status, stderr]).toEqual([0, `${file} is valid: 1 monitor, 0 channels.\n`]);
  };
  return {
    caches,
    file,
    run,
    validate,
    cache: () => join(caches, fs.readdirSync(caches)[0] ?? ''),
  };
}

test('the first run writes a cache, which the second accepts', () => {
  const { validate, cache } = scratch();
  validate();
  const { ino, mode } = fs.statSync(cache());
  expect(mode & 0o777).toBe(0o600);
  validate();
  expect(fs.statSync(cache()).ino).toBe(ino);
});

test('a service keeps its cache in the folder that systemd gives it, if it can use that', () => {
  const [temporary, service] = [scratch(), scratch()];
  temporary.validate({ CACHE_DIRECTORY: `${dirname(service.caches)}:/other` });
  expect([fs.existsSync(temporary.caches), fs.readdirSync(service.caches).length]).toEqual([
    false,
    1,
  ]);
  temporary.validate({ CACHE_DIRECTORY: service.file });
  expect(fs.readdirSync(temporary.caches)).toHaveLength(1);
});

test('a damaged cache is replaced, and old ones are deleted', () => {
  const { caches, validate, cache } = scratch();
  validate();
  const file = cache();
  const damaged = fs.readFileSync(file).fill(0xff, 1_000, 200_000);
  fs.writeFileSync(file, damaged);
  fs.writeFileSync(join(caches, 'earlier'), '');
  fs.utimesSync(join(caches, 'earlier'), 0, 0);
  validate();
  expect(fs.readFileSync(file).equals(damaged)).toBe(false);
  expect(fs.readdirSync(caches)).toHaveLength(1);
});

test('a folder that others can write is not used', () => {
  const { caches, validate } = scratch();
  fs.mkdirSync(caches);
  fs.chmodSync(caches, 0o777);
  validate();
  expect(fs.readdirSync(caches)).toEqual([]);
});

test('NODE_DISABLE_COMPILE_CACHE turns the cache off', () => {
  const { caches, validate } = scratch();
  validate({ NODE_DISABLE_COMPILE_CACHE: '1' });
  expect(fs.existsSync(caches)).toBe(false);
});

test('a cached command still loads the parts that its last run did not use', () => {
  const { validate, file, run } = scratch();
  validate();
  const steps = [
    { name: 'home', request: { url: 'https://shop.example/' }, save: { id: 'css(a:nothing)' } },
  ];
  const monitors = [
    { id: 'text', url: 'https://shop.example/', assertions: ['body matches "(a"'] },
    { id: 'steps', type: 'journey', steps },
  ];
  fs.writeFileSync(file, JSON.stringify({ apiVersion: 'trustmonitor/v1', monitors }));
  const { status, stderr } = run();
  expect(stderr).toContain('regular expression');
  expect(stderr).toContain('has no valid CSS selector');
  expect(status).toBe(2);
});

test('`server run`, which stays for months, loads from the same script as the short commands', () => {
  const { caches } = scratch();
  const { stdout } = spawnSync(process.execPath, [CLI, 'server', 'run', '--help'], {
    env: { TMPDIR: dirname(caches) },
    encoding: 'utf8',
  });
  expect(stdout).toContain('Usage: trustmonitor server run [options]');
  expect(fs.readdirSync(caches)).toEqual([expect.stringMatching(/-server-run$/)]);
});
