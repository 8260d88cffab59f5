/** P-256 keys derived from the log's key, which is never rotated: no further secret to distribute. */
import { p256 } from '@noble/curves/nist.js';
import { sha384 } from '@noble/hashes/sha2.js';
import { sha256 } from '../digest.ts';
import type { Signer } from '../ed25519/types.ts';
import { concat } from '../encoding/bytes.ts';
import { decodeHex } from '../encoding/hex.ts';
import { encodeUtf8 } from '../encoding/text.ts';

/** RFC 5480: what precedes an uncompressed P-256 point in a SubjectPublicKeyInfo. */
const SPKI_HEAD = '3059301306072a8648ce3d020106082a8648ce3d030107034200';

export interface EcdsaKey {
  readonly spki: Uint8Array;
  /** SHA-256 of `spki`. */
  readonly id: Uint8Array;
  /** With SHA-256, deterministic (RFC 6979), as DER. */
  sign(message: Uint8Array): Uint8Array;
}

/** The seed is a deterministic signature that is never published: its text is not a checkpoint. */
export function deriveKey(log: Signer, use: 'ca' | 'ct' | 'tlog' | 'signer'): EcdsaKey {
  const { secretKey } = p256.keygen(
    sha384(log.sign(encodeUtf8(`trustmonitor sigstore key v1 ${use}`))),
  );
  const spki = concat(decodeHex(SPKI_HEAD), p256.getPublicKey(secretKey, false));
  return {
    spki,
    id: sha256(spki),
    sign: (message) => p256.sign(message, secretKey, { format: 'der' }),
  };
}
