/**
 * Creates a monitor's signed uptime report, once per period.
 *
 * The log stays locked from reading incidents and maintenance until the report is appended. So the
 * report must list every relevant record that precedes it in the log, which an audit checks.
 */
import {
  UPTIME_POLICY,
  accountTime,
  creditFor,
  excludedIn,
  figureOf,
  measuredIncident,
  provenDown,
  signUptime,
  incidentSpansOf,
  overruleTimeline,
  type IncidentSteps,
  type SlaTerms,
  type Span,
  type TrustedKeyRing,
  type VerdictSpan,
} from '@trustmonitor/evidence';
import {
  MAX_REPORTED,
  STATEMENT_TYPE,
  TrustMonitorError,
  UPTIME_PREDICATE_TYPE,
  findRestatement,
  formatTimestamp,
  subjectNameOf,
  type UptimeMaintenance,
  type UptimeStatement,
} from '@trustmonitor/protocol';
import { predicateOf } from '../../history/evidence/evidence.ts';
import { CONFIRM_HINT, hasPendingBefore } from '../../core/signing/record-chain-table.ts';
import { requireNewestRing, type KeyRings } from '../../core/keys/keyrings.ts';
import { readSummedTimeline } from '../../history/timeline/timelines.ts';
import { firstKeptMs } from '../../history/retention/drop-expired.ts';
import { termsFor } from './terms.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { lockLogTree } from '../../platform/store/log.ts';
import { historyOfPeriod, requireReportable, type PeriodHistory } from './history.ts';
import {
  insertReport,
  selectIncidentsWithin,
  selectReport,
  type StoredReport,
} from './reports-table.ts';
import { maintenanceOfPeriod } from './maintenance.ts';
import { logSigned, signing, type SigningDeps } from '../../core/signing/documents.ts';
import type { Retention } from '../../platform/retention-periods.ts';
import { countRounds } from './rounds-table.ts';
import { requireReadableFile, requireReadableStatement } from './readable.ts';
import { listSources, requireCounted, requireReturned } from './late-results.ts';
import { readUnobserved, requireKnownFormat } from './unobserved.ts';

/** The limit of the statement's schema. */
const MAX_SUBJECTS = 256;
const MAX_ATTEMPTS = 3;

export interface ReportingDeps extends SigningDeps<TrustedKeyRing> {
  readonly keyRings: SigningDeps<TrustedKeyRing>['keyRings'] & Pick<KeyRings, 'root'>;
  readonly retention: Pick<Retention, 'rawDays'>;
}

export type DraftingDeps = Omit<ReportingDeps, 'signer'>;

export interface ReportRequest {
  readonly monitor: string;
  readonly period: Span;
  readonly actor: Actor;
}

/** Returns the existing report if there is one. Throws `input.too_large` for too many incidents. */
export async function makeReport(
  request: ReportRequest,
  deps: ReportingDeps,
): Promise<StoredReport> {
  const { monitor, period } = request;
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
    const earlier = await selectReport(deps.database, monitor, period);
    if (earlier !== null) return earlier;
    const sources = await listSources(deps.database, monitor, deps.clock());
    await requireReturned(deps.database, sources, period, {
      ring: deps.keyRings.current.ring,
      nowMs: deps.clock(),
    });
    await requireCounted(deps.database, sources, period);
    // Read before taking the log's lock, which blocks all decisions.
    const measured = await measure(monitor, period, deps);
    const {
      current: { ring: newest },
      root,
    } = deps.keyRings;
    const votes = measured.incidents.flatMap(({ steps }) => steps.flatMap((step) => step.votes));
    const draft = statementOf(newest, request, measured, deps);
    await requireKnownFormat(deps.database, draft.predicate);
    await requireReadableFile(deps.database, draft, votes.length, { ring: newest, root });
    const report = await signing(deps, (tx, ring) =>
      writeReport(tx, ring, { ...request, sources }, measured, deps),
    );
    if (report !== null) return report;
  }
  throw new TrustMonitorError('evidence.pending', `incidents of ${monitor} are still changing`, {
    hint: 'Try again in a minute.',
  });
}

/** The statement that `makeReport` would sign now. */
export async function draftReport(
  monitor: string,
  period: Span,
  deps: DraftingDeps,
): Promise<UptimeStatement> {
  const measured = await measure(monitor, period, deps);
  return statementOf(deps.keyRings.current.ring, { monitor, period }, measured, deps);
}

async function measure(monitor: string, period: Span, deps: DraftingDeps): Promise<Measured> {
  const { database, keyRings, clock, retention } = deps;
  const { ring } = keyRings.current;
  const past = await historyOfPeriod(database, monitor, period, ring);
  const listed = await readListed(database, ring, { monitor, period });
  const incidents = listed.incidents.map(({ steps }) => steps);
  const reported = {
    monitor,
    period,
    history: past.history,
    incidents,
    excluded: excludedIn(listed),
  };
  const unobserved = await readUnobserved(database, reported, clock());
  const cutsMs = listCuts(period, listed, { ...past, unobserved });
  const spans = await readSummedTimeline(database, monitor, period, clock(), cutsMs);
  return {
    ...past,
    ...listed,
    unobserved,
    cutsMs: new Set(cutsMs),
    spans: spans.filter((span): span is VerdictSpan => span.verdict !== 'paused'),
    count: await countRounds(database, monitor, period, firstKeptMs(clock(), retention.rawDays)),
    terms: await termsFor(database, monitor, period),
  };
}

/** What a report lists. */
interface Listed {
  readonly incidents: readonly ReportedIncident[];
  readonly maintenance: UptimeMaintenance[];
}

interface Measured extends PeriodHistory, Listed {
  /** Exact only between these. */
  readonly spans: readonly VerdictSpan[];
  readonly unobserved: readonly Span[];
  readonly cutsMs: ReadonlySet<number>;
  readonly count: number;
  readonly terms: SlaTerms | null;
}

async function readListed(
  db: Queryable,
  ring: TrustedKeyRing,
  { monitor, period }: Pick<ReportRequest, 'monitor' | 'period'>,
): Promise<Listed> {
  const incidents = await incidentsOf(db, monitor, period);
  const steps = incidents.map((incident) => incident.steps);
  return { incidents, maintenance: await maintenanceOfPeriod(db, monitor, period, ring, steps) };
}

/** The instants within the period at which `accounted` divides the timeline. */
function listCuts(
  period: Span,
  listed: Listed,
  { history, unobserved }: Pick<Measured, 'history' | 'unobserved'>,
): number[] {
  return listed.incidents
    .flatMap(({ steps }): Span[] => [...incidentSpansOf(steps), ...provenDown(steps, history)])
    .concat(excludedIn(listed), unobserved)
    .flatMap(({ fromMs, toMs }) => [fromMs, toMs])
    .filter((atMs) => atMs > period.fromMs && atMs < period.toMs);
}

/** Null if a record or an announcement came after the timeline was read, and divides it elsewhere. */
async function writeReport(
  tx: Queryable,
  ring: TrustedKeyRing,
  request: ReportRequest & { readonly sources: readonly string[] },
  measured: Measured,
  deps: ReportingDeps,
): Promise<StoredReport | null> {
  const { monitor, period, actor } = request;
  await lockLogTree(tx);
  if (await hasPendingBefore(tx, monitor, period.toMs)) {
    // A period is signed only once, and would lack these incidents permanently.
    throw new TrustMonitorError('evidence.pending', `incidents of ${monitor} are held back`, {
      hint: CONFIRM_HINT,
    });
  }
  const earlier = await selectReport(tx, monitor, period);
  if (earlier !== null) return earlier;
  await requireNewestRing(tx, ring);
  await requireCounted(tx, request.sources, period);
  const listed = await readListed(tx, ring, request);
  if (!listCuts(period, listed, measured).every((atMs) => measured.cutsMs.has(atMs))) return null;
  const statement = statementOf(ring, request, { ...measured, ...listed }, deps);
  requireReadableStatement(statement);
  const { envelope, digest } = signUptime(statement, deps.signer);
  const report = { digest, monitor, period, envelope };
  await insertReport(tx, report);
  await insertAudit(tx, {
    actor,
    action: 'report.signed',
    subject: monitor,
    detail: { from: statement.predicate.from, to: statement.predicate.to },
    after: digest,
  });
  if (deps.isLogged) await logSigned(tx, 'report', [report], deps.signer);
  return report;
}

function statementOf(
  ring: TrustedKeyRing,
  { monitor, period }: Pick<ReportRequest, 'monitor' | 'period'>,
  measured: Measured,
  deps: DraftingDeps,
): UptimeStatement {
  return {
    _type: STATEMENT_TYPE,
    subject: subjectsOf(measured),
    predicateType: UPTIME_PREDICATE_TYPE,
    predicate: {
      network: deps.network,
      monitor,
      recordedAt: formatTimestamp(recordingTime(measured.incidents, deps.clock())),
      keyring: { version: ring.version, digest: ring.digest },
      rounds: measured.count,
      ...accounted(period, measured),
    },
  };
}

interface ReportedIncident {
  readonly steps: IncidentSteps;
  readonly records: readonly string[];
}

function accounted(period: Span, measured: Measured) {
  const { incidents, maintenance, history, terms, unobserved, spans: timeline } = measured;
  const incidentSpans = incidents.map(({ steps }) => incidentSpansOf(steps));
  const excluded = excludedIn({ maintenance });
  const proven = incidents.flatMap(({ steps }) => provenDown(steps, history));
  // The timeline has this downtime, unless a record came after it was read. Verifiers refuse a report with less.
  const spans = overruleTimeline(timeline, { proven, unobserved }, period);
  const time = accountTime(period, incidentSpans, spans, excluded);
  const [from, to] = [formatTimestamp(period.fromMs), formatTimestamp(period.toMs)];
  const report = { from, to, figure: figureOf(time), maintenance, history };
  return {
    ...report,
    policy: UPTIME_POLICY,
    time,
    ...(unobserved.length > 0 && {
      unobserved: unobserved.map(({ fromMs, toMs }) => ({
        from: formatTimestamp(fromMs),
        to: formatTimestamp(toMs),
      })),
    }),
    ...(terms === null ? {} : { sla: { ...terms, creditPpm: creditFor(terms, report) } }),
    incidents: incidents.map(({ steps, records }) => ({
      incident: steps[0].incident,
      openedAt: steps[0].openedAt,
      resolvedAt: (steps.at(-1) ?? steps[0]).resolvedAt,
      ...measuredIncident(incidentSpansOf(steps), period, spans, excluded),
      records: [...records],
    })),
  };
}

export async function incidentsOf(
  db: Queryable,
  monitor: string,
  period: Span,
): Promise<ReportedIncident[]> {
  const found = await selectIncidentsWithin(db, monitor, period, MAX_REPORTED + 1);
  requireReportable(found, 'incidents');
  const all = found.map(({ id, records }): ReportedIncident => {
    const [first, ...later] = records.map(({ envelope }) => predicateOf(envelope));
    if (first === undefined) throw new TrustMonitorError('internal', `${id} has no records`);
    return { steps: [first, ...later], records: records.map(({ digest }) => digest) };
  });
  // Verifiers would count a composite as down until its records end, so only its timeline is counted.
  const listed = all.filter(({ steps }) => (findRestatement(steps)?.to ?? null) === null);
  return listed.filter((incident, i) => !outlasts(incident, listed[i + 1]));
}

/**
 * The records of an incident whose ending was not signed, or was discarded, can reach into the next
 * one. Verifiers refuse a report with both, so only the rounds of the first are counted.
 */
function outlasts({ steps }: ReportedIncident, next: ReportedIncident | undefined): boolean {
  if (next === undefined) return false;
  const { resolvedAt } = steps.at(-1) ?? steps[0];
  return resolvedAt === null || Date.parse(resolvedAt) > Date.parse(next.steps[0].openedAt);
}

/** Never earlier than the records that it lists, even if the clock was set back. */
function recordingTime(incidents: readonly ReportedIncident[], nowMs: number): number {
  const recorded = incidents.flatMap(({ steps }) =>
    steps.map((step) => Date.parse(step.recordedAt)),
  );
  return Math.max(nowMs, ...recorded);
}

/** The checks of the period's revisions. */
function subjectsOf({ rows }: PeriodHistory): UptimeStatement['subject'] {
  const names = new Map(
    rows.map(({ check, definition }) => [check, subjectNameOf(definition.check)]),
  );
  return [...names].slice(-MAX_SUBJECTS).map(([sha256, name]) => ({ name, digest: { sha256 } }));
}
