/** Starts of `trustmonitor up` that meet another stack, or the compiled code of an earlier run. */
// @module-tag scenario
// @module-tag soak
import { chmod, mkdtemp, readdir, readFile, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { freePort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { TestProcess } from '../support/process.ts';
import { CLI } from '../support/program.ts';

const folder = await mkdtemp(join(tmpdir(), 'tm-stack-start-'));
// PostgreSQL runs as another user when this is root, and has to reach its data.
await chmod(folder, 0o755);
afterAll(() => rm(folder, { recursive: true }));
const env = {
  TMPDIR: folder,
  TM_CACHE_DIR: resolve(import.meta.dirname, '../../.cache'),
  // A host of their own, because the second stack takes a port that was not handed out.
  TM_HTTP_ADDR: `${process.platform === 'linux' ? '127.0.92.1' : '127.0.0.1'}:${await freePort()}`,
};

async function start(name: string) {
  const stack = new TestProcess(name, CLI, env, ['up', '--no-demo', '--data', join(folder, name)]);
  onTestFinished(async () => {
    await stack.end('SIGINT');
  });
  await until('the start', () => stack.log.includes('is running.') || !stack.isRunning);
  expect(stack.log).toContain('is running.');
  const read = async (file: string) =>
    JSON.parse(await readFile(join(folder, name, file), 'utf8')) as { apiUrl: string };
  return { stack, url: (await read('stack.json')).apiUrl, root: await read('root.json') };
}

test('two stacks that start at once on one port each get their own coordinator', async () => {
  for (const { stack, url, root } of await Promise.all([start('first'), start('second')])) {
    expect(await (await fetch(`${url}/v1/keys/root`)).json()).toEqual(root);
    expect(stack.log).not.toContain('is started again');
  }
});

test('the supervisor, the coordinator and the agent accept the code that they compiled before', async () => {
  const caches = join(folder, `trustmonitor-compiled-${process.geteuid?.()}`);
  const listFiles = async () =>
    Promise.all((await readdir(caches)).map(async (name) => (await stat(join(caches, name))).ino));
  const restart = async () => (await start('first')).stack.end('SIGINT');
  await restart();
  const before = await listFiles();
  expect(before).toHaveLength(3);
  await restart();
  expect(await listFiles()).toEqual(before);
});
