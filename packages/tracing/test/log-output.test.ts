/** Logging in a real process whose log cannot be written. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';

const MODULE = new URL('../src/log-output.ts', import.meta.url).href;
const program = (body: string): string =>
  `import { openLogOutput } from '${MODULE}'; import fs from 'node:fs';
   const out = openLogOutput();
   for (let i = 0; i < 10000; i++) out.write('x'.repeat(999) + '\\n');
   ${body}`;

test('work goes on while nobody reads the log', async () => {
  const args = ['--input-type=module', '-e', program('process.exit(7)')];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  expect(await once(child, 'exit')).toEqual([7, null]);
});

test('work goes on when the log file is full, and the log then counts what it lost', async () => {
  const then = `fs.ftruncateSync(1); out.write('again\\n');`;
  // The limit on a file's size fails writes as a full disk does, without a mount.
  const script =
    'f=$(mktemp); (ulimit -f 2; exec "$0" --input-type=module -e "$1" >>"$f"); cat "$f"; rm "$f"';
  const child = spawn('/bin/sh', ['-c', script, process.execPath, program(then)]);
  const [dropped = '', again] = (await text(child.stdout)).trim().split('\n');
  expect(again).toBe('again');
  expect((JSON.parse(dropped) as { dropped: number }).dropped).toBeGreaterThanOrEqual(9_998);
});
