/** A batch as it is stored, in a row or packed. */
export interface BatchRow {
  /** Digest of the batch payload, in hex. */
  readonly digest: string;
  readonly agent: string;
  readonly seq: number;
  /** DSSE envelope as JSON text. */
  readonly envelope: string;
  /** Leaf hashes in hex, in order. */
  readonly leafHashes: readonly string[];
}
