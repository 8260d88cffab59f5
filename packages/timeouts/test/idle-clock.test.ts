import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { idleClock } from '../src/index.ts';

test('stands still while a descendant is held up, and runs once all sleep', async () => {
  const shell = spawn('sh', ['-c', 'sleep 300 & echo $!; wait']);
  const descendant = Number(String(await once(shell.stdout, 'data')));
  onTestFinished(() => void process.kill(descendant, 'SIGKILL'));
  process.kill(descendant, 'SIGSTOP');
  const [idleMs, allMs] = [
    idleClock(() => shell.pid!),
    idleClock(() => Promise.resolve(undefined)),
  ];

  await expect.poll(allMs).toBeGreaterThan(0);
  expect(await idleMs()).toBe(0);
  process.kill(descendant, 'SIGCONT');
  await expect.poll(idleMs).toBeGreaterThan(0);
});
