/**
 * Moves the network's time between a stop and a start of the coordinator's parts, so that no
 * schedule, deadline or cache has to survive a step.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { Closing } from '../../platform/runtime/closing.ts';
import type { Move } from './judge.ts';
import type { NetworkTime } from './network-time.ts';

const RETRY_MS = 2_000;

/** What the parts are started with. */
export interface Run {
  readonly closing: Closing;
  readonly time: NetworkTime;
  /** Stops the parts, moves the time, and starts them again. */
  readonly restart: (move: Move) => void;
}

/** Starts everything or nothing. A start after a step is retried until it succeeds. */
export async function runAcrossSteps<T>(
  start: (run: Run) => Promise<T>,
  time: NetworkTime,
  log: Logger,
): Promise<{ first: T; stop: () => Promise<void> }> {
  const closing = new Closing();
  const close = (): Promise<void> =>
    closing.close().catch((err: unknown) => log.warn({ err }, 'not closed cleanly'));
  let busy: Promise<unknown> | null = null;
  const stopping = new AbortController();

  /** A request that comes meanwhile is dropped: the skew detector repeats it. */
  function exclusively<R>(work: () => Promise<R>): Promise<R> {
    const done = work().finally(() => (busy = null));
    busy = done;
    return done;
  }

  function restart(move: Move): void {
    if (busy === null && !stopping.signal.aborted) void exclusively(() => step(move));
  }

  async function startAll(): Promise<T> {
    try {
      return await start({ closing, time, restart });
    } catch (error) {
      await close();
      throw error;
    }
  }

  async function step(move: Move): Promise<void> {
    log.warn(move, "moving the network's time; restarting");
    await close();
    time.move(move);
    while (!stopping.signal.aborted) {
      try {
        await startAll();
        return;
      } catch (err) {
        log.error({ err }, 'cannot start after a step of the clock; retrying');
        await sleep(RETRY_MS);
      }
    }
  }

  return {
    first: await exclusively(startAll),
    async stop() {
      stopping.abort();
      await busy;
      await closing.close();
    },
  };
}
