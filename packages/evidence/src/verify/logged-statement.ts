/** Verifies that a rule or maintenance statement is signed, logged and witnessed. */
import type { IncidentPredicate, LoggedEnvelope } from '@trustmonitor/protocol';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { checkExistedBy, existedBySeconds } from './time-bracket.ts';
import {
  checkLogInclusion,
  checkLogSignature,
  checkRevocation,
  requireUnrevoked,
} from './log-inclusion.ts';
import { checkRingExpiry, verifyStatement } from './record-signature.ts';
import { CheckFailed, type VerifyContext } from './checklist.ts';
import { checkWitnessPolicy } from './witness-policy.ts';

export interface Logged<S> {
  readonly statement: S;
  readonly digest: string;
  /** When witnesses had seen it in the log; null without cosignatures. */
  readonly existedByMs: number | null;
}

/** Throws `CheckFailed`, or what `parse` throws. */
export function openLogged<
  S extends { readonly predicate: Pick<IncidentPredicate, 'recordedAt' | 'keyring'> },
>(
  { envelope, tlogProof }: LoggedEnvelope,
  parse: (payload: Uint8Array) => S,
  newest: TrustedKeyRing,
  { verifier, succession, insecureIgnoreWitnesses }: VerifyContext,
): Logged<S> {
  const { statement, digest, key, ring } = verifyStatement(envelope, parse, newest, verifier);
  const { predicate } = statement;
  checkRingExpiry([{ predicate, ring }], newest);
  const { policy } = ring;
  if (policy === null) {
    requireUnrevoked(key);
    if (tlogProof === null) return { statement, digest, existedByMs: null };
    throw new CheckFailed(
      'the file has an inclusion proof, and its key ring names no log to check it',
    );
  }
  const logged = checkLogInclusion({ tlogProof }, { envelope, key }, verifier).value;
  checkLogSignature(logged, policy, verifier);
  checkRevocation(key, newest, logged);
  if (insecureIgnoreWitnesses === true) return { statement, digest, existedByMs: null };
  const sinceS = succession.seenS(ring.version);
  const witnessed = checkWitnessPolicy(logged, { policy, newest, verifier }, sinceS).value;
  const { f } = ring.document.policy;
  checkExistedBy(predicate.recordedAt, `leaf ${logged.index}`, witnessed, f);
  const seconds = existedBySeconds(witnessed, f);
  return { statement, digest, existedByMs: seconds === null ? null : seconds * 1_000 };
}
