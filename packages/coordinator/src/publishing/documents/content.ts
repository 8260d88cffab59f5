/** The content of an incident's document, which but for names is from the attached signed file, and the parts that reports share. */
import {
  asOfFile,
  dayOf,
  decodeUtf8,
  describeOutage,
  digestOf,
  NOT_PROVEN,
  outageFacts,
  rootFingerprint,
  sourceOfAsOf,
  storyOf,
  timeOf,
  verifyBundle,
  type Grade,
  type VerificationReport,
} from '@trustmonitor/evidence';
import {
  isLoopbackUrl,
  isPush,
  type Bundle,
  type ReportFile,
  type RootFile,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { predicateOf } from '../../history/evidence/evidence.ts';
import { OWN_OPTIONS } from '../../history/evidence/verify-own.ts';
import type { StoredOperator } from '../../platform/store/operator.ts';

export type Row = readonly [label: string, text: string, colour?: Grade['colour']];

export interface Section {
  readonly heading: string;
  readonly rows: readonly Row[];
}

export interface SignedFile {
  /** Without an extension. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface Sender {
  /** The operator's. */
  readonly name: string | null;
  /** A data URL, or the address of an image. */
  readonly logo: string | null;
  readonly accent: string;
  /** The accent, dark enough for text on white. */
  readonly ink: string;
}

export const DEFAULT_ACCENT = '#1d4f94';

export interface EvidenceDocument {
  readonly kind: 'incident';
  readonly sender: Sender;
  /** Of its file, without an extension. */
  readonly name: string;
  readonly title: string;
  /** With the target for the monitor's name, in case no font has that. */
  readonly signedTitle: string;
  /** When its newest statement was signed. */
  readonly asOf: Date;
  readonly sections: readonly Section[];
  /** On a page of its own. */
  readonly appendix: Section;
  readonly files: readonly SignedFile[];
}

export function incidentDocument(
  bytes: Uint8Array,
  root: RootFile,
  publicUrl: string,
  monitorName?: string,
  operator: StoredOperator | null = null,
): EvidenceDocument {
  const bundle = JSON.parse(decodeUtf8(bytes)) as Bundle;
  const verified = verifyBundle(bytes, root, OWN_OPTIONS);
  const predicate = verified.bounded?.steps.at(-1) ?? predicateOf(bundle.incident);
  const { incident, monitor, openedAt, recordedAt, policy } = predicate;
  const story = storyOf(bundle, verified.bounded);
  const { headline, target, regions, steps } = story;
  const evidence = { name: `incident-${incident}`, bytes };
  const hasRegions = !regions.every(isPush);
  const facts: Row[] = [
    ['Monitor', monitor],
    ['Target', target],
    ...outageFacts(describeOutage(story)),
    ['Confirmed', moment(openedAt)],
    story.resolvedAtMs === null
      ? ['Resolved', `not by ${moment(recordedAt)}`]
      : [story.isSeenUp ? 'Resolved' : 'Closed', moment(story.resolvedAtMs)],
    ...(hasRegions ? [['Regions that must agree', policy.quorum] as const] : []),
    ['Incident', incident],
    ['Measured by', operator?.name ?? 'the sender of this report'],
    asOfRow(bundle, predicate, root),
  ];
  const sections: Section[] = [
    { heading: 'Summary', rows: facts },
    ...(hasRegions
      ? [
          {
            heading: 'What each region saw',
            rows: regions.map(({ region, group, seen }): Row => [
              `${region} (${group})`,
              seen ?? 'no answer',
            ]),
          },
        ]
      : []),
    { heading: 'Timeline', rows: steps.map(({ atMs, words }) => [moment(atMs), words]) },
    { heading: 'What this evidence is worth', rows: gradeRows(verified) },
  ];
  const asOf = new Date(recordedAt);
  return {
    kind: 'incident',
    sender: { name: null, logo: null, ...operator, accent: DEFAULT_ACCENT, ink: DEFAULT_ACCENT },
    name: `incident-${monitor}-${openedAt.slice(0, 19).replaceAll(/[T:]/g, '-')}`,
    title: (monitorName ?? target) + headline.slice(target.length),
    signedTitle: headline,
    appendix: verification(evidence, root, publicUrl),
    asOf,
    sections,
    files: [evidence],
  };
}

export function asOfRow(
  file: Bundle | ReportFile,
  newest: Pick<UptimePredicate, 'recordedAt' | 'keyring'>,
  root: RootFile,
): Row {
  const ring = OWN_OPTIONS.memory.recall(file, root, OWN_OPTIONS).chain().value;
  const asOf = asOfFile(file, newest, ring, OWN_OPTIONS);
  return ['As of', `${moment(asOf.at)} (${sourceOfAsOf(asOf)})`];
}

const TERMS = [
  'The operator runs the monitoring. Its server is the coordinator.',
  'An agent is a program that checks the service from one region, and signs what it sees.',
  "The root is the operator's main key. It signs the key ring, which lists all other keys.",
  'A checkpoint is a signed state of the log of all results. A witness signs it too.',
];

function verification({ name, bytes }: SignedFile, root: RootFile, publicUrl: string): Section {
  return {
    heading: 'Verification',
    rows: [
      ['Evidence', `The attached file ${name}.json is signed. This text is not: verify the file.`],
      ['SHA-256 of the file', digestOf(bytes)],
      ...verifierRows(root, publicUrl),
      ['Not proven', listOf(NOT_PROVEN)],
      ['Terms', listOf(TERMS)],
    ],
  };
}

function locateVerifier(publicUrl: string): string {
  const use =
    'Open this PDF on that page, and enter the fingerprint from your contract. Nothing is installed or uploaded.';
  return isLoopbackUrl(publicUrl)
    ? `Ask the sender for the page verify.html, which works offline. ${use}`
    : `${publicUrl.replace(/\/$/, '')}/verify\n${use} If you cannot reach the page, ask the sender for it as a file, verify.html.`;
}

/** The command leaves the fingerprint out, because a forger would print their own. */
export const verifierRows = (root: RootFile, publicUrl: string): Row[] => [
  [
    'In a browser',
    `${locateVerifier(publicUrl)} In a dispute, use a copy that does not come from the sender: every TrustMonitor has the same page.`,
  ],
  ['Command', 'trustmonitor verify FILE.pdf --root FINGERPRINT'],
  [
    'Root fingerprint',
    `${rootFingerprint(root)}\nThis text is not signed. Verify with a fingerprint from somewhere else, such as your contract.`,
  ],
];

/** As `verify` grades the attached file. */
function gradeRows({ grade, checks }: VerificationReport<object>): Row[] {
  if (grade === null) return [['No grade', `The file does not verify: ${checks.at(-1)?.detail}`]];
  const { level, sentence, trust, colour, notes, raise } = grade;
  const points = [trust, ...notes, ...(raise === null ? [] : [raise])];
  return [
    [`Grade ${level} of 3`, sentence, colour],
    ['Notes on the grade', listOf(points)],
  ];
}

export const listOf = (points: readonly string[]): string =>
  points.map((point) => `• ${point.replaceAll('`', '')}`).join('\n');
export const moment = (at: string | number): string => `${dayOf(at)}, ${timeOf(at)} UTC`;
