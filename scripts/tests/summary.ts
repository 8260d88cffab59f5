// Summarises vitest's runs: the totals, the slowest files, and why tests were skipped.
import type { Reporter, SerializedError, TestModule, TestRunEndReason } from 'vitest/node';
import { toRelativePath } from './files.ts';
import { inOneLine, readResult, type FileResult, type Rules } from './result.ts';
import type { Time } from './times.ts';

const SLOWEST = 10;

interface SummaryOptions extends Partial<Omit<Rules, 'isCutShort'>> {
  /** Whether a run passes in which every test is skipped. */
  readonly mayBeEmpty?: boolean | undefined;
}

/** A vitest reporter whose fields are read after the run. */
export class TestSummary implements Reporter {
  isInterrupted = false;
  /** Why a run failed, where that belongs to no file. */
  readonly otherFailures: string[] = [];
  /** A file can run in several stages of the soak. */
  #files: [file: string, result: FileResult][] = [];
  readonly #rules: Omit<Rules, 'isCutShort'>;
  readonly #mayBeEmpty: boolean;
  #isCutShort = false;
  #hasEnded = false;

  constructor({
    isSelected = () => true,
    refusesSkips = false,
    mayBeEmpty = false,
  }: SummaryOptions = {}) {
    this.#rules = { isSelected, refusesSkips };
    this.#mayBeEmpty = mayBeEmpty;
  }

  /**
   * Counts every kind of failure at least once, including files that fail to load, failed hooks and
   * errors outside any test. A run without tests also fails.
   */
  onTestRunEnd(
    modules: readonly TestModule[],
    [error]: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    this.#hasEnded = true;
    if (this.#isCutShort) return;
    this.#read(modules);
    this.isInterrupted = reason === 'interrupted';
    const lacksTests = this.passed === 0 && !this.#mayBeEmpty;
    const isUnexplained = this.failed === 0 && (reason !== 'passed' || lacksTests);
    if (error) this.otherFailures.push(describeUnhandled(error));
    else if (this.isInterrupted) this.otherFailures.push('it was interrupted');
    else if (isUnexplained) this.otherFailures.push('no test ran; any reason is further up');
  }

  /** Call once vitest has closed. It reports no end of a run that it could not start. */
  close(): void {
    if (!this.#hasEnded) this.otherFailures.push('it did not start; the reason is further up');
  }

  /** Takes the results so far as final, because an abandoned test may fail while it is cleaned up. */
  cutShort(modules: readonly TestModule[], [error]: readonly SerializedError[]): void {
    this.#isCutShort = true;
    this.#read(modules);
    if (error) this.otherFailures.push(describeUnhandled(error));
  }

  #read(modules: readonly TestModule[]): void {
    const rules = { ...this.#rules, isCutShort: this.#isCutShort };
    this.#files = modules.map((module) => [module.relativeModuleId, readResult(module, rules)]);
  }

  /** Includes the results of a run of other files. */
  add(other: TestSummary): void {
    this.#files.push(...other.#files);
    this.otherFailures.push(...other.otherFailures);
    this.isInterrupted ||= other.isInterrupted;
  }

  get passed(): number {
    return this.#sum(({ passed }) => passed);
  }

  get failed(): number {
    return this.#sum(({ failed }) => failed) + this.otherFailures.length;
  }

  get skipped(): number {
    return this.#sum(({ skipped }) => skipped.length);
  }

  /** Each failed file, with the reason. */
  get failures(): [file: string, why: string][] {
    return this.#files
      .filter(([, { failed }]) => failed > 0)
      .map(([file, { failure }]) => [file, failure]);
  }

  /** What each file cost that passed. */
  get times(): [file: string, time: Time][] {
    return this.#files.flatMap(([file, { failed, ms, cpuMs }]): [string, Time][] =>
      failed > 0 || cpuMs === undefined
        ? []
        : [[file, { cpuSeconds: cpuMs / 1000, wallSeconds: ms / 1000 }]],
    );
  }

  /** How many tests were skipped for each reason, a line each. */
  get skippedByReason(): string {
    const counts = new Map<string, number>();
    for (const reason of this.#files.flatMap(([, { skipped }]) => skipped)) {
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
    }
    const sorted = [...counts].toSorted(([, a], [, b]) => b - a);
    return sorted.map(([reason, count]) => `${String(count).padStart(9)}  ${reason}\n`).join('');
  }

  /** The files that took longest, a line each, the slowest first. */
  get slowest(): string {
    const sorted = this.#files.toSorted(([, a], [, b]) => b.ms - a.ms).slice(0, SLOWEST);
    return sorted
      .map(([file, { ms }]) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}\n`)
      .join('');
  }

  #sum(count: (result: FileResult) => number): number {
    return this.#files.reduce((sum, [, result]) => sum + count(result), 0);
  }
}

function describeUnhandled(error: SerializedError): string {
  const file = error.VITEST_TEST_PATH;
  return `an unhandled error${typeof file === 'string' ? ` while ${toRelativePath(file)} ran` : ''}: ${inOneLine(error)}`;
}
