/** NKeys identify clients to the broker. */
import { createPrivateKey, createPublicKey, sign, verify } from 'node:crypto';
import { createUser, fromPublic, fromSeed, type KeyPair } from '@nats-io/nkeys';
import { base32nopad } from '@scure/base';

/** What precedes an Ed25519 seed in PKCS #8 (RFC 8410). */
const PKCS8_HEAD = Buffer.from('302e020100300506032b657004220420', 'hex');

/** The library derives the key in JavaScript at each use, which stalls the event loop at every connection. */
export function keyPairOf(seed: string): KeyPair {
  const pair = fromSeed(Buffer.from(seed));
  const decoded = Buffer.from(base32nopad.decode(seed));
  const der = Buffer.concat([PKCS8_HEAD, decoded.subarray(2, -2)]);
  const key = createPrivateKey({ key: der, format: 'der', type: 'pkcs8' });
  const { x = '' } = createPublicKey(key).export({ format: 'jwk' });
  // In a seed, the byte of the role follows five bits that say "seed".
  const role = (decoded.readUInt16BE() >> 3) & 0xff;
  return Object.assign(pair, {
    getPublicKey: () => encodeNkey([role, ...Buffer.from(x, 'base64url')]),
    sign: (data: Uint8Array) => new Uint8Array(sign(null, data, key)),
  });
}

/** Base32 of the bytes and their CRC-16/XMODEM, low byte first. The library does not export its codec. */
function encodeNkey(bytes: readonly number[]): string {
  let crc = 0;
  for (const byte of bytes) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return base32nopad.encode(Uint8Array.of(...bytes, crc & 0xff, crc >> 8));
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
  const decoded = base32nopad.decode(fromPublic(nkey).getPublicKey());
  const x = Buffer.from(decoded.subarray(1, -2)).toString('base64url');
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
