/** The services' back end: node:crypto (OpenSSL), 25 times as fast as the portable one. */
import { createPublicKey, hash, verify, type KeyObject } from 'node:crypto';
import { plainBytes } from './bytes.ts';
import type { SignatureVerifier } from '../ed25519/types.ts';
import { isUsableKey } from '../ed25519/public-key.ts';
import { SIGNATURE_BYTES } from '../ed25519/noble.ts';

/** A network has a few hundred keys. The oldest entry is evicted first. */
const MAX_CACHED_KEYS = 4_096;

/** Encoding of the identity as R (RFC 8032 section 5.1.2): y = 1. */
const IDENTITY = Buffer.alloc(32);
IDENTITY[0] = 1;

/** Cached, because importing a key takes longer than verifying with it. */
const keyObjects = new Map<string, KeyObject>();

export const nodeVerifier: SignatureVerifier = {
  // Going through a string uses Buffer's pool: 1.2 us per tree node, against 3.1 us for a separate buffer.
  sha256: (bytes) => plainBytes(Buffer.from(hash('sha256', bytes, 'binary'), 'binary')),
  verify(publicKey, message, signature) {
    if (signature.length !== SIGNATURE_BYTES) return false;
    // OpenSSL computes R' = [S]B - [k]A and compares encodings. With A of prime order, R' is of
    // prime order or the identity, so only the identity is left to refuse.
    if (IDENTITY.equals(signature.subarray(0, 32))) return false;
    if (!isUsableKey(publicKey)) return false;
    return verify(null, message, keyObjectOf(publicKey), signature);
  },
};

function keyObjectOf(publicKey: Uint8Array): KeyObject {
  const name = Buffer.from(publicKey).toString('latin1');
  const cached = keyObjects.get(name);
  if (cached !== undefined) return cached;
  const x = Buffer.from(publicKey).toString('base64url');
  const key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
  if (keyObjects.size >= MAX_CACHED_KEYS) keyObjects.delete(keyObjects.keys().next().value ?? '');
  keyObjects.set(name, key);
  return key;
}
