/**
 * Stops and starts the coordinator's parts when the network's time moves or the database goes back, so that no
 * schedule, deadline or cache has to survive that.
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
  /** Stops the parts, and starts them again from what the database holds. */
  readonly reload: (why: string) => void;
}

/** Starts everything or nothing. A later start is retried until it succeeds. */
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

  /** A request that comes meanwhile is dropped: its sender repeats it. */
  function exclusively<R>(work: () => Promise<R>): Promise<R> {
    const done = work().finally(() => (busy = null));
    busy = done;
    return done;
  }

  const isFree = (): boolean => busy === null && !stopping.signal.aborted;

  function restart(move: Move): void {
    if (!isFree()) return;
    log.warn(move, "moving the network's time; restarting");
    void exclusively(() => startAgain(move));
  }

  function reload(why: string): void {
    if (!isFree()) return;
    log.warn({ why }, 'the database may have gone back; reloading everything');
    // The request comes from a statement, and stopping the parts runs statements that ask again.
    void exclusively(() => Promise.resolve(null).then(startAgain));
  }

  async function startAll(): Promise<T> {
    try {
      return await start({ closing, time, restart, reload });
    } catch (error) {
      await close();
      throw error;
    }
  }

  async function startAgain(move: Move | null): Promise<void> {
    await close();
    if (move !== null) time.move(move);
    while (!stopping.signal.aborted) {
      try {
        await startAll();
        return;
      } catch (err) {
        log.error({ err }, 'cannot start again yet; retrying');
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
