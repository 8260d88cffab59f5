import Type, { type Static } from 'typebox';
import { CheckDefinition } from '../check-definitions/check.ts';
import { Base64, Count, Nullable, Sha256Hex, Strict } from '../schema.ts';
import { Envelope } from './envelope.ts';
import { Since5 } from '../evidence-formats.ts';
import { MAX_RING_VERSIONS, SignedRing } from './signed-rings.ts';

export const BUNDLE_MEDIA_TYPE = 'application/vnd.trustmonitor.evidence.v1+json';
/** With witnessed key rings, which older verifiers cannot check. */
export const BUNDLE_MEDIA_TYPE_V2 = 'application/vnd.trustmonitor.evidence.v2+json';

/** With check types from `LATER_CHECK_TYPES`. */
export const BUNDLE_MEDIA_TYPE_V3 = 'application/vnd.trustmonitor.evidence.v3+json';

/** With logged rules or time-stamps. */
export const BUNDLE_MEDIA_TYPE_V4 = 'application/vnd.trustmonitor.evidence.v4+json';

/** With anything that `Since5` marks, or that 0.2.0 would judge wrongly. */
const BUNDLE_MEDIA_TYPE_V5 = 'application/vnd.trustmonitor.evidence.v5+json';

/** With key rings as differences, or with longer lists than earlier formats allow. */
const BUNDLE_MEDIA_TYPE_V6 = 'application/vnd.trustmonitor.evidence.v6+json';

/** With a check for which `hasSettingSince7` holds. */
const BUNDLE_MEDIA_TYPE_V7 = 'application/vnd.trustmonitor.evidence.v7+json';

/** Indexed by format, from 1. */
export const BUNDLE_MEDIA_TYPES = [
  BUNDLE_MEDIA_TYPE,
  BUNDLE_MEDIA_TYPE_V2,
  BUNDLE_MEDIA_TYPE_V3,
  BUNDLE_MEDIA_TYPE_V4,
  BUNDLE_MEDIA_TYPE_V5,
  BUNDLE_MEDIA_TYPE_V6,
  BUNDLE_MEDIA_TYPE_V7,
] as const;

/** A vote's result with its proof of membership in the batch that an agent signed. */
export const BundledVote = Strict({
  batch: Envelope,
  /** The result's canonical bytes, as text. */
  leaf: Type.String({ maxLength: 65_536 }),
  index: Type.Integer({ minimum: 0, maximum: 4_095 }),
  /** Audit path, hashes in hex from the leaf upwards. */
  proof: Type.Array(Sha256Hex, { maxItems: 12 }),
});
export type BundledVote = Static<typeof BundledVote>;

/** A document's position under the checkpoint of `tlogProof`. */
export const LogPlace = Strict({
  index: Count,
  /** Audit path, hashes in hex from the leaf upwards. */
  path: Type.Array(Sha256Hex, { maxItems: 53 }),
});
export type LogPlace = Static<typeof LogPlace>;

/** A logged statement with its proof; null while the network has no log. */
export const LoggedEnvelope = Strict({
  envelope: Envelope,
  /** c2sp.org/tlog-proof text, under the smallest cosigned checkpoint that includes it. */
  tlogProof: Nullable(Type.String({ maxLength: 65_536 })),
});
export type LoggedEnvelope = Static<typeof LoggedEnvelope>;

/** How many authorities may time-stamp one document. */
export const MAX_AUTHORITIES = 8;

/** An RFC 3161 time-stamp on a checkpoint, and the place of a document under that checkpoint. */
export const LogTimestamp = Strict({
  /** SHA-256 of the document's payload. */
  document: Sha256Hex,
  ...LogPlace.properties,
  /** The three lines that were stamped. */
  checkpoint: Type.String({ maxLength: 1_024 }),
  /** TimeStampToken, DER. */
  token: Base64,
});
export type LogTimestamp = Static<typeof LogTimestamp>;

/** One incident's evidence, without the key rings. */
export const IncidentEvidence = Strict({
  /** The newest record of the incident. */
  incident: Envelope,
  /** All its earlier records, oldest first. */
  chain: Type.Array(Envelope, { maxItems: 256 }),
  /** The votes that the records of `chain` and `incident` name. */
  votes: Type.Array(BundledVote, { maxItems: 8_192 }),
  /** c2sp.org/tlog-proof text for `incident`; null while the network has no log. */
  tlogProof: Nullable(Type.String({ maxLength: 65_536 })),
  /**
   * Positions of the records in `chain`, then of batches by keys revoked later, in order of first reference. Empty
   * without a log.
   */
  places: Type.Array(LogPlace, { maxItems: 8_192 }),
  /** Cosigned checkpoints that the batches' `seen` point to. */
  seenNotes: Type.Array(Type.String({ maxLength: 65_536 }), { maxItems: 8_192 }),
  /**
   * The check definitions whose digests are the records' subjects, as the records first name
   * them: more than one when the monitor was edited during the incident.
   */
  definitions: Type.Array(CheckDefinition, { minItems: 1, maxItems: 256 }),
  /** c2sp.org/tlog-proof text that dates the first record. Only with witnessed key rings and later records. */
  openProof: Type.Optional(Type.String({ maxLength: 65_536 })),
  /** Format 4: the logged rules of the revisions that the records name, oldest first. */
  rules: Type.Optional(Type.Array(LoggedEnvelope, { minItems: 1, maxItems: 257 })),
  /** Format 4: of the first record and of the newest. */
  timestamps: Type.Optional(
    Type.Array(LogTimestamp, { minItems: 1, maxItems: 2 * MAX_AUTHORITIES }),
  ),
});
export type IncidentEvidence = Static<typeof IncidentEvidence>;

/** Shows that statements under earlier key rings were logged before the first one that the reader accepts. */
export const OlderProof = Strict({
  /** c2sp.org/tlog-proof text of that key ring, under a checkpoint that its own witnesses cosigned. */
  tlogProof: Type.String({ maxLength: 65_536 }),
  /** Of each such statement under that checkpoint, in the order of the file. */
  places: Type.Array(LogPlace, { minItems: 1, maxItems: 65_536 }),
});
export type OlderProof = Static<typeof OlderProof>;

/** A file's key rings and their proofs. */
export const KeyRingEvidence = Strict({
  /** Key ring versions from 1 to the newest needed. */
  keyrings: Type.Array(SignedRing, { minItems: 1, maxItems: MAX_RING_VERSIONS }),
  /**
   * Format 2: c2sp.org/tlog-proof text for each of them, under a checkpoint that the witnesses of the
   * version before cosigned; null for one that needs none.
   */
  keyringProofs: Type.Optional(
    Type.Array(Nullable(Type.String({ maxLength: 65_536 })), {
      minItems: 1,
      maxItems: MAX_RING_VERSIONS,
    }),
  ),
  older: Since5(OlderProof),
});
export type KeyRingEvidence = Static<typeof KeyRingEvidence>;

/** A self-contained evidence file, verified against a pinned root file. */
export const Bundle = Strict({
  mediaType: Type.Enum(BUNDLE_MEDIA_TYPES),
  ...IncidentEvidence.properties,
  ...KeyRingEvidence.properties,
});
export type Bundle = Static<typeof Bundle>;

/** The response header that says why a downloaded bundle or report does not verify. */
export const WARNING_HEADER = 'x-trustmonitor-warning';
