/** The context passed to every command. */
import type { ExitCode } from './exit.ts';
import type { Terminal } from './output/terminal.ts';
import type { Settings } from './settings.ts';

export interface Context {
  readonly terminal: Terminal;
  readonly settings: Settings;
  exitCode: ExitCode;
}

/** Wraps a commander action that returns an exit code. */
export function action<Args extends unknown[]>(
  context: Context,
  handler: (...args: Args) => Promise<ExitCode>,
): (...args: Args) => Promise<void> {
  return async (...args) => {
    context.exitCode = await handler(...args);
  };
}
