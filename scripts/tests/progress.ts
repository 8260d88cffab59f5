// A vitest reporter for long runs: a line for each file as it ends, and each failure at once.
import type { Reporter, TestCase, TestModule, TestSpecification, Vitest } from 'vitest/node';
import { measureMs } from './result.ts';

type Errors = ReturnType<TestModule['errors']>;

export class Progress implements Reporter {
  #ended = 0;
  #files = 0;
  readonly #advise: (file: string) => string;
  #vitest: Vitest | undefined;
  #isCancelled = false;
  readonly #noteCancelled = () => void (this.#isCancelled = true);

  /** @param advise what to print below a failure */
  constructor(advise: (file: string) => string = () => '') {
    this.#advise = advise;
  }

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunStart(specifications: readonly TestSpecification[]): void {
    this.#files = specifications.length;
  }

  /** Vitest forgets its listeners after the run's start. Adding this one again changes nothing. */
  onTestModuleQueued(): void {
    this.#vitest?.onCancel(this.#noteCancelled);
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors } = test.result();
    if (state === 'failed' && !this.#isCancelled)
      this.#showFailure(test.module, test.fullName, errors);
  }

  onTestModuleEnd(module: TestModule): void {
    if (this.#isCancelled) return;
    const errors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    if (errors.length > 0) this.#showFailure(module, 'outside its tests', errors);
    this.#ended += 1;
    const { cpuMs } = module.meta();
    const cpu = cpuMs === undefined ? '' : ` (CPU ${inSeconds(cpuMs)})`;
    const outcome = `${module.state().padEnd(7)} ${inSeconds(measureMs(module))}${cpu}`;
    say(`${this.#ended}/${this.#files} ${outcome}  ${module.relativeModuleId}`);
  }

  #showFailure(
    { relativeModuleId: file }: TestModule,
    where: string,
    errors: Readonly<Errors>,
  ): void {
    // The stack of a timeout lacks its message.
    const details = errors.flatMap(({ stack = '', message, diff }) => [
      !stack.includes(message) && message,
      stack,
      diff,
    ]);
    say([`FAILED ${file}: ${where}`, ...details, this.#advise(file)].filter(Boolean).join('\n'));
  }
}

const inSeconds = (ms: number) => `${(ms / 1000).toFixed(1).padStart(5)} s`;

/** Prints a line with the minutes since the command began. */
export function say(text: string): void {
  process.stdout.write(`[${(process.uptime() / 60).toFixed(1)} min] ${text}\n`);
}
