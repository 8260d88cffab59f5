// Summarises vitest's runs: the totals, the slowest files, and why tests were skipped.
import { relative } from 'node:path';
import { ROOT } from '../steps.mjs';
import { inOneLine, readResult } from './result.mjs';

const SLOWEST = 10;

/** A vitest reporter whose fields are read after the run. */
export class TestSummary {
  isInterrupted = false;
  /** @type {string[]} Why a run failed, where that belongs to no file. */
  otherFailures = [];
  /** @type {[file: string, result: import('./result.mjs').FileResult][]} A file can run in several stages of the soak. */
  #files = [];
  #rules;
  #mayBeEmpty;
  #isCutShort = false;
  #hasEnded = false;

  /**
   * @param {object} [how]
   * @param {(tags: readonly string[]) => boolean} [how.isSelected] other tests belong to another command
   * @param {boolean} [how.refusesSkips] whether a skip fails, unless allowed-skips.mjs lists it
   * @param {boolean} [how.mayBeEmpty] whether a run passes in which every test is skipped
   */
  constructor({ isSelected = () => true, refusesSkips = false, mayBeEmpty = false } = {}) {
    this.#rules = { isSelected, refusesSkips };
    this.#mayBeEmpty = mayBeEmpty;
  }

  /**
   * Counts every kind of failure at least once, including files that fail to load, failed hooks and
   * errors outside any test. A run without tests also fails.
   * @param {readonly import('vitest/node').TestModule[]} modules
   * @param {readonly unknown[]} errors
   * @param {import('vitest/node').TestRunEndReason} reason
   */
  onTestRunEnd(modules, errors, reason) {
    this.#hasEnded = true;
    if (this.#isCutShort) return;
    this.#read(modules);
    this.isInterrupted = reason === 'interrupted';
    const lacksTests = this.passed === 0 && !this.#mayBeEmpty;
    const isUnexplained = this.failed === 0 && (reason !== 'passed' || lacksTests);
    if (errors.length > 0) this.otherFailures.push(describeUnhandled(errors[0]));
    else if (this.isInterrupted) this.otherFailures.push('it was interrupted');
    else if (isUnexplained) this.otherFailures.push('no test ran; any reason is further up');
  }

  /** Call once vitest has closed. It reports no end of a run that it could not start. */
  close() {
    if (!this.#hasEnded) this.otherFailures.push('it did not start; the reason is further up');
  }

  /** Takes the results so far as final, because an abandoned test may fail while it is cleaned up. */
  cutShort(modules, errors) {
    this.#isCutShort = true;
    this.#read(modules);
    if (errors.length > 0) this.otherFailures.push(describeUnhandled(errors[0]));
  }

  #read(modules) {
    const rules = { ...this.#rules, isCutShort: this.#isCutShort };
    this.#files = modules.map((module) => [module.relativeModuleId, readResult(module, rules)]);
  }

  /** Includes the results of a run of other files. */
  add(other) {
    this.#files.push(...other.#files);
    this.otherFailures.push(...other.otherFailures);
    this.isInterrupted ||= other.isInterrupted;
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

  /** Each failed file, with the reason. */
  get failures() {
    return this.#files
      .filter(([, { failed }]) => failed > 0)
      .map(([file, { failure }]) => [file, failure]);
  }

  /** How many tests were skipped for each reason, a line each. */
  get skippedByReason() {
    const counts = new Map();
    for (const reason of this.#files.flatMap(([, { skipped }]) => skipped)) {
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
    }
    const sorted = [...counts].toSorted(([, a], [, b]) => b - a);
    return sorted.map(([reason, count]) => `${String(count).padStart(9)}  ${reason}\n`).join('');
  }

  /** The files that took longest, a line each, the slowest first. */
  get slowest() {
    const sorted = this.#files.toSorted(([, a], [, b]) => b.ms - a.ms).slice(0, SLOWEST);
    return sorted
      .map(([file, { ms }]) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}\n`)
      .join('');
  }

  #sum(count) {
    return this.#files.reduce((sum, [, result]) => sum + count(result), 0);
  }
}

function describeUnhandled(error) {
  const file = error?.VITEST_TEST_PATH;
  return `an unhandled error${file ? ` while ${relative(ROOT, file)} ran` : ''}: ${inOneLine(error)}`;
}
