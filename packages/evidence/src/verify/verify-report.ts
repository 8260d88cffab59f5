/**
 * Verifies an uptime report: the statement like a record, each incident in it like a bundle, and
 * then the figure, computed again from those incidents and the maintenance that was announced.
 */
import type { ReportFile, RootFile } from '@trustmonitor/protocol';
import { reportBasis, stampsFound } from './grade-basis.ts';
import type { Basis } from './grade.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import type { BoundedIncident } from '../uptime/bounds.ts';
import type { IncidentSteps } from '../uptime/incident-spans.ts';
import { parseUptimeStatement } from '../uptime/statement.ts';
import { checkExistedBy } from './time-bracket.ts';
import { asOfFile } from './as-of.ts';
import { runChecklist } from './run-checklist.ts';
import { checkFigure } from './report-figure.ts';
import { checkReportFormat } from './format.ts';
import { checkHistory } from './report-history.ts';
import { verifyIncident, type VerifiedIncident } from './verify-incident.ts';
import {
  checkLogInclusion,
  checkLogSignature,
  checkRevocation,
  requireUnrevoked,
} from './log-inclusion.ts';
import { checkMaintenance, describeExcused } from './report-maintenance.ts';
import { runReaderChecks } from './reader-checks.ts';
import { checkRingExpiry, countOf, verifyStatement } from './record-signature.ts';
import {
  CheckFailed,
  Checklist,
  Stopped,
  checked,
  nothingChecked,
  type Checked,
  type UptimeVerification,
  type VerifyContext,
  type VerifyOptions,
} from './checklist.ts';
import { runKeyRingChecks } from './keyring-chain-and-witnesses.ts';
import { checkTimestamps } from './time-authority.ts';
import { checkWitnessPolicy } from './witness-policy.ts';

/**
 * Verifies a report offline against a pinned root file. Never throws. `statement` is set only if all checks pass;
 * `TAKEN_ON_TRUST` lists the limits.
 */
export function verifyReport(
  bytes: Uint8Array,
  root: RootFile,
  options: VerifyOptions,
): UptimeVerification {
  return checkReport(bytes, root, options, []);
}

/** The same result as `verifyReport`, for a server that has other work: it awaits `pause` before each incident. */
export async function verifyReportWithPauses(
  bytes: Uint8Array,
  root: RootFile,
  options: VerifyOptions,
  pause: () => Promise<void>,
): Promise<UptimeVerification> {
  const passed: VerifiedIncident[] = [];
  try {
    const list = new Checklist();
    const file = list.run('report.format', () => checkReportFormat(bytes));
    const { newest, context } = runKeyRingChecks(list, file, root, options);
    for (const evidence of file.incidents) {
      await pause();
      passed.push(verifyIncident(new Checklist(), evidence, newest, context));
    }
  } catch {
    // The checks below fail in the same way, and report it.
  }
  await pause();
  return checkReport(bytes, root, options, passed);
}

/** `passed`: the first incidents of this file, verified under the same root and options. */
function checkReport(
  bytes: Uint8Array,
  root: RootFile,
  options: VerifyOptions,
  passed: readonly VerifiedIncident[],
): UptimeVerification {
  let uncountedMs = 0;
  let proven: readonly BoundedIncident[] = [];
  const result = runChecklist(bytes, options, (list) => {
    const file = list.run('report.format', () => checkReportFormat(bytes));
    const { newest, context } = runKeyRingChecks(list, file, root, options);
    const report = list.run('report.signature', () => checkSignature(file, newest, options));
    list.run('keyring.expiry', () => checkRingExpiry([report], newest));
    const { incidents, bounded, bases } = list.run('report.incidents', () =>
      checkIncidents(file, report, newest, context, passed),
    );
    const excluded = list.run('report.maintenance', () =>
      checkMaintenance(file, report.predicate, incidents, newest, context),
    );
    list.run('report.history', () =>
      checkHistory(report.statement, file.revisionRules ?? [], incidents, newest, context),
    );
    uncountedMs = list.run('report.figure', () =>
      checkFigure(report.predicate, incidents, bounded, excluded),
    );
    runLogChecks(list, file, report, newest, context);
    let stampedBy: readonly string[] = [];
    if (file.timestamps !== undefined || options.authorities !== undefined) {
      stampedBy = list.run('time.authority', () =>
        checkTimestamps(file.timestamps ?? [], [report], options),
      );
    }
    const logged = { ...report, tlogProof: file.tlogProof, newest };
    const basis = reportBasis(logged, bases, stampsFound(file.timestamps, stampedBy), options);
    proven = bounded;
    const excused = describeExcused(report.predicate, incidents);
    return {
      statement: report.statement,
      label: runReaderChecks(list, { file, predicate: report.predicate, newest, root }, options),
      asOf: asOfFile(file, report.predicate, newest, options),
      basis: { ...basis, continuity: [...excused, ...(basis.continuity ?? [])] },
    };
  });
  return { ...result, uncountedMs, ...(result.passed && { incidents: proven }) };
}

type VerifiedReport = ReturnType<typeof checkSignature>['value'];

function checkSignature(file: ReportFile, newest: TrustedKeyRing, { verifier }: VerifyOptions) {
  const signed = verifyStatement(file.report, parseUptimeStatement, newest, verifier);
  const { predicate } = signed.statement;
  if (predicate.network !== newest.network) {
    throw new CheckFailed(`the report is of network ${predicate.network}, not ${newest.network}`);
  }
  const report = { ...signed, predicate, envelope: file.report };
  return checked(report, `signed by ${signed.key.kid} at ${predicate.recordedAt}`);
}

/** Each in the report's order. */
interface ProvenIncidents {
  readonly incidents: readonly IncidentSteps[];
  readonly bounded: readonly BoundedIncident[];
  readonly bases: readonly Basis[];
}

function checkIncidents(
  { incidents }: ReportFile,
  { predicate }: VerifiedReport,
  newest: TrustedKeyRing,
  options: VerifyContext,
  passed: readonly VerifiedIncident[],
): Checked<ProvenIncidents> {
  const named = predicate.incidents;
  if (incidents.length !== named.length) {
    throw new CheckFailed(
      `the report names ${countOf(named.length, 'incident')}, the file proves ${incidents.length}`,
    );
  }
  const verified: VerifiedIncident[] = [];
  const steps = incidents.map((evidence, i): IncidentSteps => {
    const claim = named[i];
    if (claim === undefined) throw new CheckFailed('the file proves an incident too many');
    const one =
      passed[i] ??
      verifiedRecords((list) => verifyIncident(list, evidence, newest, options), claim.incident);
    verified.push(one);
    const { records } = one;
    const [first, ...later] = records;
    if (
      first.predicate.incident !== claim.incident ||
      first.predicate.monitor !== predicate.monitor
    ) {
      throw new CheckFailed(`the file proves another incident than ${claim.incident}`);
    }
    const digests = records.map(({ digest }) => digest);
    if (digests.join() !== claim.records.join()) {
      throw new CheckFailed(`incident ${claim.incident} has other records than the report names`);
    }
    return [first.predicate, ...later.map((record) => record.predicate)];
  });
  const votes = incidents.reduce((sum, evidence) => sum + evidence.votes.length, 0);
  return checked(
    {
      incidents: steps,
      bounded: verified.map(({ bounded }) => bounded),
      bases: verified.map(({ basis }) => basis),
    },
    steps.length === 0
      ? nothingChecked('the report names no incident')
      : `${countOf(steps.length, 'incident')} proven by ${countOf(votes, 'vote')}`,
  );
}

/** Runs a bundle's checks, and reports the first failure as that of `report.incidents`. */
function verifiedRecords(
  verify: (list: Checklist) => VerifiedIncident,
  incident: string,
): VerifiedIncident {
  const list = new Checklist();
  try {
    return verify(list);
  } catch (error) {
    if (!(error instanceof Stopped)) throw error;
    const failed = list.results.at(-1);
    throw new CheckFailed(`incident ${incident}: ${failed?.code ?? '-'}: ${failed?.detail ?? ''}`, {
      cause: error,
    });
  }
}

function runLogChecks(
  list: Checklist,
  file: ReportFile,
  report: VerifiedReport,
  newest: TrustedKeyRing,
  { verifier, insecureIgnoreWitnesses = false, succession }: VerifyContext,
): void {
  const { ring } = report;
  const { policy } = ring;
  if (policy === null) {
    runWithoutLog(list, file, report);
    return;
  }
  const logged = list.run('log.inclusion', () => checkLogInclusion(file, report, verifier));
  list.run('log.signature', () => checkLogSignature(logged, policy, verifier));
  list.run('keyring.revocation', () => checkRevocation(report.key, newest, logged));
  if (insecureIgnoreWitnesses) {
    list.skip('witnesses are ignored, as requested', 'witness.policy', 'time.bracket');
    return;
  }
  const witnessed = list.run('witness.policy', () =>
    checkWitnessPolicy(logged, { policy, newest, verifier }, succession.seenS(ring.version)),
  );
  list.run('time.bracket', () =>
    checkExistedBy(report.predicate.recordedAt, 'the report', witnessed, ring.document.policy.f),
  );
}

/** Without a log, these checks are reported as vacuous. */
function runWithoutLog(
  list: Checklist,
  { tlogProof }: ReportFile,
  { key, ring }: VerifiedReport,
): void {
  const why = `key ring version ${ring.version} of this network names no log`;
  list.run('log.inclusion', () => {
    if (tlogProof === null) return checked(null, nothingChecked(why));
    throw new CheckFailed(
      'the file has an inclusion proof, and its key ring names no log to check it',
    );
  });
  list.skip(why, 'log.signature');
  list.run('keyring.revocation', () => {
    requireUnrevoked(key);
    return checked(null, 'the key is not marked as revoked');
  });
  list.skip(why, 'witness.policy', 'time.bracket');
}
