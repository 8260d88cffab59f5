// Runs vitest in this process, with its usual output and the summary of summary.mjs.
import { subscribe } from 'node:diagnostics_channel';
import { join, relative, resolve } from 'node:path';
import { clearTimeout, setTimeout } from 'node:timers';
import { IS_CI, ROOT } from '../steps.mjs';
import { listTestFiles } from './files.mjs';
import { EVERYTHING, refuseNames } from './selection.mjs';
import { TestSummary } from './summary.mjs';

/** A longer delay would overflow a timer. */
const LONGEST_LIMIT_MS = 2 ** 31 - 1;

// When the runner ends, vitest's watchdog kills the workers before they have stopped their brokers and databases.
// They end by themselves: see test/support/stop-on-interrupt.ts.
subscribe('child_process', ({ process: child }) =>
  child.once('spawn', () => {
    if (child.spawnargs.at(-1).endsWith('watchdog.js')) child.kill('SIGKILL');
  }),
);

/**
 * Runs each file once: a test that fails has failed, whatever a second try would do.
 * @param {readonly string[]} args further arguments for vitest
 * @param {object} [how]
 * @param {readonly import('vitest/node').Reporter[]} [how.observers] further reporters
 * @param {import('./selection.mjs').Selection} [how.selection] the tests that count; by default, all
 * @param {object} [how.defaults] vitest's options, where `args` does not set them
 * @param {boolean} [how.isOrdered] whether the files start in the order of `args`
 * @param {number} [how.limitMs] after which the run is cancelled
 * @returns {Promise<TestSummary>}
 */
export async function runVitest(args, how = {}) {
  // Imported lazily, because `npm ci` may only just have installed it.
  const { BaseSequencer, parseCLI, startVitest } = await import('vitest/node');
  const { filter, options } = parseCLI(['vitest', 'run', ...args]);
  requireMatches(filter);
  const { observers = [], selection = EVERYTHING, defaults, isOrdered, limitMs = Infinity } = how;
  const summary = new TestSummary({
    isSelected: selection.hasTest,
    refusesSkips: IS_CI && !runsSomeTests(filter, options, selection),
    mayBeEmpty: options.passWithNoTests,
  });
  // `--reporter` would replace all reporters, and the totals would count no test.
  const { reporter = 'default', ...others } = { ...defaults, ...options };
  const reporters = [...[reporter].flat(), summary, ...observers, stopAfter(limitMs, summary)];
  const order = isOrdered && { sequence: { sequencer: keepOrder(BaseSequencer, filter) } };
  await (await startVitest('test', filter, { root: ROOT, ...order, ...others, reporters })).close();
  summary.close();
  return summary;
}

function keepOrder(BaseSequencer, files) {
  const placeOf = ({ moduleId }) => files.indexOf(relative(ROOT, moduleId).replaceAll('\\', '/'));
  return class InOrder extends BaseSequencer {
    sort(specifications) {
      return Promise.resolve(specifications.toSorted((a, b) => placeOf(a) - placeOf(b)));
    }
  };
}

/** A reporter. Vitest abandons the tests that are running at the limit. */
function stopAfter(limitMs, summary) {
  let vitest;
  let timer;
  const stop = () => {
    summary.cutShort(vitest.state.getTestModules(), vitest.state.getUnhandledErrors());
    void vitest.cancelCurrentRun('time-limit');
  };
  return {
    onInit: (started) => void (vitest = started),
    // Counted from the first file, so that every run tests something.
    onTestModuleStart: () => void (timer ??= setTimeout(stop, Math.min(limitMs, LONGEST_LIMIT_MS))),
    onTestRunEnd: () => clearTimeout(timer),
  };
}

/** Whether the arguments pick tests by name, line or tag. Vitest reports the others as skipped. */
const runsSomeTests = (names, { testNamePattern, tagsFilter = [] }, selection) =>
  testNamePattern !== undefined ||
  names.some((name) => /:\d+$/.test(name)) ||
  [tagsFilter].flat().some((one) => one !== selection.filter);

/** Vitest ignores a name that matches nothing, as long as another one does. It takes a part of a path, and a line after it. */
function requireMatches(names) {
  const paths = listTestFiles().map((file) => join(ROOT, file).toLowerCase());
  const unknown = names.filter((name) => {
    const part = name.replace(/:\d+$/, '');
    const forms = [join(part), resolve(ROOT, part)].map((one) => one.toLowerCase());
    return !paths.some((path) => forms.some((form) => path.includes(form)));
  });
  if (unknown.length > 0) throw refuseNames(unknown);
}

/** Prints the slowest files, the reasons for skipped tests, the failed files, and then the totals. Returns the exit code. */
export function conclude(tests, { remark = '' } = {}) {
  const skipped = tests.skipped === 0 ? '' : `, ${tests.skipped} skipped`;
  process.stdout.write(`\nThe slowest test files:\n${tests.slowest}`);
  if (tests.skipped > 0) process.stdout.write(`\nSkipped:\n${tests.skippedByReason}`);
  for (const [file, why] of tests.failures) process.stdout.write(`\nFAILED ${file}\n  ${why}`);
  for (const why of tests.otherFailures) process.stdout.write(`\nFAILED the run\n  ${why}`);
  if (remark !== '') process.stdout.write(`\n${remark}`);
  process.stdout.write(`\n${tests.passed} passed, ${tests.failed} failed${skipped}\n`);
  return tests.failed === 0 ? 0 : 1;
}
