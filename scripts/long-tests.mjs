// Inherently slow tests. `npm test` runs a sample, and `npm run test:long` runs them all.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT } from './steps.mjs';

/** How many scenario files `npm test` runs. */
const SAMPLE = 1;
const DAY_MS = 86_400_000;

/** Settings for the full run. Without them, tests run only a few cases. */
export const LONG_RUN = {
  TM_BROWSER_RUNS: '500',
  TM_CONSOLE_TASKS: '1',
  TM_DIFFERENTIAL: '10000',
  TM_FAULTS: 'full',
  TM_FLOODS: '1',
  TM_FUZZ_CASES: '10000',
  TM_FUZZ_MESSAGES: '30000',
  TM_LONG: '1',
  TM_PROPERTY_SEED: 'random',
  TM_SOAK_HOURS: '50',
  TM_REPLICA: '1',
  TM_OUTSIDE_TOOLS: '1',
  TM_MACHINES: '1',
  TM_TAMPER_CASES: '10000',
  TM_TEST_MONITORS: '50000',
  TM_TEST_RELEASE: 'full',
};

/** Each starts many processes, mostly a network of its own, as the fault tests do. */
const SCENARIOS = [
  ...[
    'ageing',
    'agent-process',
    'between-up-and-down',
    'browser',
    'browser-install',
    'changes',
    'console-faults',
    'console-reports',
    'discover-docker',
    'everyday-forms',
    'game-day',
    'join',
    'last-resort',
    'log',
    'log-archive',
    'log-gap',
    'npm-package',
    'on-call',
    'one-machine',
    'one-machine-restore',
    'outsider',
    'own-network',
    'people',
    'restore',
    'secrets',
    'server-install',
    'server-rename',
    'several',
    'shared-history',
    'sub-path',
    'telling-customers',
    'toy-type',
    'verifier-package',
    'warnings',
  ].map((name) => `test/e2e/${name}.test.ts`),
  'test/borrowed/agreement.test.ts',
  'test/borrowed/functions.test.ts',
  'test/borrowed/own-link.test.ts',
  'test/deploy/stack.test.ts',
  'test/deploy/standalone.test.ts',
  'test/deploy/systemd.test.ts',
  'test/released/backup.test.ts',
  'test/released/gap.test.ts',
  'test/released/overlap.test.ts',
  'test/second-verifier/agreement.test.ts',
];

/** In full, these wait for minutes on end, and keep their limits on time beside each other. */
export const WAITING = [
  ...[
    'agents',
    'broker',
    'canaries',
    'clocks',
    'coordinator-kills',
    'coordinators',
    'database',
    'packets',
    'stack-clock',
  ].map((name) => `test/faults/${name}.test.ts`),
  'test/e2e/database-failover.test.ts',
  'test/e2e/several.test.ts',
  'test/e2e/warnings.test.ts',
];

/** In full, these fill the machine and have limits on time, or judge by latencies. */
export const ALONE = [
  'packages/coordinator/test/api/http/api-limits.test.ts',
  'test/causes/staged.test.ts',
  'test/faults/disks.test.ts',
  'test/faults/targets.test.ts',
  'test/floods/proxies.test.ts',
  'test/floods/whole.test.ts',
];

/**
 * The scenario files outside today's sample, which moves on by one file each day.
 * `TM_TEST_SEED` selects another day's sample.
 */
export async function leftOut() {
  const faults = (await readdir(join(ROOT, 'test/faults'))).filter((one) =>
    one.endsWith('.test.ts'),
  );
  const files = [...faults.toSorted().map((one) => `test/faults/${one}`), ...SCENARIOS];
  const seed = Number(process.env.TM_TEST_SEED ?? Math.floor(Date.now() / DAY_MS));
  const sample = Array.from(
    { length: SAMPLE },
    (_, i) => files[(seed * SAMPLE + i) % files.length],
  );
  process.stdout.write(`Of the long tests: ${sample.join(', ')} (TM_TEST_SEED=${seed})\n`);
  return files.filter((file) => !sample.includes(file));
}
