/**
 * Checks each key ring against the previous one's witnesses. A coordinator's or even the root's key can sign a
 * version with invented agents and witnesses, but it counts only once the previous witnesses have seen it in the log.
 */
import type { KeyRing, KeyRingEvidence, RootFile } from '@trustmonitor/protocol';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { ringSignersOf } from '../keyring/signers.ts';
import { parseTlogProof } from '../log/proof.ts';
import { existedBySeconds } from './time-bracket.ts';
import { checkLogSignature, readCheckpoint, isIncluded } from './log-inclusion.ts';
import { countOf } from './record-signature.ts';
import {
  CheckFailed,
  checked,
  nothingChecked,
  type Checked,
  type Succession,
  type VerifyOptions,
  type Checklist,
  type KeyRingOutcome,
} from './checklist.ts';
import { ascending, cosignedBy, requireQuorum } from './witness-policy.ts';
import { walkKeyRings } from '../keyring/verify.ts';
import { finish, type Steps } from '../steps.ts';

/** Runs the key ring checks, which bundles and reports share. */
export function runKeyRingChecks(
  list: Checklist,
  file: KeyRingEvidence,
  root: RootFile,
  options: VerifyOptions,
) {
  const { chain, witnessed } =
    options.memory?.recall(file, root, options) ?? finish(checkKeyRings(file, root, options));
  const newest = list.run('keyring.chain', chain);
  const succession = list.run('keyring.witnessed', witnessed);
  return { newest, context: { ...options, succession } };
}

/** Takes two steps for each version, and never throws. */
export function* checkKeyRings(
  file: KeyRingEvidence,
  root: RootFile,
  options: VerifyOptions,
): Steps<KeyRingOutcome> {
  const chain = yield* settle(checkChain(file, root, options));
  return { chain, witnessed: yield* settle(checkSuccession(file, chain, root, options)) };
}

function* settle<T>(steps: Steps<T>): Steps<() => T> {
  try {
    const value = yield* steps;
    return () => value;
  } catch (error) {
    return () => {
      throw error;
    };
  }
}

function* checkChain(
  { keyrings }: KeyRingEvidence,
  root: RootFile,
  { verifier }: VerifyOptions,
): Steps<Checked<TrustedKeyRing>> {
  const ring = yield* walkKeyRings(keyrings, root, null, verifier);
  const gaps = (ring.document.gaps ?? []).map(
    ({ from, until }) => `; missing entries in the log from ${from} to ${until}`,
  );
  return checked(
    ring,
    `${ring.network}: version ${ring.version} from the pinned root${gaps.toReversed().join('')}`,
  );
}

function* checkSuccession(
  { keyrings, keyringProofs }: KeyRingEvidence,
  chain: KeyRingOutcome['chain'],
  root: RootFile,
  options: VerifyOptions,
): Steps<Checked<Succession>> {
  const newest = chain().value;
  if (keyringProofs !== undefined && keyringProofs.length !== keyrings.length) {
    throw new CheckFailed(
      `${countOf(keyrings.length, 'key ring')}, and inclusion proofs of ${keyringProofs.length}`,
    );
  }
  const seen = new Map<number, number>();
  let proven = 0;
  for (const [at, ring] of newest.versions.entries()) {
    yield;
    const proof = keyringProofs?.[at] ?? null;
    const before = seen.get(at) ?? 0;
    if (!hasProofToCheck(ring, proof, root)) {
      seen.set(ring.version, before);
      continue;
    }
    const seenS = verifyWitnessed(ring, proof ?? '', newest, options);
    seen.set(ring.version, Math.max(before, seenS));
    proven += 1;
  }
  return checked({ seenS: (version) => seen.get(version) ?? 0 }, describe(newest, proven, options));
}

function describe(newest: TrustedKeyRing, proven: number, options: VerifyOptions): string {
  if (options.insecureIgnoreWitnesses === true) {
    return nothingChecked('witnesses are ignored, as requested');
  }
  if (proven > 0) return `${countOf(proven, 'version')} cosigned by the witnesses before them`;
  return newest.isWitnessed
    ? 'the root signed the newest version, and the next one will need its witnesses'
    : nothingChecked("the coordinator vouches for the network's agents and witnesses");
}

/** Whether there is a proof to verify. Throws if one is missing or unexpected. */
function hasProofToCheck(
  { version, previous }: TrustedKeyRing,
  proof: string | null,
  { keyring }: RootFile,
): boolean {
  const isWitnessed = previous?.isWitnessed ?? false;
  if (proof !== null && !isWitnessed) {
    throw new CheckFailed(`unexpected inclusion proof of key ring version ${version}`);
  }
  if (proof !== null) return true;
  if (!isWitnessed || version <= (keyring?.version ?? 0)) return false;
  throw new CheckFailed(
    `the witnesses of key ring version ${version - 1} have not cosigned version ${version}`,
  );
}

/** When the witnesses of the version before had seen this one, in seconds since the epoch. */
function verifyWitnessed(
  ring: TrustedKeyRing,
  proof: string,
  newest: TrustedKeyRing,
  { verifier, insecureIgnoreWitnesses = false }: VerifyOptions,
): number {
  const { previous, version } = ring;
  const policy = previous?.policy ?? null;
  if (previous === null || policy === null) {
    throw new CheckFailed(`key ring version ${version} has no witnesses before it`);
  }
  const { index, path, checkpoint: note } = parseTlogProof(proof);
  const checkpoint = readCheckpoint(note);
  const signers = ringSignersOf(ring, ring);
  if (!isIncluded(ring, signers, { index, path }, checkpoint, verifier.sha256)) {
    throw new CheckFailed(`key ring version ${version} is not leaf ${index} of the log`);
  }
  checkLogSignature({ index, checkpoint }, policy, verifier);
  requireSetAsideThere(ring.document, previous.ring, index, newest.ring);
  if (insecureIgnoreWitnesses) return 0;
  const cosigned = cosignedBy(checkpoint, policy, newest, verifier);
  try {
    requireQuorum(policy, cosigned);
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new CheckFailed(`key ring version ${version}: ${why}`, { cause });
  }
  return existedBySeconds({ times: ascending(cosigned.values()) }, previous.document.policy.f) ?? 0;
}

/**
 * A key is set aside from the ring's own log index, never retroactively. A ring that was lost in a
 * later gap and logged again has another index, beyond the backup like its first.
 */
function requireSetAsideThere(
  ring: KeyRing,
  before: KeyRing,
  index: number,
  newest: KeyRing,
): void {
  const gaps = (newest.gaps ?? []).slice(ring.gaps?.length ?? 0);
  for (const { kid, logSize } of (ring.setAside ?? []).slice(before.setAside?.length ?? 0)) {
    if (logSize === index) continue;
    if (
      gaps.some(({ kept, lost }) => kept.size <= Math.min(index, logSize) && logSize <= lost.size)
    )
      continue;
    throw new CheckFailed(`key ${kid} is set aside from leaf ${logSize} on, by leaf ${index}`);
  }
}
