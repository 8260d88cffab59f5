/** The log: the record is a leaf of a tree whose head the log signed. */
import type { Envelope } from '@trustmonitor/protocol';
import type { SignatureVerifier } from '../ed25519/types.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { parseCheckpoint, requireLogSignature, type Checkpoint } from '../log/checkpoint.ts';
import { logLeafOf, type LeafContent } from '../log/leaf.ts';
import { parseNote, type SignedNote } from '../log/note.ts';
import type { TrustedKey } from '../keyring/types.ts';
import type { WitnessPolicy } from '../log/policy.ts';
import { parseTlogProof } from '../log/proof.ts';
import { leafHash } from '../merkle/hash.ts';
import { verifyInclusion } from '../merkle/verify.ts';
import { CheckFailed, checked, type Checked } from './checklist.ts';
import { decodeHex } from '../encoding/hex.ts';
import type { Sha256 } from '../digest.ts';

export interface NotedCheckpoint extends Checkpoint {
  readonly note: SignedNote;
}

export interface LoggedRecord {
  readonly index: number;
  readonly checkpoint: NotedCheckpoint;
}

export interface SignedStatement {
  readonly envelope: Envelope;
  readonly key: TrustedKey;
}

export function checkLogInclusion(
  { tlogProof }: { readonly tlogProof: string | null },
  record: SignedStatement,
  { sha256 }: SignatureVerifier,
): Checked<LoggedRecord> {
  if (tlogProof === null) {
    throw new CheckFailed('the key ring names a log, and the file has no inclusion proof from it');
  }
  const proof = parseTlogProof(tlogProof);
  const checkpoint = readCheckpoint(proof.checkpoint);
  if (!isIncluded(record.envelope, [record.key.publicKey], proof, checkpoint, sha256)) {
    throw new CheckFailed(`the record is not leaf ${proof.index} of the log`);
  }
  return checked(
    { index: proof.index, checkpoint },
    `leaf ${proof.index} of ${checkpoint.size} in ${checkpoint.origin}`,
  );
}

/** Whether the envelope's leaf is at `index` in the checkpoint's tree. Hashes of `path` are bytes or hex. */
export function isIncluded(
  envelope: LeafContent,
  publicKeys: readonly Uint8Array[],
  { index, path }: { readonly index: number; readonly path: readonly (Uint8Array | string)[] },
  { size, root }: Checkpoint,
  sha256?: Sha256,
): boolean {
  const leaf = leafHash(logLeafOf(envelope, publicKeys), sha256);
  const hashes = path.map((hash) => (typeof hash === 'string' ? decodeHex(hash) : hash));
  return verifyInclusion(leaf, index, size, hashes, root, sha256);
}

export function readCheckpoint(text: string): NotedCheckpoint {
  const note = parseNote(text);
  return { ...parseCheckpoint(note.text), note };
}

export function checkLogSignature(
  { checkpoint }: LoggedRecord,
  policy: WitnessPolicy,
  verifier: SignatureVerifier,
): Checked<null> {
  requireSignedByLog(checkpoint, policy, verifier);
  requireKnownSigners(checkpoint.note, policy);
  return checked(null, `signed by ${checkpoint.origin}`);
}

export function requireSignedByLog(
  { note, origin }: NotedCheckpoint,
  policy: WitnessPolicy,
  verifier: SignatureVerifier,
): void {
  const log = policy.logs.find(({ name }) => name === origin);
  if (log === undefined) throw new CheckFailed(`the key ring names no log ${origin}`);
  requireLogSignature(note, log, verifier);
}

/** Unknown and duplicate lines are rejected, because they could be altered unnoticed. */
function requireKnownSigners({ signatures }: SignedNote, policy: WitnessPolicy): void {
  const keys = [...policy.logs, ...policy.witnesses.map(({ key }) => key)];
  const known = new Set(keys.map(({ name, keyId }) => `${name} ${keyId}`));
  const seen = new Set<string>();
  for (const { name, keyId } of signatures) {
    const signer = `${name} ${keyId}`;
    if (!known.has(signer)) {
      throw new CheckFailed(`the checkpoint has a signature by ${name}, unknown to the key ring`);
    }
    if (seen.has(signer)) throw new CheckFailed(`the checkpoint has two signatures by ${name}`);
    seen.add(signer);
  }
}

/** Revocation starts at a log index; earlier entries remain valid. */
export function checkRevocation(
  { kid }: TrustedKey,
  newest: TrustedKeyRing,
  { index }: LoggedRecord,
): Checked<null> {
  const revokedAt = newest.find(kid)?.revokedAtLogSize ?? null;
  if (revokedAt !== null && index >= revokedAt) {
    throw new CheckFailed(`key ${kid} was revoked at log size ${revokedAt}, before leaf ${index}`);
  }
  return checked(null, `no key was revoked up to leaf ${index}`);
}

/** Without a log there is no revocation index, so a key that the statement's own key ring marks is never valid. */
export function requireUnrevoked({ kid, revokedAtLogSize }: TrustedKey): void {
  if (revokedAtLogSize !== null) throw new CheckFailed(`key ${kid} is revoked`);
}
