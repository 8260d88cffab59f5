/**
 * Singleton tasks, run by the holder of shard 0. They start before its monitors are loaded, and
 * stop before it is released.
 *
 * A coordinator may keep running them briefly after losing the shard, so their writes must be
 * idempotent or fenced.
 */
import type { Logger } from 'pino';
import type { Clock } from '../runtime/clock.ts';
import type { Database } from '../store/database.ts';

/** What most background jobs are built from. */
export interface TaskDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
}

export interface LeaderTask {
  /** May be called again after `stop`. */
  start(): Promise<void> | void;
  stop(): Promise<void> | void;
}

export class LeaderTasks {
  readonly #tasks: readonly LeaderTask[];
  readonly #log: Logger;
  #started: LeaderTask[] = [];
  #last: Promise<void> = Promise.resolve();

  constructor(leaderTasks: readonly LeaderTask[], log: Logger) {
    this.#tasks = leaderTasks;
    this.#log = log;
  }

  /** Starts all or none, and rethrows the failure. */
  start(): Promise<void> {
    return this.#next(async () => {
      if (this.#started.length > 0) return;
      try {
        for (const task of this.#tasks) {
          await task.start();
          this.#started.push(task);
        }
      } catch (error) {
        await this.#stopAll();
        throw error;
      }
    });
  }

  stop(): Promise<void> {
    return this.#next(() => this.#stopAll());
  }

  async #stopAll(): Promise<void> {
    for (const task of this.#started.splice(0).toReversed()) {
      try {
        await task.stop();
      } catch (error) {
        this.#log.error({ err: error }, 'a duty failed to stop');
      }
    }
  }

  /** Serialised, because the shard can be lost and retaken before a stop has finished. */
  #next(work: () => Promise<void>): Promise<void> {
    const done = this.#last.then(work);
    this.#last = done.catch(() => undefined);
    return done;
  }
}
