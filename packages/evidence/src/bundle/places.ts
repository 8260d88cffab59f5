/**
 * The log positions that evidence must prove besides the newest record's: earlier records, and batches signed by keys
 * that were revoked later. Revocation starts at a log index, so earlier signatures remain valid.
 */
import type { Envelope } from '@trustmonitor/protocol';

/** A logged document: its payload's digest (hex), its envelope, the raw key that signed it. */
export interface Placed {
  readonly digest: string;
  readonly envelope: Envelope;
  readonly publicKey: Uint8Array;
}

/** A document whose signer may have been revoked. */
export interface PlacedBatch extends Placed {
  readonly isRevoked: boolean;
}

/** In file order: earlier records, oldest first, then batches by first reference. */
export function placesNeeded(
  earlierRecords: readonly Placed[],
  batches: readonly PlacedBatch[],
): Placed[] {
  const needed = new Map(earlierRecords.map((record) => [record.digest, record]));
  for (const batch of batches) {
    if (batch.isRevoked && !needed.has(batch.digest)) needed.set(batch.digest, batch);
  }
  return [...needed.values()];
}
