export { concat, equalBytes } from './encoding/bytes.ts';
export { decodeHex, encodeHex } from './encoding/hex.ts';
export { decodeBase64, decodeBase64Url, encodeBase64, encodeBase64Url } from './encoding/base64.ts';
export { decodeUtf8, encodeUtf8 } from './encoding/text.ts';
export {
  DEFAULT_LIMITS,
  canonicalBytes,
  canonicalText,
  parseCanonical,
  parseCanonicalText,
  type JsonLimits,
} from './canonical.ts';
export { checkDigest, digestOf, sha256, type Sha256 } from './digest.ts';

export type { SignatureVerifier, Signer } from './ed25519/types.ts';
export { isUsableKey, jwkOf, keyIdOf, publicKeyOf } from './ed25519/public-key.ts';
export { nobleVerifier, signerFromSeed } from './ed25519/noble.ts';

export {
  payloadOf,
  preAuthEncoding,
  signEnvelope,
  verifyEnvelope,
  verifySoleSignature,
  type KeyLookup,
  type OpenedEnvelope,
} from './dsse.ts';

export { emptyHead, leafHash, nodeHash } from './merkle/hash.ts';
export { MerkleTree, consistencyProof, inclusionProof, treeHead } from './merkle/tree.ts';
export { headFromInclusion, verifyConsistency, verifyInclusion } from './merkle/verify.ts';

export { sealBatch, type BatchHeader, type SealedBatch } from './batch/seal.ts';
export { openBatch, type OpenedBatch, type OpenedLeaf } from './batch/open.ts';

export { ROOT_FILE_TYPE, cosignKeyRing, rootFileOf, signKeyRing } from './keyring/sign.ts';
export { agentPolicyOf, isMajorityPolicy, otherWitnessesOf } from './keyring/agent-policy.ts';
export {
  enrolAgent,
  enrolVoters,
  revokeAgent,
  vouchedRing,
  type Moment,
  type NewAgent,
  type Witnesses,
} from './keyring/amend.ts';
export { withPrivacy, withoutJoining, withoutWitnesses } from './keyring/regions.ts';
export { mayWitness, vouchWithoutOffline } from './keyring/witness-rule.ts';
export { breakTie, lacksTiebreaker, withTiebreaker } from './keyring/tiebreaker.ts';
export { joinMessage, openJoin, signJoin, type JoinKeys } from './keyring/join.ts';
export {
  formatFingerprint,
  isFingerprint,
  isFingerprintOf,
  rootFingerprint,
  rootNamedBy,
} from './keyring/fingerprint.ts';
export { anchorOf, isStrict, needsRules, strictRootFile, withoutPin } from './keyring/strict.ts';
export {
  RING_GRACE_MS,
  continuityAfter,
  coveredUntilMs,
  gapInWords,
  isOfUnknownSize,
  mayExplain,
} from './keyring/continuity.ts';
export { isBeforeGap, judgeCrossing, type CrossingWitness } from './verify/accept-gap.ts';
export { ringSignersOf } from './keyring/signers.ts';
export { wasValid } from './keyring/validity.ts';
export {
  extendKeyRing,
  verifyKeyRings,
  verifyNextKeyRing,
  walkKeyRings,
} from './keyring/verify.ts';
export { requireRingRoom, warnOfRingLimits } from './keyring/capacity.ts';
export { openRings } from './keyring/expand.ts';
export { RingReader, readFirstRing, readNewestRing } from './keyring/read.ts';
export { shrinkRings } from './keyring/shrink.ts';
export { finishWithPauses } from './steps.ts';
export type { KeyRingOutcome } from './verify/checklist.ts';
export { KeyRingMemory } from './verify/keyring-memory.ts';
export { BrowserReader } from './reading/browser-reader.ts';
export { requireWithinLimits } from './bundle/read.ts';
export type { LeafContent } from './log/leaf.ts';
export { MAX_NOTE_SIGNATURES } from './log/note.ts';
export { TrustedKeyRing, type Voter } from './keyring/ring.ts';
export type { KeySource, TrustedKey } from './keyring/types.ts';

export { openTraffic, sealTraffic, type OpenedTraffic } from './traffic/report.ts';

export {
  parseStatement,
  predicateTypeOf,
  signRecord,
  type Signed as SignedGate,
  type Signed as SignedMaintenance,
  type Signed as SignedUptime,
  type SignedRecord,
} from './record/statement.ts';
export { isSlow } from './record/slow.ts';
export { isCutShort, isCutShortInV1 } from './record/whole-time.ts';
export { MAX_CLOCK_SKEW_MS, MAX_UNSEEN_MS, isFresh } from './record/clock-skew-limit.ts';
export { deriveRoundId, isRepeated, isSameTick } from './record/repeated-round.ts';
export {
  buildInclusionFor,
  proveVote,
  proveVotes,
  type LeafToProve,
  type ProvableBatch,
} from './bundle/prove.ts';
export type { Witnessing } from './bundle/sightings.ts';
export { storyOf, type Story } from './bundle/story.ts';
export { dayOf, timeOf } from './bundle/story-words.ts';
export { PDF_PAGES_UNSIGNED, outageFacts, reportDetails } from './reading/answer.ts';
export { findKey, type Assessment, type KeyAssessment, type Trust } from './reading/key.ts';
export {
  SIGHTING_COLUMNS,
  describeOutage,
  sightingInWords,
  type Outage,
} from './reading/outage.ts';
export { readProof, type Proof } from './reading/read-proof.ts';
export { statementsBefore } from './bundle/older.ts';
export { mediaTypeIn } from './bundle/media-type.ts';
export { placesNeeded, type Placed, type PlacedBatch } from './bundle/places.ts';
export {
  buildBundle,
  incidentEvidence,
  inOrderOfRecords,
  type BundleParts,
  type EvidenceParts,
} from './bundle/build.ts';
export {
  UPTIME_POLICY,
  accountTime,
  excludedMs,
  figureOf,
  incidentTime,
  measuredIncident,
  measuredOf,
  uptimeOf,
  type MeasuredTime,
  type Span,
  type VerdictSpan,
} from './uptime/account.ts';
export {
  endOfOutageAt,
  openedMs,
  resolvedMs,
  incidentSpansOf,
  type IncidentSteps,
} from './uptime/incident-spans.ts';
export { parseUptimeStatement, signUptime } from './uptime/statement.ts';
export { heldSpan, parseMaintenance, signMaintenance } from './maintenance/statement.ts';
export { followsAgreed, creditFor, creditOf, slaFigureOf, type SlaTerms } from './uptime/credit.ts';
export { describeUnobservedTime, listUnobserved, sumUnobserved } from './uptime/unobserved.ts';
export { timeIn } from './bundle/phases.ts';
export { cutOut } from './uptime/spans.ts';
export { historyOf } from './uptime/history-words.ts';
export { layOut, type DayTotals } from './uptime/lay-out.ts';
export {
  excludedIn,
  overruleTimeline,
  periodIn,
  provenDown,
  shortfallOf,
  unobservedIn,
  withProvenDown,
} from './uptime/least-downtime.ts';
export {
  claimOf,
  corrected,
  coverageOf,
  creditInWords,
  auditFact,
  headlineFacts,
  uptimeInWords,
} from './uptime/words.ts';
export {
  applyCorrections,
  findCorrected,
  findLeadIn,
  type CorrectedIncident,
} from './uptime/corrections.ts';
export { isRuleOf, provesRevision } from './verify/report-history.ts';
export { parseRule, signRule, termsOf } from './rule/statement.ts';
export { markerPayload, saltDigestOf } from './rule/marker.ts';
export { buildReportFile } from './bundle/report-file.ts';
export { parseGateStatement, signGate } from './gate/statement.ts';

export { listClaimedRoots } from './keyring/claimed-roots.ts';
export type { Composite, CompositeMember } from './recount/trace-composite.ts';
export { listMembers } from './recount/judge-rounds.ts';
export { findHoldMs, findResultsStartMs, LONGEST_ROUND_MS } from './recount/needed-results.ts';
export { recountReport } from './recount/recount-report.ts';
export type { Recount, RecountFinding, RecountInput } from './recount/recount-report.ts';
export { SignedVotes } from './recount/signed-votes.ts';

export { isLocalGroup } from './record/machine.ts';
export { networkBasis } from './verify/grade-basis.ts';
export { computeGrade, type Grade } from './verify/grade.ts';
export { verifyBundle } from './verify/verify-bundle.ts';
export { verifyReport, verifyReportWithPauses } from './verify/verify-report.ts';
export { witnessedByMs } from './verify/report-maintenance.ts';
export { verifyDecision, type VerifiedDecision } from './verify/verify-decision.ts';
export { openRule } from './verify/record-rule.ts';
export { isReportFile } from './verify/format.ts';
export {
  CHECKS,
  FURTHER_CHECKS,
  NOT_PROVEN,
  REPORT_CHECKS,
  TAKEN_ON_TRUST,
  wasVacuous,
  type Authorities,
  type AsOf,
  type CheckCode,
  type CheckResult,
  type UptimeVerification,
  type VerificationReport,
  type VerifyOptions,
} from './verify/checklist.ts';
export {
  MAX_BATCH_BYTES,
  MAX_BATCH_RESULTS,
  MAX_BUNDLE_BYTES,
  MAX_BUNDLE_CONTAINERS,
  MAX_BUNDLE_VALUES,
  MAX_LEAF_BYTES,
  MAX_ROOT_FILE_BYTES,
} from './limits.ts';

export {
  formatNote,
  formatSignatureLine,
  parseNote,
  parseSignatureLine,
  type NoteSignature,
  type SignedNote,
} from './log/note.ts';
export {
  formatVkey,
  noteKeyOf,
  parseVkey,
  sigstoreLogId,
  type NoteKey,
  type NoteType,
} from './log/vkey.ts';
export {
  checkpointText,
  parseCheckpoint,
  requireLogSignature,
  signCheckpoint,
  type Checkpoint,
} from './log/checkpoint.ts';
export {
  addSignatureLines,
  cosign,
  cosignatureTime,
  signedUnder,
  statedCosignatures,
  cosignerKeyOf,
  type Cosigner,
} from './log/cosignature.ts';
export { fitsMlDsa } from './log/ml-dsa.ts';
export { formatTlogProof, parseTlogProof, type TlogProof } from './log/proof.ts';
export {
  meetsQuorum,
  parsePolicy,
  type PolicyWitness,
  type PolicyWitness as NamedWitness,
  type QuorumNode,
  type WitnessPolicy,
} from './log/policy.ts';
export { majorityPolicy, type StatedPolicy } from './log/witness-policy.ts';
export { logLeafOf, spkiOf } from './log/leaf.ts';
export {
  TILE_WIDTH,
  Tile,
  entriesPath,
  formatEntries,
  parseEntries,
  parseTilePath,
  tilePath,
  type TileId,
  type TileRequest,
} from './log/tiles.ts';
export {
  EMPTY_TREE,
  appendLeaves,
  headOf,
  planConsistency,
  planHead,
  planInclusion,
  type Appended,
  type LogTree,
  type ProofPlan,
  type TileRow,
} from './log/tree.ts';
export { SIGSTORE_MEDIA_TYPE, buildSigstoreBundle } from './log/sigstore.ts';
export {
  formatAddCheckpoint,
  judgeCheckpoint,
  parseAddCheckpoint,
  type AddCheckpoint,
  type Judgement,
  type KnownTree,
} from './log/witness.ts';
export { compareCheckpoints, type Beginning, type Comparison } from './log/compare.ts';
export { asOfFile, sourceOfAsOf } from './verify/as-of.ts';
export { regionsOutside } from './rule/regions.ts';
export { logsRules } from './rule/logged.ts';
export { intersection, outsideOf, overlap } from './uptime/spans.ts';
export { availabilityOf, measureTimeline, sortSpans } from './uptime/timeline.ts';
export type { Availability, Timeline, TimelineSpan } from './uptime/timeline.ts';
export {
  digestBackupKey,
  formatRecoveryFile,
  isRecoveryFile,
  parseRecoveryFile,
  proveRecoveryFile,
} from './recovery-file.ts';
