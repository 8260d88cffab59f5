/** Runs a commander program and sets the exit code. */
import { CommanderError, type Command, Help } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT, ReportedError, type ExitCode } from '@trustmonitor/cli-base/exit';
import { terminalOn } from '@trustmonitor/cli-base/output/terminal';
import { readSettings } from '@trustmonitor/cli-base/settings';

/** Runs a program on the process's own arguments. Never throws. */
export async function runProcess(
  version: string,
  programOf: (context: Context, args: readonly string[]) => Command | Promise<Command>,
  serverData?: string,
): Promise<void> {
  // The reader closed the pipe (`| head`).
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    process.exit(error.code === 'EPIPE' ? EXIT.ok : EXIT.failed);
  });
  // A closed terminal must not prevent `up` from shutting down cleanly.
  process.stderr.on('error', () => undefined);

  const args = process.argv.slice(2);
  const context: Context = {
    terminal: terminalOn(process.stdout, process.stderr, process.env),
    settings: readSettings(process.env, version, process.argv[1] ?? '', serverData, args),
    exitCode: EXIT.ok,
  };
  process.exitCode = await runProgram(await programOf(context, args), args, context);
}

/** Runs one command line (without `node` and the script). Never throws. */
export async function runProgram(
  program: Command,
  args: readonly string[],
  context: Context,
): Promise<ExitCode> {
  forEachCommand(program, (command) => {
    command.exitOverride();
    command.configureHelp({ ...command.configureHelp(), subcommandTerm });
    command.configureOutput({
      writeOut: (text) => context.terminal.print(text.trimEnd()),
      writeErr: (text) => context.terminal.say(text.trimEnd()),
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    });
  });
  const unknown = findUnknown(program, args);
  if (unknown !== null) {
    const { describeUnknownCommand } = await import('./unknown-command.ts');
    context.terminal.say(describeUnknownCommand(...unknown, context.settings.commandName));
    return EXIT.usage;
  }
  try {
    await program.parseAsync(args, { from: 'user' });
    return context.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
    if (error instanceof ReportedError) return EXIT.usage;
    const { reportError } = await import('./output/report-error.ts');
    const code = reportError(context.explain?.(error) ?? error, context.terminal, context.settings);
    return code === EXIT.failed ? (context.failedExitCode ?? code) : code;
  }
}

const subcommandTerm = (command: Command): string =>
  new Help().subcommandTerm(command).replace(' [options]', '');

/** The words from the first that should name a command. Commander would take it for an argument of `list`. */
function findUnknown(
  parent: Command,
  args: readonly string[],
): [Command, readonly string[]] | null {
  const [word, ...rest] = args;
  if (word === undefined || word.startsWith('-') || parent.commands.length === 0) return null;
  if (word === 'help') return rest[0] === 'all' ? null : findUnknown(parent, rest);
  const find = (name: string) => parent.commands.find((one) => one.name() === name);
  const command = find(word);
  if (command !== undefined) return findUnknown(command, rest);
  // As in `history shop`.
  const isArgument =
    find('list')?.registeredArguments.length === 1 && (rest[0] ?? '-').startsWith('-');
  return isArgument ? null : [parent, args];
}

function forEachCommand(command: Command, act: (command: Command) => void): void {
  act(command);
  for (const child of command.commands) forEachCommand(child, act);
}
