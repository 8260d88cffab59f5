/** Verifier keys of signed notes: a name, a key and what it signs, in one line. */
import { decodeBase64, encodeBase64 } from '../encoding/base64.ts';
import { concat } from '../encoding/bytes.ts';
import { encodeHex } from '../encoding/hex.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { sha256 } from '../digest.ts';
import { isUsableKey, PUBLIC_KEY_BYTES } from '../ed25519/public-key.ts';
import { invalidKey, malformed } from '../errors.ts';

/** Signature types of https://c2sp.org/signed-note: whole notes, and timestamped checkpoints. */
export const NOTE_TYPES = { ed25519: 0x01, cosignature: 0x04, 'ml-dsa-44': 0x06 } as const;
export type NoteType = keyof typeof NOTE_TYPES;

export interface NoteKey {
  readonly name: string;
  readonly type: NoteType;
  /** Four bytes in hex. With the name, it identifies the key in signature lines. */
  readonly keyId: string;
  readonly publicKey: Uint8Array;
}

const ML_DSA_KEY_BYTES = 1_312;
const NAME = /^[^\s+]+$/;

/** A key under a name. Throws `message.malformed` for a name that a note cannot hold. */
export function noteKeyOf(name: string, type: NoteType, publicKey: Uint8Array): NoteKey {
  if (!NAME.test(name)) throw malformed(`"${name}" cannot name a key: no spaces, no plus`);
  const keyId = encodeHex(sigstoreLogId({ name, type, publicKey }).subarray(0, 4));
  return { name, type, keyId, publicKey };
}

/** The full hash behind a key id, which Sigstore uses as the log's id. */
export const sigstoreLogId = ({ name, type, publicKey }: Omit<NoteKey, 'keyId'>): Uint8Array =>
  sha256(concat(encodeUtf8(`${name}\n`), Uint8Array.of(NOTE_TYPES[type]), publicKey));

/** `name+keyid+base64(type || key)` */
export function formatVkey({ name, type, keyId, publicKey }: NoteKey): string {
  return `${name}+${keyId}+${encodeBase64(concat(Uint8Array.of(NOTE_TYPES[type]), publicKey))}`;
}

/** Throws `message.malformed`, or `key.invalid` for a key that may not be used. */
export function parseVkey(text: string): NoteKey {
  const [, name, keyId, encoded] = /^([^\s+]+)\+([0-9a-f]{8})\+(\S+)$/.exec(text) ?? [];
  if (name === undefined || keyId === undefined || encoded === undefined) {
    throw malformed(`"${text}" is not a verifier key`);
  }
  const material = decodeBase64(encoded, `verifier key ${name}`);
  const type = (Object.keys(NOTE_TYPES) as NoteType[]).find(
    (one) => NOTE_TYPES[one] === material[0],
  );
  const publicKey = material.subarray(1);
  const isMlDsa = type === 'ml-dsa-44';
  if (type === undefined || publicKey.length !== (isMlDsa ? ML_DSA_KEY_BYTES : PUBLIC_KEY_BYTES)) {
    throw malformed(`verifier key ${name} has an unsupported type`);
  }
  if (!isMlDsa && !isUsableKey(publicKey)) throw invalidKey(`verifier key ${name} is not usable`);
  const key = noteKeyOf(name, type, publicKey);
  if (key.keyId !== keyId) throw malformed(`verifier key ${name} has a key id of another key`);
  return key;
}
