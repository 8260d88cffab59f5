// Summarises vitest's runs: the totals, the slowest files, flaky files, and why tests were skipped.
import { relative } from 'node:path';
import { ROOT } from './steps.mjs';

const SLOWEST = 10;

/**
 * @typedef {object} FileResult
 * @property {number} passed
 * @property {number} failed
 * @property {string[]} skipped the reason for each skipped test
 * @property {number} ms
 * @property {string} failure the first failed test and its error, or nothing
 */

/** A vitest reporter whose fields are read after the run. */
export class TestSummary {
  /** @type {Map<string, string>} Files that failed, and passed when they ran again, with their first error. */
  flaky = new Map();
  /** @type {string[]} Files that did not run, for lack of time. */
  leftOut = [];
  isInterrupted = false;
  /** @type {string[]} Why a run failed, where that belongs to no file. */
  otherFailures = [];
  /** @type {Map<string, FileResult>} */
  #files = new Map();
  #isSelected;
  #mayBeEmpty;

  /**
   * @param {(tags: readonly string[]) => boolean} [isSelected] other tests belong to another command
   * @param {boolean} [mayBeEmpty] whether a run passes in which every test is skipped
   */
  constructor(isSelected = () => true, mayBeEmpty = false) {
    this.#mayBeEmpty = mayBeEmpty;
    this.#isSelected = isSelected;
  }

  /**
   * Counts every kind of failure at least once, including files that fail to load, failed hooks and
   * errors outside any test. A run without tests also fails.
   * @param {readonly import('vitest/node').TestModule[]} modules
   * @param {readonly unknown[]} errors
   * @param {import('vitest/node').TestRunEndReason} reason
   */
  onTestRunEnd(modules, errors, reason) {
    for (const module of modules) this.#files.set(module.relativeModuleId, this.#read(module));
    this.isInterrupted = reason === 'interrupted';
    const lacksTests = this.passed === 0 && !this.#mayBeEmpty;
    const isUnexplained = this.failed === 0 && (reason !== 'passed' || lacksTests);
    if (errors.length > 0) this.otherFailures.push(describeUnhandled(errors[0]));
    else if (this.isInterrupted) this.otherFailures.push('it was interrupted');
    else if (isUnexplained) this.otherFailures.push('no test ran; any reason is further up');
  }

  /** Includes the results of a run of other files. */
  add(other) {
    for (const [file, result] of other.#files) this.#files.set(file, result);
    for (const [file, error] of other.flaky) this.flaky.set(file, error);
    this.otherFailures.push(...other.otherFailures);
    this.isInterrupted ||= other.isInterrupted;
  }

  /** The placeholders that ran instead of these files count for nothing. */
  leaveOut(files) {
    this.leftOut = [...files].toSorted((a, b) => a.localeCompare(b));
    for (const file of files) this.#files.delete(file);
  }

  /** Notes how a failed file did alone. Its first result stands, unless it passed and `isForgiven`. */
  addSecondRun(file, second, isForgiven) {
    this.isInterrupted ||= second.isInterrupted;
    if (second.failed > 0) return;
    this.flaky.set(file, this.explainFailure(file));
    if (isForgiven) this.#files.set(file, second.#files.get(file));
  }

  get passed() {
    return this.#sum(({ passed }) => passed);
  }

  get failed() {
    return this.#sum(({ failed }) => failed) + this.otherFailures.length;
  }

  get skipped() {
    return this.#sum(({ skipped }) => skipped.length);
  }

  get failedFiles() {
    return [...this.#files].filter(([, { failed }]) => failed > 0).map(([file]) => file);
  }

  /** Why a file failed. */
  explainFailure(file) {
    return this.#files.get(file)?.failure ?? '';
  }

  /** How many tests were skipped for each reason, a line each. */
  get skippedByReason() {
    const counts = new Map();
    for (const reason of [...this.#files.values()].flatMap(({ skipped }) => skipped)) {
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
    }
    const sorted = [...counts].toSorted(([, a], [, b]) => b - a);
    return sorted.map(([reason, count]) => `${String(count).padStart(9)}  ${reason}\n`).join('');
  }

  /** The files that took longest, a line each, the slowest first. */
  get slowest() {
    const sorted = [...this.#files].toSorted(([, a], [, b]) => b.ms - a.ms).slice(0, SLOWEST);
    return sorted
      .map(([file, { ms }]) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}\n`)
      .join('');
  }

  #sum(count) {
    return [...this.#files.values()].reduce((sum, result) => sum + count(result), 0);
  }

  /** @returns {FileResult} */
  #read(module) {
    const tests = [...module.children.allTests()].filter(({ tags }) => this.#isSelected(tags));
    const inState = (...states) => tests.filter((test) => states.includes(test.result().state));
    const { collectDuration, setupDuration, duration } = module.diagnostic();
    return {
      passed: inState('passed').length,
      failed: Math.max(inState('failed').length, module.state() === 'failed' ? 1 : 0),
      skipped: inState('skipped', 'pending').map((test) => explainSkip(test, module)),
      failure: describeFailure(inState('failed')[0], module),
      ms: collectDuration + setupDuration + duration,
    };
  }
}

/** One line, because CI may keep only the end of the output. */
const inOneLine = (error) =>
  String(error?.message ?? error)
    .replaceAll(/\s+/g, ' ')
    .slice(0, 300);

function describeUnhandled(error) {
  const file = error?.VITEST_TEST_PATH;
  return `an unhandled error${file ? ` while ${relative(ROOT, file)} ran` : ''}: ${inOneLine(error)}`;
}

function describeFailure(test, module) {
  const suites = [module, ...module.children.allSuites()];
  const [error] = test?.result().errors ?? suites.flatMap((suite) => suite.errors());
  if (error === undefined) return '';
  return `${test?.name ?? 'outside its tests'}: ${inOneLine(error)}`;
}

/** A test gives its reason to `skip` or by the tag `long`, or its file does with testkit's `because`. */
function explainSkip(test, module) {
  if (test.tags.includes('long') && process.env.TM_LONG !== '1') return 'runs in npm run test:long';
  const ofFile = [...new Set(module.meta().skipReasons)].join(', or ');
  return test.result().note ?? (ofFile || `no reason given in ${module.relativeModuleId}`);
}
