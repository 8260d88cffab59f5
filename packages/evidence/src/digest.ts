import { sha256 as nobleSha256 } from '@noble/hashes/sha2.js';
import type { CheckDefinition } from '@trustmonitor/protocol';
import { canonicalBytes } from './canonical.ts';
import { encodeHex } from './encoding/hex.ts';

export type Sha256 = (bytes: Uint8Array) => Uint8Array;

/** The portable SHA-256. Services pass the one of their back end instead, four times as fast. */
export const sha256: Sha256 = (bytes) => nobleSha256(bytes);

/** SHA-256 in hex. */
export const digestOf = (bytes: Uint8Array, hash: Sha256 = sha256): string =>
  encodeHex(hash(bytes));

/** `sha256(JCS(definition))`: identifies a check in jobs, results and records. */
export const checkDigest = (definition: CheckDefinition): string =>
  digestOf(canonicalBytes(definition));
