/** The lifecycle and shared state of a running stack. */
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { RunningServer } from '@trustmonitor/servers';
import { access, constants, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Context } from '../../platform/context.ts';
import { EXIT } from '../../platform/exit.ts';
import type { Terminal } from '../../platform/output/terminal.ts';
import type { Settings } from '../../platform/settings.ts';
import type { StackPaths } from '../../platform/data-folder/paths.ts';
import { PublishedStack } from './published-stack.ts';
import { stepsOn, type Steps } from './steps.ts';
import { listenForStop, StopRequested } from './stop-request.ts';
import { supervise, type Supervised } from './supervise.ts';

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
  /** Current pids by name, for `stack.json`. */
  readonly pids: Map<string, number>;
  readonly published: PublishedStack;
}

/** The time a process gets to stop; its own limit is 10 s. */
const STOP_GRACE_MS = 12_000;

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
    pids,
    published: new PublishedStack(paths, pids),
  };
  try {
    await start(runtime);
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

export function filesOf(name: string, { paths }: Runtime) {
  return {
    logFile: join(paths.logsFolder, `${name}.log`),
    recordFile: join(paths.recordsFolder, `${name}.json`),
  };
}

/**
 * Returns a function that starts supervised processes, which are stopped together. The stack fails
 * when one of them runs out of restarts. `stack.json` lists a process under each of its `parts`.
 */
export function processGroup(groupName: string, runtime: Runtime) {
  const started: Supervised[] = [];
  runtime.cleanup.add({
    name: groupName,
    stop: () => Promise.all(started.map((child) => child.stop(STOP_GRACE_MS))),
  });
  return async (
    name: string,
    [script, ...args]: [string, ...string[]],
    env: NodeJS.ProcessEnv,
    parts?: readonly string[],
  ) => {
    const id = name.replace(' ', '-');
    const spec = { name, script, args, env, ...filesOf(id, runtime) };
    const supervised = await supervise(spec, {
      onExit: runtime.say,
      onGivenUp: runtime.fail,
      onPid(pid) {
        for (const part of parts ?? [id]) notePid(part, pid, runtime);
      },
      isExcused: () => isDiskUnusable(runtime.paths.root),
    });
    started.push(supervised);
  };
}

function notePid(id: string, pid: number, { pids, published }: Runtime): void {
  pids.set(id, pid);
  published.refresh().catch(() => undefined);
}

/** PostgreSQL needs room for two files of its write-ahead log to recover. */
const NEEDED_BYTES = 32 * 1024 * 1024;
const DISK_POLL_MS = 2_000;

async function isDiskUnusable(folder: string): Promise<boolean> {
  try {
    const { bavail, bsize, files, ffree } = await statfs(folder);
    await access(folder, constants.W_OK);
    return bavail * bsize < NEEDED_BYTES || (files > 0 && ffree === 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EROFS';
  }
}

const SERVERS = {
  nats: { name: 'NATS', program: 'nats-server', data: 'nothing is lost' },
  postgres: { name: 'PostgreSQL', program: 'PostgreSQL', data: 'committed data is kept' },
};

/**
 * Stops the server with the stack, and fails the stack if the server exits first. If the disk made it
 * exit, the coordinator must stay to notify people: `startAgain` is called once there is room.
 */
export function adoptServer(
  id: keyof typeof SERVERS,
  first: RunningServer,
  runtime: Runtime,
  startAgain?: () => Promise<RunningServer>,
): void {
  const { name, program, data } = SERVERS[id];
  const { paths, signal } = runtime;
  let server = Promise.resolve(first);
  runtime.cleanup.add({ name, stop: async () => (await server.catch(() => first)).stop() });
  runtime.pids.set(id, first.pid);

  async function keep(): Promise<void> {
    for (;;) {
      const exit = await (await server).exited;
      if (signal.aborted) return;
      if (startAgain === undefined || !(await isDiskUnusable(paths.root))) {
        throw new Error(exit.signal ?? `exit code ${exit.code ?? '?'}`);
      }
      runtime.say(`${program} stopped on a full or read-only disk; it starts once there is room`);
      do await pause(DISK_POLL_MS, undefined, { signal });
      while (await isDiskUnusable(paths.root));
      signal.throwIfAborted();
      server = startAgain();
      notePid(id, (await server).pid, runtime);
    }
  }

  keep().catch((error: unknown) => {
    if (signal.aborted) return;
    const how = error instanceof Error ? error.message : String(error);
    runtime.fail(
      new TrustMonitorError(`${id}.unavailable`, `${program} exited unexpectedly (${how})`, {
        where: first.logFile,
        hint: `read its log, then start again: ${data}. ${first.logFile}`,
      }),
    );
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
