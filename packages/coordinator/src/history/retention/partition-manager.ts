/** Creates partitions in advance and drops expired ones, at startup and then hourly. */
import { HOUR_MS } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Clocks } from '../../platform/runtime/clock.ts';
import { applyRetention, archiveLog } from './drop-expired.ts';
import { eraseUnusedSecrets } from './erase-secrets.ts';
import { selectResultDays } from './kept-results.ts';
import { selectOldestPending } from './retention-table.ts';
import type { Database } from '../../platform/store/database.ts';
import {
  DAY_MS,
  ensurePartitions,
  ensurePartitionsBetween,
  PARTITIONED,
  rewriteSparse,
  selectWholeSince,
} from '../../platform/store/partitions.ts';
import type { Retention } from '../../platform/retention-periods.ts';
import { backgroundJob, type PlainJob } from '../../platform/runtime/background-job.ts';

const PLAN = {
  name: 'manage-partitions',
  failure: 'cannot create upcoming partitions',
  everyMs: HOUR_MS,
  firstInMs: HOUR_MS,
};

export interface PartitionManagerDeps extends Clocks {
  readonly database: Database;
  readonly log: Logger;
  readonly retention: Retention;
}

export class PartitionManager {
  readonly #deps: PartitionManagerDeps;
  readonly #job: PlainJob;
  #dropping: Promise<void> = Promise.resolve();

  constructor(deps: PartitionManagerDeps) {
    this.#deps = deps;
    this.#job = backgroundJob(deps.log, PLAN, async () => {
      await this.#dropping;
      await this.#makeAhead().catch((error: unknown) => this.#job.fail(error));
      await this.#drop();
      await this.#archive();
    });
  }

  /** A failure at startup is fatal. Later failures are logged, and leave days to fix the cause. */
  async start(): Promise<void> {
    await this.#makeAhead();
    this.#dropping = this.#drop();
    this.#job.start();
  }

  async #makeAhead(): Promise<void> {
    const { database, clock, log } = this.#deps;
    const waiting = await ensurePartitions(database, clock());
    if (waiting > 0) log.warn({ waiting }, 'partitions wait for a backup or a long query to end');
  }

  async stop(): Promise<void> {
    await this.#dropping;
    await this.#job.stop();
  }

  /** Never at the start: a failed upgrade may still roll back to a release that cannot read the archive. */
  async #archive(): Promise<void> {
    await archiveLog(this.#deps.database).catch((error: unknown) => {
      this.#job.fail(error, 'cannot archive the log; retrying in an hour');
    });
  }

  /**
   * Rollups take the oldest partition for the start of the data. After a long suspend, the rows that wait
   * for them are in the default partition, so their day gets its own before older ones go. False if it is locked.
   */
  async #markPending(sinceMs = Infinity): Promise<boolean> {
    const { database, settled } = this.#deps;
    if (sinceMs >= settled() - DAY_MS) return true;
    const day = Math.floor(sinceMs / DAY_MS);
    return (await ensurePartitionsBetween(database, day - 1, day)) === 0;
  }

  /** Partitions that are in use are retried in an hour. */
  async #drop(): Promise<void> {
    const { database, settled, log, retention } = this.#deps;
    try {
      await eraseUnusedSecrets(database);
      const pending = await selectOldestPending(database, await selectWholeSince(database));
      if (!(await this.#markPending(pending.raw))) return;
      const periods = { ...retention, rawDays: await selectResultDays(database, retention) };
      const partitions = await applyRetention(database, periods, settled(), pending);
      if (partitions > 0) log.info({ partitions }, 'dropped expired data');
      // Packing leaves free space that a past partition never reuses.
      for (const { table, emptyAfterMs: afterMs } of PARTITIONED) {
        if (afterMs === undefined) continue;
        await rewriteSparse(database, table, Math.floor((settled() - afterMs) / DAY_MS));
      }
    } catch (error) {
      this.#job.fail(error, 'cannot apply retention; retrying in an hour');
    }
  }
}
