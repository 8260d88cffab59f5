/**
 * Creates a monitor's signed uptime report, once per period.
 *
 * The log stays locked from reading incidents and maintenance until the report is appended. So the
 * report must list every relevant record that precedes it in the log, which an audit checks.
 */
import {
  UPTIME_POLICY,
  accountTime,
  checkDigest,
  creditOf,
  figureOf,
  measuredIncident,
  signUptime,
  standingsOf,
  type IncidentSteps,
  type Span,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import {
  STATEMENT_TYPE,
  TrustMonitorError,
  UPTIME_PREDICATE_TYPE,
  formatTimestamp,
  targetOf,
  type UptimeMaintenance,
  type UptimePolicy,
  type UptimeStatement,
  type UptimeTime,
} from '@trustmonitor/protocol';
import { predicateOf, storedCheck } from '../evidence.ts';
import { requireNewestRing } from '../../fleet/keyrings.ts';
import { basisOf, type Basis } from '../monthly/basis.ts';
import { insertAudit, type Actor } from '../../store/audit.ts';
import type { Queryable } from '../../store/database.ts';
import { selectRecords } from '../../store/incidents.ts';
import { lockLogTree } from '../../store/log.ts';
import {
  insertReport,
  selectIncidentsWithin,
  selectReport,
  type StoredReport,
} from './reports-table.ts';
import { excludedSpans, maintenanceOfPeriod } from './maintenance.ts';
import { tooLarge } from '../../runtime/errors.ts';
import { logSigned, signing, type SigningParts } from '../signing.ts';

/** The limit of the statement's schema. */
const MAX_INCIDENTS = 256;

export type ReportingParts = SigningParts<TrustedKeyRing>;

export interface ReportRequest {
  readonly monitor: string;
  /** Its newest revision. */
  readonly revision: number;
  readonly period: Span;
  readonly actor: Actor;
}

/** Returns the existing report if there is one. Throws `input.too_large` for too many incidents. */
export async function makeReport(
  request: ReportRequest,
  parts: ReportingParts,
): Promise<StoredReport> {
  const { database } = parts;
  const { monitor, period } = request;
  // This data is final, so read it before taking the log's lock, which blocks all decisions.
  const basis = await basisOf(database, monitor, period);
  const measured = { ...basis, subject: await subjectsOf(database, request, basis.revisions) };
  return signing(parts, (tx, ring) => writeReport(tx, ring, request, measured, parts));
}

interface Measured extends Basis {
  readonly subject: UptimeStatement['subject'];
}

async function writeReport(
  tx: Queryable,
  ring: TrustedKeyRing,
  request: ReportRequest,
  measured: Measured,
  parts: ReportingParts,
): Promise<StoredReport> {
  const { monitor, period, actor } = request;
  await lockLogTree(tx);
  const earlier = await selectReport(tx, monitor, period);
  if (earlier !== null) return earlier;
  await requireNewestRing(tx, ring);
  const incidents = await incidentsOf(tx, monitor, period);
  const steps = incidents.map((incident) => incident.steps);
  const maintenance = await maintenanceOfPeriod(tx, monitor, period, ring, steps);
  const statement: UptimeStatement = {
    _type: STATEMENT_TYPE,
    subject: measured.subject,
    predicateType: UPTIME_PREDICATE_TYPE,
    predicate: {
      network: parts.network,
      monitor,
      recordedAt: formatTimestamp(recordingTime(incidents, parts.clock())),
      keyring: { version: ring.version, digest: ring.digest },
      rounds: measured.count,
      ...accounted(period, incidents, measured, maintenance),
    },
  };
  const { envelope, digest } = signUptime(statement, parts.signer);
  const report = { digest, monitor, period, envelope };
  await insertReport(tx, report);
  await insertAudit(tx, {
    actor,
    action: 'report.signed',
    subject: monitor,
    detail: { from: statement.predicate.from, to: statement.predicate.to },
    after: digest,
  });
  if (parts.isLogged) await logSigned(tx, 'report', [report], parts.signer);
  return report;
}

interface ReportedIncident {
  readonly steps: IncidentSteps;
  readonly records: readonly string[];
}

function accounted(
  period: Span,
  incidents: readonly ReportedIncident[],
  { spans, credits }: Basis,
  maintenance: readonly UptimeMaintenance[],
) {
  const standings = incidents.map(({ steps }) => standingsOf(steps));
  const excluded = excludedSpans(maintenance);
  const time = accountTime(period, standings, spans, excluded);
  const policy = policyFor(time, incidents);
  const figure = figureOf(time, policy);
  return {
    from: formatTimestamp(period.fromMs),
    to: formatTimestamp(period.toMs),
    policy,
    time,
    figure,
    ...(credits.length === 0 ? {} : { sla: { credits, creditPpm: creditOf(credits, figure) } }),
    incidents: incidents.map(({ steps, records }) => ({
      incident: steps[0].incident,
      openedAt: steps[0].openedAt,
      resolvedAt: (steps.at(-1) ?? steps[0]).resolvedAt,
      ...measuredIncident(standingsOf(steps), period, spans, excluded),
      records: [...records],
    })),
    maintenance: [...maintenance],
  };
}

/** Without failures both rules agree, and older verifiers support only one. */
function policyFor(
  { unconfirmedDownMs }: UptimeTime,
  incidents: readonly ReportedIncident[],
): UptimePolicy {
  const hasFailed = unconfirmedDownMs > 0 || incidents.length > 0;
  return hasFailed ? UPTIME_POLICY : { ...UPTIME_POLICY, downtime: 'incident-down' };
}

async function incidentsOf(
  tx: Queryable,
  monitor: string,
  period: Span,
): Promise<ReportedIncident[]> {
  const ids = await selectIncidentsWithin(tx, monitor, period, MAX_INCIDENTS + 1);
  if (ids.length > MAX_INCIDENTS) {
    const message = `the period has more than ${MAX_INCIDENTS} incidents`;
    throw tooLarge('/to', message, 'Request a report for a shorter period.');
  }
  const incidents: ReportedIncident[] = [];
  for (const id of ids) {
    const stored = await selectRecords(tx, id);
    const [first, ...later] = stored.map(({ envelope }) => predicateOf(envelope));
    if (first === undefined) throw new TrustMonitorError('internal', `${id} has no records`);
    incidents.push({ steps: [first, ...later], records: stored.map(({ digest }) => digest) });
  }
  return incidents;
}

/** Never earlier than the records that it lists, even if the clock was set back. */
function recordingTime(incidents: readonly ReportedIncident[], nowMs: number): number {
  const recorded = incidents.flatMap(({ steps }) =>
    steps.map((step) => Date.parse(step.recordedAt)),
  );
  return Math.max(nowMs, ...recorded);
}

/** The checks that ran in the period, or the latest if none did. */
async function subjectsOf(
  db: Queryable,
  { monitor, revision }: ReportRequest,
  revisions: readonly number[],
): Promise<UptimeStatement['subject']> {
  const subjects = new Map<string, string>();
  for (const number of revisions.length === 0 ? [revision] : revisions.slice(-256)) {
    const check = await storedCheck(db, monitor, number);
    subjects.set(checkDigest(check), targetOf(check));
  }
  return [...subjects].map(([sha256, name]) => ({ name, digest: { sha256 } }));
}
