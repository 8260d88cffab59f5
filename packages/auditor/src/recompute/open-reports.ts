/** Reads the reports that an auditor was sent, and verifies them as `verify` does. */
import {
  decodeUtf8,
  isReportFile,
  parseStatement,
  parseTlogProof,
  payloadOf,
  readProof,
  KeyRingMemory,
  type Trust,
  type IncidentSteps,
} from '@trustmonitor/evidence';
import type { Unpacked } from '@trustmonitor/evidence/files';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  isCompositeSubject,
  TrustMonitorError,
  type ReportFile,
  type RootFile,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { readEvidence } from '@trustmonitor/cli-base/input/evidence-files';

export interface OpenedReport {
  readonly report: UptimePredicate;
  /** Whether the monitor was one at any time of the period. */
  readonly isComposite: boolean;
  readonly incidents: readonly IncidentSteps[];
  /** Its place in the log; null if the network has none. */
  readonly reportLeaf: number | null;
  readonly root: RootFile;
  /** Whether it came in a PDF, whose pages are not signed. */
  readonly isAttached: boolean;
}

/** With `monitor`, only its reports. Throws `input.malformed` or `signature.invalid`. */
export async function openReports(
  path: string,
  known: RootFile | string,
  monitor: string | undefined,
): Promise<OpenedReport[]> {
  const { evidence, roots, refused } = await readEvidence([path]);
  const [unread] = refused;
  if (unread !== undefined) throw unusable(`${unread.name}: ${unread.reason}`);
  const memory = new KeyRingMemory();
  const reports = evidence
    .filter(({ bytes }) => isReportFile(bytes))
    .map((file) => openReport(file, { known, offered: roots }, memory))
    .filter(({ report }) => report.monitor === (monitor ?? report.monitor));
  if (reports.length > 0) return reports;
  throw unusable(`${path} has no uptime report${monitor === undefined ? '' : ` of ${monitor}`}`);
}

const unusable = (message: string): TrustMonitorError =>
  new TrustMonitorError('input.malformed', message, {
    where: '--report',
    hint: 'name the PDF or the signed file that `trustmonitor report` writes',
  });

function openReport(
  { name, bytes, pdf }: Unpacked['evidence'][number],
  trust: Trust,
  memory: KeyRingMemory,
): OpenedReport {
  const proof = readProof(bytes, trust, { verifier: nodeVerifier, memory, nowMs: Date.now() });
  if (proof.kind !== 'report' || proof.report.statement === null || proof.key?.state !== 'known') {
    const why = proof.report.checks.find(({ ok }) => !ok)?.detail ?? '';
    throw new TrustMonitorError('signature.invalid', `${name} does not verify: ${why}`, {
      where: '--report',
      hint: '`trustmonitor verify` shows the details',
    });
  }
  const { incidents, tlogProof } = JSON.parse(decodeUtf8(bytes)) as ReportFile;
  return {
    report: proof.report.statement.predicate,
    isComposite: proof.report.statement.subject.some((one) => isCompositeSubject(one.name)),
    incidents: incidents.flatMap(({ chain, incident }): IncidentSteps[] => {
      const [first, ...later] = [...chain, incident].map(
        (record) => parseStatement(payloadOf(record, record.payloadType)).predicate,
      );
      return first === undefined ? [] : [[first, ...later]];
    }),
    reportLeaf: tlogProof === null ? null : parseTlogProof(tlogProof).index,
    root: proof.key.root,
    isAttached: pdf !== null,
  };
}
