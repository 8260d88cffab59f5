/**
 * Reduces tiles whose batches have expired to their packed leaves: a digest and a signature each. Nothing
 * is lost, since entries and hashes are computed from the leaves again when they are read (`store/log.ts`).
 * Documents that are still stored keep their rows in `log_entry`.
 */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import {
  insertArchivedLeaves,
  type ArchivedLeaf,
} from '../../platform/store/blocks/log-archive-table.ts';
import type { Queryable } from '../../platform/store/database.ts';

/** Archives the next tiles in order, at most `limit`, and returns how many. */
export async function archiveTiles(tx: Queryable, limit: number): Promise<number> {
  const tiles = await selectNextTiles(tx, limit);
  const inUse = tiles.findIndex(({ expired }) => !expired);
  const count = inUse === -1 ? tiles.length : inUse;
  const first = tiles[0]?.tile;
  if (first === undefined || count === 0) return 0;
  await insertArchivedLeaves(tx, await takeEntries(tx, first, first + count));
  return count;
}

async function selectNextTiles(tx: Queryable, limit: number) {
  const { rows } = await tx.query<{ tile: number; expired: boolean }>(
    `select l.tile::float8 as tile, batches is null as expired from log_leaves l
      where l.tile >= (select tiles from log_archive) order by l.tile limit $1`,
    [limit],
  );
  return rows;
}

async function takeEntries(tx: Queryable, first: number, end: number): Promise<ArchivedLeaf[]> {
  const { rows } = await tx.query<ArchivedLeaf>(
    `with advanced as (update log_archive set tiles = $2::bigint),
     hashes as (delete from log_tile where level = 0 and idx >= $1::bigint and idx < $2)
     delete from log_entry e
      where idx >= $1 * ${TILE_WIDTH} and idx < $2 * ${TILE_WIDTH} and kind = 'batch'
        and not exists (select from batch b where b.digest = e.digest)
     returning encode(digest, 'hex') as digest, (idx / ${TILE_WIDTH})::float8 as tile`,
    [first, end],
  );
  return rows;
}
