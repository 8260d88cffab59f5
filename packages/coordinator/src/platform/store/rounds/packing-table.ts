/** Moves rounds and results into blocks. */
import { HOUR_MS } from '@trustmonitor/protocol';
import { partsOf } from '../../runtime/parts.ts';
import type { Queryable } from '../database.ts';
import { isOwn, type Shards } from '../shards.ts';
import { packHour } from './block.ts';
import { readBlocks, upsertBlocks, type MonitorHour, type NewBlock } from './blocks-table.ts';
import { phaseMs } from './journal-table.ts';
import type { UnpackedResult, WholeRound } from './stored-round.ts';
import { bucketKey, bucketKeyOf, idsAndBounds, mergeRounds } from './whole-rounds.ts';
import { RESULT_COLUMNS, selectLooseRounds, type MonitorBucket } from './whole-rounds.ts';

/** The columns that a wrong clock can leave in the future, by table. */
export const PACKING_CURSORS = { block_due: ['due_at'] };

const BLOCKS_AT_ONCE = 32;

const columnsOf = (hours: readonly MonitorHour[]): [string[], Date[]] => [
  hours.map(({ monitor }) => monitor),
  hours.map(({ hour }) => hour),
];

/** Queues hours for packing, in the order of their monitors' phases. */
export async function insertDueHours(tx: Queryable, hours: readonly MonitorHour[]): Promise<void> {
  await tx.query(
    `insert into block_due (monitor, hour, due_at)
     select * from unnest($1::text[], $2::timestamptz[], $3::timestamptz[]) on conflict do nothing`,
    [
      ...columnsOf(hours),
      hours.map(({ monitor, hour }) => new Date(hour.getTime() + phaseMs(monitor))),
    ],
  );
}

/** The hours that have been due for longest. The last may exceed the limit of rounds. */
export async function selectDueHours(
  db: Queryable,
  now: Date,
  limit: { readonly hours: number; readonly rounds: number },
  shards: Shards,
): Promise<MonitorHour[]> {
  const { rows } = await db.query<MonitorHour>(
    `select monitor, hour
       from (select monitor, hour, sum((select up + degraded + partial + down + unknown from verdict_hour
                                         where monitor = due.monitor and at = due.hour))
                      over (rows between unbounded preceding and 1 preceding) as earlier
               from (select monitor, hour from block_due d where due_at <= $1 and ${isOwn('d.monitor', '$3')}
                      order by due_at, hour limit $2) as due) as counted
      where coalesce(earlier, 0) < $4`,
    [now, limit.hours, shards, limit.rounds],
  );
  return rows;
}

/** Dequeues and packs those of these hours that are still due. The monitors must be locked. */
export async function packDueHours(
  tx: Queryable,
  due: readonly MonitorHour[],
  now: Date,
): Promise<void> {
  const { rows: hours } = await tx.query<MonitorHour>(
    `delete from block_due b using unnest($1::text[], $2::timestamptz[]) as d (monitor, hour)
      where b.monitor = d.monitor and b.hour = d.hour and due_at <= $3 returning b.monitor, b.hour`,
    [...columnsOf(due), now],
  );
  const buckets = hours.map(({ monitor, hour }) => ({ monitor, at: hour }));
  // Read together, because neighbours share the journal's rows. Written in parts, so that the transaction is never idle for long.
  const loose = await selectLooseRounds(tx, buckets, HOUR_MS);
  const looseOf = Map.groupBy(loose, ({ round }) => bucketKeyOf(round, HOUR_MS));
  for (const some of partsOf(buckets, BLOCKS_AT_ONCE)) {
    const own = some.flatMap((bucket) => looseOf.get(bucketKey(bucket)) ?? []);
    await writeBlocks(tx, some, own);
  }
}

/** From the rounds that are in no block yet, their rows of results, and the blocks that exist. */
async function writeBlocks(
  tx: Queryable,
  buckets: readonly MonitorBucket[],
  loose: readonly WholeRound[],
): Promise<void> {
  const found = [...loose];
  const hours = buckets.map(({ monitor, at }) => ({ monitor, hour: at }));
  for await (const packed of readBlocks(tx, hours)) found.push(...packed);
  if (found.length === 0) return;
  const all = mergeRounds(found, await takeRows(tx, found));
  const digests = new Set(all.flatMap(({ results }) => results.map(({ batch }) => batch)));
  const places = await selectBatchPlaces(tx, [...digests]);
  const roundsOf = Map.groupBy(all, ({ round }) => bucketKeyOf(round, HOUR_MS));
  const blocks: NewBlock[] = [];
  for (const bucket of buckets) {
    const own = roundsOf.get(bucketKey(bucket));
    if (own === undefined) continue;
    const rounds = own.map(({ round }) => round);
    const results = own
      .flatMap((whole) => whole.results)
      .map((result) => ({ ...result, batch: places.get(result.batch) ?? result.batch }));
    blocks.push({
      monitor: bucket.monitor,
      hour: bucket.at,
      ids: rounds.map(({ id }) => id),
      warned: results.some(({ leaf }) => leaf.includes('"warnings":[{')),
      ...(await packHour(rounds, results)),
    });
  }
  await upsertBlocks(tx, blocks);
}

/** Deletes the rows of these rounds, and returns those of their results. */
export async function takeRows(
  tx: Queryable,
  rounds: readonly WholeRound[],
): Promise<UnpackedResult[]> {
  const { rows } = await tx.query<UnpackedResult>(
    `with rounds as (delete from round where id = any ((select $1::uuid[])::uuid[]) and id between $2 and $3)
     delete from result where round = any ((select $1::uuid[])::uuid[]) and round between $2 and $3
     returning ${RESULT_COLUMNS}`,
    idsAndBounds(rounds),
  );
  return rows;
}

/** By hex digest. Unlike `selectLogIndexes`, it leaves out archived leaves, by which a block could not find its batches. */
async function selectBatchPlaces(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, number>> {
  const { rows } = await db.query<{ digest: string; idx: number }>(
    `select encode(digest, 'hex') as digest, idx::float8 from log_entry
      where digest = any (array(select decode(d, 'hex') from unnest($1::text[]) as d))`,
    [digests],
  );
  return new Map(rows.map(({ digest, idx }) => [digest, idx]));
}
