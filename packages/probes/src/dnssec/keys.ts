/** A zone's keys: their tags, their DS records and their signatures. */
import { createHash, createPublicKey, verify, type webcrypto } from 'node:crypto';
import type { DnskeyAnswer } from 'dns-packet';
import type { TrustAnchor } from '@trustmonitor/protocol';
import { rdataOf, type RecordSet, wireName } from './records.ts';

export interface Key {
  readonly tag: number;
  readonly algorithm: number;
  readonly publicKey: Buffer;
  readonly rdata: Buffer;
}

interface Algorithm {
  readonly hash: string | null;
  readonly jwk: (key: Buffer) => webcrypto.JsonWebKey;
}

const base64 = (bytes: Buffer): string => bytes.toString('base64url');

/** RFC 3110 section 2: the exponent's length, the exponent, the modulus. */
function rsa(key: Buffer): webcrypto.JsonWebKey {
  const [from, length] = key[0] === 0 ? [3, key.readUInt16BE(1)] : [1, key.readUInt8(0)];
  const end = from + length;
  return { kty: 'RSA', e: base64(key.subarray(from, end)), n: base64(key.subarray(end)) };
}

const ecdsa = (crv: string) => (key: Buffer) => {
  const half = key.length / 2;
  return { kty: 'EC', crv, x: base64(key.subarray(0, half)), y: base64(key.subarray(half)) };
};
const eddsa = (crv: string) => (key: Buffer) => ({ kty: 'OKP', crv, x: base64(key) });

/** Those that validators must or should implement (RFC 8624 section 3.1). */
const ALGORITHMS: ReadonlyMap<number, Algorithm> = new Map<number, Algorithm>([
  [5, { hash: 'sha1', jwk: rsa }],
  [7, { hash: 'sha1', jwk: rsa }],
  [8, { hash: 'sha256', jwk: rsa }],
  [10, { hash: 'sha512', jwk: rsa }],
  [13, { hash: 'sha256', jwk: ecdsa('P-256') }],
  [14, { hash: 'sha384', jwk: ecdsa('P-384') }],
  [15, { hash: null, jwk: eddsa('Ed25519') }],
  [16, { hash: null, jwk: eddsa('Ed448') }],
]);
const SHA_1 = 1;
const DIGESTS: ReadonlyMap<number, string> = new Map([
  [SHA_1, 'sha1'],
  [2, 'sha256'],
  [4, 'sha384'],
]);
const ZONE_KEY = 0x100;
const REVOKED = 0x80;

export function keysIn({ records }: RecordSet): Key[] {
  return records
    .filter((record): record is DnskeyAnswer => record.type === 'DNSKEY')
    .filter(({ data }) => (data.flags & (ZONE_KEY | REVOKED)) === ZONE_KEY)
    .map((record) => {
      const rdata = rdataOf(record);
      const { algorithm, key: publicKey } = record.data;
      return { tag: keyTag(rdata), algorithm, publicKey, rdata };
    });
}

/** RFC 4034 appendix B. */
function keyTag(rdata: Buffer): number {
  const sum = rdata.reduce((total, byte, i) => total + (i % 2 === 0 ? byte << 8 : byte), 0);
  return (sum + (sum >>> 16)) & 0xffff;
}

/** The DS records that a validator uses. SHA-1 counts only if it is alone (RFC 4509 section 3). */
export function usableAnchors(anchors: readonly TrustAnchor[]): TrustAnchor[] {
  const known = anchors.filter(
    ({ algorithm, digestType }) => ALGORITHMS.has(algorithm) && DIGESTS.has(digestType),
  );
  const strong = known.filter(({ digestType }) => digestType !== SHA_1);
  return strong.length > 0 ? strong : known;
}

export function isAnchored(key: Key, anchor: TrustAnchor): boolean {
  const hash = DIGESTS.get(anchor.digestType);
  if (hash === undefined || anchor.keyTag !== key.tag || anchor.algorithm !== key.algorithm) {
    return false;
  }
  const digest = createHash(hash).update(wireName(anchor.zone)).update(key.rdata).digest('hex');
  return digest === anchor.digest;
}

/** False also for a key that is malformed. */
export function verifies(key: Key, data: Buffer, signature: Buffer): boolean {
  const algorithm = ALGORITHMS.get(key.algorithm);
  if (algorithm === undefined) return false;
  try {
    const publicKey = createPublicKey({ format: 'jwk', key: algorithm.jwk(key.publicKey) });
    return verify(algorithm.hash, data, { key: publicKey, dsaEncoding: 'ieee-p1363' }, signature);
  } catch {
    return false;
  }
}
