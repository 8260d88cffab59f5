/** `npm run soak` draws new seeds, ends, and says how to repeat a failure. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { PASSES, plant, STARTS_SERVER, tagged, testFile } from './support/planted.ts';

const NOTES_SETTINGS = `import { appendFileSync } from 'node:fs';
  const { TM_SEED, TM_LONG, TM_JITTER } = process.env;
  test('notes', () => appendFileSync('.cache/notes', [TM_SEED, TM_LONG, TM_JITTER].join() + '\\n'));`;
const readNotes = (root: string) => readFileSync(join(root, '.cache/notes'), 'utf8');

test('a failure names a command that repeats it, and the gate keeps its own seed', async () => {
  const { root, run } = plant({
    'test/sim/big.test.ts': testFile(
      `${NOTES_SETTINGS} test('hours', ${tagged('long')}, () => expect(1).toBe(2));`,
    ),
  });
  const first = await run('tests/soak');
  const [, command = '', seed] = /npm run (soak -- --seed=(\d+) \S+)/.exec(first.output) ?? [];
  const again = await run(`tests/${command.replace(' -- ', ' ')}`);
  const gate = await run('tests/all', { TM_LONG: '1', TM_SEED: '7', TM_JITTER: '7' });
  expect([first.code, again.code, gate.code]).toEqual([1, 1, 0]);
  expect(readNotes(root)).toBe(`${seed},1,\n${seed},1,\n,,\n`);
});

test('a file that starts a server runs with delays, and at its full size', async () => {
  const { root, run } = plant({
    'packages/a/test/served.test.ts': testFile(STARTS_SERVER + NOTES_SETTINGS),
  });
  expect(await run('tests/soak --seed=5', { CI: 'true' })).toMatchObject({ code: 0 });
  expect(readNotes(root)).toBe('5,,5\n5,1,\n');
});

test('no test starts after the time is up, and that is no failure', async () => {
  const slow = `test('slow', () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000));`;
  const { run } = plant({ 'test/sim/endless.test.ts': testFile(slow.repeat(1_000)) });
  const { code, output } = await run('tests/soak --minutes=0.02', { CI: 'true' });
  expect(output).toMatch(/\n\d{1,2} passed, 0 failed\n/);
  expect(code).toBe(0);
});

test('a test that outlasts the time is abandoned, and an earlier failure still counts', async () => {
  const hangs = `import { afterAll } from 'vitest';
    afterAll(() => { throw new Error('a leak'); });
    test('hangs', () => new Promise(() => setInterval(() => {}, 1000)));`;
  const soak = (body: string) =>
    plant({ 'test/sim/endless.test.ts': testFile(body) }).run('tests/soak --minutes=0.15');
  const [quiet, failed] = await Promise.all([
    soak(PASSES + hangs),
    soak(`test('fails', () => expect(1).toBe(2)); ${hangs}`),
  ]);
  expect(quiet.output).toContain('1 passed, 0 failed');
  expect(quiet.output).not.toMatch(/FAILED|min] 1\/1/);
  expect(failed.output).toMatch(/To repeat it: [^\n]+\n0 passed, 1 failed/);
  expect([quiet.code, failed.code]).toEqual([0, 1]);
});

test.each(['--minutes=soon', '--part=long', '--shard=3/2'])('%s is refused', async (option) => {
  const { code, output } = await plant({ 'test/sim/a.test.ts': testFile(PASSES) }).run(
    `tests/soak ${option}`,
  );
  expect(output).toContain(option.split('=')[1]);
  expect(code).toBe(1);
});

test.each([
  ['tests/soak', 'killGroup', 'SIGINT'],
  ['tests/all', 'kill', 'SIGTERM'],
  ['tests/all', 'kill', 'SIGKILL'],
] as const)('%s ends its worker after %s with %s', async (command, how, signal) => {
  const { root, start } = plant({
    'test/sim/hanging.test.ts': testFile(
      `import { writeFileSync } from 'node:fs';
      test('hangs', () => {
        process.once('exit', () => writeFileSync('.cache/ended', ''));
        writeFileSync('.cache/mark', '');
        return new Promise(() => setInterval(() => {}, 1000));
      });`,
    ),
  });
  const running = start(command);
  await until('the test', () => existsSync(join(root, '.cache/mark')));
  running[how](signal);
  expect((await running.ended).code).not.toBe(0);
  await until('the worker to end', () => existsSync(join(root, '.cache/ended')));
});
