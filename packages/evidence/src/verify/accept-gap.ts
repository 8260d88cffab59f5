/**
 * A witness's judgement of a gap: the one case in which it leaves the tree that it cosigned.
 *
 * It needs no pinned root. A checkpoint that it cosigned itself, the anchor, begins the continued
 * log, so leaf 0 is the key ring that the log always had, and the root follows from that. Then
 *
 *     the gap is true by its own memory --------------> it crosses, and can be the first to cosign
 *     else a quorum has cosigned the gap's key ring ---> it follows them
 *
 * A witness that joined after the backup has no anchor. It takes the root that it joined with, and
 * crosses only a gap that covers all that it has ever seen.
 *
 * It crosses each gap once, and none that is older than its last cosignature, so that no record
 * serves for a second rollback.
 */
import {
  TrustMonitorError,
  parseTimestamp,
  type GapCrossing,
  type LogGap,
  type RootFile,
  type SealedRecord,
  type SignedRing,
} from '@trustmonitor/protocol';
import type { SignatureVerifier } from '../ed25519/types.ts';
import { decodeBase64 } from '../encoding/base64.ts';
import { equalBytes } from '../encoding/bytes.ts';
import { encodeHex } from '../encoding/hex.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { rootFileOf } from '../keyring/sign.ts';
import { ringSignersOf } from '../keyring/signers.ts';
import { verifyKeyRings } from '../keyring/verify.ts';
import { verifyConsistency } from '../merkle/verify.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import { isIncluded, readCheckpoint, type NotedCheckpoint } from './log-inclusion.ts';
import { cosignedBy } from './witness-policy.ts';
import { requireLogSignature } from '../log/checkpoint.ts';
import { cosignatureTime } from '../log/cosignature.ts';
import { meetsQuorum } from '../log/policy.ts';
import type { NoteKey } from '../log/vkey.ts';
import type { KnownTree } from '../log/witness.ts';
import { readFirstRing } from '../keyring/read.ts';

export interface CrossingWitness {
  readonly logKey: NoteKey;
  readonly ownKey: NoteKey;
  readonly tree: KnownTree;
  readonly cosignedAtMs: number;
  /** The `until` of the last gap that it crossed. */
  readonly crossedUntilMs: number;
  readonly records: readonly Pick<SealedRecord, 'index' | 'digest'>[];
  /** The root that it joined with, and the time of its first cosignature; null if it lacks either. */
  readonly start?: { readonly root: RootFile; readonly atMs: number } | null;
}

/** The gap, and the tree that the witness knows from now on. Throws with the reason for a refusal. */
export function judgeCrossing(
  crossing: GapCrossing,
  keyrings: readonly SignedRing[],
  witness: CrossingWitness,
  verifier: SignatureVerifier,
): { readonly gap: LogGap; readonly next: KnownTree } {
  const target = readCheckpoint(crossing.target);
  requireLogSignature(target.note, witness.logKey, verifier);
  const anchor = beginningOf(target, crossing.anchor, verifier);
  const isAnchored = cosignatureTime(anchor.note, witness.ownKey, verifier) !== null;
  const start = isAnchored ? null : (witness.start ?? null);
  if (!isAnchored && start === null) {
    throw refused('this witness did not cosign the checkpoint that the log continues from');
  }
  const ring = loggedRings(keyrings, start?.root, crossing, target, verifier);
  const gaps = ring.document.gaps ?? [];
  const gap = gaps.at(-1);
  if (gap === undefined) throw refused('the key ring declares no missing entries');
  if (!isBeforeGap(witness, gap))
    throw refused('this witness has cosigned since those entries were lost');
  const next = { size: target.size, root: target.root };
  if (start !== null) {
    requireBegunBy(gap, start.atMs);
    requireWholeLoss(gap, gaps, witness, 0);
    return { gap, next };
  }

  // Only a key ring that this witness had cosigned says who its peers are.
  const known = ring.at(crossing.places.filter(({ index }) => index < anchor.size).length);
  const byPeers = (checkpoint: NotedCheckpoint) =>
    quorumTimes(checkpoint, known, witness, verifier);
  if (byPeers(target).length === 0) {
    if (crossing.kept === null) throw refused('the checkpoint of the backup is not shown');
    const kept = beginningOf(target, crossing.kept, verifier);
    const ownS = cosignatureTime(kept.note, witness.ownKey, verifier);
    requireTrueStart(gap, kept, ownS === null ? byPeers(kept) : [ownS]);
    requireWholeLoss(gap, gaps, witness, gap.kept.size);
  }
  return { gap, next };
}

/** Whether the witness has neither crossed the gap nor cosigned after it. */
export function isBeforeGap(
  { cosignedAtMs, crossedUntilMs }: Pick<CrossingWitness, 'cosignedAtMs' | 'crossedUntilMs'>,
  { until }: LogGap,
): boolean {
  const untilMs = parseTimestamp(until);
  return crossedUntilMs < untilMs && cosignedAtMs <= untilMs + MAX_CLOCK_SKEW_MS;
}

const refused = (why: string) => new TrustMonitorError('signature.invalid', why);

function beginningOf(
  target: NotedCheckpoint,
  { note, consistency }: GapCrossing['anchor'],
  { sha256 }: SignatureVerifier,
): NotedCheckpoint {
  const older = readCheckpoint(note);
  const proof = consistency.map((hash) => decodeBase64(hash));
  const { size, root, origin } = older;
  const isOurs = size > 0 && origin === target.origin;
  if (isOurs && verifyConsistency(size, target.size, root, target.root, proof, sha256))
    return older;
  throw refused(`the continued log does not begin with the tree of ${size} entries`);
}

/** Verifies the chain from `root`, or else that of leaf 0, and that the tree includes each version. */
function loggedRings(
  keyrings: readonly SignedRing[],
  root: RootFile | undefined,
  { places }: GapCrossing,
  target: NotedCheckpoint,
  verifier: SignatureVerifier,
): TrustedKeyRing {
  if (places[0]?.index !== 0 || places.length !== keyrings.length) {
    throw refused('the key rings are not shown from the first leaf of the log on');
  }
  const newest = verifyKeyRings(keyrings, root ?? rootFileOf(readFirstRing(keyrings)), verifier);
  for (const [at, ring] of newest.versions.entries()) {
    const place = places[at];
    const isInOrder = place !== undefined && place.index > (places[at - 1]?.index ?? -1);
    const signers = ringSignersOf(ring, ring);
    if (isInOrder && isIncluded(ring, signers, place, target, verifier.sha256)) continue;
    throw refused(`key ring version ${at + 1} is not in the continued log`);
  }
  return newest;
}

/** The times of the cosignatures, if they meet a policy that names this witness; else none. */
function quorumTimes(
  checkpoint: NotedCheckpoint,
  ring: TrustedKeyRing | undefined,
  { ownKey }: CrossingWitness,
  verifier: SignatureVerifier,
): number[] {
  if (ring === undefined || ring.policy === null) return [];
  const { policy } = ring;
  if (!policy.witnesses.some(({ key }) => equalBytes(key.publicKey, ownKey.publicKey))) return [];
  const cosigned = cosignedBy(checkpoint, policy, ring, verifier);
  return meetsQuorum(policy, new Set(cosigned.keys())) ? [...cosigned.values()] : [];
}

function requireTrueStart(gap: LogGap, kept: NotedCheckpoint, timesS: readonly number[]): void {
  if (kept.size !== gap.kept.size || encodeHex(kept.root) !== gap.kept.root) {
    throw refused('the declared loss names another checkpoint than the log continues from');
  }
  if (timesS.length === 0) throw refused('the checkpoint of the backup is not witnessed');
  requireBegunBy(gap, Math.min(...timesS) * 1_000);
}

function requireBegunBy({ from }: LogGap, atMs: number): void {
  if (parseTimestamp(from) > atMs + MAX_CLOCK_SKEW_MS)
    throw refused(`the declared loss began before ${from}`);
}

/** The gaps must name each record from leaf `from` on. */
function requireWholeLoss(
  { lost }: LogGap,
  gaps: readonly LogGap[],
  { tree, records }: CrossingWitness,
  from: number,
): void {
  const isOther = tree.size > 0 && tree.size === lost.size && encodeHex(tree.root) !== lost.root;
  if (tree.size > lost.size || isOther) {
    throw refused(
      `the declared loss does not name the tree of ${tree.size} entries that this witness saw`,
    );
  }
  const named = new Set(gaps.flatMap((gap) => gap.records));
  const hidden = records.find(({ index, digest }) => index >= from && !named.has(digest));
  if (hidden !== undefined)
    throw refused(`the declared loss leaves out the incident record ${hidden.digest}`);
}
