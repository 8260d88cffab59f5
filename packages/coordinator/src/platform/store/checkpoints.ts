/** Storage of the transparency log's signed heads, and of their cosignatures. */
import type { Queryable } from './database.ts';
import { UNFLUSHED } from './unflushed.ts';

export interface StoredCheckpoint {
  readonly size: number;
  /** The note as the log signed it. */
  readonly note: string;
  /** The note with the cosignatures that the policy requires; null until they arrive. */
  readonly cosigned: string | null;
}

interface CheckpointRow {
  size: string;
  note: string;
  cosigned: string | null;
}

const toCheckpoint = (row: CheckpointRow): StoredCheckpoint => ({
  ...row,
  size: Number(row.size),
});

export interface CosignedCheckpoint {
  readonly size: number;
  readonly cosigned: string;
  readonly signedAtMs: number;
  /** When enough witnesses had cosigned; null if an older release published it. */
  readonly cosignedAtMs: number | null;
}

interface CosignedRow {
  size: string;
  cosigned: string;
  created_at: Date;
  cosigned_at: Date | null;
}

const toCosigned = (row: CosignedRow): CosignedCheckpoint => ({
  size: Number(row.size),
  cosigned: row.cosigned,
  signedAtMs: row.created_at.getTime(),
  cosignedAtMs: row.cosigned_at?.getTime() ?? null,
});

/**
 * Stores a signed head. The first for each size wins, so the log never signs two. It reaches the disk with its
 * cosignatures: its leaves are there already, so after a crash the same head is signed again.
 */
export async function insertCheckpoint(
  tx: Queryable,
  checkpoint: { size: number; root: Uint8Array; note: string },
): Promise<void> {
  await tx.query(
    `insert into checkpoint (size, root, note) values ($1, $2, $3) on conflict do nothing
     returning ${UNFLUSHED}`,
    [checkpoint.size, Buffer.from(checkpoint.root), checkpoint.note],
  );
}

/** Records why a witness refused to cosign the head of this size. */
export async function updateRefused(db: Queryable, size: number, refused: string): Promise<void> {
  await db.query('update checkpoint set refused = $2 where size = $1', [size, refused]);
}

/** Keeps the cosignatures of a head that lacks only the tiebreaker's. */
export async function updateTied(
  db: Queryable,
  size: number,
  lines: readonly string[],
): Promise<void> {
  await db.query('update checkpoint set tied = $2 where size = $1', [size, lines]);
}

/** Such a head, unless a later one is cosigned: the newest, or that of this size. */
export async function selectTied(
  db: Queryable,
  size: number | null = null,
): Promise<{ size: number; note: string; lines: string[] } | null> {
  const { rows } = await db.query<{ size: string; note: string; lines: string[] }>(
    `select size, note, tied as lines from checkpoint
      where tied is not null and ($1::bigint is null or size = $1)
        and size > (select coalesce(max(size), -1) from checkpoint where cosigned is not null)
      order by size desc limit 1`,
    [size],
  );
  return rows[0] === undefined ? null : { ...rows[0], size: Number(rows[0].size) };
}

/** The latest witness refusal since the last cosigned head, or null. */
export async function selectRefused(db: Queryable, before: Date): Promise<string | null> {
  const { rows } = await db.query<{ refused: string }>(
    `select refused from checkpoint
      where refused is not null
        and size > (select coalesce(max(size), -1) from checkpoint where cosigned is not null)
        and exists (select 1 from checkpoint where refused is not null and created_at < $1)
      order by size desc limit 1`,
    [before],
  );
  return rows[0]?.refused ?? null;
}

export interface Cosigned {
  readonly size: number;
  /** The note with its witnesses, and its SHA-256 in hex. */
  readonly cosigned: string;
  readonly noteDigest: string;
  /** When enough witnesses had cosigned. */
  readonly cosignedAtMs: number;
}

/** Stores only the first cosigned note per size, since agents may cite it. False for later ones. */
export async function updateCosigned(
  db: Queryable,
  { size, cosigned, noteDigest, cosignedAtMs }: Cosigned,
): Promise<boolean> {
  const { rowCount } = await db.query(
    `update checkpoint set cosigned = $2, note_digest = decode($3, 'hex'), cosigned_at = $4
      where size = $1 and cosigned is null`,
    [size, cosigned, noteDigest, new Date(cosignedAtMs)],
  );
  return rowCount === 1;
}

/** The same, also if a crash of the database has undone `insertCheckpoint`. */
export async function storeCosigned(
  db: Queryable,
  head: Parameters<typeof insertCheckpoint>[1],
  cosigned: Cosigned,
): Promise<boolean> {
  if (await updateCosigned(db, cosigned)) return true;
  await insertCheckpoint(db, head);
  return updateCosigned(db, cosigned);
}

export async function selectNewestCheckpoint(
  db: Queryable,
  { cosigned }: { cosigned: boolean },
): Promise<StoredCheckpoint | null> {
  const { rows } = await db.query<CheckpointRow>(
    `select size, note, cosigned from checkpoint
      where cosigned is not null or not $1 order by size desc limit 1`,
    [cosigned],
  );
  return rows[0] === undefined ? null : toCheckpoint(rows[0]);
}

/** The last note that was cosigned by `fromMs`, and the first that was signed from `toMs` on, or else the newest. */
export async function selectNotesAround(
  db: Queryable,
  fromMs: number,
  toMs: number,
): Promise<Record<'before' | 'after', string | null>> {
  const { rows } = await db.query<Record<'before' | 'after', string | null>>(
    `select (select cosigned from checkpoint where size = first) as before,
            (select cosigned from checkpoint where size = last) as after
       from (select max(size) filter (where coalesce(cosigned_at, created_at) <= $1) as first,
                    coalesce(min(size) filter (where created_at >= $2), max(size)) as last
               from checkpoint where cosigned is not null) as sizes`,
    [new Date(fromMs), new Date(toMs)],
  );
  return rows[0] ?? { before: null, after: null };
}

export interface CosignedPlace {
  readonly index: number;
  /** The smallest cosigned checkpoint that covers it; null while there is none. */
  readonly checkpoint: CosignedCheckpoint | null;
}

type PlaceRow = { digest: string; idx: string } & {
  [Column in keyof CosignedRow]: CosignedRow[Column] | null;
};

/** Log positions by hex payload digest. Payloads that are not logged are omitted. */
export async function selectCosignedPlaces(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, CosignedPlace>> {
  const { rows } = await db.query<PlaceRow>(
    `select encode(e.digest, 'hex') as digest, e.idx, c.size, c.cosigned, c.created_at, c.cosigned_at
       from log_entry e
       left join lateral (select size, cosigned, created_at, cosigned_at from checkpoint
                           where cosigned is not null and size > e.idx
                           order by size limit 1) c on true
      where e.digest = any (select decode(d, 'hex') from unnest($1::text[]) as d)`,
    [digests],
  );
  return new Map(
    rows.map(({ digest, idx, size, cosigned, created_at, cosigned_at }) => {
      const isCovered = size !== null && cosigned !== null && created_at !== null;
      const checkpoint = isCovered ? toCosigned({ size, cosigned, created_at, cosigned_at }) : null;
      return [digest, { index: Number(idx), checkpoint }];
    }),
  );
}

/** One page of cosigned checkpoints, the newest first, beginning below size `before`. */
export async function selectCheckpointPage(
  db: Queryable,
  before: number | null,
  limit: number,
): Promise<CosignedCheckpoint[]> {
  const { rows } = await db.query<CosignedRow>(
    `select size, cosigned, created_at, cosigned_at from checkpoint
      where cosigned is not null and ($1::bigint is null or size < $1)
      order by size desc limit $2`,
    [before, limit],
  );
  return rows.map(toCosigned);
}

/** Stores those of these cosigned notes that no checkpoint has. */
export async function insertRecoveredNotes(db: Queryable, notes: readonly string[]): Promise<void> {
  await db.query(
    `insert into recovered_note (digest, note)
     select digest, note from unnest($1::text[]) as note, sha256(convert_to(note, 'utf8')) as digest
      where not exists (select from checkpoint where note_digest = digest)
      order by digest
     on conflict do nothing`,
    [notes],
  );
}

/** Cosigned notes by their digests in hex. */
export async function selectNotes(
  db: Queryable,
  digests: readonly string[],
): Promise<Map<string, string>> {
  const { rows } = await db.query<{ digest: string; cosigned: string }>(
    `select encode(note_digest, 'hex') as digest, cosigned from checkpoint
      where note_digest = any (select decode(d, 'hex') from unnest($1::text[]) as d)
     union all
     select encode(digest, 'hex'), note from recovered_note
      where digest = any (select decode(d, 'hex') from unnest($1::text[]) as d)`,
    [digests],
  );
  return new Map(rows.map(({ digest, cosigned }) => [digest, cosigned]));
}
