/** The lifecycle and shared state of a running stack. */
import type { TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import { EXIT } from '@trustmonitor/cli-base/exit';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import type { Settings } from '@trustmonitor/cli-base/settings';
import type { StackPaths } from '@trustmonitor/cli-base/data-folder/paths';
import { PublishedStack } from './published-stack.ts';
import { stepsOn, type Steps } from './steps.ts';
import { listenForStop, StopRequested } from './stop-request.ts';

export interface Runtime extends Steps {
  readonly paths: StackPaths;
  readonly settings: Settings;
  readonly cleanup: Cleanup;
  /** Aborted, with the reason, when the stack must stop. */
  readonly signal: AbortSignal;
  /** Prints an unprompted message. */
  readonly say: (line: string, details?: readonly string[]) => void;
  /** Stops the stack with an error. */
  readonly fail: (error: TrustMonitorError) => void;
  /** Stops the stack, as a signal does. */
  readonly stop: () => void;
  /** Current pids by name, for `stack.json`. */
  readonly pids: Map<string, number>;
  readonly published: PublishedStack;
  /** Set once every step of the start has succeeded. */
  hasStarted: boolean;
  /** Called when a part fails, with a line such as `coordinator was ended by SIGKILL`. */
  onFailure?: (line: string) => void;
}

/** Calls `start`, runs until a signal or a failure, then stops everything that was started. */
export async function runStack(
  paths: StackPaths,
  { settings, terminal }: Context,
  start: (runtime: Runtime) => Promise<void>,
): Promise<void> {
  const stop = listenForStop(() => {
    terminal.say('Exiting immediately.');
    process.exit(EXIT.failed);
  });
  const pids = new Map([['stack', process.pid]]);
  const runtime: Runtime = {
    ...stepsOn(terminal, stop.signal),
    paths,
    settings,
    cleanup: new Cleanup(),
    signal: stop.signal,
    say(line, details = []) {
      terminal.say(`  ${terminal.paintStderr('yellow', '!')} ${line}`);
      for (const detail of details) terminal.say(terminal.paintStderr('dim', `      ${detail}`));
    },
    fail: (error) => stop.fail(error),
    stop: () => stop.fail(new StopRequested('requested')),
    pids,
    published: new PublishedStack(paths, pids),
    hasStarted: false,
  };
  try {
    await start(runtime);
    runtime.hasStarted = true;
    await stop.wait();
  } catch (error) {
    // Ctrl-C also ends the program that a step is running, such as initdb.
    if (!(stop.signal.reason instanceof StopRequested)) throw error;
  } finally {
    // From here on, child exits are expected.
    stop.fail(new StopRequested('stopping'));
    await stopEverything(runtime, terminal);
    stop.dispose();
  }
}

async function stopEverything({ cleanup, published }: Runtime, terminal: Terminal): Promise<void> {
  if (cleanup.isEmpty) return;
  const paint = terminal.paintStderr;
  terminal.say(`\n${paint('bold', 'Stopping.')} Everything is kept for the next start.`);
  await published.withdraw();
  await cleanup.stopAll((name, error) => {
    if (error === null) terminal.say(`  ${paint('green', '✓')} ${name} stopped`);
    else terminal.say(`  ${paint('red', '✗')} ${name}: ${error.message}`);
  });
}

/** Keeps other processes' secrets from a child. */
export function environmentWithout(
  names: readonly string[],
  env: Readonly<NodeJS.ProcessEnv>,
): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !names.includes(name)));
}

export interface Stoppable {
  /** As in "coordinator stopped"; null to stop silently. */
  readonly name: string | null;
  stop(): Promise<unknown>;
}

export class Cleanup {
  readonly #started: Stoppable[] = [];

  add(stoppable: Stoppable): void {
    this.#started.push(stoppable);
  }

  get isEmpty(): boolean {
    return this.#started.length === 0;
  }

  /** Stops everything in reverse order, continuing after failures. */
  async stopAll(onStopped: (name: string, error: Error | null) => void): Promise<void> {
    for (let next = this.#started.pop(); next !== undefined; next = this.#started.pop()) {
      try {
        await next.stop();
        if (next.name !== null) onStopped(next.name, null);
      } catch (error) {
        onStopped(
          next.name ?? 'clean-up',
          error instanceof Error ? error : new Error(String(error)),
        );
      }
    }
  }
}
