// Runs vitest in this process, with its usual output and the summary of summary.ts.
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import { join, resolve } from 'node:path';
import type { CancelReason } from 'vitest';
import type { CliOptions, Reporter, SerializedError, TestSpecification, Vitest } from 'vitest/node';
import { IS_CI, ROOT } from '../steps.mjs';
import { listTestFiles } from './files.ts';
import type { Order } from './scheduling.ts';
import { EVERYTHING, refuseNames, type Selection } from './selection.ts';
import { TestSummary } from './summary.ts';

/** A longer delay would overflow a timer. */
const LONGEST_LIMIT_MS = 2 ** 31 - 1;

// When the runner ends, vitest's watchdog kills the workers before they have stopped their brokers and databases.
// They end by themselves: see test/support/stop-on-interrupt.ts.
subscribe('child_process', (message) => {
  const { process: child } = message as { process: ChildProcess };
  child.once('spawn', () => {
    if (child.spawnargs.at(-1)?.endsWith('watchdog.js')) child.kill('SIGKILL');
  });
});

interface How {
  /** Further reporters. */
  readonly observers?: readonly Reporter[];
  /** The tests that count; by default, all. */
  readonly selection?: Selection;
  /** Vitest's options, where the arguments do not set them. */
  readonly defaults?: CliOptions | undefined;
  readonly order?: Order;
  /** After this time, the run is cancelled. */
  readonly limitMs?: number;
}

/**
 * Runs each file once: a test that fails has failed, whatever a second try would do.
 * @param args further arguments for vitest
 */
export async function runVitest(args: readonly string[], how: How = {}): Promise<TestSummary> {
  // Imported lazily, because `npm ci` may only just have installed it.
  const runner = await import('vitest/node');
  const { filter, options } = runner.parseCLI(['vitest', 'run', ...args]);
  requireMatches(filter);
  const { observers = [], selection = EVERYTHING, defaults, order, limitMs = Infinity } = how;
  const summary = new TestSummary({
    isSelected: selection.hasTest,
    refusesSkips: IS_CI && !runsSomeTests(filter, options, selection),
    mayBeEmpty: options.passWithNoTests,
  });
  // `--reporter` would replace all reporters, and the totals would count no test.
  const { reporter = 'default', ...others } = { ...defaults, ...options };
  const reporters = [...[reporter].flat(), summary, ...observers, stopAfter(limitMs, summary)];
  class Ordered extends runner.BaseSequencer {
    override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      return order ? Promise.resolve(order(files)) : super.sort(files);
    }
  }
  const settings = { root: ROOT, sequence: { sequencer: Ordered }, ...others, reporters };
  await (await runner.startVitest(filter, settings)).close();
  summary.close();
  return summary;
}

/** A reporter. Vitest abandons the tests that are running at the limit. */
function stopAfter(limitMs: number, summary: TestSummary): Reporter {
  let vitest: Vitest;
  let timer: NodeJS.Timeout | undefined;
  const stop = () => {
    summary.cutShort(
      vitest.state.getTestModules(),
      vitest.state.getUnhandledErrors() as SerializedError[],
    );
    void vitest.cancelCurrentRun('time-limit' as CancelReason);
  };
  return {
    onInit: (started) => void (vitest = started),
    // Counted from the first file, so that every run tests something.
    onTestModuleStart: () => void (timer ??= setTimeout(stop, Math.min(limitMs, LONGEST_LIMIT_MS))),
    onTestRunEnd: () => clearTimeout(timer),
  };
}

/** Whether the arguments pick tests by name, line or tag. Vitest reports the others as skipped. */
const runsSomeTests = (
  names: readonly string[],
  { testNamePattern, tagsFilter = [] }: CliOptions,
  selection: Selection,
) =>
  testNamePattern !== undefined ||
  names.some((name) => /:\d+$/.test(name)) ||
  [tagsFilter].flat().some((one) => one !== selection.filter);

/** Vitest ignores a name that matches nothing, as long as another one does. It takes a part of a path, and a line after it. */
function requireMatches(names: readonly string[]): void {
  const paths = listTestFiles().map((file) => join(ROOT, file).toLowerCase());
  const unknown = names.filter((name) => {
    const part = name.replace(/:\d+$/, '');
    const forms = [join(part), resolve(ROOT, part)].map((one) => one.toLowerCase());
    return !paths.some((path) => forms.some((form) => path.includes(form)));
  });
  if (unknown.length > 0) throw refuseNames(unknown);
}

/** Prints the slowest files, the reasons for skipped tests, the failed files, and then the totals. Returns the exit code. */
export function conclude(tests: TestSummary, { remark = '' } = {}): number {
  const skipped = tests.skipped === 0 ? '' : `, ${tests.skipped} skipped`;
  process.stdout.write(`\nThe slowest test files:\n${tests.slowest}`);
  if (tests.skipped > 0) process.stdout.write(`\nSkipped:\n${tests.skippedByReason}`);
  for (const [file, why] of tests.failures) process.stdout.write(`\nFAILED ${file}\n  ${why}`);
  for (const why of tests.otherFailures) process.stdout.write(`\nFAILED the run\n  ${why}`);
  if (remark !== '') process.stdout.write(`\n${remark}`);
  process.stdout.write(`\n${tests.passed} passed, ${tests.failed} failed${skipped}\n`);
  return tests.failed === 0 ? 0 : 1;
}
