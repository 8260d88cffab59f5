/** The gate is ordered, sharded and limited by measured times, and the soak runs what it leaves out. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PASSES, plant, testFile } from './support/planted.ts';

const TIMES = 'scripts/tests/times.tsv';
const listPassed = ({ output }: { output: string }) =>
  output.match(/(?<= passed +[\d.]+ s .*\/)\w+(?=\.test)/g);

test('the gate may fill its budget, and an unmeasured file counts for its allowance', async () => {
  const { run, write } = plant({
    [TIMES]:
      '2998.0\t1.0\ttest/a.test.ts\n500.0\t1.0\ttest/left.test.ts\n500.0\t1.0\ttest/gone.test.ts\n',
    'test/a.test.ts': testFile(PASSES),
    'test/left.test.ts': testFile(PASSES, 'soak'),
    'packages/a/test/new.test.ts': testFile(PASSES),
  });
  expect(await run('tests/budget')).toMatchObject({ code: 0 });
  write({ 'test/new.test.ts': testFile(PASSES) });
  const { code, output } = await run('tests/budget');
  expect(output).toContain('The gate takes 3020 s of CPU time, and its budget is 3000 s.');
  expect(output).toContain('2998.0 s  test/a.test.ts');
  expect(code).toBe(1);
});

test('a row that cannot be read is refused, and not taken for an unmeasured file', async () => {
  const { run } = plant({ [TIMES]: '# times\n900,5\t1.0\ttest/a.test.ts\n' });
  const { code, output } = await run('tests/budget');
  expect(output).toContain(`${TIMES}:2: write two numbers`);
  expect(code).toBe(1);
});

test('shards have equal CPU time, and a run starts with its longest file', async () => {
  const rows = { heavy: '9\t9', short: '4\t4', waits: '2\t60', middle: '3\t30' };
  const path = (name: string) => `packages/a/test/${name}.test.ts`;
  const { run } = plant({
    [TIMES]: Object.entries(rows)
      .map(([name, row]) => `${row}\t${path(name)}\n`)
      .join(''),
    ...Object.fromEntries(Object.keys(rows).map((name) => [path(name), testFile(PASSES)])),
  });
  expect(listPassed(await run('tests/all --shard=1/2'))).toEqual(['heavy']);
  expect(listPassed(await run('tests/all --shard=2/2'))?.toSorted()).toEqual([
    'middle',
    'short',
    'waits',
  ]);
  const { output } = await run('tests/main');
  expect(output.match(/\w+(?=\.test\.ts \(1 test)/g)).toEqual([
    'waits',
    'middle',
    'heavy',
    'short',
  ]);
});

test('a file that is tagged `soak` is left to the soak, which starts with it', async () => {
  const { run } = plant({
    'packages/a/test/a.test.ts': testFile(PASSES),
    'packages/a/test/b.test.ts': testFile(PASSES),
    'packages/a/test/left.test.ts': testFile(PASSES, 'soak'),
  });
  expect(listPassed(await run('tests/all'))?.toSorted()).toEqual(['a', 'b']);
  expect(listPassed(await run('tests/soak --seed=1'))).toEqual([
    'left',
    expect.any(String),
    expect.any(String),
  ]);
  expect((await run('tests/main')).output).toMatch(
    /and 1 that only `npm run soak` runs\.\n2 passed, 0 failed\n$/,
  );
});

test('--record measures the files that pass, keeps the others, and drops those that left the gate', async () => {
  const names = ['fails', 'gone', 'passes'];
  const { root, run } = plant({
    [TIMES]: names.map((name) => `777.0\t777.0\tpackages/a/test/${name}.test.ts\n`).join(''),
    'packages/a/test/fails.test.ts': testFile(`test('fails', () => expect(1).toBe(2));`),
    'packages/a/test/passes.test.ts': testFile(
      `test('passes', ({ task }) => void (task.file.meta.cpuMs = 1500));`,
    ),
  });
  await run('tests/all --record');
  expect(readFileSync(join(root, TIMES), 'utf8').trim().split('\n').slice(1)).toEqual([
    '777.0\t777.0\tpackages/a/test/fails.test.ts',
    expect.stringMatching(/^1\.5\t\d{1,2}\.\d\tpackages\/a\/test\/passes/),
  ]);
});
