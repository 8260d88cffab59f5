/** Shard leases. All times are by the database's clock. */
import { plainArray } from '../store/arrays.ts';
import type { Queryable } from '../store/database.ts';
import { checkByFunction, filterByFunction } from '../store/functions.ts';

/** Shards with the epoch that they are owned under. */
export type Epochs = ReadonlyMap<number, number>;

interface EpochRow {
  id: number;
  epoch: string;
}

const toEpochs = (rows: readonly EpochRow[]): Map<number, number> =>
  new Map(rows.map(({ id, epoch }) => [id, Number(epoch)]));

/**
 * Takes the free shards among these, each with a new epoch.
 *
 * A shard locked by a deciding transaction is skipped, since waiting could outlast a lease. `for
 * update` conflicts with `lockOwnedShards`; a renewal changes no key, and does not.
 */
export async function takeShards(
  db: Queryable,
  owner: string,
  shards: readonly number[],
  ttlSeconds: number,
): Promise<Map<number, number>> {
  if (shards.length === 0) return new Map();
  const { rows } = await db.query<EpochRow>(
    `with free as (
       select id from shard
        where id = any($2::smallint[]) and (owner is null or expires_at <= clock_timestamp())
        order by id for update skip locked)
     update shard s
        set owner = $1, epoch = s.epoch + 1,
            expires_at = clock_timestamp() + make_interval(secs => $3)
       from free where s.id = free.id
     returning s.id, s.epoch`,
    [owner, shards, ttlSeconds],
  );
  return toEpochs(rows);
}

/** Releases these shards, or all for null. Call only after their decisions have stopped. */
export async function releaseShards(
  db: Queryable,
  owner: string,
  shards: readonly number[] | null,
): Promise<void> {
  await db.query(
    `update shard set owner = null, expires_at = clock_timestamp()
      where owner = $1 and ($2::smallint[] is null or id = any($2))`,
    [owner, shards],
  );
}

/** Returns the shards still owned under these epochs, and locks them until the transaction ends. */
export function lockOwnedShards(
  tx: Queryable,
  owner: string,
  epochs: Epochs,
): Promise<Set<number>> {
  const shards = [...epochs.keys()];
  const values = {
    coordinator_id: owner,
    shard_ids: plainArray(shards),
    shard_epochs: plainArray([...epochs.values()]),
  };
  return filterByFunction(tx, 'lock_owned_shards', values, shards);
}

/** Records a coordinator's turn in its transaction. False if the turn was already committed. */
export function noteTurn(tx: Queryable, coordinator: string, turn: number): Promise<boolean> {
  return checkByFunction(tx, 'note_turn', { coordinator_id: coordinator, turn_number: turn });
}
