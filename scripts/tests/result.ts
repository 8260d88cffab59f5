// What a test file's run comes to: its counts, its first failure, and why tests were skipped.
import type { TestCase, TestModule, TestSuite } from 'vitest/node';
import { ALLOWED_SKIPS } from './allowed-skips.ts';

export interface FileResult {
  readonly passed: number;
  readonly failed: number;
  /** The reason for each skipped test. */
  readonly skipped: readonly string[];
  readonly ms: number;
  /** Only Linux measures it. */
  readonly cpuMs: number | undefined;
  /** The first failed test and its error, or nothing. */
  readonly failure: string;
}

export interface Rules {
  /** Other tests belong to another command. */
  readonly isSelected: (tags: readonly string[]) => boolean;
  /** Whether a skip fails its file, unless allowed-skips.ts lists it. */
  readonly refusesSkips: boolean;
  /** Whether the run was stopped, so that tests which have not run are no skips. */
  readonly isCutShort: boolean;
}

type Test = TestCase | TestSuite;

declare module 'vitest' {
  /** What test/support/cpu-time.ts and the testkit's `because` attach to a file. */
  interface TaskMeta {
    cpuMs?: number;
    skipReasons?: string[];
  }
}

export function readResult(
  module: TestModule,
  { isSelected, refusesSkips, isCutShort }: Rules,
): FileResult {
  const tests = [...module.children.allTests(), ...listEmptySkippedSuites(module)].filter((test) =>
    isSelected(readTags(test)),
  );
  const inState = (...states: string[]) =>
    tests.filter((test) => states.includes(readOutcome(test).state));
  const skipped = isCutShort ? [] : inState('skipped', 'pending');
  const allowed = ALLOWED_SKIPS[module.relativeModuleId] ?? [];
  const unlisted = skipped.filter(
    (test) => !isForLongRun(test) && !allowed.includes(readOutcome(test).note ?? ''),
  );
  const failed = Math.max(inState('failed').length, module.state() === 'failed' ? 1 : 0);
  const refused = refusesSkips && failed === 0 ? unlisted : [];
  return {
    passed: inState('passed').length,
    failed: failed + refused.length,
    skipped: skipped.map((test) => explainSkip(test, module)),
    failure: refused[0]
      ? describeRefusal(refused[0], module)
      : describeFailure(inState('failed')[0], module),
    ms: measureMs(module),
    cpuMs: module.meta().cpuMs,
  };
}

/** With the time of its import, in which a file starts its network. */
export function measureMs(module: TestModule): number {
  const { collectDuration, setupDuration, duration } = module.diagnostic();
  return collectDuration + setupDuration + duration;
}

/** One line, because CI may keep only the end of the output. */
export const inOneLine = ({ message }: { readonly message: string }): string =>
  message.replaceAll(/\s+/g, ' ').slice(0, 300);

/** A skipped suite may return before it declares its tests. It then counts as one skipped test. */
const listEmptySkippedSuites = (module: TestModule) =>
  [...module.children.allSuites()].filter(
    (suite) => suite.children.size === 0 && suite.state() === 'skipped',
  );

/** A test that needed its `retry` has failed. */
function readOutcome(test: Test): { readonly state: string; readonly note?: string | undefined } {
  if (test.type !== 'test') return { state: test.state() };
  return test.diagnostic()?.retryCount ? { state: 'failed' } : test.result();
}

const readTags = (test: Test) => (test.type === 'test' ? test.tags : (test.options.tags ?? []));
const isForLongRun = (test: Test) => readTags(test).includes('long') && process.env.TM_LONG !== '1';

function describeFailure(test: Test | undefined, module: TestModule): string {
  const suites = [module, ...module.children.allSuites()];
  const own = test?.type === 'test' ? test.result().errors : undefined;
  const [error] = own ?? suites.flatMap((suite) => suite.errors());
  if (error === undefined) return '';
  return `${test?.name ?? 'outside its tests'}: ${inOneLine(error)}`;
}

const describeRefusal = (test: Test, module: TestModule) =>
  `${test.name}: skipped in CI (${explainSkip(test, module)}). ` +
  'Install what it needs, or list the reason that it gives to `skip` in scripts/tests/allowed-skips.ts.';

/** A test gives its reason to `skip` or by the tag `long`, or its file does with testkit's `because`. */
function explainSkip(test: Test, module: TestModule): string {
  if (isForLongRun(test)) return 'runs in npm run soak';
  if (readOutcome(test).state === 'pending')
    return `did not end, because the run or the process of ${module.relativeModuleId} was stopped`;
  const ofFile = [...new Set(module.meta().skipReasons)].join(', or ');
  return readOutcome(test).note ?? (ofFile || `no reason given in ${module.relativeModuleId}`);
}
