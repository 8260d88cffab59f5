/** The gate fails for a flaky test, a skipped test and a failed installation, and a release waits for it. */
import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { PASSES, plant, STARTS_SERVER, tagged, testFile } from './support/planted.ts';

const CI = { CI: 'true' };
const FAILS_ONCE = `import { existsSync, writeFileSync } from 'node:fs';
  test('fails the first time', () => {
    const hasRun = existsSync('.cache/mark');
    writeFileSync('.cache/mark', '');
    expect(hasRun).toBe(true);
  });`;
const BECAUSE = `import { because } from '../../packages/testkit/src/skip-reason.ts';`;

test.each([
  ['tests/main', testFile(FAILS_ONCE)],
  ['tests/all', testFile(FAILS_ONCE, 'scenario')],
  ['tests/all', testFile(FAILS_ONCE.replace(', () =>', ', { retry: 2 }, () =>'))],
  ['tests/all --after-npm-test', testFile(STARTS_SERVER + FAILS_ONCE)],
])('a file that fails once fails `%s`', async (command, text) => {
  const { run } = plant({ 'packages/a/test/flaky.test.ts': text });
  const { code, output } = await run(command, CI);
  expect(output).toContain('FAILED packages/a/test/flaky.test.ts\n  fails the first time');
  expect(code).toBe(1);
});

test('the shards, and `npm test` with the rest, each run every file', async () => {
  const { run } = plant({
    'packages/a/test/unit.test.ts': testFile(PASSES),
    'packages/a/test/mixed.test.ts': testFile(
      `${PASSES} test('x', ${tagged('scenario')}, () => {});`,
    ),
    'packages/a/test/served.test.ts': testFile(STARTS_SERVER + PASSES),
    'test/alerting/story.test.ts': testFile(PASSES, 'scenario'),
  });
  const listPassed = async (command: string) =>
    (await run(command, CI)).output.match(/(?<= passed +[\d.]+ s .*\/)\w+(?=\.test)/g) ?? [];
  const shards = [
    await listPassed('tests/all --shard=1/2'),
    await listPassed('tests/all --shard=2/2'),
  ];
  expect(shards.flat().toSorted()).toEqual(['mixed', 'served', 'story', 'unit']);
  expect((await listPassed('tests/all --after-npm-test')).toSorted()).toEqual([
    'mixed',
    'served',
    'story',
  ]);
});

test.each([
  ['tests/all --shrad=1/4', 'The gate does not take "--shrad=1/4"'],
  ['tests/all --shard=5/4', 'The shard 5/4 has no test file. Write one from 1/4 to 1/4.'],
  ['tests/all --shard=3/4', 'The shard 3/4 has no test file.'],
  ['tests/main --shard=3/4', 'FAILED the run\n  it did not start'],
])('`%s` fails, and says why', async (command, why) => {
  const { code, output } = await plant({ 'packages/a/test/a.test.ts': testFile(PASSES) }).run(
    command,
  );
  expect(output).toContain(why);
  expect(code).toBe(1);
});

test('a file whose process dies fails the gate and is named, and the others run', async () => {
  const dies = testFile(`test('dies', () => process.kill(process.pid, 'SIGKILL'));`, 'scenario');
  const { run } = plant({
    'test/sim/dies-1.test.ts': dies,
    'test/sim/dies-2.test.ts': dies,
    'packages/a/test/a.test.ts': testFile(PASSES),
  });
  const { code, output } = await run('tests/all');
  expect(output).toContain('the process of test/sim/dies-1.test.ts was stopped');
  expect(output).toContain('\n1 passed, 1 failed');
  expect(code).toBe(1);
});

describe('a skip', () => {
  const SKIPS = {
    condition: `${BECAUSE} test.skipIf(because('nginx is not installed', true))('x', () => {});`,
    'no-reason': `test.runIf(false)('x', () => {});`,
    'empty-suite': `describe.skipIf(true)('x', () => {});`,
    'other-file': `test('x', ({ skip }) => skip('needs a Mac'));`,
  };
  const allowed = {
    'scripts/tests/allowed-skips.ts': `export const ALLOWED_SKIPS = { 'test/sim/listed.test.ts': ['needs a Mac'] };`,
    'test/sim/listed.test.ts': testFile(SKIPS['other-file'], 'scenario'),
    'test/sim/long.test.ts': testFile(
      `${PASSES} test('x', ${tagged('long')}, () => {}); describe.skipIf(true)('y', ${tagged('long')}, () => {});`,
      'scenario',
    ),
  };

  test('fails CI unless it is listed', async () => {
    const { run, write } = plant(allowed);
    expect(await run('tests/all', CI)).toMatchObject({ code: 0 });
    for (const [name, body] of Object.entries(SKIPS))
      write({ [`test/sim/${name}.test.ts`]: testFile(`${body} ${PASSES}`, 'scenario') });

    const { code, output } = await run('tests/all', CI);
    expect(output).toContain('x: skipped in CI (nginx is not installed). Install what it needs');
    const names = Object.keys(SKIPS).toSorted();
    expect(output.match(/(?<=^FAILED test\/sim\/)[\w-]+/gm)?.toSorted()).toEqual(names);
    expect(code).toBe(1);

    expect(await run('tests/all')).toMatchObject({ code: 0 });
  });
});

describe('a release', () => {
  const plantRelease = () => {
    const { root, run, write } = plant({
      'test/sim/flaky.test.ts': testFile(FAILS_ONCE),
      'scripts/release/parts.mjs': `export const PARTS = { npm: () => [[]] }, runCommand = () => console.log('PUBLISHED');`,
    });
    const publish = async (options = '') => {
      const { code, output } = await run(`release/main npm --publish ${options}`.trim(), {
        GITHUB_REPOSITORY: 'acme/monitor',
        GITHUB_REF: 'refs/tags/v1.0.0',
        IMAGE_REGISTRY: 'registry.example',
      });
      expect(output.includes('PUBLISHED'), output).toBe(code === 0);
      return output;
    };
    return { root, write, publish };
  };

  test('is refused if a test fails once', async () => {
    expect(await plantRelease().publish()).toContain(
      'Nothing is published, because the gate has failed',
    );
  });

  test('follows a pass of the gate', async () => {
    const { write, publish } = plantRelease();
    write({ '.cache/mark': '' });
    expect(await publish()).toMatch(/1 passed, 0 failed\s+PUBLISHED/);
  });

  test('relies on the workflow only for its own commit, unchanged', async () => {
    const { root, write, publish } = plantRelease();
    const commit = execFileSync('git', ['rev-parse', 'HEAD'], { cwd: root, encoding: 'utf8' });
    expect(await publish(`--gate-passed=${commit}`)).toBe('PUBLISHED\n');
    expect(await publish('--gate-passed=abc')).toContain(
      `the gate ran on abc, and not on ${commit.trim()}`,
    );
    write({ 'new.txt': '' });
    expect(await publish(`--gate-passed=${commit}`)).toContain('not committed:\n?? new.txt');
  });
});

test.each([
  ['debian', `installDebianPackages({ judge: 'no-such-judge' })`, 'judge (Debian packages)'],
  ['debian', 'unpackDebianPackages()', 'Debian’s chrony'],
  ['conda', `installCondaPackages({ judge: 'no-such-judge' })`, 'no-such-judge (conda-forge)'],
])('a failed installation fails CI, and only warns elsewhere: %s, %s', async (from, call, what) => {
  const { run } = plant({
    '.cache/bin/apt-get': '#!/bin/sh\nexit 100',
    '.cache/bin/micromamba': '#!/bin/sh\nexit 1',
    'scripts/install.mjs': `import * as all from './judges/${from}-packages.mjs'; await all.${call};`,
  });
  const [inCi, elsewhere] = [await run('install', CI), await run('install')];
  expect(inCi.output).toContain(`Could not install ${what}`);
  expect(elsewhere.output).toContain(`Some tests are skipped without ${what}`);
  expect([inCi.code, elsewhere.code]).toEqual([1, 0]);
});
