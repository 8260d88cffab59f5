/** Compares two checkpoints. A conflict proves that the log forked. */
import type { SignatureVerifier } from '../ed25519/types.ts';
import { equalBytes } from '../encoding/bytes.ts';
import { verifyConsistency } from '../merkle/verify.ts';
import { parseCheckpoint, requireLogSignature, type Checkpoint } from './checkpoint.ts';
import { parseNote } from './note.ts';
import type { NoteKey } from './vkey.ts';

/**
 * `consistent`: the smaller tree is a prefix of the larger. `conflict`: the log signed two trees of one size, or the
 * larger has a different prefix. `unproven`: the sizes differ, and no proof connects them.
 */
export type Comparison = 'same' | 'consistent' | 'conflict' | 'unproven';

/** The larger tree's consistency proof, and its head at the smaller tree's size. */
export interface Beginning {
  readonly proof: readonly Uint8Array[];
  /** If null, the proof can show consistency but not a fork. */
  readonly head: Uint8Array | null;
}

/**
 * Compares two checkpoints of one log; `proof` is the consistency proof between them, if there
 * is one. Throws `message.malformed`, or `signature.invalid` when the log did not sign both.
 */
export function compareCheckpoints(
  notes: readonly [string, string],
  log: NoteKey,
  proof: readonly Uint8Array[] | Beginning | null,
  verifier: SignatureVerifier,
): Comparison {
  const a = open(notes[0], log, verifier);
  const b = open(notes[1], log, verifier);
  if (a.size === b.size) return equalBytes(a.root, b.root) ? 'same' : 'conflict';
  const [older, newer] = a.size < b.size ? [a, b] : [b, a];
  if (proof === null) return 'unproven';
  const { proof: path, head } = 'proof' in proof ? proof : { proof, head: null };
  const beginsWith = (root: Uint8Array): boolean =>
    verifyConsistency(older.size, newer.size, root, newer.root, path, verifier.sha256);
  if (beginsWith(older.root)) return 'consistent';
  // The newer head commits to its prefix, so a different valid prefix proves a fork.
  return older.size > 0 && head !== null && beginsWith(head) ? 'conflict' : 'unproven';
}

function open(note: string, log: NoteKey, verifier: SignatureVerifier): Checkpoint {
  const signed = parseNote(note);
  requireLogSignature(signed, log, verifier);
  return parseCheckpoint(signed.text);
}
