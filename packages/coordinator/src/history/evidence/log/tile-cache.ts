/**
 * Caches full tiles, which never change, with their computed subtree hashes. At a million leaves, a
 * proof then reads at most one row, and hashes a third as much.
 */
import { TILE_WIDTH, Tile, type TileId } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { TrustMonitorError } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectTiles, tileKey } from '../../../platform/store/log.ts';

/** Each takes 40 kB or more, and checkpoints alone fill the cache in time. A proof needs one for each level. */
const MAX_TILES = 32;

/** One cache per `Queryable`: tiles read in a transaction may be rolled back. */
const caches = new WeakMap<Queryable, Map<string, Tile>>();

/** Lets the proofs for one size of the tree share their reads of partial tiles. */
export type TileReads = Map<string, ReturnType<typeof selectTiles>>;

/** All these tiles, in one query at most. Throws `internal` for one that is not stored. */
export async function loadTiles(
  db: Queryable,
  ids: readonly TileId[],
  reads?: TileReads,
): Promise<(id: TileId) => Tile> {
  const cache = caches.getOrInsertComputed(db, () => new Map<string, Tile>());
  const at = new Map<string, Tile>();
  for (const { level, index } of ids) {
    const known = cache.get(tileKey(level, index));
    if (known !== undefined) at.set(tileKey(level, index), known);
  }
  const missing = ids.filter(({ level, index }) => !at.has(tileKey(level, index)));
  if (missing.length > 0) {
    const name = missing
      .map(({ level, index }) => tileKey(level, index))
      .toSorted()
      .join();
    const read = reads?.get(name) ?? selectTiles(db, missing);
    reads?.set(name, read);
    for (const [key, bytes] of await read) {
      at.set(key, new Tile(bytes, nodeVerifier.sha256));
    }
  }
  for (const [key, tile] of at) if (tile.width === TILE_WIDTH) keep(cache, key, tile);
  return ({ level, index }) => {
    const tile = at.get(tileKey(level, index));
    if (tile !== undefined) return tile;
    throw new TrustMonitorError('internal', `tile ${level}/${index} of the log is missing`);
  };
}

/** LRU eviction, using the Map's insertion order. */
function keep(cache: Map<string, Tile>, key: string, tile: Tile): void {
  cache.delete(key);
  cache.set(key, tile);
  const [oldest = key] = cache.keys();
  if (cache.size > MAX_TILES) cache.delete(oldest);
}
