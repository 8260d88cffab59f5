import { defineConfig } from 'vitest/config';
import type { ProjectConfig } from 'vitest/node';
import { COMPILE_CACHE } from './scripts/steps.mjs';
import { listTestFiles, startsServer } from './scripts/tests/files.ts';
import { WORKERS } from './scripts/tests/scheduling.ts';
import { isLongRun } from './test/support/long-run.ts';

// Node.js loads the sources itself, and keeps them compiled for every worker: vitest would transform them again in each.
// The console's have JSX.
const server = { deps: { external: [/\/packages\/(?!console\/)[^/]+\/src\//] } };
process.env['NODE_COMPILE_CACHE'] ??= COMPILE_CACHE;

// Tests wait for conditions, so limits are far above what anything takes: a starved machine fails none.
const patience = {
  testTimeout: isLongRun ? 1_800_000 : 1_200_000,
  hookTimeout: 600_000,
  expect: { poll: { timeout: 120_000, interval: 200 } },
};

const shared = {
  maxWorkers: WORKERS,
  // What tests import is loaded once a worker, not once a file: half of their time else.
  isolate: false,
  // A spy that watches a file's network start must keep those calls for its tests.
  clearMocks: false,
  setupFiles: [
    'test/support/cpu-time.ts',
    'test/support/property-seed.ts',
    'test/support/skip-long.ts',
    'test/support/stop-on-interrupt.ts',
    'test/support/jitter.ts',
  ],
  // CONTRIBUTING.md explains them.
  tags: [
    { name: 'main' },
    { name: 'scenario' },
    { name: 'soak' },
    { name: 'timed' },
    { name: 'alone' },
    { name: 'long', ...(isLongRun ? {} : { skip: true }) },
  ],
};

/** Runs with the packages' tests, because it needs neither the bundled program nor a network. */
const SURFACE = 'test/released/surface.test.ts';
/** The packages' tests that start a broker or a database. The others are `unit`. */
const INTEGRATION = [
  ...listTestFiles().filter((file) => file.startsWith('packages/') && startsServer(file)),
  SURFACE,
];

const project = (name: string, own: ProjectConfig) => ({
  // It would otherwise inherit the global set-up, and start a PostgreSQL of its own.
  extends: false,
  test: { name, server, ...patience, ...shared, ...own },
});

export default defineConfig({
  test: {
    // One PostgreSQL for the whole run.
    globalSetup: ['packages/testkit/src/servers/global-setup.ts'],
    server,
    // Of what runs in the tests' own processes.
    coverage: {
      exclude: ['**/test/**', 'packages/testkit/**', 'scripts/**', 'bench/**', '.cache/**'],
      reporter: ['lcov', 'text-summary', ['text-summary', { file: 'summary.txt' }]],
    },
    projects: [
      project('unit', { include: ['packages/*/test/**/*.test.ts'], exclude: INTEGRATION }),
      project('integration', { include: INTEGRATION }),
      project('sim', { include: ['test/sim/**/*.test.ts'] }),
      project('e2e', {
        include: ['test/**/*.test.ts'],
        exclude: ['test/sim/**', SURFACE],
        globalSetup: ['test/support/program-setup.ts', 'test/support/shared-setup.ts'],
      }),
    ],
  },
});
