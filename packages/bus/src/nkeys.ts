/** NKeys identify clients to the broker. */
import { createPrivateKey, createPublicKey, sign, verify } from 'node:crypto';
import { Prefix, createUser, fromSeed, type KeyPair } from '@nats-io/nkeys';
import { Codec } from '@nats-io/nkeys/lib/codec.js';

/** What precedes an Ed25519 seed in PKCS #8 (RFC 8410). */
const PKCS8_HEAD = Buffer.from('302e020100300506032b657004220420', 'hex');

/** The library derives the key in JavaScript at each use, which stalls the event loop at every connection. */
export function keyPairOf(seed: string): KeyPair {
  const encoded = Buffer.from(seed);
  const { prefix, buf } = Codec.decodeSeed(encoded);
  const der = Buffer.concat([PKCS8_HEAD, buf]);
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  const { x = '' } = createPublicKey(key).export({ format: 'jwk' });
  const publicKey = Buffer.from(x, 'base64url');
  return Object.assign(fromSeed(encoded), {
    getPublicKey: () => new TextDecoder().decode(Codec.encode(prefix, publicKey)),
    getPrivateKey: () => Codec.encode(Prefix.Private, Buffer.concat([buf, publicKey])),
    sign: (data: Uint8Array) => new Uint8Array(sign(null, data, key)),
  });
}

/** A new NKey seed (`SU...`), which is a private key. */
export function createNkeySeed(): string {
  return new TextDecoder().decode(createUser().getSeed());
}

/** The public NKey (`U...`) of a seed. */
export function publicNkey(seed: string): string {
  return keyPairOf(seed).getPublicKey();
}

/** An Ed25519 signature, as proof of possession of the seed. */
export function signWithNkey(seed: string, data: Uint8Array): Uint8Array {
  return keyPairOf(seed).sign(data);
}

/** The library verifies in JavaScript, which takes 0.1 s in a new process. Throws for a malformed public NKey. */
export function isSignedBy(nkey: string, data: Uint8Array, signature: Uint8Array): boolean {
  const x = Buffer.from(Codec._decode(Buffer.from(nkey)).subarray(1)).toString('base64url');
  const key = createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x }, format: 'jwk' });
  return verify(null, data, key, signature);
}

/** False for a wrong signature, or if `nkey` is not a user's public NKey. */
export function verifyWithNkey(nkey: string, data: Uint8Array, signature: Uint8Array): boolean {
  try {
    return nkey.startsWith('U') && isSignedBy(nkey, data, signature);
  } catch {
    return false;
  }
}
