/** Tiles of the log that are packed: leaves by their place, batches by their digest. */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import { Kept } from '../../runtime/kept.ts';
import type { Queryable } from '../database.ts';
import { unpackBatches, unpackLeaves, type TileBatch } from './log-tile.ts';

interface Tile {
  readonly tile: string;
  readonly bodies: Buffer;
  readonly batches: Buffer | null;
}

/** The data of packed leaves, by their places in the log: of all tiles that have one of `places`. */
export async function selectPackedLeaves(
  db: Queryable,
  places: readonly number[],
): Promise<Map<number, Uint8Array>> {
  const found = new Map<number, Uint8Array>();
  if (places.length === 0) return found;
  const { rows } = await db.query<Tile>(
    'select tile, bodies from log_leaves where tile = any($1::bigint[])',
    [[...new Set(places.map((place) => Math.floor(place / TILE_WIDTH)))]],
  );
  for (const { tile, bodies } of rows) {
    for (const [i, body] of (await unpackLeaves(bodies)).entries()) {
      found.set(Number(tile) * TILE_WIDTH + i, Buffer.from(body));
    }
  }
  return found;
}

/** A log's documents are read in order: the next is mostly in the same tile. */
const TILES_KEPT = 8;

/** By what they were read through, as tiles of hashes are: 0.4 MB for each. */
const caches = new WeakMap<Queryable, Kept<TileBatch[]>>();

/** Those of these batches (digests in hex) that are packed. */
export async function selectPackedBatches(
  db: Queryable,
  digests: readonly string[],
): Promise<TileBatch[]> {
  if (digests.length === 0) return [];
  const { rows } = await db.query<{ tile: string }>(
    `select tile from log_leaves
      where batches is not null and tile in (
        select e.idx / ${TILE_WIDTH} from log_entry e
         where e.digest = any (select decode(d, 'hex') from unnest($1::text[]) as d))`,
    [digests],
  );
  const wanted = new Set(digests);
  const cache = caches.get(db) ?? new Kept<TileBatch[]>(TILES_KEPT);
  caches.set(db, cache);
  const found: TileBatch[] = [];
  for (const { tile } of rows) {
    const batches = await cache.get(tile, 0, () => batchesOf(db, tile));
    found.push(...batches.filter(({ digest }) => wanted.has(digest)));
  }
  return found;
}

async function batchesOf(db: Queryable, tile: string): Promise<TileBatch[]> {
  const { rows } = await db.query<Omit<Tile, 'tile'>>(
    'select bodies, batches from log_leaves where tile = $1',
    [tile],
  );
  const [row] = rows;
  if (!row?.batches) return [];
  return unpackBatches(await unpackLeaves(row.bodies), row.batches);
}
