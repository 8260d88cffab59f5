/** `npm run test:due` runs what has not passed on the present code, and a release waits for it. */
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@trustmonitor/testkit/until';
import { expect, test } from 'vitest';
import { PASSES, plant, tagged, testFile } from './support/planted.ts';

const MIXED = testFile(`${PASSES} test('story', ${tagged('scenario')}, () => {});`);
const LONG = testFile(`${PASSES} test('hours', ${tagged('long')}, () => {});`);

test('a change makes the files due that it can affect, and no others', async () => {
  const files = {
    'README.md': '',
    'docs/page.md': '',
    'packages/low/src/index.ts': '',
    'packages/high/src/index.ts': `// import '@trustmonitor/low';`,
    'packages/low/test/low.test.ts': testFile(PASSES),
    'packages/low/test/data.json': '',
    'packages/high/test/helper.ts': '',
    'packages/high/test/high.test.ts': testFile(`import './helper.ts'; ${PASSES}`),
    'test/sim/program.test.ts': testFile(PASSES),
    'test/sim/manual.test.ts': testFile(
      `new URL('../../docs/page.md', import.meta.url); ${PASSES}`,
    ),
  };
  const { run, write, listDue } = plant({ ...files, 'tsconfig.json': '{}' });
  expect(await run('test')).toMatchObject({ code: 0 });
  expect(await listDue()).toEqual([]);
  const listDueAfter = async (file: keyof typeof files) => {
    write({ [file]: `${files[file]}\n` });
    const due = await listDue();
    write({ [file]: files[file] });
    return due.map((line) => line.replace('main ', '')).join(' ');
  };
  expect(await listDueAfter('docs/page.md')).toBe('manual');
  expect(await listDueAfter('packages/high/test/helper.ts')).toBe('high');
  expect(await listDueAfter('packages/low/test/low.test.ts')).toBe('low');
  expect(await listDueAfter('packages/low/test/data.json')).toBe('low');
  expect(await listDueAfter('packages/high/src/index.ts')).toBe('high manual program');
  expect(await listDueAfter('packages/low/src/index.ts')).toBe('high low manual program');
  write({ 'tsconfig.json': '{ }' });
  expect(await listDue()).toHaveLength(4);
});

test('only the tests that ran count', async () => {
  const { run, listDue } = plant({ 'test/sim/mixed.test.ts': MIXED, 'test/sim/big.test.ts': LONG });
  const all = ['main big', 'main mixed', 'scenarios mixed', 'long big'];
  expect(await run('test-all -t=passes')).toMatchObject({ code: 0 });
  expect(await run('test-all --retry=1')).toMatchObject({ code: 0 });
  expect(await run('test-due --minutes=0')).toMatchObject({ code: 2 });
  expect(await listDue()).toEqual(all);
  expect(await run('test')).toMatchObject({ code: 0 });
  expect(await listDue()).toEqual(all.slice(2));

  const { code, output } = await run('test-due --part=scenarios,long');
  expect(output).toMatch(/^scenarios +1 +1 +0 +0 +1 .*\nlong +1 +1 +0 +0 +2 /m);
  expect(code).toBe(0);
  expect(await listDue()).toEqual([]);
});

test('an option replaces the one that a part has by default', async () => {
  const { run, listDue } = plant({
    'test/sim/big.test.ts': LONG,
    'scripts/long-tests.mjs': `export const ALONE = [], WAITING = ['test/sim/big.test.ts'], ONE_AT_A_TIME = [];`,
  });
  expect(await run('test-due --part=long --maxWorkers=1')).toMatchObject({ code: 0 });
  expect(await listDue('--part=long')).toEqual([]);
});

test('a file stays due after a failure, a stray error, or a change during its run', async () => {
  const { run, listDue } = plant({
    'docs/page.md': '',
    'test/sim/edits.test.ts': testFile(`import { utimesSync } from 'node:fs';
      test('x', () => utimesSync('docs/page.md', 0, 0));`),
    'test/sim/fails.test.ts': testFile(`test('x', () => expect(1).toBe(2));`),
    'test/sim/passes.test.ts': testFile(PASSES),
    'test/sim/stray.test.ts': testFile(`test('x', async () => {
      void Promise.reject(new Error('stray'));
      await new Promise(setImmediate);
    });`),
  });
  expect(await run('test-due --part=main')).toMatchObject({ code: 1 });
  expect(await listDue()).toEqual(['main edits', 'main fails', 'main stray']);
});

test.each([
  ['killGroup', 'SIGINT'],
  ['kill', 'SIGTERM'],
  ['kill', 'SIGKILL'],
] as const)('a run ends its worker, and resumes, after %s with %s', async (how, signal) => {
  const { root, start, run, listDue } = plant({
    'test/sim/first.test.ts': testFile(PASSES),
    'test/sim/second.test.ts': testFile(
      `import { existsSync, writeFileSync } from 'node:fs';
      test('hangs the first time', () => {
        if (existsSync('.cache/mark')) return;
        process.once('exit', () => writeFileSync('.cache/ended', ''));
        writeFileSync('.cache/mark', '');
        return new Promise(() => setInterval(() => {}, 1000));
      });`,
      'scenario',
    ),
  });
  const running = start('test-due');
  await until('the second file', () => existsSync(join(root, '.cache/mark')));
  running[how](signal);
  expect((await running.ended).code).not.toBe(0);
  await until('the worker to end', () => existsSync(join(root, '.cache/ended')));
  expect(await listDue()).toEqual(['scenarios second']);

  const { code, output } = await run('test-long --continue');
  expect(output).not.toContain('first.test.ts');
  expect(code).toBe(0);
});

test('a release needs the records of all shards, on its own code', async () => {
  const files = {
    'packages/a/src/index.ts': '',
    'test/sim/big.test.ts': LONG,
    'test/sim/mixed.test.ts': MIXED,
    'scripts/release/parts.mjs': `export const PARTS = { npm: () => [[]] }, runCommand = () => console.log('published');`,
  };
  const publisher = plant(files);
  const publish = () =>
    publisher.run('release npm --publish', {
      GITHUB_REPOSITORY: 'acme/monitor',
      GITHUB_REF: 'refs/tags/v1.0.0',
      IMAGE_REGISTRY: 'registry.example',
    });
  const expectRefusal = async () => {
    const { code, output } = await publish();
    expect(output).toContain('Nothing is published, because not all tests have passed');
    expect(code).toBe(1);
  };
  for (const shard of ['1/3', '2/3', '3/3']) {
    await expectRefusal();
    const { root, run } = plant(files);
    expect(await run(`test-due --shard=${shard}`, { CI: 'true' })).toMatchObject({ code: 0 });
    const record = '.cache/test-record';
    cpSync(join(root, record), join(publisher.root, record), { recursive: true });
  }
  expect(await publish()).toEqual({ code: 0, output: 'published\n' });
  publisher.write({ 'packages/a/src/index.ts': '\n' });
  await expectRefusal();
});
