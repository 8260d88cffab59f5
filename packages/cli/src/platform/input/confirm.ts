/** Asks before a far-reaching step, where a person can answer. */
import { createInterface } from 'node:readline/promises';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

export const isInteractive = (terminal: Terminal): boolean =>
  terminal.stdoutIsTerminal && process.stdin.isTTY;

/** True without an interactive terminal: scripts are never asked. */
export async function isConfirmed(terminal: Terminal, question: string): Promise<boolean> {
  if (!isInteractive(terminal)) return true;
  const lines = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D close the prompt without an answer.
  const closed = new Promise<string>((resolve) => lines.once('close', () => resolve('')));
  try {
    const answer = await Promise.race([closed, lines.question(`${question} [y/N] `)]);
    return /^y(?:es)?$/i.test(answer.trim());
  } finally {
    lines.close();
  }
}
