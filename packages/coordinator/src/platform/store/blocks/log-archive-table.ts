/**
 * Finds archived leaves by digest. Ten bits of a digest select a bucket and 32 more are its mark. A
 * mark only identifies a candidate tile, whose leaves must then be checked.
 */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import type { Queryable } from '../database.ts';
import { digestOfLeaf } from './log-tile.ts';
import { selectPackedLeaves } from './log-tiles-table.ts';

/** 128 marks in a row on average, which PostgreSQL keeps inline. */
const BUCKETS = 1_024;
const SEGMENT_TILES = 512;

export const bucketOf = (digest: string): number => Number.parseInt(digest.slice(-4), 16) % BUCKETS;
export const markOf = (digest: string): number => Number.parseInt(digest.slice(0, 8), 16) | 0;

export interface ArchivedLeaf {
  /** In hex. */
  readonly digest: string;
  readonly tile: number;
}

export async function insertArchivedLeaves(
  tx: Queryable,
  leaves: readonly ArchivedLeaf[],
): Promise<void> {
  await tx.query(
    `insert into log_archive_index as known (bucket, segment, marks, tiles)
     select bucket, tile / ${SEGMENT_TILES}, array_agg(mark), array_agg((tile % ${SEGMENT_TILES})::smallint)
       from unnest($1::smallint[], $2::integer[], $3::bigint[]) as leaf (bucket, mark, tile)
      group by 1, 2
     on conflict (bucket, segment) do update
       set marks = known.marks || excluded.marks, tiles = known.tiles || excluded.tiles`,
    [
      leaves.map(({ digest }) => bucketOf(digest)),
      leaves.map(({ digest }) => markOf(digest)),
      leaves.map(({ tile }) => tile),
    ],
  );
}

/** Caches the last tile read, because an audit looks up a tile's digests in sequence. */
const lastTiles = new WeakMap<Queryable, ReadonlyMap<string, number>>();

/** Log indexes of the given hex digests that are archived. */
export async function selectArchivedIndexes(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  const search = (tile: ReadonlyMap<string, number> | undefined): void => {
    for (const digest of digests) {
      const index = tile?.get(digest);
      if (index !== undefined) found.set(digest, index);
    }
  };
  search(lastTiles.get(db));
  const missing = digests.filter((digest) => !found.has(digest));
  for (const number of await selectMarkedTiles(db, missing)) {
    const leaves = await selectPackedLeaves(db, [number * TILE_WIDTH]);
    const tile = new Map([...leaves].map(([index, body]) => [digestOfLeaf(body), index]));
    lastTiles.set(db, tile);
    search(tile);
  }
  return found;
}

async function selectMarkedTiles(db: Queryable, digests: readonly string[]): Promise<number[]> {
  if (digests.length === 0) return [];
  const { rows } = await db.query<{ tile: string }>(
    `select distinct segment::bigint * ${SEGMENT_TILES} + tiles[place] as tile
       from unnest($1::smallint[], $2::integer[]) as wanted (bucket, mark)
       join log_archive_index using (bucket)
      cross join unnest(array_positions(marks, mark)) as place`,
    [digests.map(bucketOf), digests.map(markOf)],
  );
  return rows.map(({ tile }) => Number(tile));
}
