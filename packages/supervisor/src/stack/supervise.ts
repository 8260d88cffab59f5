/**
 * Keeps one part of a stack running: a process of ours, the broker or the database.
 *
 *     running --exits, or hangs and is killed--> waiting --backoff over--> starting --> running
 *     running --its program is replaced--> stopping --> starting
 *     starting --fails--> waiting
 *     waiting --`givesUp`--> given up
 *     any --stop()--> stopped
 *
 * The backoff doubles with each failure, and resets after a stable run.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { ServerExit } from '@trustmonitor/servers';
import { awaitReplacement, identifyProgram } from './replaced-program.ts';

export interface RunningPart {
  readonly pid: number;
  /** The path of the file that it runs. */
  readonly program: string;
  /** Never rejects. */
  readonly exited: Promise<ServerExit>;
  /** Resolves once it has exited. Idempotent. */
  stop(): Promise<void>;
  /** Whether it was killed because it hung. */
  hasHung?(): boolean;
  /** The end of this run's log. */
  logTail(): Promise<readonly string[]>;
}

export interface Failure {
  /** What follows the part's name: `was ended by SIGKILL`. */
  readonly what: string;
  readonly details: readonly string[];
  /** Failures since the last stable run, this one included. */
  readonly count: number;
}

export interface Supervision {
  /** Called before each restart. */
  readonly onFailure: (failure: Failure, delayMs: number) => void;
  /** Asked after each failure. If true, the part is not started again. */
  readonly givesUp: (failure: Failure) => Promise<boolean>;
  /** Called with each new pid. */
  readonly onStart: (pid: number) => void;
  /** Called when its program has changed. With a `fault` of the new one, the part is not restarted. */
  readonly onReplaced: (program: string, fault: string | null) => void;
  readonly backoff?: Backoff;
  /** How often the program is looked at. */
  readonly pollMs?: number;
}

export interface Backoff {
  readonly firstDelayMs: number;
  readonly longestDelayMs: number;
  /** A run this long resets the backoff. */
  readonly stableAfterMs: number;
}

export const BACKOFF: Backoff = {
  firstDelayMs: 500,
  longestDelayMs: 15_000,
  stableAfterMs: 20_000,
};

export interface Supervised {
  /** Stops the part without a restart. */
  stop(): Promise<void>;
}

/** Rejects if the first start fails. */
export async function supervise(
  start: () => Promise<RunningPart>,
  { onFailure, givesUp, onStart, onReplaced, backoff = BACKOFF, pollMs }: Supervision,
): Promise<Supervised> {
  const stopping = new AbortController();
  const isStopping = (): boolean => stopping.signal.aborted;
  let part = await start();
  let count = 0;
  onStart(part.pid);

  /** Null if the part was stopped because its program was replaced. */
  async function waitForExit(): Promise<Failure | null> {
    const startedAt = performance.now();
    if (await isReplacedFirst(part, onReplaced, pollMs)) {
      onReplaced(part.program, null);
      await part.stop();
      return null;
    }
    const exit = await part.exited;
    count = performance.now() - startedAt < backoff.stableAfterMs ? count + 1 : 1;
    const what = part.hasHung?.() === true ? 'hung and was killed' : describeExit(exit);
    return { what, details: await part.logTail().catch(() => []), count };
  }

  async function startAgain(): Promise<Failure | null> {
    try {
      part = await start();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      return { what: 'cannot be started', details: reason.split('\n'), count: ++count };
    }
    if (isStopping()) await part.stop();
    else onStart(part.pid);
    return waitForExit();
  }

  async function keepRunning(): Promise<void> {
    let failure = await waitForExit();
    while (!isStopping()) {
      if (failure !== null) {
        if (await givesUp(failure)) return;
        const delayMs = Math.min(backoff.firstDelayMs * 2 ** (count - 1), backoff.longestDelayMs);
        onFailure(failure, delayMs);
        await pause(delayMs, undefined, { signal: stopping.signal }).catch(() => undefined);
      }
      if (!isStopping()) failure = await startAgain();
    }
  }

  const running = keepRunning();
  return {
    async stop() {
      stopping.abort();
      await part.stop();
      await running;
    },
  };
}

/** False once the part has exited. */
async function isReplacedFirst(
  { program, exited }: RunningPart,
  onReplaced: Supervision['onReplaced'],
  pollMs: number | undefined,
): Promise<boolean> {
  const gone = new AbortController();
  void exited.then(() => gone.abort());
  const onUnusable = (fault: string): void => onReplaced(program, fault);
  const watch = { signal: gone.signal, onUnusable, pollMs };
  return awaitReplacement(program, await identifyProgram(program), watch).then(
    () => true,
    () => false,
  );
}

function describeExit({ code, signal }: ServerExit): string {
  return signal === null ? `ended with exit code ${code ?? '?'}` : `was ended by ${signal}`;
}
