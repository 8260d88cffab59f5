/** The checks that the reader's root file and clock ask for. They run last, on a file whose signatures hold. */
import {
  formatTimestamp,
  parseTimestamp,
  type Bundle,
  type IncidentEvidence,
  type IncidentPredicate,
  type OlderProof,
  type ReportFile,
  type RootFile,
} from '@trustmonitor/protocol';
import { contentsOf } from '../bundle/contents.ts';
import { statementsBefore } from '../bundle/older.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { ringSignersOf } from '../keyring/signers.ts';
import { anchorOf, isStrict, needsRules } from '../keyring/strict.ts';
import { parseTlogProof } from '../log/proof.ts';
import { MAX_CLOCK_SKEW_MS, MAX_UNSEEN_MS } from '../record/clock-skew-limit.ts';
import { existedBySeconds } from './time-bracket.ts';
import { checkLogSignature, isIncluded, readCheckpoint } from './log-inclusion.ts';
import { witnessedByMs } from './report-maintenance.ts';
import { countOf } from './record-signature.ts';
import { relayedInWords } from './votes-relayed.ts';
import {
  CheckFailed,
  checked,
  type Checked,
  type Checklist,
  type VerifyOptions,
} from './checklist.ts';
import { checkWitnessPolicy } from './witness-policy.ts';

export interface VerifiedFile {
  readonly file: Bundle | ReportFile;
  /** The newest record's predicate, or the report's. */
  readonly predicate: Pick<IncidentPredicate, 'keyring'>;
  readonly newest: TrustedKeyRing;
  readonly root: RootFile;
}

/** A reader's clock is kept less carefully than an agent's. */
const READER_SKEW_MS = 600_000;

/** Returns the file's label, if it is from before the strict rules or has relayed votes. */
export function runReaderChecks(
  list: Checklist,
  verified: VerifiedFile,
  options: VerifyOptions,
): string | null {
  const { file, newest, root } = verified;
  const { nowMs } = options;
  const label =
    isStrict(newest, root) || file.older !== undefined
      ? list.run('keyring.strict', () => checkStrict(verified, options))
      : null;
  if (nowMs !== undefined) list.run('time.future', () => checkNotAhead(file, nowMs));
  const sentences = [...(label === null ? [] : [label]), ...relayedInWords(file)];
  return sentences.length === 0 ? null : sentences.join(' ');
}

function checkNotAhead(file: object, nowMs: number): Checked<null> {
  for (const { content } of contentsOf(file).statements) {
    const { recordedAt } = content.predicate;
    if (parseTimestamp(recordedAt) <= nowMs + READER_SKEW_MS) continue;
    throw new CheckFailed(
      `it is dated ${recordedAt}, and this machine's clock says ${formatTimestamp(nowMs)}; ` +
        'if the clock is wrong, set it and verify again',
    );
  }
  return checked(null, "nothing in it is later than this machine's clock");
}

function checkStrict(verified: VerifiedFile, options: VerifyOptions): Checked<string | null> {
  const { file, predicate, newest, root } = verified;
  const anchor = anchorOf(newest, root);
  const version = anchor?.version ?? root.keyring?.version;
  if (version === undefined) {
    throw new CheckFailed(
      'only evidence that the root has vouched for counts, and it has signed none of the key rings ' +
        'with agents. The owner runs `trustmonitor keys vouch`; then download the file again',
    );
  }
  const older = statementsBefore({ version }, file);
  if (file.older !== undefined) {
    if (anchor === null) throw new CheckFailed(`key ring version ${version} is not in the file`);
    requireLoggedBefore(anchor, file.older, verified, options);
  } else if (older.length > 0 || anchor === null) {
    requireSeenBefore(version, verified, options);
  }
  if (needsRules(newest, root)) {
    for (const incident of 'report' in file ? file.incidents : [file])
      requireRules(incident, version);
  }
  const isOlder = older.some(({ content }) => 'incident' in content.predicate);
  if (!isOlder && predicate.keyring.version >= version) {
    return checked(null, `the strict rules apply from key ring version ${version} on`);
  }
  const label = `This is older evidence, from before the strict rules of key ring version ${version}.`;
  return checked(label, `older evidence: it was logged before key ring version ${version}`);
}

/** `record.rule` has compared the rules that are there. */
function requireRules(incident: IncidentEvidence, version: number): void {
  const predicates = contentsOf(incident).statements.map(({ content }) => content.predicate);
  const logged = new Set(predicates.flatMap((one) => ('saltDigest' in one ? one.revision : [])));
  for (const one of predicates) {
    if (!('incident' in one) || one.step === 'amend' || one.keyring.version < version) continue;
    if (logged.has(one.revision)) continue;
    throw new CheckFailed(`the file leaves out the logged rule of revision ${one.revision}`);
  }
}

/** The statements precede the ring in the one log that its witnesses follow. */
function requireLoggedBefore(
  anchor: TrustedKeyRing,
  { tlogProof, places }: OlderProof,
  verified: VerifiedFile,
  options: VerifyOptions,
): void {
  const { file, newest } = verified;
  const { version, policy } = anchor;
  const { sha256 } = options.verifier;
  const { checkpoint: note, ...place } = parseTlogProof(tlogProof);
  const checkpoint = readCheckpoint(note);
  if (policy === null) throw new CheckFailed('the key ring names no log');
  if (!isIncluded(anchor, ringSignersOf(anchor, anchor), place, checkpoint, sha256)) {
    throw new CheckFailed(`key ring version ${version} is not leaf ${place.index} of the log`);
  }
  checkLogSignature({ index: place.index, checkpoint }, policy, options.verifier);
  if (options.insecureIgnoreWitnesses !== true) {
    const under = { policy, newest, verifier: options.verifier };
    const witnessed = checkWitnessPolicy({ checkpoint }, under, 0).value;
    requireFirstEntry(anchor, existedBySeconds(witnessed, anchor.document.policy.f), verified.root);
  }
  const older = statementsBefore(anchor, file);
  if (older.length !== places.length) {
    throw new CheckFailed(
      `${countOf(older.length, 'older statement')}, and ${places.length} places`,
    );
  }
  for (const [at, { envelope }] of older.entries()) {
    const [own, key] = [places[at], newest.find(envelope.signatures[0]?.keyid ?? '')];
    const isBefore = own !== undefined && key !== undefined && own.index < place.index;
    if (isBefore && isIncluded(envelope, [key.publicKey], own, checkpoint, sha256)) continue;
    throw new CheckFailed(`a statement is not in the log before key ring version ${version}`);
  }
}

/**
 * A forger could log the ring again after forged statements, so that they seem older than it. Witnesses would date that
 * second entry later, so a late entry is refused.
 */
function requireFirstEntry({ ring }: TrustedKeyRing, seenS: number | null, root: RootFile): void {
  const sinceMs = parseTimestamp(root.before?.time ?? ring.issuedAt);
  if (seenS === null || seenS * 1_000 <= sinceMs + MAX_UNSEEN_MS) return;
  throw new CheckFailed(
    `key ring version ${ring.version} is of ${ring.issuedAt}, and witnesses saw this entry of it ` +
      `at ${formatTimestamp(seenS * 1_000)}`,
  );
}

/** A file that was saved before the pin cannot name it. Its rings must be real, and their witnesses date it. */
function requireSeenBefore(
  version: number,
  { file, predicate, newest, root: { before } }: VerifiedFile,
  { verifier }: VerifyOptions,
): void {
  const ring = newest.at(predicate.keyring.version);
  if (before !== undefined && ring !== undefined && file.tlogProof !== null) {
    const isReal = statementsBefore({ version }, file).every(({ content }) =>
      before.keyrings.includes(content.predicate.keyring.digest),
    );
    const seenMs = witnessedByMs(parseTlogProof(file.tlogProof).checkpoint, ring, newest, verifier);
    if (isReal && (seenMs ?? Infinity) <= parseTimestamp(before.time) + MAX_CLOCK_SKEW_MS) return;
  }
  throw new CheckFailed(
    `the strict rules apply from key ring version ${version} on, and the file does not prove that ` +
      'it is older. If it is genuine, the network can issue it again with that inclusion proof',
  );
}
