/** The record that closes an incident without a recovery, corrects one that has ended, or notes something about a gap. */
import {
  parseStatement,
  payloadOf,
  signRecord,
  type Signer,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { PAYLOAD_TYPES, formatTimestamp, type IncidentStatement } from '@trustmonitor/protocol';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { StoredRecord } from '../../platform/store/records.ts';
import type { RingReference } from './sign-record.ts';

export interface AmendingDeps {
  readonly ring: RingReference;
  readonly signer: Signer | null;
  readonly clock: Clock;
}

/**
 * Copies the latest record without its rounds and votes. Null if there is no signing key, or no
 * earlier record. It closes an open incident, unless `keepsOpen`.
 */
export function signAmendment(
  previous: StoredRecord | null,
  reason: string,
  { clock, ring, signer }: AmendingDeps,
  { keepsOpen = false } = {},
): StoredRecord | null {
  if (previous === null || signer === null) return null;
  const statement = parseStatement(payloadOf(previous.envelope, PAYLOAD_TYPES.record));
  const { relayed: _relayed, ...predicate } = statement.predicate;
  const recordedAtMs = Math.max(clock(), Date.parse(predicate.recordedAt));
  const resolvedAt = predicate.resolvedAt ?? (keepsOpen ? null : formatTimestamp(recordedAtMs));
  const amended: IncidentStatement = {
    ...statement,
    predicate: {
      ...predicate,
      step: 'amend',
      previous: previous.digest,
      resolvedAt,
      recordedAt: formatTimestamp(recordedAtMs),
      keyring: { version: ring.version, digest: ring.digest },
      rounds: [],
      votes: [],
      amendment: { reason },
    },
  };
  const signed = signRecord(amended, signer);
  return {
    digest: signed.digest,
    incident: previous.incident,
    stepNumber: previous.stepNumber + 1,
    step: 'amend',
    envelope: signed.envelope,
    // Reports, also those of 0.8.0, read the stored time of an amendment as the end of its incident.
    recordedAtMs: resolvedAt === null ? recordedAtMs : Date.parse(resolvedAt),
  };
}

/**
 * Whether a further record leaves the evidence as good as it is. Without a signed recovery, verifiers date the end by the
 * newest record, so the outage would last until its correction. And a logged record cannot follow one from before the log.
 */
export const canAmend = (records: readonly StoredRecord[], ring: TrustedKeyRing): boolean =>
  records.some(({ step }) => step === 'resolve') &&
  records.every(
    ({ envelope }) =>
      (ring.at(parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record)).predicate.keyring.version)
        ?.policy ===
        null) ===
      (ring.policy === null),
  );
