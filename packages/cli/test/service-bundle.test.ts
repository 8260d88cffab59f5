import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const LOADER = new URL('../src/service-bundle.ts', import.meta.url);
const FLAGS = ['--allow-natives-syntax', '--no-concurrent-recompilation', '--input-type=module'];

/** An exit ends the start at once. */
const SCRIPT = `
import { writeSync } from 'node:fs';
import { beginStart } from ${JSON.stringify(LOADER)};
beginStart('test');
function work(x) {
  let sum = 0;
  for (let i = 0; i < 10; i += 1) sum += x * i;
  return sum;
}
function report(when) {
  new Array(50_000).fill(1).forEach(work);
  writeSync(1, when + ': ' + %ActiveTierIsTurbofan(work) + '\\n');
}
report('during');
process.on('exit', () => report('after'));`;

test('a function that ran during the start is optimized after it', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [...FLAGS, '-e', SCRIPT], {
    env: { NODE_DISABLE_COMPILE_CACHE: '1' },
  });
  expect(stdout).toBe('during: false\nafter: true\n');
});
