/** Reads packed log tiles: leaves by index, batches by digest. */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import { PromiseCache } from '../../runtime/promise-cache.ts';
import type { Queryable } from '../database.ts';
import { unpackBatches, unpackLeaves, type TileBatch } from './log-tile.ts';

interface Tile {
  readonly tile: string;
  readonly bodies: Buffer;
  readonly batches: Buffer | null;
}

/** Leaf data by log index, for every packed tile that contains one of `places`. */
export async function selectPackedLeaves(
  db: Queryable,
  places: readonly number[],
): Promise<Map<number, Uint8Array>> {
  const found = new Map<number, Uint8Array>();
  if (places.length === 0) return found;
  const { rows } = await db.query<Omit<Tile, 'batches'>>(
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

/** Log documents are read in order, so the next is usually in the same tile. */
const TILES_KEPT = 8;

/** One cache per database handle, as for hash tiles. Each tile takes 0.4 MB. */
const caches = new WeakMap<Queryable, PromiseCache<TileBatch[]>>();

/** The packed batches among these hex digests. */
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
  const cache = caches.getOrInsertComputed(db, () => new PromiseCache<TileBatch[]>(TILES_KEPT));
  const found: TileBatch[] = [];
  for (const { tile } of rows) {
    const batches = await cache.get(
      tile,
      0,
      async () => (await selectPackedTile(db, Number(tile)))?.batches ?? [],
    );
    found.push(...batches.filter(({ digest }) => wanted.has(digest)));
  }
  return found;
}

/** Null until the tile is packed. */
export async function selectPackedTile(
  db: Queryable,
  tile: number,
): Promise<{ bodies: string[]; batches: TileBatch[] } | null> {
  const { rows } = await db.query<Omit<Tile, 'tile'>>(
    'select bodies, batches from log_leaves where tile = $1',
    [tile],
  );
  const [row] = rows;
  if (row === undefined) return null;
  const bodies = await unpackLeaves(row.bodies);
  return { bodies, batches: row.batches ? await unpackBatches(bodies, row.batches) : [] };
}
