/** Builds evidence bundles. */
import {
  Batch,
  PAYLOAD_TYPES,
  TrustMonitorError,
  parserOf,
  BUNDLE_MEDIA_TYPES,
  type BundledVote,
  type CheckDefinition,
  type Envelope,
  type IncidentEvidence,
  type IncidentStatement,
  type LoggedEnvelope,
  type LogGap,
  type LogPlace,
  type LogTimestamp,
  type OlderProof,
  type SignedRing,
} from '@trustmonitor/protocol';
import { checkDigest, digestOf } from '../digest.ts';
import { payloadOf } from '../dsse.ts';
import { decodeUtf8, encodeUtf8 } from '../encoding/text.ts';
import { mayBeLost } from '../keyring/continuity.ts';
import { voteName, votesInOrder } from './order.ts';
import { parseStatement } from '../record/statement.ts';
import { writeEvidenceFile } from './write.ts';

const batchParser = parserOf(Batch, 'message.malformed');

export interface EvidenceParts {
  /** All records of the incident, oldest first. */
  readonly records: readonly [Envelope, ...Envelope[]];
  /** The votes that the records name, in any order; see `proveVotes`. */
  readonly votes: readonly BundledVote[];
  /** The definitions whose digests the records name, in any order. */
  readonly definitions: readonly CheckDefinition[];
  /** Null while the network has no log. */
  readonly tlogProof: string | null;
  /** Those of `placesNeeded`, for votes `inOrderOfRecords`; none while the network has no log. */
  readonly places: readonly LogPlace[];
  /** The cosigned checkpoints that the votes' batches had seen, in any order. */
  readonly seenNotes: readonly string[];
  /** The gaps of the log, in which such checkpoints may have been lost. */
  readonly gaps?: readonly LogGap[] | undefined;
  /** Proof of the first record, where there are later ones and its key ring is witnessed. */
  readonly openProof?: string | undefined;
  /** The logged rules of the records' revisions, oldest first. */
  readonly rules?: readonly LoggedEnvelope[];
  readonly timestamps?: readonly LogTimestamp[];
}

export interface BundleParts extends EvidenceParts {
  /** Key ring versions from 1 to the newest needed. */
  readonly keyrings: readonly SignedRing[];
  /** Only for networks with witnessed key rings; see `KeyRingEvidence`. */
  readonly keyringProofs?: readonly (string | null)[] | undefined;
  readonly older?: OlderProof | undefined;
}

/**
 * The bundle's bytes: canonical JSON and a line break. The same incident always gives the same
 * bytes. Throws `internal` when a vote that a record names is not among the parts, and `gone`
 * when a checkpoint that a vote names is not.
 */
export function buildBundle(parts: BundleParts): Uint8Array {
  const { keyrings, keyringProofs, older } = parts;
  const content = {
    ...incidentEvidence(parts),
    keyrings: [...keyrings],
    ...(keyringProofs === undefined ? {} : { keyringProofs: [...keyringProofs] }),
    ...(older === undefined ? {} : { older }),
  };
  return writeEvidenceFile(BUNDLE_MEDIA_TYPES, content);
}

/** A bundle's fields without the key rings, for files with several incidents. */
export function incidentEvidence(parts: EvidenceParts): IncidentEvidence {
  const { rules = [], timestamps = [] } = parts;
  const votes = inOrderOfRecords(parts.records, parts.votes);
  return {
    incident: parts.records.at(-1) ?? parts.records[0],
    chain: parts.records.slice(0, -1),
    votes,
    tlogProof: parts.tlogProof,
    places: [...parts.places],
    seenNotes: seenNotesOf(votes, parts),
    definitions: definitionsOf(parts),
    ...(parts.openProof === undefined ? {} : { openProof: parts.openProof }),
    ...(rules.length === 0 ? {} : { rules: [...rules] }),
    ...(timestamps.length === 0 ? {} : { timestamps: [...timestamps] }),
  };
}

/** The definitions that the records refer to, in order of first reference. */
function definitionsOf({ records, definitions }: EvidenceParts): CheckDefinition[] {
  const byDigest = new Map(definitions.map((each) => [checkDigest(each), each]));
  const named = statementsOf(records).map(({ subject }) => subject[0]?.digest.sha256 ?? '-');
  return [...new Set(named)].map(
    (digest) => byDigest.get(digest) ?? throwMissing(`check definition ${digest}`),
  );
}

export const statementsOf = (records: readonly Envelope[]): IncidentStatement[] =>
  records.map((envelope) => parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record)));

/**
 * The records' votes in order of first reference, which is their order in a file. Throws `internal` if one is
 * missing.
 */
export function inOrderOfRecords(
  records: readonly Envelope[],
  votes: readonly BundledVote[],
): BundledVote[] {
  const byName = new Map<string, BundledVote>();
  for (const vote of votes) {
    const batch = digestOf(payloadOf(vote.batch, PAYLOAD_TYPES.batch));
    byName.set(voteName({ batch, index: vote.index }), vote);
  }
  return votesInOrder(statementsOf(records)).map(
    (recorded) =>
      byName.get(voteName(recorded)) ??
      throwMissing(`the inclusion proof of result ${recorded.index} of batch ${recorded.batch}`),
  );
}

/** The notes that the votes refer to, in order of first reference. */
function seenNotesOf(
  votes: readonly BundledVote[],
  { seenNotes, gaps = [] }: EvidenceParts,
): string[] {
  const byDigest = new Map(seenNotes.map((note) => [digestOf(encodeUtf8(note)), note]));
  const named = votes
    .flatMap(({ batch }) => seenBy(batch) ?? [])
    .filter((seen) => byDigest.has(seen.note) || !mayBeLost(gaps, seen));
  return [...new Set(named.map(({ note }) => note))].map(
    (digest) => byDigest.get(digest) ?? throwExpired(digest),
  );
}

/** Agents of 0.2.0 and earlier name their last checkpoint, however old it is. */
function throwExpired(digest: string): never {
  throw new TrustMonitorError('gone', `a vote names the checkpoint ${digest}, which has expired`, {
    hint: 'Its agent was offline for longer than TM_RETENTION_RAW_DAYS, and no evidence verifies without that checkpoint. Upgrade the agents to prevent this.',
  });
}

function throwMissing(what: string): never {
  throw new TrustMonitorError('internal', `${what} is missing`);
}

function seenBy(batch: Envelope): Batch['seen'] {
  const payload = payloadOf(batch, PAYLOAD_TYPES.batch);
  return batchParser.parseJson(decodeUtf8(payload), 'a batch').seen;
}
