/**
 * Grows the network to `TM_SHARDS`, one shard at a time, without pausing the others.
 *
 *     parent, epoch e -- split, in one transaction --> parent and child, same owner, epoch e + 1
 *
 * To the owner this is a handover to itself: it finds a new epoch, drops the parent and loads both halves.
 * Earlier releases do the same, and agents answer to the shard that each job names. Any coordinator may split,
 * and one that dies in between leaves a valid number of shards.
 */
import type { Logger } from 'pino';
import type { Database } from '../store/database.ts';
import { splitNextShard } from './split-table.ts';
import { backgroundJob, type PlainJob } from '../runtime/background-job.ts';

const SPLIT_EVERY_MS = 250;
const PLAN = { name: 'add-shards', everyMs: 3_600_000, retryMs: 5_000 };

export function shardSplitter(database: Database, wanted: number, log: Logger): PlainJob {
  return backgroundJob(log, PLAN, async () => {
    const shard = await database.transaction((tx) => splitNextShard(tx, wanted));
    if (shard === null) return PLAN.everyMs;
    log.info({ shard, wanted }, 'shard added');
    return SPLIT_EVERY_MS;
  });
}
