/** Checks that a report's maintenance was logged before it took effect. */
import {
  formatDuration,
  formatSpan,
  parseTimestamp,
  type MaintenanceEvidence,
  type MaintenancePredicate,
  type MaintenanceStatement,
  type ReportFile,
  type UptimeMaintenance,
  type UptimePredicate,
} from '@trustmonitor/protocol';
import { canonicalText } from '../canonical.ts';
import type { SignatureVerifier } from '../ed25519/types.ts';
import type { TrustedKeyRing } from '../keyring/ring.ts';
import { heldSpan, occurrenceDigest, parseMaintenance } from '../maintenance/statement.ts';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import { excludedIn, leastDown, periodIn, type Exclusion } from '../uptime/least-downtime.ts';
import { timeWithin } from '../uptime/spans.ts';
import { endOfOutageAt, type IncidentSteps } from '../uptime/incident-spans.ts';
import { existedBySeconds } from './time-bracket.ts';
import { readCheckpoint } from './log-inclusion.ts';
import { openLogged, type Logged } from './logged-statement.ts';
import { countOf } from './record-signature.ts';
import {
  CheckFailed,
  checked,
  nothingChecked,
  type Checked,
  type VerifyContext,
} from './checklist.ts';
import { ascending, cosignedBy } from './witness-policy.ts';

/** Returns the excluded spans, in the report's order. */
export function checkMaintenance(
  { maintenance: proofs = [] }: Pick<ReportFile, 'maintenance'>,
  predicate: UptimePredicate,
  incidents: readonly IncidentSteps[],
  newest: TrustedKeyRing,
  options: VerifyContext,
): Checked<readonly Exclusion[]> {
  const named = predicate.maintenance;
  if (proofs.length !== named.length) {
    throw new CheckFailed(
      `the report names ${countOf(named.length, 'window')} of maintenance, the file proves ${proofs.length}`,
    );
  }
  requireOrder(named, predicate);
  // The first release excluded maintenance announced during an outage, and its reports must still verify.
  const isLenient =
    predicate.policy.downtime === 'incident-down' &&
    newest.at(predicate.keyring.version)?.isWitnessed !== true;
  let undated = 0;
  let shortestMs = Number.POSITIVE_INFINITY;
  const excluded = named.flatMap((claim, i): Exclusion[] => {
    const proof = proofs[i];
    if (proof === undefined) throw new CheckFailed(`${claim.window} is not proven`);
    const announced = openAnnouncement(proof, claim, newest, options);
    requireAbout(announced.plan.predicate, claim, predicate);
    if (claim.excludedFrom === null) return [];
    requireAnnounced(announced, claim.excludedFrom);
    if (!isLenient) requireBeforeOutage(announced, claim.excludedFrom, incidents);
    shortestMs = Math.min(shortestMs, requireNotice(announced, options.minNoticeMs ?? 0));
    if (announced.existedByMs === null) undated += 1;
    return [
      {
        fromMs: parseTimestamp(claim.excludedFrom),
        toMs: parseTimestamp(claim.endsAt),
        recordedMs: parseTimestamp(announced.plan.predicate.recordedAt),
        witnessedMs: announced.existedByMs ?? 0,
      },
    ];
  });
  return checked(excluded, describe(named.length, excluded.length, undated, shortestMs));
}

/** For the grade's notes: how much proven downtime the figure leaves out. */
export function describeExcused(
  predicate: UptimePredicate,
  incidents: readonly IncidentSteps[],
): string[] {
  const down = incidents.flatMap((steps) => leastDown(steps, predicate));
  const period = periodIn(predicate);
  const excusedMs = timeWithin(down, period, []) - timeWithin(down, period, excludedIn(predicate));
  if (excusedMs < 1_000) return [];
  return [
    `It was down for ${formatSpan(excusedMs)} more, which the operator announced as maintenance and the figure leaves out. ` +
      'Maintenance at short notice can hide an outage: check that it had the notice that you agreed on.',
  ];
}

function describe(named: number, excluded: number, undated: number, noticeMs: number): string {
  if (named === 0) return nothingChecked('the report names no maintenance');
  const notice = excluded === 0 ? '' : `, with ${formatNotice(noticeMs)} notice`;
  const words = `${countOf(named, 'window')} announced, ${excluded} of them taken out${notice}`;
  return undated === 0 ? words : `${words}; no witness dates ${undated} of these`;
}

/** In order of time, each once, and each within the period. */
function requireOrder(named: readonly UptimeMaintenance[], { from, to }: UptimePredicate): void {
  const seen = new Set<string>();
  let last = '';
  for (const { window, occurrence, startsAt, endsAt } of named) {
    if (seen.has(occurrence)) throw new CheckFailed(`${window} is named twice`);
    if (startsAt < last) throw new CheckFailed(`${window} begins before the one before it`);
    if (!(startsAt < to && endsAt > from)) {
      throw new CheckFailed(`${window} lies outside of the period`);
    }
    seen.add(occurrence);
    last = startsAt;
  }
}

interface Announcement {
  readonly plan: MaintenanceStatement;
  /** When witnesses had seen the plan in the log; null without cosignatures. */
  readonly existedByMs: number | null;
}

/** Verifies the plan and its end, and compares them with the report's claim. */
function openAnnouncement(
  { plan, end }: MaintenanceEvidence,
  claim: UptimeMaintenance,
  newest: TrustedKeyRing,
  options: VerifyContext,
): Announcement {
  const first = openStatement(plan, newest, options);
  const second = end === null ? null : openStatement(end, newest, options);
  const digests = [first.digest, ...(second === null ? [] : [second.digest])];
  if (digests.join() !== claim.statements.join()) {
    throw new CheckFailed(`${claim.window} has other statements than the report names`);
  }
  const span = heldSpan(first.statement, second?.statement ?? null, first.digest);
  if (span?.startsAt !== claim.startsAt || span.endsAt !== claim.endsAt) {
    throw new CheckFailed(
      `${claim.window} is not when the report says: its statements have other times`,
    );
  }
  if (second !== null) requireSameTerms(first.statement.predicate, second.statement.predicate);
  return { plan: first.statement, existedByMs: first.existedByMs };
}

/** An end changes nothing but the time. */
function requireSameTerms(plan: MaintenancePredicate, end: MaintenancePredicate): void {
  for (const field of ['uptime', 'monitors', 'selector', 'reason'] as const) {
    if (canonicalText(end[field]) === canonicalText(plan[field])) continue;
    const what = field === 'uptime' ? 'effect on uptime' : field;
    throw new CheckFailed(`the end of ${plan.window} contradicts its plan's ${what}`);
  }
}

function openStatement(
  proof: MaintenanceEvidence['plan'],
  newest: TrustedKeyRing,
  options: VerifyContext,
): Logged<MaintenanceStatement> {
  const opened = openLogged(proof, parseMaintenance, newest, options);
  const { predicate, subject } = opened.statement;
  if (
    subject[0]?.name !== predicate.window ||
    subject[0].digest.sha256 !== occurrenceDigest(predicate, options.verifier.sha256)
  ) {
    throw new CheckFailed(`a statement about ${predicate.window} names another subject`);
  }
  return opened;
}

function requireBeforeOutage(
  { plan, existedByMs }: Announcement,
  excludedFrom: string,
  incidents: readonly IncidentSteps[],
): void {
  const { window, recordedAt } = plan.predicate;
  const fromMs = endOfOutageAt(parseTimestamp(recordedAt), existedByMs ?? 0, incidents);
  if (parseTimestamp(excludedFrom) >= fromMs) return;
  throw new CheckFailed(`${window} was announced during an outage, and takes out some of it`);
}

/** The plan must name this monitor and the claimed effect. */
function requireAbout(
  plan: MaintenancePredicate,
  claim: UptimeMaintenance,
  { network, monitor }: UptimePredicate,
): void {
  if (plan.network !== network) throw new CheckFailed(`${claim.window} is of another network`);
  if (plan.window !== claim.window || plan.occurrence !== claim.occurrence) {
    throw new CheckFailed(`the file proves another window than ${claim.window}`);
  }
  if (!plan.monitors.includes(monitor)) {
    throw new CheckFailed(`${claim.window} was not announced for ${monitor}`);
  }
  if (plan.uptime !== claim.uptime) {
    throw new CheckFailed(`${claim.window} was announced as ${plan.uptime}`);
  }
  if (plan.uptime === 'counted' && claim.excludedFrom !== null) {
    throw new CheckFailed(`${claim.window} counts, and the report takes it out`);
  }
}

/** The notice period, by the witnesses' clocks if available. Throws if it is too short. */
function requireNotice({ plan, existedByMs }: Announcement, minNoticeMs: number): number {
  const { window, startsAt, recordedAt } = plan.predicate;
  const knownMs = Math.max(parseTimestamp(recordedAt), existedByMs ?? 0);
  const noticeMs = Math.max(0, parseTimestamp(startsAt) - knownMs);
  if (noticeMs >= minNoticeMs) return noticeMs;
  throw new CheckFailed(
    `${window} was announced ${noticeMs === 0 ? 'no time' : formatDuration(noticeMs)} before it began; ` +
      `${formatNotice(minNoticeMs)} are required`,
  );
}

const formatNotice = (ms: number): string => (ms === 0 ? 'no' : formatDuration(ms));

/** No time is excluded before the announcement, by either the coordinator's or the witnesses' clocks. */
function requireAnnounced({ plan, existedByMs }: Announcement, excludedFrom: string): void {
  const { window, startsAt, recordedAt } = plan.predicate;
  if (excludedFrom < startsAt || excludedFrom < recordedAt) {
    throw new CheckFailed(
      `${window} is taken out from ${excludedFrom}, before it began or was announced (${recordedAt})`,
    );
  }
  if (existedByMs !== null && existedByMs > parseTimestamp(excludedFrom) + MAX_CLOCK_SKEW_MS) {
    throw new CheckFailed(
      `${window} is taken out from ${excludedFrom}; witnesses saw it announced at ` +
        new Date(existedByMs).toISOString(),
    );
  }
}

/** When witnesses had seen a checkpoint, in milliseconds since the epoch. Null without a log or witnesses. */
export function witnessedByMs(
  note: string,
  ring: TrustedKeyRing,
  newest: TrustedKeyRing,
  verifier: SignatureVerifier,
): number | null {
  if (ring.policy === null) return null;
  const times = cosignedBy(readCheckpoint(note), ring.policy, newest, verifier).values();
  const seconds = existedBySeconds({ times: ascending(times) }, ring.document.policy.f);
  return seconds === null ? null : seconds * 1_000;
}
