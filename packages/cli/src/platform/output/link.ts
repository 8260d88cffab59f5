/** Prints a link that is meant for somebody else. */
import { describeLoopback, PUBLIC_URL_ADVICE } from '@trustmonitor/protocol';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

export function printForOthers(url: string, terminal: Terminal): void {
  terminal.print(url);
  const problem = describeLoopback(url);
  if (problem !== null) terminal.say(`Warning: ${problem} To change that, ${PUBLIC_URL_ADVICE}.`);
}
