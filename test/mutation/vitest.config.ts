/**
 * Mutation testing: `npx vitest run --config test/mutation/vitest.config.ts`.
 * `TM_MUTATE=quorum/src/regions,verify/votes` takes only sources with such a path.
 *
 * Stryker starts the test files again for each mutant. Here a test is repeated within its process, and only for the
 * mutants that change one of its values, so that thousands of them take minutes.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { defineConfig } from 'vitest/config';
import type { Reporter } from 'vitest/node';
import { parse } from 'yaml';
import { instrument } from './instrument.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const PACKAGES = join(ROOT, 'packages');

/** The code that decides a verdict, a proof or a page, and the tests that must catch a wrong line in it. */
const SUBJECTS = {
  quorum: { sources: ['quorum/src'], tests: ['quorum/test'] },
  verifier: {
    sources: [
      'evidence/src/verify',
      'evidence/src/keyring/expand.ts',
      'evidence/src/keyring/read.ts',
      'evidence/src/keyring/capacity.ts',
    ],
    tests: ['evidence/test/{verify,bundle,keyring,maintenance,uptime}'],
  },
  router: {
    sources: ['alerting/src/routing', 'alerting/src/incident-groups'],
    tests: ['alerting/test/routing', 'alerting/test/incident-groups'],
  },
};

const wanted = (process.env['TM_MUTATE'] ?? '').split(',');
const subjects = Object.entries(SUBJECTS)
  .map(([name, { sources, tests }]) => ({
    name,
    tests,
    files: sources
      .flatMap((path) =>
        path.endsWith('.ts')
          ? path
          : readdirSync(join(PACKAGES, path), { recursive: true, encoding: 'utf8' })
              .filter((file) => file.endsWith('.ts'))
              .map((file) => `${path}/${file}`),
      )
      .filter((file) => wanted.some((part) => file.includes(part)))
      .map((file) => ({ file, ...instrument(file, readFileSync(join(PACKAGES, file), 'utf8')) })),
  }))
  .filter(({ files }) => files.length > 0);
const instrumented = new Map(
  subjects.flatMap(({ files }) => files.map((one) => [one.file, one.code])),
);

/** `harmless/NAME.yaml` lists the survivors that change no verdict, page or proof, each under its reason. */
function readHarmless(subject: string): string[] {
  const text = readFileSync(join(import.meta.dirname, `harmless/${subject}.yaml`), 'utf8');
  return Object.values(parse(text) as Record<string, string[]>).flat();
}

const survivors: Reporter = {
  onTestRunEnd(modules) {
    const tests = modules.flatMap(({ children }) => [...children.allTests()]);
    const killed = new Set(tests.flatMap((test) => test.meta().killed ?? []));
    for (const { name: subject, files } of subjects) {
      const all = files.flatMap(({ mutants }) => mutants);
      const living = all.filter(({ name }) => !killed.has(name));
      const harmless = readHarmless(subject);
      const open = living.filter(({ name }) => !harmless.includes(name));
      for (const { name, line } of open) process.stdout.write(`SURVIVED line ${line} of ${name}\n`);
      process.stdout.write(
        `${subject}: ${all.length} mutants, ${all.length - living.length} killed, ` +
          `${living.length - open.length} harmless, ${open.length} need a test\n`,
      );
      if (open.length > 0) process.exitCode = 1;
    }
    const large = tests.filter((test) => test.meta().isTooLarge);
    process.stdout.write(
      `${large.length} of ${tests.length} tests were too large to repeat for each mutant\n`,
    );
  },
};

export default defineConfig({
  plugins: [
    { name: 'mutants', enforce: 'pre', load: (id) => instrumented.get(relative(PACKAGES, id)) },
  ],
  test: {
    root: ROOT,
    include: subjects.flatMap(({ tests }) => tests.map((one) => `packages/${one}/**/*.test.ts`)),
    exclude: ['**/fuzz.test.ts'],
    provide: { harmless: subjects.flatMap(({ name }) => readHarmless(name)) },
    // Without the durations of an earlier run, files run in the same order each time.
    cache: false,
    setupFiles: [
      'test/mutation/remember-signatures.ts',
      'test/support/property-seed.ts',
      'test/mutation/repeat-tests.ts',
    ],
    tags: ['scenario', 'soak', 'long', 'timed', 'alone'].map((name) => ({ name, skip: true })),
    // One process, which remembers the mutants that are dead.
    isolate: false,
    maxWorkers: 1,
    testTimeout: 0,
    hookTimeout: 0,
    reporters: ['dot', survivors],
  },
});
