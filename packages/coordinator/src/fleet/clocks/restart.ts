/**
 * Replaces the coordinator's parts when the network's time moves or the database goes back, so that no schedule,
 * deadline or cache has to survive that.
 *
 * The time moves while nothing runs. A reload overlaps instead, because it may take long or fail:
 *
 *     1. the old parts lose their database connections, and go on in memory
 *     2. the new parts reach the database and the broker, and then stop the old checks and alerts
 *     3. the ports, which stay open, lead to the new API, and the old one answers its last requests
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { Move } from './judge.ts';
import type { NetworkTime } from './network-time.ts';

const RETRY_MS = 2_000;

/** What the parts are started with. */
export interface Run {
  /** For all parts but the API. */
  readonly closing: AsyncDisposableStack;
  /** For the API. */
  readonly serving: AsyncDisposableStack;
  readonly time: NetworkTime;
  /** Aborts when a reload begins. The parts must then stop waiting for the database. */
  readonly outdated: AbortSignal;
  /** The parts that these replace. Null unless it is a reload. */
  readonly previous: Previous | null;
  /** Stops the parts, moves the time, and starts them again. */
  readonly restart: (move: Move) => void;
  /** Replaces the parts by new ones, which start from what the database holds. */
  readonly reload: (why: string) => void;
}

/** None rejects, and each may be repeated. */
interface Previous {
  stopWork(): Promise<void>;
  stopServing(): Promise<void>;
}

/** Starts everything or nothing. A later start is retried until it succeeds. */
export async function runAcrossSteps<T>(
  start: (run: Run) => Promise<T>,
  time: NetworkTime,
  log: Logger,
): Promise<{ first: T; stop: () => Promise<void> }> {
  let current: Run | null = null;
  let busy: Promise<unknown> | null = null;
  const stopping = new AbortController();

  /** A request that comes meanwhile is dropped: its sender repeats it. */
  function exclusively<R>(work: () => Promise<R>): Promise<R> {
    return (busy = work().finally(() => (busy = null)));
  }

  function createRun(previous: Previous | null): Run {
    const outdating = new AbortController();
    const mayAsk = (): boolean => run === current && busy === null && !stopping.signal.aborted;
    const run: Run = {
      closing: new AsyncDisposableStack(),
      serving: new AsyncDisposableStack(),
      time,
      outdated: outdating.signal,
      previous,
      restart(move) {
        if (!mayAsk()) return;
        log.warn(move, "moving the network's time; restarting");
        const moveTime = () => closeQuietly(run, log).then(() => time.move(move));
        void exclusively(() => moveTime().then(() => startAgain(null)));
      },
      reload(why) {
        if (!mayAsk()) return;
        log.warn({ why }, 'the database may have gone back; reloading everything');
        void exclusively(async () => {
          // The request comes from a statement, which must end first.
          await Promise.resolve();
          outdating.abort();
          await startAgain(asPrevious(run, log));
        });
      },
    };
    return run;
  }

  async function startAll(previous: Previous | null): Promise<T> {
    const run = createRun(previous);
    try {
      const started = await start(run);
      current = run;
      return started;
    } catch (error) {
      await closeQuietly(run, log);
      throw error;
    }
  }

  async function startAgain(previous: Previous | null): Promise<void> {
    while (!stopping.signal.aborted) {
      try {
        await startAll(previous);
        return;
      } catch (err) {
        log.error({ err }, 'cannot start again yet; retrying');
        await sleep(RETRY_MS);
      }
    }
  }

  return {
    first: await exclusively(() => startAll(null)),
    async stop() {
      stopping.abort();
      await busy;
      if (current !== null) await closeAll(current);
    },
  };
}

function closeAll({ closing, serving }: Run): Promise<void> {
  const all = new AsyncDisposableStack();
  all.use(closing);
  all.use(serving);
  return all.disposeAsync();
}

const quietly = (closed: Promise<void>, log: Logger): Promise<void> =>
  closed.catch((err: unknown) => log.warn({ err }, 'not closed cleanly'));

const closeQuietly = (run: Run, log: Logger): Promise<void> => quietly(closeAll(run), log);

/** Holds nothing else of the run, so that a chain of reloads keeps no parts alive. */
const asPrevious = ({ closing, serving }: Run, log: Logger): Previous => ({
  stopWork: () => quietly(closing.disposeAsync(), log),
  stopServing: () => quietly(serving.disposeAsync(), log),
});
