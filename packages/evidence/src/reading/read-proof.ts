/** Verifies a file for its reader. The command, the pages and the console all show this one result. */
import type { Bundle, ReportFile, RootFile } from '@trustmonitor/protocol';
import { readEvidenceFile } from '../bundle/read.ts';
import { storyOf, type Story } from '../bundle/story.ts';
import { ROOT_FILE_TYPE } from '../keyring/sign.ts';
import {
  wasVacuous,
  type UptimeVerification,
  type VerificationReport,
  type VerifyOptions,
} from '../verify/checklist.ts';
import { isReportFile } from '../verify/format.ts';
import { verifyBundle } from '../verify/verify-bundle.ts';
import { verifyReport } from '../verify/verify-report.ts';
import { answerIncident, answerReport, type Answer } from './answer.ts';
import { findKey, type Assessment, type KeyAssessment, type Trust } from './key.ts';
import { unobservedIn } from '../uptime/least-downtime.ts';
import { findCorrected } from '../uptime/corrections.ts';

/** `answer` and `story` are null unless `report` has passed. */
type Content = { readonly answer: Answer | null } & (
  | { readonly kind: 'incident'; readonly report: VerificationReport; readonly story: Story | null }
  | { readonly kind: 'report'; readonly report: UptimeVerification }
);

/** A file is verified only if `report` has passed and the key is `known`. Under another key, `report` has failed. */
export type Proof = Content & {
  /** Whether the file is what its key signed, regardless of who owns that key. */
  readonly integrity: Assessment;
  /** Null if the file names no key, or claims the right one and fails a check. */
  readonly key: KeyAssessment | null;
};

/** Nothing passes under it, and the checks say why the file names no key. */
const NO_ROOT: RootFile = { _type: ROOT_FILE_TYPE, network: 'none', threshold: 1, keys: [] };

/** Never throws, whatever the input. */
export function readProof(bytes: Uint8Array, trust: Trust, options: VerifyOptions): Proof {
  return readUnderKey(bytes, findKey(bytes, trust), trust, options);
}

export function readUnderKey(
  bytes: Uint8Array,
  key: KeyAssessment | null,
  trust: Trust,
  options: VerifyOptions,
): Proof {
  const root = key?.root ?? (typeof trust.known === 'string' ? null : trust.known) ?? NO_ROOT;
  const content = (isReportFile(bytes) ? readReport : readIncident)(bytes, root, options);
  const { passed, checks } = content.report;
  const integrity = assessIntegrity(content.report, key);
  if (key === null || checks[0]?.ok !== true) return { ...content, integrity, key: null };
  if (key.state === 'other') return { ...refuse(content, key), integrity, key };
  return { ...content, integrity, key: passed || key.state === 'unknown' ? key : null };
}

function readIncident(bytes: Uint8Array, root: RootFile, options: VerifyOptions): Content {
  const report = verifyBundle(bytes, root, options);
  if (report.grade === null) return { kind: 'incident', report, story: null, answer: null };
  const story = storyOf(readEvidenceFile(bytes).value as Bundle, report.bounded);
  return { kind: 'incident', report, story, answer: answerIncident(story, report.grade) };
}

function readReport(bytes: Uint8Array, root: RootFile, options: VerifyOptions): Content {
  const report = verifyReport(bytes, root, options);
  if (report.statement === null) return { kind: 'report', report, answer: null };
  const { incidents } = readEvidenceFile(bytes).value as ReportFile;
  const unobserved = unobservedIn(report.statement.predicate);
  const stories = incidents.map((one, i) => storyOf(one, report.incidents?.[i], unobserved));
  return {
    kind: 'report',
    report,
    answer: answerReport(
      report.statement,
      report.uncountedMs,
      stories,
      findCorrected(report.incidents),
    ),
  };
}

/** Keeps nothing that only the file's own key vouches for. */
function refuse({ kind, report: { checks, bundleDigest } }: Content, key: KeyAssessment): Content {
  const failed = {
    code: 'keyring.chain',
    ok: false,
    detail: `signed by another key. ${key.text}`,
  } as const;
  const report = {
    passed: false,
    malformed: false,
    checks: [...checks.slice(0, 1), failed],
    statement: null,
    asOf: null,
    grade: null,
    bundleDigest,
  };
  return kind === 'report'
    ? { kind, report: { ...report, uncountedMs: 0 }, answer: null }
    : { kind, report, story: null, answer: null };
}

function assessIntegrity(
  { checks, malformed }: VerificationReport<object>,
  key: KeyAssessment | null,
): Assessment {
  const failed = checks.find(({ ok }) => !ok);
  if (failed === undefined) {
    const vacuous = checks.filter(wasVacuous).length;
    const held =
      vacuous === 0
        ? `All ${checks.length} checks hold`
        : `${checks.length - vacuous} checks hold, and ${vacuous} had nothing to check`;
    return {
      mark: 'pass',
      title: 'The file is intact',
      text: `Nothing in it was changed after it was signed. ${held}.`,
    };
  }
  if (malformed)
    return {
      mark: 'fail',
      title: 'The file cannot be read',
      text: `This is not valid evidence, because ${failed.detail}.`,
    };
  // After a network has lost its witnesses, only the reader's root file waives their cosignatures.
  const mayNeedPin = key?.state === 'unknown' && failed.code === 'keyring.witnessed';
  // The list of checks keeps the round's id.
  const detail = failed.detail.replaceAll(/\bround [\da-f-]{36}/g, 'one round');
  return {
    mark: 'fail',
    title: 'The file fails a check',
    text: `Do not rely on it: ${detail}.${mayNeedPin ? ' It may pass with your fingerprint or root file.' : ''}`,
  };
}
