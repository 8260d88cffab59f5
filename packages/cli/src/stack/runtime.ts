/** What every part of a running stack shares. */
import type { TrustMonitorError } from '@trustmonitor/protocol';
import { join } from 'node:path';
import type { Settings } from '../settings.ts';
import type { ChildSpec } from './child.ts';
import type { StackPaths } from './paths.ts';
import type { SupervisionOptions } from './supervise.ts';

export interface Runtime {
  readonly paths: StackPaths;
  readonly settings: Settings;
  readonly cleanup: Cleanup;
  /** Aborted when the stack is to stop, with the reason. */
  readonly signal: AbortSignal;
  /** Prints an unprompted message. */
  readonly say: (line: string, details?: readonly string[]) => void;
  /** Stops the stack with an error: something is gone that it cannot do without. */
  readonly fail: (error: TrustMonitorError) => void;
  /** Current pids by name, for `stack.json`. */
  readonly pids: Map<string, number>;
  /** Called when one of them has changed. */
  readonly onPidsChanged: () => void;
}

/** The time a process gets to stop; its own limit is 10 s. */
export const STOP_GRACE_MS = 12_000;

/** The parts of a child's description that follow from its name. */
export function filesOf(
  name: string,
  { paths }: Runtime,
): Pick<ChildSpec, 'logFile' | 'recordFile'> {
  return {
    logFile: join(paths.logsFolder, `${name}.log`),
    recordFile: join(paths.recordsFolder, `${name}.json`),
  };
}

/** Supervises a child: reports each exit, and stops the stack once restarts are exhausted. */
export function supervisionOf(name: string, runtime: Runtime): SupervisionOptions {
  return {
    onDeath: runtime.say,
    onGivenUp: runtime.fail,
    onPid(pid) {
      runtime.pids.set(name, pid);
      runtime.onPidsChanged();
    },
  };
}

/** The user's environment without what is not for this child: other processes' secrets. */
export function environmentWithout(
  names: readonly string[],
  env: Readonly<NodeJS.ProcessEnv>,
): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !names.includes(name)));
}

export interface Stoppable {
  /** As in "coordinator stopped"; null for what the reader never saw start. */
  readonly name: string | null;
  stop(): Promise<void>;
}

export class Cleanup {
  readonly #started: Stoppable[] = [];

  add(stoppable: Stoppable): void {
    this.#started.push(stoppable);
  }

  get isEmpty(): boolean {
    return this.#started.length === 0;
  }

  /** Stops everything, one after the other; a failure to stop one keeps none of the others. */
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
