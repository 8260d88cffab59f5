/** The maintenance that an uptime report lists, and its proofs. */
import {
  MAX_CLOCK_SKEW_MS,
  endOfOutageAt,
  payloadOf,
  parseMaintenance,
  witnessedByMs,
  type IncidentSteps,
  type Span,
  type TrustedKeyRing,
} from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  MAX_MAINTENANCE,
  PAYLOAD_TYPES,
  TrustMonitorError,
  formatTimestamp,
  type MaintenanceEvidence,
  type UptimeMaintenance,
} from '@trustmonitor/protocol';
import { pending, proofOf } from '../../history/evidence/evidence.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectCosignedPlaces } from '../../platform/store/checkpoints.ts';
import {
  selectOccurrencesWithin,
  selectStatements,
  type StoredOccurrence,
  type StoredStatement,
} from '../../history/maintenance/occurrences-table.ts';
import { tooLarge } from '../../platform/runtime/errors.ts';
import { selectParts } from '../../history/maintenance/parts.ts';

/**
 * The monitor's announced maintenance in the period, in time order. Throws `evidence.pending` until
 * witnesses have seen its announcements, and `input.too_large`
 * for too many windows.
 */
export async function maintenanceOfPeriod(
  db: Queryable,
  monitor: string,
  period: Span,
  ring: TrustedKeyRing,
  incidents: readonly IncidentSteps[],
): Promise<UptimeMaintenance[]> {
  const found = await selectOccurrencesWithin(db, monitor, period, MAX_MAINTENANCE + 1);
  if (found.length > MAX_MAINTENANCE) {
    const message = `the period has more than ${MAX_MAINTENANCE} maintenance windows`;
    throw tooLarge('/to', message, 'Request a report for a shorter period.');
  }
  const chosen = await chooseAnnouncements(db, monitor, found);
  const statements = await selectStatements(db, chosen);
  const stated: UptimeMaintenance[] = [];
  for (const occurrence of chosen) {
    const own = statements.filter((statement) => statement.occurrence === occurrence.id);
    const excludedMs = await excludedFromMs(db, occurrence, own[0], ring, incidents);
    stated.push({
      window: occurrence.window,
      occurrence: occurrence.id,
      startsAt: formatTimestamp(occurrence.startsAtMs),
      endsAt: formatTimestamp(occurrence.endsAtMs),
      uptime: occurrence.definition.uptime,
      excludedFrom: excludedMs === null ? null : formatTimestamp(excludedMs),
      statements: own.map(({ digest }) => digest),
    });
  }
  return stated;
}

/** Each occurrence, or if it has parts, the one with this monitor. */
export async function chooseAnnouncements(
  db: Queryable,
  monitor: string,
  occurrences: readonly StoredOccurrence[],
): Promise<readonly StoredOccurrence[]> {
  const parts = await selectParts(db, occurrences, monitor);
  if (parts.length === 0) return occurrences;
  const statements = await selectStatements(db, [...occurrences, ...parts]);
  const hasEnd = ({ id }: StoredOccurrence): boolean =>
    statements.some(({ occurrence, step }) => occurrence === id && step === 'end');
  return occurrences.map((whole) => {
    const part = parts.find((one) => one.whole === whole.id);
    // A coordinator of 0.9.0 ends only the whole.
    return part === undefined || hasEnd(part) !== hasEnd(whole) ? whole : part;
  });
}

/** Null if the time counts, or none remains after the announcement and any ongoing outage. */
async function excludedFromMs(
  db: Queryable,
  { id, definition, startsAtMs, endsAtMs }: StoredOccurrence,
  plan: StoredStatement | undefined,
  ring: TrustedKeyRing,
  incidents: readonly IncidentSteps[],
): Promise<number | null> {
  if (plan === undefined) throw new TrustMonitorError('internal', `${id} was never announced`);
  if (definition.uptime === 'counted') return null;
  const witnessedMs = await seenMs(db, plan, ring);
  const recoveredMs = endOfOutageAt(plan.recordedAtMs, witnessedMs, incidents);
  // Verifiers give witnesses this long, so a report excludes what every other figure does.
  const provableMs = witnessedMs - MAX_CLOCK_SKEW_MS;
  const fromMs = Math.max(startsAtMs, plan.recordedAtMs, provableMs, recoveredMs);
  return fromMs < endsAtMs ? fromMs : null;
}

/** When witnesses saw the plan in the log; 0 if unknown. */
async function seenMs(
  db: Queryable,
  plan: StoredStatement,
  newest: TrustedKeyRing,
): Promise<number> {
  const ring = ringOf(plan, newest);
  if (ring.policy === null) return 0;
  const place = (await selectCosignedPlaces(db, [plan.digest])).get(plan.digest);
  if (!place?.checkpoint) throw pending();
  return witnessedByMs(place.checkpoint.cosigned, ring, newest, nodeVerifier) ?? 0;
}

/** The ring that the statement was signed under, which determines whether it is logged. */
function ringOf({ envelope, digest }: StoredStatement, newest: TrustedKeyRing): TrustedKeyRing {
  const { predicate } = parseMaintenance(payloadOf(envelope, PAYLOAD_TYPES.record));
  const ring = newest.at(predicate.keyring.version);
  if (ring === undefined) throw new TrustMonitorError('internal', `${digest} names no key ring`);
  return ring;
}

/** The statements that a report names, each with its proof. */
export async function maintenanceEvidence(
  db: Queryable,
  maintenance: readonly UptimeMaintenance[],
  newest: TrustedKeyRing,
): Promise<MaintenanceEvidence[]> {
  const occurrences = maintenance.map(({ occurrence }) => ({ id: occurrence }));
  const stored = await selectStatements(db, occurrences);
  const proven: MaintenanceEvidence[] = [];
  for (const { statements } of maintenance) {
    const [plan, end] = statements.map((digest) => stored.find((one) => one.digest === digest));
    if (plan === undefined) throw new TrustMonitorError('internal', 'a plan is not stored');
    proven.push({
      plan: await logged(db, plan, newest),
      end: end === undefined ? null : await logged(db, end, newest),
    });
  }
  return proven;
}

async function logged(
  db: Queryable,
  statement: StoredStatement,
  newest: TrustedKeyRing,
): Promise<MaintenanceEvidence['plan']> {
  const ring = ringOf(statement, newest);
  const tlogProof = ring.policy === null ? null : await proofOf(db, statement.digest, ring);
  return { envelope: statement.envelope, tlogProof };
}
