/** The context passed to every command. */
import type { ExitCode } from './exit.ts';
import type { Terminal } from './output/terminal.ts';
import type { Settings } from './settings.ts';

export interface Context {
  readonly terminal: Terminal;
  readonly settings: Settings;
  /** Set by a command that does not succeed, like `process.exitCode`. */
  exitCode: ExitCode;
  /** What an error exits with in place of `EXIT.failed`, where that code is one of the command's results. */
  failedExitCode?: ExitCode;
  /** Adds what was learnt before the action to its error. */
  explain?: (error: unknown) => unknown;
}
