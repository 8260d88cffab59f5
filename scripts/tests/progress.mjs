// A vitest reporter for long runs: a line for each file as it ends, and each failure at once.
import { measureMs } from './result.mjs';

export class Progress {
  #ended = 0;
  #files = 0;
  #advise;
  #vitest;
  #isCancelled = false;
  #noteCancelled = () => void (this.#isCancelled = true);

  /** @param {(file: string) => string} [advise] what to print below a failure */
  constructor(advise = () => '') {
    this.#advise = advise;
  }

  onInit(vitest) {
    this.#vitest = vitest;
  }

  onTestRunStart(specifications) {
    this.#files = specifications.length;
  }

  /** Vitest forgets its listeners after the run's start. Adding this one again changes nothing. */
  onTestModuleQueued() {
    this.#vitest.onCancel(this.#noteCancelled);
  }

  /** @param {import('vitest/node').TestCase} test */
  onTestCaseResult(test) {
    const { state, errors } = test.result();
    if (state === 'failed' && !this.#isCancelled)
      this.#showFailure(test.module, test.fullName, errors);
  }

  /** @param {import('vitest/node').TestModule} module */
  onTestModuleEnd(module) {
    if (this.#isCancelled) return;
    const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    if (errors.length > 0) this.#showFailure(module, 'outside its tests', errors);
    this.#ended += 1;
    const { cpuMs } = module.meta();
    const cpu = cpuMs === undefined ? '' : ` (CPU ${inSeconds(cpuMs)})`;
    const outcome = `${module.state().padEnd(7)} ${inSeconds(measureMs(module))}${cpu}`;
    say(`${this.#ended}/${this.#files} ${outcome}  ${module.relativeModuleId}`);
  }

  #showFailure({ relativeModuleId: file }, where, errors) {
    // The stack of a timeout lacks its message.
    const details = errors.flatMap(({ stack = '', message, diff }) => [
      !stack.includes(message) && message,
      stack,
      diff,
    ]);
    say([`FAILED ${file}: ${where}`, ...details, this.#advise(file)].filter(Boolean).join('\n'));
  }
}

const inSeconds = (ms) => `${(ms / 1000).toFixed(1).padStart(5)} s`;

/** Prints a line with the minutes since the command began. */
export function say(text) {
  process.stdout.write(`[${(process.uptime() / 60).toFixed(1)} min] ${text}\n`);
}
