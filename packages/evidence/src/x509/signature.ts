/** RSA PKCS #1 v1.5 and ECDSA without WebCrypto, which pages served over plain HTTP do not have. */
import { pow } from '@noble/curves/abstract/modular.js';
import { p256, p384, p521 } from '@noble/curves/nist.js';
import { bytesToNumberBE } from '@noble/curves/utils.js';
import { concat } from '../encoding/bytes.ts';
import { decodeHex } from '../encoding/hex.ts';
import { HASHES, type HashName } from './certificate.ts';
import { contentOf, itemsOf, oidOf, readDer, TAG, writeDer, type Der } from './der.ts';

const RSA = '2a864886f70d010101';
const CURVES = new Map([
  ['2a8648ce3d030107', p256],
  ['2b81040022', p384],
  ['2b81040023', p521],
]);
/** A hostile key must not keep the page busy. */
const MAX_MODULUS_BYTES = 1_024;
const MAX_EXPONENT = 2n ** 64n;
const MIN_PADDING_BYTES = 8;

/** `key` is a SubjectPublicKeyInfo. False for other algorithms and curves. */
export function verifySignature(
  key: Der | undefined,
  hash: HashName,
  message: Uint8Array,
  signature: Uint8Array,
): boolean {
  const [algorithm, bits] = itemsOf(key);
  const [type, parameter] = itemsOf(algorithm);
  const publicKey = contentOf(bits, TAG.bits).subarray(1);
  const digest = HASHES[hash].digest(message);
  if (oidOf(type) === RSA) return verifyRsa(publicKey, digestInfo(hash, digest), signature);
  const curve = parameter?.tag === TAG.oid ? CURVES.get(oidOf(parameter)) : undefined;
  return (
    curve?.verify(signature, digest, publicKey, { format: 'der', prehash: false, lowS: false }) ??
    false
  );
}

/** RFC 8017 section 8.2.2: the expected block is built and compared, so no padding is parsed. */
function verifyRsa(publicKey: Uint8Array, info: Uint8Array, signature: Uint8Array): boolean {
  const [modulus = 0n, exponent = 0n] = itemsOf(readDer(publicKey)).map((item) =>
    bytesToNumberBE(contentOf(item, TAG.integer)),
  );
  const bytes = Math.ceil(modulus.toString(16).length / 2);
  const padding = bytes - info.length - 3;
  if (bytes > MAX_MODULUS_BYTES || exponent > MAX_EXPONENT || padding < MIN_PADDING_BYTES)
    return false;
  const signed = bytesToNumberBE(signature);
  if (signature.length !== bytes || signed >= modulus) return false;
  const block = concat(
    Uint8Array.of(0, 1),
    new Uint8Array(padding).fill(0xff),
    Uint8Array.of(0),
    info,
  );
  return pow(signed, exponent, modulus) === bytesToNumberBE(block);
}

function digestInfo(hash: HashName, digest: Uint8Array): Uint8Array {
  const oid = writeDer(TAG.oid, decodeHex(HASHES[hash].oid));
  const algorithm = writeDer(TAG.sequence, oid, writeDer(TAG.null));
  return writeDer(TAG.sequence, algorithm, writeDer(TAG.octets, digest));
}
