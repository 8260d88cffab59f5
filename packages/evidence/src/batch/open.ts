/**
 * Turns untrusted bytes into results signed by a key of the ring. The order in `openBatch` matters:
 * sizes are checked before parsing, and the batch's signature before any result is parsed.
 */
import type { Batch, Envelope, Result } from '@trustmonitor/protocol';
import type { SignatureVerifier } from '../ed25519/types.ts';
import { encodeHex } from '../encoding/hex.ts';
import { invalidBatch } from '../errors.ts';
import type { KeySource, TrustedKey } from '../keyring/types.ts';
import { leafHash } from '../merkle/hash.ts';
import { treeHead } from '../merkle/tree.ts';
import { splitMessage } from './lines.ts';
import { parseBatchEnvelope, verifyBatch } from './signature.ts';
import { parseResult, requireResultOfKey } from './result.ts';

export interface OpenedLeaf {
  readonly result: Result;
  /** The result's canonical text, as it was signed. */
  readonly text: string;
  /** RFC 9162 leaf hash, in hex. */
  readonly hash: string;
  readonly index: number;
}

export interface OpenedBatch {
  readonly batch: Batch;
  /** SHA-256 of the signed payload, which identifies the batch. */
  readonly digest: string;
  readonly envelope: Envelope;
  /** The signing key, which determines every result's region, group and operator. */
  readonly key: TrustedKey;
  readonly leaves: readonly OpenedLeaf[];
}

/**
 * Opens a batch message and verifies every result in it.
 *
 * Throws `input.too_large`, `message.malformed`, `key.unknown` (no such key, or not an agent's vote
 * key), `signature.invalid`, `batch.time` (sealed outside the key's validity, by the agent's
 * clock), or `batch.invalid` (results that do not match the signed head or the signing key). The
 * caller must check freshness and revocation: see `key`.
 */
export function openBatch(
  message: Uint8Array,
  keys: KeySource,
  verifier: SignatureVerifier,
): OpenedBatch {
  const { head, lines } = splitMessage(message);
  const envelope = parseBatchEnvelope(head);
  const { batch, digest, key } = verifyBatch(envelope, keys, verifier);
  const hashes = lines.map(({ bytes }) => leafHash(bytes, verifier.sha256));
  requireLeaves(batch, hashes, verifier);
  const leaves = lines.map(({ text }, index) => {
    const result = parseResult(text, `result ${index}`);
    requireResultOfKey(result, key, keys.network);
    return { result, text, hash: encodeHex(hashes[index] ?? new Uint8Array(0)), index };
  });
  return { batch, digest, envelope, key, leaves };
}

function requireLeaves(
  batch: Batch,
  hashes: readonly Uint8Array[],
  verifier: SignatureVerifier,
): void {
  if (hashes.length !== batch.size) {
    throw invalidBatch(`the batch was signed with ${batch.size} results and has ${hashes.length}`);
  }
  if (encodeHex(treeHead(hashes, verifier.sha256)) !== batch.root) {
    throw invalidBatch('the results are not those that were signed');
  }
}
