/** Prints an error with its location and hint, and maps it to an exit code. */
import {
  ERROR_CATALOGUE,
  isTrustMonitorError,
  type ErrorCode,
  type TrustMonitorError,
} from '@trustmonitor/protocol';
import { EXIT, type ExitCode } from '@trustmonitor/cli-base/exit';
import { serverAround, serverCommand } from '@trustmonitor/cli-base/data-folder/installed-server';
import type { Settings } from '@trustmonitor/cli-base/settings';
import type { Paint } from '@trustmonitor/cli-base/output/paint';
import { toPlainError } from './plain-error.ts';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';

type Installation = Pick<Settings, 'commandName' | 'dataDirectory' | 'isInContainer'>;

export function reportError(
  error: unknown,
  terminal: Terminal,
  installation: Installation,
): ExitCode {
  if (isTrustMonitorError(error)) {
    terminal.say(asInstalled(describeError(error, terminal.paintStderr), installation));
    return exitCodeOf(error.code);
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  terminal.say(`${terminal.paintStderr('red', 'error:')} internal error; please report it`);
  terminal.say(stack);
  return EXIT.failed;
}

/** Rewrites commands in hints to match the installation. */
export function asInstalled(
  text: string,
  { commandName, dataDirectory, isInContainer }: Installation,
): string {
  // `up` would start a second, empty stack beside an installed server.
  const server = serverAround(dataDirectory);
  const plain = isInContainer ? 'docker restart CONTAINER' : 'trustmonitor up';
  const start = server === null ? plain : serverCommand(server, 'restart');
  return text
    .replaceAll('`trustmonitor up`', () => `\`${start}\``)
    .replaceAll(/([`"])trustmonitor (?=[a-z])/g, (_all, quote) => `${quote}${commandName} `);
}

function describeError(error: TrustMonitorError, paint: Paint): string {
  const { message, where, hint, faults } = toPlainError(error);
  const lines = [`${paint('red', 'error:')} ${message}`];
  if (where !== undefined && !message.includes(where)) lines.push(`  where: ${where}`);
  for (const { field, detail } of faults)
    if (!message.includes(detail)) lines.push(`  ${field || 'the input'}: ${detail}`);
  if (hint !== undefined) lines.push(`  ${paint('bold', 'try:')}   ${hint}`);
  lines.push(paint('dim', `  code:  ${error.code}`));
  return lines.join('\n');
}

/** Exit codes follow the HTTP status in the error catalogue. */
const EXIT_OF_STATUS: Readonly<Record<number, ExitCode>> = {
  400: EXIT.usage,
  401: EXIT.notAllowed,
  403: EXIT.notAllowed,
  404: EXIT.notFound,
  413: EXIT.usage,
  422: EXIT.usage,
  503: EXIT.unreachable,
};

export function exitCodeOf(code: ErrorCode): ExitCode {
  if (code === 'data.unwritable') return EXIT.notAllowed;
  return EXIT_OF_STATUS[ERROR_CATALOGUE[code].http] ?? EXIT.failed;
}
