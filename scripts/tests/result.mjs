// What a test file's run comes to: its counts, its first failure, and why tests were skipped.
import { ALLOWED_SKIPS } from './allowed-skips.mjs';

/**
 * @typedef {object} FileResult
 * @property {number} passed
 * @property {number} failed
 * @property {string[]} skipped the reason for each skipped test
 * @property {number} ms
 * @property {string} failure the first failed test and its error, or nothing
 */

/**
 * @param {import('vitest/node').TestModule} module
 * @param {object} rules
 * @param {(tags: readonly string[]) => boolean} rules.isSelected other tests belong to another command
 * @param {boolean} rules.refusesSkips whether a skip that is not allowed fails the file
 * @param {boolean} rules.isCutShort whether the run was stopped, so that tests which have not run are no skips
 * @returns {FileResult}
 */
export function readResult(module, { isSelected, refusesSkips, isCutShort }) {
  const tests = [...module.children.allTests(), ...listEmptySkippedSuites(module)].filter((test) =>
    isSelected(readTags(test)),
  );
  const inState = (...states) => tests.filter((test) => states.includes(readOutcome(test).state));
  const skipped = isCutShort ? [] : inState('skipped', 'pending');
  const allowed = ALLOWED_SKIPS[module.relativeModuleId] ?? [];
  const unlisted = skipped.filter(
    (test) => !isForLongRun(test) && !allowed.includes(readOutcome(test).note),
  );
  const failed = Math.max(inState('failed').length, module.state() === 'failed' ? 1 : 0);
  const refused = refusesSkips && failed === 0 ? unlisted : [];
  return {
    passed: inState('passed').length,
    failed: failed + refused.length,
    skipped: skipped.map((test) => explainSkip(test, module)),
    failure:
      refused.length > 0
        ? describeRefusal(refused[0], module)
        : describeFailure(inState('failed')[0], module),
    ms: measureMs(module),
  };
}

/** With the time of its import, in which a file starts its network. */
export function measureMs(module) {
  const { collectDuration, setupDuration, duration } = module.diagnostic();
  return collectDuration + setupDuration + duration;
}

/** One line, because CI may keep only the end of the output. */
export const inOneLine = (error) =>
  String(error?.message ?? error)
    .replaceAll(/\s+/g, ' ')
    .slice(0, 300);

/** A skipped suite may return before it declares its tests. It then counts as one skipped test. */
const listEmptySkippedSuites = (module) =>
  [...module.children.allSuites()].filter(
    (suite) => suite.children.size === 0 && suite.state() === 'skipped',
  );

/** A test that needed its `retry` has failed. */
function readOutcome(test) {
  if (test.type !== 'test') return { state: test.state() };
  return test.diagnostic()?.retryCount > 0 ? { ...test.result(), state: 'failed' } : test.result();
}

const readTags = (test) => test.tags ?? test.options.tags ?? [];
const isForLongRun = (test) => readTags(test).includes('long') && process.env.TM_LONG !== '1';

function describeFailure(test, module) {
  const suites = [module, ...module.children.allSuites()];
  const [error] = test?.result().errors ?? suites.flatMap((suite) => suite.errors());
  if (error === undefined) return '';
  return `${test?.name ?? 'outside its tests'}: ${inOneLine(error)}`;
}

const describeRefusal = (test, module) =>
  `${test.name}: skipped in CI (${explainSkip(test, module)}). ` +
  'Install what it needs, or list the reason that it gives to `skip` in scripts/tests/allowed-skips.mjs.';

/** A test gives its reason to `skip` or by the tag `long`, or its file does with testkit's `because`. */
function explainSkip(test, module) {
  if (isForLongRun(test)) return 'runs in npm run soak';
  if (readOutcome(test).state === 'pending')
    return `did not end, because the run or the process of ${module.relativeModuleId} was stopped`;
  const ofFile = [...new Set(module.meta().skipReasons)].join(', or ');
  return readOutcome(test).note ?? (ofFile || `no reason given in ${module.relativeModuleId}`);
}
