import type { IncidentEvidence } from '@trustmonitor/protocol';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import type { VerifiedRecords } from './record-signature.ts';
import type { ProvenVote } from './votes-proofs.ts';

/** The verified input of the log checks. */
export interface Proven {
  readonly bundle: IncidentEvidence;
  readonly records: VerifiedRecords;
  readonly votes: readonly ProvenVote[];
  /** The key ring that the newest record names: its policy is in force. */
  readonly ring: TrustedKeyRing;
  /** The newest key ring in the file, which has the latest revocations. */
  readonly newest: TrustedKeyRing;
}
