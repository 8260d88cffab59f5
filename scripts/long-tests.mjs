// How `npm run test:long` runs the tests at their full size.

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
