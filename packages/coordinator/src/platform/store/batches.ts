/** The signed batches that prove results. */
import { TILE_WIDTH } from '@trustmonitor/evidence';
import { selectArchivedIndexes } from './blocks/log-archive-table.ts';
import { selectPackedBatches } from './blocks/log-tiles-table.ts';
import type { Queryable } from './database.ts';
import type { BatchRow } from './stored-batch.ts';

/**
 * Stores new batches and returns their digests. A batch that is already in the log is not stored
 * again, even if retention has deleted it.
 */
export async function insertBatches(
  tx: Queryable,
  rows: readonly BatchRow[],
): Promise<ReadonlySet<string>> {
  if (rows.length === 0) return new Set();
  const inserted = await tx.query<{ digest: string; may_be_archived: boolean }>(
    `insert into batch (digest, agent, seq, envelope, leaf_hashes)
     select decode(digest, 'hex'), agent, seq, envelope, decode(leaf_hashes, 'hex')
       from unnest($1::text[], $2::text[], $3::bigint[], $4::text[], $5::text[])
         as incoming (digest, agent, seq, envelope, leaf_hashes)
      where not exists (select from log_entry e where e.digest = decode(incoming.digest, 'hex'))
     on conflict (digest) do nothing
     returning encode(digest, 'hex') as digest,
       -- A batch is logged after the checkpoint that it names, so new ones need no search.
       coalesce((select size from checkpoint where note_digest = seen), 0)
         < (select tiles * ${TILE_WIDTH} from log_archive) as may_be_archived`,
    [
      rows.map((row) => row.digest),
      rows.map((row) => row.agent),
      rows.map((row) => row.seq),
      rows.map((row) => row.envelope),
      rows.map((row) => row.leafHashes.join('')),
    ],
  );
  const old = inserted.rows.flatMap((row) => (row.may_be_archived ? row.digest : []));
  const archived = await selectArchivedIndexes(tx, old);
  for (const digest of archived.keys()) await deleteBatch(tx, digest);
  return new Set(inserted.rows.flatMap(({ digest }) => (archived.has(digest) ? [] : digest)));
}

async function deleteBatch(tx: Queryable, digest: string): Promise<void> {
  await tx.query("delete from batch where digest = decode($1, 'hex')", [digest]);
}

/** The newest batch of an agent's chain; null before its first. */
export async function selectNewestBatch(
  db: Queryable,
  agent: string,
): Promise<{ seq: number; digest: string } | null> {
  const { rows } = await db.query<{ seq: string; digest: string }>(
    `select seq, encode(digest, 'hex') as digest from batch
      where agent = $1 order by seq desc limit 1`,
    [agent],
  );
  return rows[0] === undefined ? null : { ...rows[0], seq: Number(rows[0].seq) };
}

/** The batches with these digests, by digest. */
export async function selectBatches(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, BatchRow>> {
  const { rows } = await db.query<{
    digest: string;
    agent: string;
    seq: string;
    envelope: string;
    leaf_hashes: string;
  }>(
    `select encode(digest, 'hex') as digest, agent, seq, envelope,
            encode(leaf_hashes, 'hex') as leaf_hashes
       from batch where digest = any (select decode(d, 'hex') from unnest($1::text[]) as d)`,
    [digests],
  );
  const found = new Map<string, BatchRow>(
    rows.map((row) => [
      row.digest,
      {
        digest: row.digest,
        agent: row.agent,
        seq: Number(row.seq),
        envelope: row.envelope,
        leafHashes: row.leaf_hashes.match(/.{64}/g) ?? [],
      },
    ]),
  );
  const packed = await selectPackedBatches(
    db,
    digests.filter((digest) => !found.has(digest)),
  );
  for (const { digest, agent, seq, envelope, leafHashes } of packed) {
    found.set(digest, { digest, agent, seq, envelope, leafHashes });
  }
  return found;
}
