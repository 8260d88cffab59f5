/**
 * Witness cosignatures (https://c2sp.org/tlog-cosignature): a witness says that it saw
 * this checkpoint at this time, consistent with every one it saw before.
 */
import type { SignatureVerifier, Signer } from '../ed25519/types.ts';
import { concat } from '../encoding/bytes.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { SIGNATURE_BYTES } from '../ed25519/noble.ts';
import { invalidSignature } from '../errors.ts';
import { parseCheckpoint, signaturesBy } from './checkpoint.ts';
import {
  ML_DSA_SIGNATURE_BYTES,
  subtreeMessage,
  verifyMlDsa,
  uint64,
  type MlDsaSigner,
} from './ml-dsa.ts';
import { formatNote, formatSignatureLine, parseNote, type SignedNote } from './note.ts';
import type { WitnessPolicy } from './policy.ts';
import { noteKeyOf, type NoteKey } from './vkey.ts';

const TIME_BYTES = 8;

export type Cosigner = Signer | MlDsaSigner;

export const cosignerKeyOf = (name: string, signer: Cosigner): NoteKey =>
  noteKeyOf(name, 'type' in signer ? signer.type : 'cosignature', signer.publicKey);

/** A signature line for the checkpoint `note`, without its line break. */
export function cosign(note: string, name: string, signer: Cosigner, timeS: number): string {
  const { text } = parseNote(note);
  const { keyId, type } = cosignerKeyOf(name, signer);
  const message =
    type === 'ml-dsa-44'
      ? subtreeMessage(name, parseCheckpoint(text), timeS)
      : cosignedMessage(text, timeS);
  const body = concat(encodeTime(timeS), signer.sign(message));
  return formatSignatureLine({ name, keyId, body });
}

/** Appends signature lines, skipping duplicates. */
export function addSignatureLines(note: string, lines: readonly string[]): string {
  const present = new Set(note.split('\n'));
  return note + [...new Set(lines)].map((line) => (present.has(line) ? '' : `${line}\n`)).join('');
}

/**
 * When a witness cosigned, in seconds since the epoch; null when it did not. Throws
 * `signature.invalid` for a line by its key that does not verify.
 */
export function cosignatureTime(
  note: SignedNote,
  witness: NoteKey,
  verifier: SignatureVerifier,
): number | null {
  let earliest: number | null = null;
  for (const { body } of signaturesBy(note, witness)) {
    const timeS = decodeTime(body);
    const signature = body.subarray(TIME_BYTES);
    const holds =
      timeS !== null &&
      (witness.type === 'ml-dsa-44'
        ? verifyMlDsa(witness, parseCheckpoint(note.text), timeS, signature)
        : verifier.verify(witness.publicKey, cosignedMessage(note.text, timeS), signature));
    if (!holds) {
      throw invalidSignature(`the cosignature by the witness ${witness.name} does not verify`);
    }
    earliest = earliest === null ? timeS : Math.min(earliest, timeS);
  }
  return earliest;
}

/** Drops signature lines by keys outside the policy, as evidence files require. */
export function signedUnder(note: string, { logs, witnesses }: WitnessPolicy): string {
  const keys = [...logs, ...witnesses.map(({ key }) => key)];
  const known = new Set(keys.map(({ name, keyId }) => `${name} ${keyId}`));
  const { text, signatures } = parseNote(note);
  return formatNote({
    text,
    signatures: signatures.filter(({ name, keyId }) => known.has(`${name} ${keyId}`)),
  });
}

/** The claimed cosigners and times. No signature is checked. */
export function statedCosignatures({
  signatures,
}: SignedNote): { readonly witness: string; readonly timeS: number }[] {
  return signatures.flatMap(({ name, body }) => {
    const timeS = decodeTime(body);
    return timeS === null ? [] : [{ witness: name, timeS }];
  });
}

const cosignedMessage = (text: string, timeS: number): Uint8Array =>
  encodeUtf8(`cosignature/v1\ntime ${timeS}\n${text}`);

function encodeTime(timeS: number): Uint8Array {
  if (!Number.isSafeInteger(timeS) || timeS <= 0) throw new RangeError('not a time in seconds');
  return uint64(timeS);
}

/** Null for a wrong length or an out-of-range time. */
function decodeTime(body: Uint8Array): number | null {
  if (![SIGNATURE_BYTES, ML_DSA_SIGNATURE_BYTES].includes(body.length - TIME_BYTES)) return null;
  const timeS = Number(new DataView(body.buffer, body.byteOffset).getBigUint64(0));
  return Number.isSafeInteger(timeS) && timeS > 0 ? timeS : null;
}
