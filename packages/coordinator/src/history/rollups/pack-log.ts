/**
 * Packs full log tiles in order, once all their batches are a few hours old:
 *
 *     leaves and batches in rows -> one row of `log_leaves`
 *     batches expire             -> leaves only; batches that prove an incident become rows again
 *
 * Each agent's newest batch stays a row, because its next batch chains to it.
 */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import { packBatches, packLeaves } from '../../platform/store/blocks/log-tile.ts';
import { selectPackedBatches } from '../../platform/store/blocks/log-tiles-table.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { KEPT_BATCHES } from '../../platform/store/rounds/index.ts';

/** Most reads of a batch happen before its rounds are packed. */
const PACKED_AFTER_MS = 2 * 3_600_000;

interface LeafRow {
  idx: string;
  body: Buffer;
}

interface BatchRow {
  idx: string;
  digest: string;
  agent: string;
  seq: string;
  envelope: string;
  leaf_hashes: string;
  seen: Buffer | null;
  received_at: Date;
}

/** Returns false if the next tile is not yet full and old enough. */
export async function packNextTile(tx: Queryable, nowMs: number): Promise<boolean> {
  const { rows: next } = await tx.query<{ tile: string }>(
    'select coalesce(max(tile) + 1, 0) as tile from log_leaves',
  );
  const tile = Number(next[0]?.tile ?? 0);
  const range = [tile * TILE_WIDTH, (tile + 1) * TILE_WIDTH];
  const { rows: ready } = await tx.query<{ ready: boolean }>(
    `select count(*) = $3 and count(*) filter (where b.received_at >= $4) = 0 as ready
       from log_entry e left join batch b on b.digest = e.digest
      where e.idx >= $1 and e.idx < $2`,
    [...range, TILE_WIDTH, new Date(nowMs - PACKED_AFTER_MS)],
  );
  if (ready[0]?.ready !== true) return false;
  const { rows: leaves } = await tx.query<LeafRow>(
    'select idx, body from log_entry where idx >= $1 and idx < $2 order by idx',
    range,
  );
  const bodies = leaves.map(({ body }) => body.toString());
  const batches = await takeBatches(tx, range);
  const packed = batches.map((row) => ({
    place: Number(row.idx) % TILE_WIDTH,
    digest: row.digest,
    agent: row.agent,
    seq: Number(row.seq),
    envelope: row.envelope,
    leafHashes: row.leaf_hashes.match(/.{64}/g) ?? [],
    receivedAtMs: row.received_at.getTime(),
  }));
  const isEmpty = packed.length === 0;
  const seen = new Map(
    batches.flatMap(({ seen: note }) => (note ? [[note.toString('hex'), note]] : [])),
  );
  await tx.query(
    `insert into log_leaves (tile, bodies, batches, received_at, seen) values ($1, $2, $3, $4, $5)`,
    [
      tile,
      await packLeaves(bodies),
      isEmpty ? null : await packBatches(bodies, packed),
      isEmpty ? null : new Date(Math.max(...packed.map(({ receivedAtMs }) => receivedAtMs))),
      isEmpty ? null : [...seen.values()],
    ],
  );
  await tx.query('update log_entry set body = null where idx >= $1 and idx < $2', range);
  return true;
}

async function takeBatches(tx: Queryable, range: readonly number[]): Promise<BatchRow[]> {
  const { rows } = await tx.query<BatchRow>(
    `with taken as (
       delete from batch b using log_entry e
        where e.idx >= $1 and e.idx < $2 and b.digest = e.digest
          and exists (select from batch n where n.agent = b.agent and n.seq > b.seq)
       returning e.idx, b.*)
     select idx, encode(digest, 'hex') as digest, agent, seq, envelope,
            encode(leaf_hashes, 'hex') as leaf_hashes, seen, received_at
       from taken order by agent, seq`,
    [...range],
  );
  return rows;
}

/**
 * Drops packed batches received before `beforeMs` from at most `limit` tiles, and returns the
 * number of tiles. Batches that prove a retained result are restored as rows.
 */
export async function dropPackedBatches(
  tx: Queryable,
  beforeMs: number,
  limit: number,
): Promise<number> {
  const { rows } = await tx.query<{ tile: string; needed: string[] }>(
    `select tile, array(
              select distinct encode(k.batch, 'hex')
                from log_entry e join ${KEPT_BATCHES} k on k.batch = e.digest
               where e.idx >= tile * ${TILE_WIDTH} and e.idx < (tile + 1) * ${TILE_WIDTH}) as needed
       from log_leaves where batches is not null and received_at < $1 order by tile limit $2`,
    [new Date(beforeMs), limit],
  );
  const needed = await selectPackedBatches(
    tx,
    rows.flatMap((row) => row.needed),
  );
  for (const { digest, agent, seq, envelope, leafHashes, receivedAtMs } of needed) {
    await tx.query(
      `insert into batch (digest, agent, seq, envelope, leaf_hashes, received_at)
       values (decode($1, 'hex'), $2, $3, $4, decode($5, 'hex'), $6) on conflict do nothing`,
      [digest, agent, seq, envelope, leafHashes.join(''), new Date(receivedAtMs)],
    );
  }
  await tx.query(
    `update log_leaves set batches = null, received_at = null, seen = null
      where tile = any($1::bigint[])`,
    [rows.map(({ tile }) => tile)],
  );
  return rows.length;
}
