/** ML-DSA-44 cosignatures (https://c2sp.org/tlog-cosignature). */
import { ml_dsa44 } from '@noble/post-quantum/ml-dsa.js';
import { concat } from '../encoding/bytes.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import type { Checkpoint } from './checkpoint.ts';
import type { NoteKey } from './vkey.ts';

export const ML_DSA_SIGNATURE_BYTES = 2_420;
const MAX_NAME_BYTES = 255;

export interface MlDsaSigner {
  readonly type: 'ml-dsa-44';
  readonly publicKey: Uint8Array;
  sign(message: Uint8Array): Uint8Array;
}

/** From the 32-byte seed of FIPS 204. `random` gives 32 fresh bytes for each signature. */
export function mlDsaSignerOf(seed: Uint8Array, random: () => Uint8Array): MlDsaSigner {
  const { publicKey, secretKey } = ml_dsa44.keygen(seed);
  return {
    type: 'ml-dsa-44',
    publicKey,
    sign: (message) => ml_dsa44.sign(message, secretKey, { extraEntropy: random() }),
  };
}

/** Whether a witness's name or a log's origin fits into the signed message. */
export const fitsMlDsa = (name: string): boolean => encodeUtf8(name).length <= MAX_NAME_BYTES;

export function verifyMlDsa(
  { name, publicKey }: NoteKey,
  checkpoint: Checkpoint,
  timeS: number,
  signature: Uint8Array,
): boolean {
  if (!fitsMlDsa(name) || !fitsMlDsa(checkpoint.origin)) return false;
  if (signature.length !== ML_DSA_SIGNATURE_BYTES) return false;
  return ml_dsa44.verify(signature, subtreeMessage(name, checkpoint, timeS), publicKey);
}

/** A checkpoint is signed as the subtree from 0 to its size. Both names must fit. */
export function subtreeMessage(
  name: string,
  { origin, size, root }: Checkpoint,
  timeS: number,
): Uint8Array {
  return concat(
    encodeUtf8('subtree/v1\n\0'),
    withLength(encodeUtf8(name)),
    uint64(timeS),
    withLength(encodeUtf8(origin)),
    uint64(0),
    uint64(size),
    root,
  );
}

const withLength = (bytes: Uint8Array): Uint8Array => concat(Uint8Array.of(bytes.length), bytes);

export function uint64(value: number): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(value));
  return bytes;
}
