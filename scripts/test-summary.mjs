// Summarises a vitest run: the totals, the slowest files, and why tests were skipped.

const SLOWEST = 10;

/** A vitest reporter whose fields are read after the run. */
export class TestSummary {
  passed = 0;
  failed = 0;
  skipped = 0;
  /** @type {{ file: string, ms: number }[]} */
  files = [];
  /** @type {Map<string, number>} */
  #reasons = new Map();

  /**
   * Counts every kind of failure at least once, including files that fail to load, failed hooks and
   * errors outside any test. A run without tests also fails.
   * @param {readonly import('vitest/node').TestModule[]} modules
   * @param {readonly unknown[]} errors
   * @param {import('vitest/node').TestRunEndReason} reason
   */
  onTestRunEnd(modules, errors, reason) {
    for (const module of modules) {
      const states = [...module.children.allTests()].map((test) => test.result().state);
      const count = (state) => states.filter((one) => one === state).length;
      const isBroken = module.state() === 'failed' && count('failed') === 0;
      this.passed += count('passed');
      this.failed += count('failed') + (isBroken ? 1 : 0);
      this.skipped += states.length - count('passed') - count('failed');
      for (const test of module.children.allTests('skipped')) this.#countSkipped(test, module);
      const { collectDuration, setupDuration, duration } = module.diagnostic();
      const ms = collectDuration + setupDuration + duration;
      this.files.push({ file: module.relativeModuleId, ms });
    }
    const isBad = errors.length > 0 || reason !== 'passed' || this.passed === 0;
    if (this.failed === 0 && isBad) this.failed = 1;
  }

  /** Includes the results of another run. */
  add(other) {
    for (const count of ['passed', 'failed', 'skipped']) this[count] += other[count];
    this.files.push(...other.files);
    for (const [reason, count] of other.#reasons) {
      this.#reasons.set(reason, (this.#reasons.get(reason) ?? 0) + count);
    }
  }

  /** A test gives its reason to `skip` or by the tag `long`, or its file does with testkit's `because`. */
  #countSkipped(test, module) {
    const ofFile = [...new Set(module.meta().skipReasons)].join(', or ');
    const isLeftToLongRun = test.tags.includes('long') && process.env.TM_LONG !== '1';
    const given = isLeftToLongRun ? 'runs in npm run test:long' : test.result().note;
    const reason = given ?? (ofFile || `no reason given in ${module.relativeModuleId}`);
    this.#reasons.set(reason, (this.#reasons.get(reason) ?? 0) + 1);
  }

  /** How many tests were skipped for each reason, a line each. */
  get skippedByReason() {
    const sorted = [...this.#reasons].toSorted(([, a], [, b]) => b - a);
    return sorted.map(([reason, count]) => `${String(count).padStart(9)}  ${reason}\n`).join('');
  }

  /** The files that took longest, a line each, the slowest first. */
  get slowest() {
    const sorted = this.files.toSorted((a, b) => b.ms - a.ms).slice(0, SLOWEST);
    return sorted
      .map(({ file, ms }) => `${(ms / 1000).toFixed(1).padStart(7)} s  ${file}\n`)
      .join('');
  }
}
