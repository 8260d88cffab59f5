/** Appends to the transparency log, in the transaction that stores the documents. */
import {
  appendLeaves,
  leafHash,
  logLeafOf,
  digestOf,
  payloadOf,
  ringSignersOf,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import { type Envelope, PAYLOAD_TYPES, TrustMonitorError } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import {
  appendTiles,
  insertLogEntries,
  lockLogTree,
  updateLogTree,
  type Loggable,
} from '../../platform/store/log.ts';

/** Appends in order, and returns each leaf's index by digest. The table rejects duplicates. */
export async function appendToLog(
  tx: Queryable,
  items: readonly Loggable[],
): Promise<Map<string, number>> {
  if (items.length === 0) return new Map();
  const { sha256 } = nodeVerifier;
  const before = await lockLogTree(tx);
  const entries = items.map(({ kind, digest, envelope, publicKeys }, i) => ({
    index: before.size + i,
    kind,
    digest,
    body: logLeafOf(envelope, publicKeys),
  }));
  const hashes = entries.map(({ body }) => leafHash(body, sha256));
  const { tree, rows } = appendLeaves(before, hashes, sha256);
  await insertLogEntries(tx, entries);
  await appendTiles(tx, rows);
  await updateLogTree(tx, tree);
  return new Map(entries.map(({ digest, index }) => [digest, index]));
}

export function loggableRing(envelope: Envelope, ring: TrustedKeyRing | undefined): Loggable {
  if (ring === undefined) throw new TrustMonitorError('internal', 'a key ring is not verified');
  return {
    kind: 'keyring',
    digest: digestOf(payloadOf(envelope, PAYLOAD_TYPES.keyring)),
    envelope,
    publicKeys: ringSignersOf(envelope, ring),
  };
}
