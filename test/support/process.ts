/** A real process of the system under test. Its log is kept for failure reports. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { withJitter } from '@trustmonitor/testkit/jitter';
import { PREVIOUS_CHECKOUT } from '../../scripts/judges/releases.mjs';

const LOG_LINES_KEPT = 200;

/** These end with this process, also in the middle of a test. SIGTERM lets a supervisor stop its servers first. */
const children = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of children) child.kill('SIGTERM');
});

export class TestProcess {
  readonly #name: string;
  readonly #child: ChildProcess;
  readonly #log: string[] = [];
  /** Receives the complete output; `log` keeps only the tail. */
  onOutput: (text: string) => void = () => undefined;

  constructor(
    name: string,
    script: string,
    env: Readonly<Record<string, string>>,
    args: readonly string[] = [],
    /** A command prefix that execs the process. */
    wrapper: readonly string[] = [],
  ) {
    this.#name = name;
    const [command = process.execPath, ...rest] = [...wrapper, process.execPath, script, ...args];
    // An agent's default canaries are outside the machine. The previous release has none, and refuses `off`.
    const canaries = script.startsWith(PREVIOUS_CHECKOUT) ? {} : { TM_CANARIES: 'off' };
    this.#child = spawn(command, rest, {
      env: withJitter(name, { PATH: process.env['PATH'], ...canaries, ...env }),
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    children.add(this.#child);
    this.#child.once('exit', () => children.delete(this.#child));
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.setEncoding('utf8').on('data', (text: string) => this.#keep(text));
    }
  }

  /** The newest lines of its log. */
  get log(): string {
    const { signalCode, exitCode } = this.#child;
    const end = this.isRunning ? '' : `, ended with ${signalCode ?? exitCode}`;
    return `--- ${this.#name}${end}\n${this.#log.join('')}`;
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** Sends the signal and waits. Returns the exit code, or null if killed by a signal. */
  async end(signal: NodeJS.Signals): Promise<number | null> {
    if (this.isRunning) {
      const gone = once(this.#child, 'exit');
      this.#child.kill(signal);
      await gone;
    }
    return this.#child.exitCode;
  }

  signal(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  #keep(text: string): void {
    this.onOutput(text);
    this.#log.push(text);
    if (this.#log.length > LOG_LINES_KEPT) this.#log.shift();
  }
}
