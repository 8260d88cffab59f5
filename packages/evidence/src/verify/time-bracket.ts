/** Bounds claimed times by the witnesses' clocks, without a time-stamping authority. */
import { parseTimestamp } from '@trustmonitor/protocol';
import { digestOf } from '../digest.ts';
import { encodeHex } from '../encoding/hex.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { mayBeLost } from '../keyring/continuity.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { meetsQuorum, type WitnessPolicy } from '../log/policy.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import { readCheckpoint, requireSignedByLog, type NotedCheckpoint } from './log-inclusion.ts';
import { CheckFailed, checked, nothingChecked, type Checked } from './checklist.ts';
import { countOf } from './record-signature.ts';
import type { ProvenVote } from './votes-proofs.ts';
import {
  ascending,
  cosignedBy,
  requireQuorum,
  type Witnessed,
  type WitnessedUnder,
} from './witness-policy.ts';
import type { Proven } from './proven.ts';

interface BracketInput extends Proven, WitnessedUnder {
  readonly witnessed: Witnessed;
  /** How many witnesses may lie. */
  readonly f: number;
}

/**
 * With at most f lying witnesses: everything existed by the (f+1)-th smallest time on the
 * record's checkpoint, and a vote is not older than the (f+1)-th largest time on the checkpoint
 * that its batch says it had seen. Other clocks are claims that must lie between the two.
 */
export function checkTimeBracket(input: BracketInput): Checked<null> {
  const { records, votes, witnessed, f } = input;
  const seen = readSeenNotes(input);
  requireAllSeen(input);
  if (witnessed.times.length === 0) {
    return checked(null, nothingChecked('no witness gave a time'));
  }
  const existedBy = nth(witnessed.times, f);
  for (const { predicate } of records) {
    requireBefore(predicate.recordedAt, existedBy, `the ${predicate.step} record`);
  }
  let earliest = Number.POSITIVE_INFINITY;
  for (const { recorded, batch } of votes) {
    requireBefore(batch.batch.sealedAt, existedBy, `the vote of ${recorded.agent}`);
    const notBefore = seen.get(batch.batch.seen?.note ?? '');
    if (notBefore === undefined) continue;
    requireAfter(batch.batch.sealedAt, notBefore, `the vote of ${recorded.agent}`);
    earliest = Math.min(earliest, notBefore);
  }
  const from = earliest === Number.POSITIVE_INFINITY ? 'an unknown time' : rfc3339(earliest);
  return checked(
    null,
    `between ${from} and ${rfc3339(existedBy)}, allowing for f = ${f} lying witnesses`,
  );
}

/** The upper time bound, in seconds since the epoch; null without cosignatures. */
export function existedBySeconds({ times }: Witnessed, f: number): number | null {
  return times.length === 0 ? null : nth(times, f);
}

/** Checks only the upper bound, for statements that refer to no checkpoint. */
export function checkExistedBy(
  claimed: string,
  what: string,
  { times }: Witnessed,
  f: number,
): Checked<null> {
  const existedBy = existedBySeconds({ times }, f);
  if (existedBy === null) return checked(null, nothingChecked('no witness gave a time'));
  requireBefore(claimed, existedBy, what);
  return checked(null, `by ${rfc3339(existedBy)}, allowing for f = ${f} lying witnesses`);
}

/** Each note in the file is one that a vote names, in that order, and only a gap excuses a missing one. */
function requireAllSeen({ bundle, votes, newest, verifier }: BracketInput): void {
  const present = bundle.seenNotes.map((note) => digestOf(encodeUtf8(note), verifier.sha256));
  const named = votes
    .flatMap(({ batch }) => batch.batch.seen ?? [])
    .filter((seen) => present.includes(seen.note) || !mayBeLost(newest.document.gaps ?? [], seen));
  const expected = [...new Set(named.map(({ note }) => note))];
  if (present.length !== expected.length || present.some((digest, at) => digest !== expected[at])) {
    throw new CheckFailed('the checkpoints in the file are not those that the votes had seen');
  }
}

/** "Not before", in seconds since the epoch, by the digest of the note. */
function readSeenNotes(input: BracketInput): Map<string, number> {
  const { bundle, votes, verifier } = input;
  const notBefore = new Map<string, number>();
  for (const text of bundle.seenNotes) {
    const checkpoint = readCheckpoint(text);
    const { cosigned, f } = cosignedThen(checkpoint, input);
    const digest = digestOf(encodeUtf8(text), verifier.sha256);
    requireSeenAsSigned(checkpoint, digest, votes);
    const times = ascending(cosigned.values()).toReversed();
    if (times.length > 0) notBefore.set(digest, nth(times, f));
  }
  return notBefore;
}

/**
 * Tries the record's policy, then the other key rings': the agent may have seen the checkpoint before the witnesses
 * changed.
 */
function cosignedThen(
  checkpoint: NotedCheckpoint,
  { policy, newest, f, verifier }: BracketInput,
): { readonly cosigned: ReadonlyMap<string, number>; readonly f: number } {
  requireSignedByLog(checkpoint, policy, verifier);
  const cosigned = cosignedBy(checkpoint, policy, newest, verifier);
  if (isEnough(policy, cosigned)) return { cosigned, f };
  const tried = new Set<string | null>();
  for (let ring: TrustedKeyRing | null = newest; ring !== null; ring = ring.previous) {
    const { witness } = ring.document.policy;
    if (ring.policy === null || tried.has(witness)) continue;
    tried.add(witness);
    const then = cosignedBy(checkpoint, ring.policy, newest, verifier);
    if (isEnough(ring.policy, then)) return { cosigned: then, f: ring.document.policy.f };
  }
  requireQuorum(policy, cosigned);
  return { cosigned, f };
}

const isEnough = (policy: WitnessPolicy, cosigned: ReadonlyMap<string, number>): boolean =>
  meetsQuorum(policy, new Set(cosigned.keys()));

function requireSeenAsSigned(
  { size, root }: NotedCheckpoint,
  digest: string,
  votes: readonly ProvenVote[],
): void {
  for (const { batch, recorded } of votes) {
    const { seen } = batch.batch;
    if (seen?.note !== digest) continue;
    if (seen.size !== size || seen.root !== encodeHex(root)) {
      throw new CheckFailed(`${recorded.agent} signed another checkpoint than its note says`);
    }
  }
}

function nth(times: readonly number[], f: number): number {
  const time = times[f];
  if (time !== undefined) return time;
  throw new CheckFailed(
    `${countOf(times.length, 'cosignature')} cannot date anything if ${f} may lie`,
  );
}

function requireBefore(claimed: string, limitS: number, what: string): void {
  if (!(parseTimestamp(claimed) <= limitS * 1_000 + MAX_CLOCK_SKEW_MS)) {
    throw new CheckFailed(`${what} says ${claimed}, but witnesses saw it at ${rfc3339(limitS)}`);
  }
}

function requireAfter(claimed: string, limitS: number, what: string): void {
  if (!(parseTimestamp(claimed) >= limitS * 1_000 - MAX_CLOCK_SKEW_MS)) {
    throw new CheckFailed(
      `${what} says ${claimed}, but had seen a checkpoint of ${rfc3339(limitS)}`,
    );
  }
}

const rfc3339 = (timeS: number): string =>
  timeS < 253_402_300_800 ? new Date(timeS * 1_000).toISOString() : `${timeS} s`;
