/** The entries of the log that Sigstore's verifiers check. */
import type { Queryable } from '../../../platform/store/database.ts';

/** Blocks other writers until the transaction ends. */
export async function lockEntries(tx: Queryable): Promise<void> {
  await tx.query('lock table sigstore_entry in share row exclusive mode');
}

export async function selectExported(db: Queryable, digest: string): Promise<string | null> {
  const { rows } = await db.query<{ bundle: string }>(
    `select bundle from sigstore_entry where digest = decode($1, 'hex')`,
    [digest],
  );
  return rows[0]?.bundle ?? null;
}

export async function selectLeafHashes(db: Queryable): Promise<Uint8Array[]> {
  const { rows } = await db.query<{ leaf_hash: Buffer }>(
    'select leaf_hash from sigstore_entry order by idx',
  );
  return rows.map(({ leaf_hash }) => leaf_hash);
}

interface Entry {
  readonly index: number;
  readonly digest: string;
  readonly leafHash: Uint8Array;
  readonly bundle: string;
}

export async function insertEntry(
  tx: Queryable,
  { index, digest, leafHash, bundle }: Entry,
): Promise<void> {
  await tx.query(
    `insert into sigstore_entry (idx, digest, leaf_hash, bundle) values ($1, decode($2, 'hex'), $3, $4)`,
    [index, digest, Buffer.from(leafHash), bundle],
  );
}
