/** Builds the evidence bundle from an incident's stored records and votes. */
import {
  buildBundle,
  buildSigstoreBundle,
  digestOf,
  decodeHex,
  decodeUtf8,
  encodeUtf8,
  incidentEvidence,
  inOrderOfRecords,
  needsRules,
  openRule,
  parseCheckpoint,
  parseNote,
  parseRule,
  parseTlogProof,
  placesNeeded,
  parseStatement,
  payloadOf,
  proveVotes,
  type EvidenceParts,
  type TrustedKeyRing,
  shrinkRings,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  Batch,
  Envelope,
  PAYLOAD_TYPES,
  TrustMonitorError,
  isTrustMonitorError,
  parserOf,
  type BundledVote,
  type CheckDefinition,
  type IncidentPredicate,
  type KeyRingEvidence,
  type LoggedEnvelope,
  type LogPlace,
  type RootFile,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { KeyRings, KeyRingSnapshot } from '../../core/keys/keyrings.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRecoveredProofs } from './log/gap-table.ts';
import { olderProofOf } from './older.ts';
import { placesOf, tlogProofOf } from './log/proofs.ts';
import type { Transparency } from './log/transparency.ts';
import { selectRules, type StoredRule } from './rules/rules-table.ts';
import { timestampsOf } from './timestamps/proofs.ts';
import { selectRecords, type StoredRecord } from '../../platform/store/records.ts';
import { selectNotes } from '../../platform/store/checkpoints.ts';
import { selectRevision } from '../../platform/store/revisions.ts';
import { selectBatches } from '../../platform/store/batches.ts';
import { selectResults } from '../../platform/store/rounds/index.ts';

const envelopeParser = parserOf(Envelope, 'internal');

/**
 * The bundle's bytes; null for an unknown incident. Throws `evidence.pending` until the witnesses
 * have cosigned the latest record.
 */
export async function bundleOf(
  db: Queryable,
  incident: Uuid7,
  keyRings: KeyRings,
): Promise<Uint8Array | null> {
  const root = await keyRings.rereadRoot();
  const { current } = keyRings;
  const parts = await evidencePartsOf(db, await selectRecords(db, incident), current.ring, root);
  if (parts === null) return null;
  return buildBundle({
    ...parts,
    ...(await olderProofOf(db, incidentEvidence(parts), current.ring, root)),
    ...(await keyRingEvidenceOf(db, current, root)),
  });
}

/** A version's proof never changes, and every file has them all. */
const ringProofs = new WeakMap<TrustedKeyRing, string>();

/**
 * The key rings, each with proof that the previous ring's witnesses saw it, if required. Throws
 * `evidence.pending` until they have.
 */
export async function keyRingEvidenceOf(
  db: Queryable,
  { ring: newest }: Pick<KeyRingSnapshot, 'ring'>,
  root: RootFile,
): Promise<KeyRingEvidence> {
  const keyrings = shrinkRings(newest.signedVersions);
  if (!newest.isWitnessed) return { keyrings };
  const recovered = await selectRecoveredProofs(db);
  const keyringProofs: (string | null)[] = [];
  for (let ring: TrustedKeyRing | null = newest; ring !== null; ring = ring.previous) {
    const { previous, version, digest } = ring;
    const isRequired = previous?.isWitnessed === true && version > (root.keyring?.version ?? 0);
    const proof = isRequired
      ? (recovered.get(version) ?? ringProofs.get(ring) ?? (await proofOf(db, digest, previous)))
      : null;
    if (proof !== null) ringProofs.set(ring, proof);
    keyringProofs.unshift(proof);
  }
  return { keyrings, keyringProofs };
}

/**
 * The evidence for an incident's records, or a prefix of them; null if there are none. Throws
 * `evidence.pending`.
 */
export async function evidencePartsOf(
  db: Queryable,
  records: readonly StoredRecord[],
  ring: TrustedKeyRing,
  root: RootFile,
): Promise<EvidenceParts | null> {
  const [first, ...later] = records.map(({ envelope }) => envelope);
  if (first === undefined) return null;
  const predicates = [first, ...later].map(predicateOf);
  // Log positions follow the order of the votes, so sort these first.
  const votes = inOrderOfRecords([first, ...later], await votesOf(db, predicates));
  const definitions = await definitionsOf(db, predicates);
  const unlogged = { records: [first, ...later] as const, votes, definitions };
  if (ring.document.policy.witness === null) {
    return { ...unlogged, tlogProof: null, places: [], seenNotes: [] };
  }
  const proven = (at: number) =>
    proofOf(db, records.at(at)?.digest ?? '', ring.at(predicates.at(at)?.keyring.version ?? 0));
  const tlogProof = await proven(-1);
  const places = await placesIn(db, records.slice(0, -1), votes, { ring, tlogProof });
  const isDated = later.length > 0 && ring.at(predicates[0]?.keyring.version ?? 0)?.isWitnessed;
  const openProof = isDated === true ? await proven(0) : undefined;
  const ends = [...records.slice(0, 1), ...records.slice(-1)].map(({ digest }) => digest);
  return {
    ...unlogged,
    tlogProof,
    places,
    openProof,
    seenNotes: await seenNotesOf(db, votes),
    gaps: ring.document.gaps,
    rules: await rulesOf(
      db,
      predicates,
      ring,
      needsRules(ring, root) ? null : parseTlogProof(tlogProof).index,
    ),
    timestamps: await timestampsOf(db, ends),
  };
}

/**
 * The rules logged before leaf `before`; with null, all of them, as strict readers require. A rule with an invalid proof, as after losing
 * witnesses, is omitted so that it does not invalidate all later evidence.
 */
async function rulesOf(
  db: Queryable,
  predicates: readonly IncidentPredicate[],
  ring: TrustedKeyRing,
  before: number | null,
): Promise<LoggedEnvelope[]> {
  const revisions = predicates.flatMap(({ step, revision }) => (step === 'amend' ? [] : revision));
  const proven: LoggedEnvelope[] = [];
  const monitor = predicates[0]?.monitor ?? '';
  const rules = await selectRules(db, monitor, revisions, before ?? Number.MAX_SAFE_INTEGER);
  if (before === null && rules.length < new Set(revisions).size) throw pending();
  for (const rule of rules) {
    const proof = await provenRule(db, rule, ring);
    try {
      openRule(proof, ring, nodeVerifier);
      proven.push(proof);
    } catch (error) {
      if (!isTrustMonitorError(error, 'signature.invalid')) throw error;
    }
  }
  return proven;
}

/** Throws `evidence.pending`. */
export async function provenRule(
  db: Queryable,
  { digest, envelope }: StoredRule,
  ring: TrustedKeyRing,
): Promise<LoggedEnvelope> {
  const { keyring } = parseRule(payloadOf(envelope, PAYLOAD_TYPES.record)).predicate;
  return { envelope, tlogProof: await proofOf(db, digest, ring.at(keyring.version)) };
}

/** The log positions of earlier records and of batches signed by revoked keys, in the same tree. */
async function placesIn(
  db: Queryable,
  earlier: readonly StoredRecord[],
  votes: readonly BundledVote[],
  { ring, tlogProof }: { ring: TrustedKeyRing; tlogProof: string },
): Promise<LogPlace[]> {
  // Only the digests matter here; the verifier checks the keys.
  const publicKey = new Uint8Array();
  const records = earlier.map(({ digest, envelope }) => ({ digest, envelope, publicKey }));
  const batches = votes.map(({ batch }) => ({
    digest: digestOf(payloadOf(batch, PAYLOAD_TYPES.batch)),
    envelope: batch,
    publicKey,
    isRevoked: (ring.find(batch.signatures[0]?.keyid ?? '')?.revokedAtLogSize ?? null) !== null,
  }));
  const digests = placesNeeded(records, batches).map(({ digest }) => digest);
  const { size } = parseCheckpoint(parseNote(parseTlogProof(tlogProof).checkpoint).text);
  return placesOf(db, digests, size);
}

/** The evidence in third-party formats. */
export interface ForeignEvidence {
  /** The latest record. */
  readonly record: StoredRecord;
  /** c2sp.org/tlog-proof of the newest record. */
  readonly tlogProof: string;
  /** Sigstore bundle v0.3 of the newest record. */
  readonly sigstore: object;
}

interface Signing {
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly transparency: Transparency | null;
}

/** Null when there is no such incident. Throws `evidence.pending`, as `bundleOf` does. */
export async function foreignEvidenceOf(
  db: Queryable,
  incident: Uuid7,
  { keyRings, transparency }: Signing,
): Promise<ForeignEvidence | null> {
  const records = await selectRecords(db, incident);
  const newest = records.at(-1);
  if (newest === undefined) return null;
  if (transparency === null) throw noLog();
  const { keyring } = predicateOf(newest.envelope);
  const tlogProof = await proofOf(db, newest.digest, keyRings.ring.at(keyring.version));
  const { logKey } = transparency.identity;
  const kid = newest.envelope.signatures[0]?.keyid ?? '';
  const key = keyRings.ring.find(kid);
  if (key === undefined) throw new TrustMonitorError('internal', `no key ring names ${kid}`);
  const sigstore = buildSigstoreBundle(newest.envelope, key.publicKey, tlogProof, logKey);
  return { record: newest, tlogProof, sigstore };
}

/** The log proof of a payload, cosigned by the witnesses of `ring`. Throws `evidence.pending`. */
export async function proofOf(
  db: Queryable,
  digest: string,
  ring: Pick<TrustedKeyRing, 'policy'> | undefined,
): Promise<string> {
  const proof = await tlogProofOf(db, digest, ring?.policy ?? null);
  if (proof !== null) return proof;
  throw pending();
}

export const noLog = (): TrustMonitorError =>
  new TrustMonitorError('not_found', 'this network has no transparency log');

export function pending(): TrustMonitorError {
  return new TrustMonitorError('evidence.pending', 'the witnesses have not cosigned it yet', {
    hint: 'Retry in a few seconds. If this persists, check that the agents are online.',
  });
}

/** The cosigned checkpoints that the votes' batches refer to. */
async function seenNotesOf(db: Queryable, votes: readonly BundledVote[]): Promise<string[]> {
  const digests = votes.flatMap(({ batch }) => seenBy(batch) ?? []);
  return [...(await selectNotes(db, [...new Set(digests)])).values()];
}

const batchParser = parserOf(Batch, 'internal');

function seenBy(envelope: Envelope): string | undefined {
  const payload = decodeUtf8(payloadOf(envelope, PAYLOAD_TYPES.batch));
  return batchParser.parseJson(payload).seen?.note;
}

export function predicateOf(envelope: Envelope): IncidentPredicate {
  return parseStatement(payloadOf(envelope, PAYLOAD_TYPES.record)).predicate;
}

/** The rounds that the records refer to. */
export function roundsOf(records: readonly { readonly envelope: Envelope }[]): Uuid7[] {
  const rounds = records.flatMap(({ envelope }) => predicateOf(envelope).rounds);
  return [...new Set(rounds.map(({ round }) => round))];
}

/** The definition of each revision that a record is about. */
async function definitionsOf(
  db: Queryable,
  predicates: readonly IncidentPredicate[],
): Promise<CheckDefinition[]> {
  const definitions = new Map<number, CheckDefinition>();
  for (const { monitor, revision } of predicates) {
    if (definitions.has(revision)) continue;
    definitions.set(revision, await storedCheck(db, monitor, revision));
  }
  return [...definitions.values()];
}

async function storedCheck(db: Queryable, monitor: string, revision: number) {
  const stored = await selectRevision(db, monitor, revision);
  if (stored !== null) return stored.check;
  throw new TrustMonitorError('internal', `revision ${revision} of ${monitor} is not stored`);
}

/** The counted results of the records' rounds, each with its proof. */
async function votesOf(
  db: Queryable,
  predicates: readonly IncidentPredicate[],
): Promise<BundledVote[]> {
  const rounds = new Set(predicates.flatMap((p) => p.rounds.map(({ round }) => round)));
  const results = (await selectResults(db, [...rounds])).filter(({ counted }) => counted);
  const byBatch = Map.groupBy(results, ({ batch }) => batch);
  const batches = await selectBatches(db, [...byBatch.keys()]);
  return [...byBatch].flatMap(([digest, members]) => {
    const batch = batches.get(digest);
    if (batch === undefined) throw new TrustMonitorError('internal', `batch ${digest} is missing`);
    return proveVotes(
      {
        envelope: envelopeParser.parseJson(batch.envelope, `batch ${digest}`),
        leafHashes: batch.leafHashes.map((hash) => decodeHex(hash)),
      },
      members.map(({ index, leaf }) => ({ index, leaf: encodeUtf8(leaf) })),
    );
  });
}
