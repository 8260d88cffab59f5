/** The lock between real processes. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { identityOf, LockHeld, parseIdentity, takeLock } from '../src/index.ts';

const FORMAT = { write: JSON.stringify, read: parseIdentity };
const MODULE = new URL('../src/index.ts', import.meta.url).href;
/** Tries the lock for each line of input, says how that went, and keeps what it got. */
const CONTENDER = `
  import { createInterface } from 'node:readline';
  import { parseIdentity, takeLock } from ${JSON.stringify(MODULE)};
  const kept = [];
  console.log('ready');
  for await (const file of createInterface(process.stdin)) {
    await takeLock(file, { write: JSON.stringify, read: parseIdentity }).then(
      (unlock) => (kept.push(unlock), console.log('locked')),
      (error) => console.log('held by ' + error.pid),
    );
  }`;

async function scratchFile(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'tm-lock-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return join(folder, 'stack.lock');
}

async function startContender(wrapper: readonly string[] = []) {
  const [command, ...args] = [...wrapper, process.execPath, '--input-type=module', '-e', CONTENDER];
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.stdin.end();
    await exited;
  });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  await lines.next();
  return {
    pid: child.pid!,
    async tryLock(file: string): Promise<unknown> {
      child.stdin.write(`${file}\n`);
      return (await lines.next()).value;
    },
    kill: () => (child.kill('SIGKILL'), exited),
  };
}

test('keeps others out and names its holder, until that is killed', async () => {
  const [file, other] = [await scratchFile(), await startContender()];
  expect(await other.tryLock(file)).toBe('locked');
  await expect(takeLock(file, FORMAT)).rejects.toMatchObject({ pid: other.pid });

  await other.kill();
  const unlock = await takeLock(file, FORMAT);
  await expect(takeLock(file, FORMAT)).rejects.toBeInstanceOf(LockHeld);
  await unlock();
  expect(await readdir(join(file, '..'))).toEqual([]);
});

test('holds although the process id in the file means nothing here', async () => {
  const [file, other] = [await scratchFile(), await startContender()];
  expect(await other.tryLock(file)).toBe('locked');
  const foreign = JSON.stringify({ pid: 2 ** 22 - 1, birth: '1' });
  await writeFile(file, foreign);
  await expect(takeLock(file, FORMAT)).rejects.toMatchObject({ pid: null });
  expect(await readFile(file, 'utf8')).toBe(foreign);
});

const CONTAINER = ['unshare', '--map-root-user', '--pid', '--fork', '--mount-proc', '--net'];

test('holds between two process namespaces', { tags: 'scenario' }, async ({ skip }) => {
  skip(spawnSync('env', [...CONTAINER, 'true']).status !== 0, 'needs namespaces');
  const file = await scratchFile();
  const [first, second] = [await startContender(CONTAINER), await startContender(CONTAINER)];
  expect(await first.tryLock(file)).toBe('locked');
  expect(await second.tryLock(file)).toBe('held by null');
});

test('of several that find a stale file at once, one gets the lock', async () => {
  const contenders = await Promise.all([1, 2, 3, 4].map(() => startContender()));
  for (let round = 0; round < 10; round += 1) {
    const file = await scratchFile();
    await writeFile(file, JSON.stringify({ pid: 2 ** 22 - 1, birth: '1' }));
    const outcomes = await Promise.all(contenders.map((one) => one.tryLock(file)));
    expect(outcomes.filter((outcome) => outcome === 'locked')).toHaveLength(1);
  }
});

test('a running process of an earlier release, which only wrote its id, keeps the lock', async () => {
  const [file, earlier] = [await scratchFile(), await startContender()];
  await writeFile(file, JSON.stringify(await identityOf(earlier.pid)));
  await expect(takeLock(file, FORMAT)).rejects.toMatchObject({ pid: earlier.pid });
});

test('a file that names this very process, as after a reboot, is stale', async () => {
  const file = await scratchFile();
  await writeFile(file, JSON.stringify(await identityOf(process.pid)));
  await expect(takeLock(file, FORMAT).then((unlock) => unlock())).resolves.toBeUndefined();
});
