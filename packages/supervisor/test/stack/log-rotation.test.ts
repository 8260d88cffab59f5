/** The log of a process is rotated while it runs. */
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startChild } from '../../src/stack/child.ts';

const BYTES = 11 * 1024 * 1024;
const SCRIPT = `const { fstatSync, ftruncateSync, writeSync } = require('node:fs');
ftruncateSync(1, ${BYTES});
setInterval(() => { if (fstatSync(1).size === 0) { writeSync(1, 'after'); process.exit(); } }, 100);`;

test('an oversized log is rotated while the process keeps writing', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'tm-rotation-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [script, logFile] = [join(folder, 'child.cjs'), join(folder, 'child.log')];
  await writeFile(script, SCRIPT);
  await writeFile(logFile, 'old\n');
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const child = await startChild({
    name: 'child',
    script,
    args: [],
    env: {},
    logFile,
    recordFile: join(folder, 'record'),
  });
  onTestFinished(() => child.stop(0));
  await expect.poll(async () => (await stat(logFile)).size).not.toBe('old\n'.length);
  vi.advanceTimersToNextTimer();
  await child.exited;
  expect((await stat(`${logFile}.1`)).size).toBe(BYTES);
  expect(await readFile(logFile, 'utf8')).toBe('after');
  expect(await child.logTail()).toEqual(['after']);
});
