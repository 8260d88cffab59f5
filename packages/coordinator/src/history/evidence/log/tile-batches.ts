/** A tile's leaves with their batches, for an auditor who reads millions. */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import { selectBatches } from '../../../platform/store/batches.ts';
import { digestOfLeaf } from '../../../platform/store/blocks/log-tile.ts';
import { selectPackedTile } from '../../../platform/store/blocks/log-tiles-table.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectLogEntries } from '../../../platform/store/log.ts';

/** A line for each leaf. That of a stored batch goes on with its envelope and its results' hashes, after tabs. */
export async function listTileBatches(db: Queryable, tile: number): Promise<string[]> {
  const packed = await selectPackedTile(db, tile);
  const bodies =
    packed?.bodies ??
    (await selectLogEntries(db, tile * TILE_WIDTH, TILE_WIDTH)).map(({ body }) =>
      Buffer.from(body).toString(),
    );
  const inTile = new Map(packed?.batches.map((batch) => [batch.place, batch]));
  const digests = bodies.map((body, i) => (inTile.has(i) ? '' : digestOfLeaf(Buffer.from(body))));
  const others = digests.filter((digest) => digest !== '');
  const inRows = others.length === 0 ? null : await selectBatches(db, others);
  return bodies.map((body, i) => {
    const batch = inTile.get(i) ?? inRows?.get(digests[i] ?? '');
    return batch === undefined ? body : `${body}\t${batch.envelope}\t${batch.leafHashes.join('')}`;
  });
}
