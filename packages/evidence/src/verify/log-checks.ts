/** The log and witness checks of an incident. */
import type { IncidentEvidence } from '@trustmonitor/protocol';
import type { WitnessPolicy } from '../log/policy.ts';
import { checkTimeBracket, existedBySeconds } from './time-bracket.ts';
import { checkLogInclusion, checkLogSignature, requireUnrevoked } from './log-inclusion.ts';
import { checkNoOpenProof, checkOpened } from './time-opened.ts';
import { checkPlacedRevocation, checkPlaces } from './log-places.ts';
import {
  CheckFailed,
  checked,
  nothingChecked,
  type Checked,
  type Checklist,
  type VerifyContext,
} from './checklist.ts';
import type { Proven } from './proven.ts';
import type { VerifiedRecords } from './record-signature.ts';
import type { ProvenVote } from './votes-proofs.ts';
import { checkWitnessPolicy } from './witness-policy.ts';

/** Returns when witnesses had seen the newest record, in milliseconds; null if none gave a time. */
export function runWithLog(
  list: Checklist,
  proven: Proven,
  policy: WitnessPolicy,
  options: VerifyContext,
): number | null {
  const { verifier, insecureIgnoreWitnesses = false, succession } = options;
  const { bundle, records, ring, newest } = proven;
  const record = records.at(-1) ?? records[0];
  const logged = list.run('log.inclusion', () => checkLogInclusion(bundle, record, verifier));
  const places = list.run('log.places', () => checkPlaces(proven, logged, verifier));
  list.run('log.signature', () => checkLogSignature(logged, policy, verifier));
  list.run('keyring.revocation', () => checkPlacedRevocation(proven, places));
  if (insecureIgnoreWitnesses) {
    list.skip(
      'witnesses are ignored, as requested',
      'witness.policy',
      'time.bracket',
      'time.opened',
    );
    return null;
  }
  const witnessed = list.run('witness.policy', () =>
    checkWitnessPolicy(logged, { policy, newest, verifier }, succession.seenS(ring.version)),
  );
  const { f } = ring.document.policy;
  list.run('time.bracket', () => checkTimeBracket({ ...proven, policy, witnessed, f, verifier }));
  list.run('time.opened', () => checkOpened(proven, places, options));
  const seenS = existedBySeconds(witnessed, f);
  return seenS === null ? null : seenS * 1_000;
}

/** Without a log, these checks are reported as vacuous. */
export function runWithoutLog(list: Checklist, { bundle, records, votes, ring }: Proven): void {
  const why = `key ring version ${ring.version} of this network names no log`;
  list.run('log.inclusion', () => {
    requireNoLogMaterial(bundle, votes);
    return checked(null, nothingChecked(why));
  });
  list.skip(why, 'log.places', 'log.signature');
  list.run('keyring.revocation', () => checkNoneRevoked(records, votes));
  list.skip(why, 'witness.policy', 'time.bracket');
  list.run('time.opened', () => checkNoOpenProof(bundle, why));
}

/** Unverifiable data is rejected, so that every byte of a file is checked. */
function requireNoLogMaterial(
  { tlogProof, places, seenNotes }: IncidentEvidence,
  votes: readonly ProvenVote[],
): void {
  const seen = votes.some(({ batch }) => batch.batch.seen !== null);
  if (tlogProof !== null || places.length > 0 || seenNotes.length > 0 || seen) {
    throw new CheckFailed(
      'the file has inclusion proofs, and its key ring names no log to check them',
    );
  }
}

function checkNoneRevoked(records: VerifiedRecords, votes: readonly ProvenVote[]): Checked<null> {
  const keys = [...records.map(({ key }) => key), ...votes.map(({ batch }) => batch.key)];
  for (const key of keys) requireUnrevoked(key);
  return checked(null, 'no key is marked as revoked in the key ring that its record names');
}
