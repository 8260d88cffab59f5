/** Storage of the transparency log: its tree and leaves. Signed heads are in `checkpoints.ts`. */
import type { LogTree, TileId, LeafContent } from '@trustmonitor/evidence';
import { TILE_WIDTH, concat, leafHash } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import type { Envelope } from '@trustmonitor/protocol';
import { bytesArray, textArray } from './arrays.ts';
import { selectArchivedIndexes } from './blocks/log-archive-table.ts';
import { digestOfLeaf } from './blocks/log-tile.ts';
import { selectPackedBatches, selectPackedLeaves } from './blocks/log-tiles-table.ts';
import type { Queryable } from './database.ts';
import { performFunction } from './functions.ts';

export type LogKind =
  | 'batch'
  | 'record'
  | 'keyring'
  | 'report'
  | 'maintenance'
  | 'decision'
  | 'rule'
  | 'marker';

export interface LogEntry {
  readonly index: number;
  readonly kind: LogKind;
  /** SHA-256 of the logged payload, in hex. */
  readonly digest: string;
  /** The leaf's data. */
  readonly body: Uint8Array;
}

/** Reads the tree and blocks other appends until the transaction ends. */
export async function lockLogTree(tx: Queryable): Promise<LogTree> {
  return readTree(tx, 'select size, frontier from log_state for update');
}

export async function selectLogTree(db: Queryable): Promise<LogTree> {
  return readTree(db, 'select size, frontier from log_state');
}

async function readTree(db: Queryable, sql: string): Promise<LogTree> {
  const { rows } = await db.query<{ size: string; frontier: Buffer[] }>(sql);
  return { size: Number(rows[0]?.size ?? 0), frontier: rows[0]?.frontier ?? [] };
}

export type Leaf = Omit<LogEntry, 'index'>;

/** Blocks other appends until the transaction ends. The database extends the tree itself, so that a commit need not read it. */
export async function insertLeaves(tx: Queryable, leaves: readonly Leaf[]): Promise<void> {
  await performFunction(tx, 'append_to_log', {
    leaf_kinds: textArray(leaves.map(({ kind }) => kind)),
    leaf_digests: bytesArray(leaves.map(({ digest }) => Buffer.from(digest, 'hex'))),
    leaf_bodies: bytesArray(leaves.map(({ body }) => body)),
  });
}

/** The bytes of tiles, at least as wide as asked for; missing ones are left out. The open one is computed. */
export async function selectTiles(
  db: Queryable,
  tiles: readonly TileId[],
): Promise<Map<string, Uint8Array>> {
  const { rows } = await db.query<{ level: number; idx: string; hashes: Buffer | null }>(
    `select level, idx, coalesce(hashes, case when level = 0 and idx = (select size / ${TILE_WIDTH} from log_state)
                                              then hash_leaves(idx) end) as hashes
       from unnest($1::smallint[], $2::bigint[]) as wanted (level, idx) left join log_tile using (level, idx)`,
    [tiles.map(({ level }) => level), tiles.map(({ index }) => index)],
  );
  const found = new Map<string, Uint8Array>();
  for (const { level, idx, hashes } of rows) {
    if (hashes !== null) found.set(tileKey(level, Number(idx)), hashes);
  }
  for (const { level, index } of tiles) {
    if (level > 0 || found.has(tileKey(level, index))) continue;
    // An archived tile is stored as its leaves only.
    const leaves = await selectPackedLeaves(db, [index * TILE_WIDTH]);
    const hashes = [...leaves.values()].map((body) => leafHash(body, nodeVerifier.sha256));
    if (hashes.length > 0) found.set(tileKey(level, index), concat(...hashes));
  }
  return found;
}

export const tileKey = (level: number, index: number): string => `${level}/${index}`;

/** Log indexes of payloads, by hex digest. */
export async function selectLogIndexes(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, number>> {
  const { rows } = await db.query<{ digest: string; idx: string }>(
    `select encode(digest, 'hex') as digest, idx from log_entry
      where digest = any (select decode(d, 'hex') from unnest($1::text[]) as d)`,
    [digests],
  );
  const found = new Map(rows.map(({ digest, idx }) => [digest, Number(idx)]));
  const missing = digests.filter((digest) => !found.has(digest));
  return new Map([...found, ...(await selectArchivedIndexes(db, missing))]);
}

interface EntryRow {
  idx: string;
  kind: LogKind;
  digest: string;
  /** Null when it is packed. */
  body: Buffer | null;
}

/** Leaves' data from `start` on, at most `limit`. */
export async function selectLogEntries(
  db: Queryable,
  start: number,
  limit: number,
): Promise<LogEntry[]> {
  const { rows } = await db.query<EntryRow>(
    `select idx, kind, encode(digest, 'hex') as digest, body from log_entry
      where idx >= $1 and idx < $1 + $2`,
    [start, limit],
  );
  const stored = new Map(rows.map((row) => [Number(row.idx), row]));
  const places = Array.from({ length: limit }, (_, i) => start + i);
  const packed = await selectPackedLeaves(
    db,
    places.filter((index) => !stored.get(index)?.body),
  );
  return places.flatMap((index) => {
    const row = stored.get(index);
    const body = row?.body ?? packed.get(index);
    if (body === undefined) return [];
    // Only batches lose their rows when a tile is archived.
    return { index, kind: row?.kind ?? 'batch', digest: row?.digest ?? digestOfLeaf(body), body };
  });
}

/** An agent's logged batches from leaf `from` up to, not including, leaf `to`; in order, none archived. */
export async function selectAgentBatchIndexes(
  db: Queryable,
  agent: string,
  from: number,
  to: number,
  limit: number,
): Promise<{ digest: string; index: number }[]> {
  const { rows } = await db.query<{ digest: string; idx: string }>(
    `select encode(digest, 'hex') as digest, idx from log_entry
      where agent = $1 and idx >= $2 and idx < $3 order by idx limit $4`,
    [agent, from, to, limit],
  );
  return rows.map(({ digest, idx }) => ({ digest, index: Number(idx) }));
}

/** The logged document with this hex payload digest, whichever table stores it. */
export async function selectLoggedEnvelope(
  db: Queryable,
  digest: string,
): Promise<Envelope | null> {
  const { rows } = await db.query<{ envelope: Envelope }>(
    `select envelope from record where digest = decode($1, 'hex')
     union all select envelope from keyring where digest = decode($1, 'hex')
     union all select envelope from report where digest = decode($1, 'hex')
     union all select envelope from gate_decision where digest = decode($1, 'hex')
     union all select envelope from maintenance_statement where digest = decode($1, 'hex')
     union all select envelope from monitor_rule where digest = decode($1, 'hex')
     union all select envelope from log_marker where digest = decode($1, 'hex')
     union all select envelope::jsonb from batch where digest = decode($1, 'hex')
     limit 1`,
    [digest],
  );
  if (rows[0] !== undefined) return rows[0].envelope;
  const [packed] = await selectPackedBatches(db, [digest]);
  return packed === undefined ? null : (JSON.parse(packed.envelope) as Envelope);
}

export interface Loggable {
  readonly kind: LogKind;
  /** SHA-256 of the payload, in hex. */
  readonly digest: string;
  readonly envelope: LeafContent;
  /** Raw public keys of the envelope's signatures, in order. */
  readonly publicKeys: readonly Uint8Array[];
}
