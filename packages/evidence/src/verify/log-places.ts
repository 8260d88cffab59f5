/** Checks the log positions of earlier records, and of batches by revoked keys. */
import { placesNeeded, type Placed } from '../bundle/places.ts';
import type { SignatureVerifier } from '../ed25519/types.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { isIncluded, type LoggedRecord } from './log-inclusion.ts';
import { countOf, type VerifiedRecords } from './record-signature.ts';
import { CheckFailed, checked, type Checked } from './checklist.ts';
import type { Proven } from './proven.ts';

/** Log indexes by payload digest. */
export type Places = ReadonlyMap<string, number>;

/** Exactly one place for each document that needs one. */
export function checkPlaces(
  evidence: Proven,
  { index, checkpoint }: LoggedRecord,
  { sha256 }: SignatureVerifier,
): Checked<Places> {
  const { places } = evidence.bundle;
  const needed = neededBy(evidence);
  if (needed.length !== places.length) {
    throw new CheckFailed(`${needed.length} log positions are required, not ${places.length}`);
  }
  const newest = evidence.records.at(-1) ?? evidence.records[0];
  const found = new Map([[newest.digest, index]]);
  for (const [at, { digest, envelope, publicKey }] of needed.entries()) {
    const place = places[at];
    if (place === undefined || !isIncluded(envelope, [publicKey], place, checkpoint, sha256)) {
      throw new CheckFailed(`${digest} is not leaf ${place?.index ?? '-'} of the log`);
    }
    found.set(digest, place.index);
  }
  requireOrder(evidence.records, found);
  return checked(found, describePlaces(evidence.records, found));
}

function describePlaces(records: VerifiedRecords, places: Places): string {
  const indexes = records.map(({ digest }) => places.get(digest) ?? '-');
  const rest = places.size - records.length;
  const batches = rest === 0 ? '' : `; batches of revoked keys: ${rest}`;
  return `${countOf(records.length, 'record')} at leaf ${indexes.join(', ')}${batches}`;
}

function neededBy({ records, votes, newest }: Proven): Placed[] {
  const earlier = records.slice(0, -1).map(({ digest, envelope, key }) => ({
    digest,
    envelope,
    publicKey: key.publicKey,
  }));
  const batches = votes.map(({ bundled, batch }) => ({
    digest: batch.digest,
    envelope: bundled.batch,
    publicKey: batch.key.publicKey,
    isRevoked: revocationOf(newest, batch.key.kid) !== null,
  }));
  return placesNeeded(earlier, batches);
}

/** Records are logged in the order of their chain. */
function requireOrder(records: VerifiedRecords, places: Places): void {
  const indexes = records.map(({ digest }) => places.get(digest) ?? Infinity);
  if (indexes.some((index, i) => i > 0 && index <= (indexes[i - 1] ?? -1))) {
    throw new CheckFailed('the records are not in the log in the order of their chain');
  }
}

function revocationOf(newest: TrustedKeyRing, kid: string): number | null {
  return newest.find(kid)?.revokedAtLogSize ?? null;
}

/** Revocation starts at a log index; earlier entries remain valid. */
export function checkPlacedRevocation(
  { records, votes, newest }: Proven,
  places: Places,
): Checked<null> {
  const signed = [
    ...records.map(({ digest, key }) => ({ digest, kid: key.kid })),
    ...votes.map(({ batch }) => ({ digest: batch.digest, kid: batch.key.kid })),
  ];
  const revoked = new Set<string>();
  for (const { digest, kid } of signed) {
    const from = revocationOf(newest, kid);
    if (from === null) continue;
    revoked.add(kid);
    const index = places.get(digest) ?? Infinity;
    if (index >= from) {
      throw new CheckFailed(`key ${kid} was revoked at log size ${from}, before leaf ${index}`);
    }
  }
  const detail =
    revoked.size === 0
      ? 'no signing key is revoked'
      : `what ${[...revoked].join(', ')} signed was logged before it was revoked`;
  return checked(null, detail);
}
