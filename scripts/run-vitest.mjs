// Runs vitest in this process, with its usual output and the summary of test-summary.mjs.
import { ROOT } from './steps.mjs';
import { TestSummary } from './test-summary.mjs';

/**
 * @param {readonly string[]} args further arguments for vitest
 * @param {readonly import('vitest/node').Reporter[]} [observers] further reporters
 * @param {import('./test-selection.mjs').Selection} [selection] the tests that count; by default, all
 * @returns {Promise<TestSummary>}
 */
export async function runVitest(args, observers = [], selection) {
  // Imported lazily, because `npm ci` may only just have installed it.
  const { parseCLI, startVitest } = await import('vitest/node');
  const { filter, options } = parseCLI(['vitest', 'run', ...args]);
  const summary = new TestSummary(selection?.hasTest);
  // `--reporter` would replace all reporters, and the totals would count no test.
  const { reporter = 'default', ...others } = options;
  const reporters = [...[reporter].flat(), summary, ...observers];
  const vitest = await startVitest('test', filter, { ...others, root: ROOT, reporters });
  await vitest.close();
  return summary;
}

/** Prints the slowest files, the reasons for skipped tests, the flaky and the failed files, and then the totals. Returns the exit code. */
export function conclude(tests, simulated = { passed: 0, failed: 0 }) {
  const failed = simulated.failed + tests.failed;
  const skipped = tests.skipped === 0 ? '' : `, ${tests.skipped} skipped`;
  process.stdout.write(`\nThe slowest test files:\n${tests.slowest}`);
  if (tests.skipped > 0) process.stdout.write(`\nSkipped:\n${tests.skippedByReason}`);
  for (const file of tests.flaky)
    process.stdout.write(
      `\nFLAKY ${file}: it failed, and passed alone\n  ${tests.explainFailure(file)}`,
    );
  for (const file of tests.failedFiles)
    process.stdout.write(`\nFAILED ${file}\n  ${tests.explainFailure(file)}`);
  process.stdout.write(`\n${simulated.passed + tests.passed} passed, ${failed} failed${skipped}\n`);
  return failed === 0 ? 0 : 1;
}
