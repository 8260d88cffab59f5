/** Prints startup progress, one line per step. */
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { printable } from '@trustmonitor/cli-base/output/printable';

export interface Steps {
  /** Runs a step and prints its `summary` next to its name. */
  readonly step: <T>(name: string, work: () => Promise<Outcome<T>>) => Promise<T>;
  /** Prints a remark during or between steps. */
  readonly note: Note;
}

export type Note = (line: string) => void;

export interface Outcome<T> {
  readonly value: T;
  readonly summary: string;
}

const NAME_WIDTH = 13;
/** A log shows no progress line, and a slow start would look like a hung one. */
const REMIND_MS = 60_000;

/** `signal` aborts startup before the next step. */
export function stepsOn(terminal: Terminal, signal: AbortSignal): Steps {
  const paint = terminal.paintStderr;
  const inProgress: string[] = [];

  function showProgress(): void {
    if (inProgress.length > 0) terminal.progress(paint('dim', `  … ${inProgress.join(', ')}`));
  }

  function note(line: string): void {
    terminal.say(paint('dim', `    ${' '.repeat(NAME_WIDTH)}${printable(line)}`));
    showProgress();
  }

  return {
    note,
    async step(name, work) {
      signal.throwIfAborted();
      inProgress.push(name);
      showProgress();
      const reminder = setInterval(() => note(`still waiting: ${name}`), REMIND_MS).unref();
      try {
        const { value, summary } = await work();
        terminal.say(`  ${paint('green', '✓')} ${name.padEnd(NAME_WIDTH)} ${printable(summary)}`);
        return value;
      } catch (error) {
        if (!signal.aborted) terminal.say(`  ${paint('red', '✗')} ${name}`);
        throw error;
      } finally {
        clearInterval(reminder);
        inProgress.splice(inProgress.indexOf(name), 1);
        showProgress();
      }
    },
  };
}
