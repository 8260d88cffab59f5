/** Adds one shard by splitting another. */
import { parentOfShard, shardOf } from '@trustmonitor/protocol';
import { lock } from '../store/advisory-locks.ts';
import { IS_PROBED } from '../store/check-columns.ts';
import type { Queryable } from '../store/database.ts';
import { notify } from '../store/notifications.ts';
import { selectShardCount } from '../store/shards.ts';

/** The owner's renewal waits for this transaction, and its lease must not run out meanwhile. */
const WAIT_LIMIT_MS = 2_000;

/** Returns the new shard; null when there are `wanted` already. */
export async function splitNextShard(tx: Queryable, wanted: number): Promise<number | null> {
  if ((await selectShardCount(tx)) >= wanted) return null;
  await tx.query(`set local lock_timeout = ${WAIT_LIMIT_MS}`);
  await tx.query(`set local idle_in_transaction_session_timeout = ${WAIT_LIMIT_MS}`);
  // Keeps out other splits, and writers that would place a monitor by the old count.
  await lock(tx, 'monitors');
  const child = await selectShardCount(tx);
  if (child >= wanted) return null;
  const parent = parentOfShard(child);
  const ids = await selectMovable(tx, parent);
  await forkLease(tx, parent, child);
  await tx.query('update monitor set shard = $1 where id = any($2::text[])', [
    child,
    ids.filter((id) => shardOf(id, child + 1) === child),
  ]);
  await notify(tx, 'lease', 'split');
  return child;
}

/** Heartbeat monitors stay with the duties. */
async function selectMovable(tx: Queryable, shard: number): Promise<string[]> {
  const { rows } = await tx.query<{ id: string }>(
    `select m.id from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
      where m.shard = $1 and m.deleted_at is null and ${IS_PROBED}`,
    [shard],
  );
  return rows.map(({ id }) => id);
}

/** `for update` waits for the transaction that decides about the parent; the new epoch fences later ones. */
async function forkLease(tx: Queryable, parent: number, child: number): Promise<void> {
  await tx.query(
    `with locked as (select id from shard where id = $1 for update),
     fenced as (update shard s set epoch = epoch + 1 from locked where s.id = locked.id returning s.*)
     insert into shard (id, owner, epoch, expires_at) select $2, owner, epoch, expires_at from fenced`,
    [parent, child],
  );
}
