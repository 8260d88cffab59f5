/** RFC 9162 section 2.1.1: leaves and nodes are hashed under different prefixes. */
import { sha256, type Sha256 } from '../digest.ts';

export const HASH_BYTES = 32;

/** Allocating an input takes longer than hashing it. Hashes are synchronous, so all calls can share one. */
const shared = new Uint8Array(4_096);
const nodeInput = new Uint8Array(1 + 2 * HASH_BYTES);

/** `SHA256(0x00 || data)` */
export function leafHash(data: Uint8Array, hash: Sha256 = sha256): Uint8Array {
  const size = 1 + data.length;
  const input = size <= shared.length ? shared.subarray(0, size) : new Uint8Array(size);
  input.set(data, 1);
  return hash(input);
}

/** `SHA256(0x01 || left || right)` */
export function nodeHash(left: Uint8Array, right: Uint8Array, hash: Sha256 = sha256): Uint8Array {
  nodeInput.fill(0)[0] = 0x01;
  nodeInput.set(left, 1);
  nodeInput.set(right, 1 + HASH_BYTES);
  return hash(nodeInput);
}

/** The head of a tree without leaves: SHA-256 of nothing. */
export const emptyHead = (hash: Sha256 = sha256): Uint8Array => hash(new Uint8Array(0));
