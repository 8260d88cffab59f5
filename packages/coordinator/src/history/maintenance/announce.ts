/**
 * Maintenance is announced: each occurrence of a window is signed and logged before it begins.
 *
 *     of a window -- less than a day before --> announced --> running --> over
 *                                                   |            |
 *                                        cancelled |            | ended early
 *                                                   v            v
 *                                                  over         over
 *
 * Announcements are immutable: `end` only brings the end forward, to the start for a cancellation.
 * An extension is a further occurrence, which begins when the running one ends.
 * A window written after its start is announced late, and excludes no earlier time from uptime.
 *
 * The caller holds the window's lock. The lock order is always window, then log.
 */
import { occurrencesFrom } from '@trustmonitor/alerting';
import { signMaintenance, type Signer } from '@trustmonitor/evidence';
import {
  MAX_MAINTAINED,
  formatTimestamp,
  isSelected,
  makeUuid7,
  confine,
  type MaintenancePredicate,
  type MaintenanceWindow,
  type Claim,
} from '@trustmonitor/protocol';
import { randomBytes } from 'node:crypto';
import { requireNewestRing } from '../../core/keys/keyrings.ts';
import type { RingReference } from '../../core/signing/sign-record.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { lockLogTree } from '../../platform/store/log.ts';
import { Tenures } from '../../platform/store/tenures/index.ts';
import { updatePlannedUntil, type WrittenWindow } from './maintenance-table.ts';
import { selectSelectable, type TeamMonitor } from '../../platform/store/selectable-table.ts';
import {
  insertOccurrence,
  insertStatement,
  selectUnfinished,
  selectStatements,
  updateOccurrenceEnd,
  type StoredOccurrence,
  type StoredStatement,
} from './occurrences-table.ts';
import { tooLarge } from '../../platform/runtime/errors.ts';
import { logSigned } from '../../core/signing/documents.ts';
import { mapInSlices } from '../../platform/runtime/yield.ts';
import { divideMonitors, insertParts, selectParts } from './parts.ts';

export interface Announcer {
  readonly network: string;
  readonly signer: Signer;
  readonly ring: RingReference;
  readonly isLogged: boolean;
}

/** How long before its start an occurrence of a recurring window is announced. */
export const ANNOUNCE_AHEAD_MS = 86_400_000;

/**
 * Announces a window's due occurrences, from `plannedUntilMs` on: a recurring one up to a day ahead,
 * any other at once. Throws `RingSuperseded` when `ring` is not the newest.
 */
export async function announceDue(
  tx: Queryable,
  { definition: window, claim }: WrittenWindow,
  plannedUntilMs: number,
  nowMs: number,
  announcer: Announcer,
): Promise<void> {
  const isOnce = window.schedule.type === 'once';
  const untilMs = isOnce ? Number.POSITIVE_INFINITY : nowMs + ANNOUNCE_AHEAD_MS;
  const due = occurrencesFrom(window.schedule, plannedUntilMs, untilMs).filter(
    (occurrence) => occurrence.untilMs > nowMs,
  );
  if (due.length > 0) {
    const covered = await monitorsOf(tx, window, claim);
    const monitors = covered.map(({ id }) => id).toSorted();
    const division = await divideMonitors(tx, covered);
    // The id's time tells whose it is, and a move in this transaction is dated by the database's clock.
    const announcedAtMs = (await Tenures.readMoved(tx, monitors))
      .listPresent()
      .reduce((latest, { fromMs }) => Math.max(latest, fromMs), nowMs);
    const planned = due.map((occurrence): StoredOccurrence => ({
      id: makeUuid7(announcedAtMs, randomBytes(10)),
      window: window.id,
      definition: window,
      claim,
      startsAtMs: occurrence.fromMs,
      endsAtMs: occurrence.untilMs,
      monitors,
    }));
    for (const occurrence of planned) {
      await insertOccurrence(tx, occurrence);
      await insertParts(tx, occurrence.id, division, nowMs);
    }
    await signAndLog(tx, 'plan', planned, nowMs, announcer);
  }
  if (!isOnce) await updatePlannedUntil(tx, window.id, untilMs);
}

/** For the same monitors, and on the same terms. */
export async function announceExtension(
  tx: Queryable,
  running: StoredOccurrence,
  untilMs: number,
  nowMs: number,
  announcer: Announcer,
): Promise<void> {
  const added = {
    ...running,
    id: makeUuid7(nowMs, randomBytes(10)),
    extends: running.id,
    startsAtMs: running.endsAtMs,
    endsAtMs: untilMs,
  };
  await insertOccurrence(tx, added);
  const division = (await selectParts(tx, [running])).map(({ monitors }) => monitors);
  await insertParts(tx, added.id, division, nowMs);
  await signAndLog(tx, 'plan', [added], nowMs, announcer);
}

/** Ends a window's running occurrence, cancels its announced ones, or both. Returns how many. */
export async function endUnfinished(
  tx: Queryable,
  window: string,
  which: { readonly running: boolean; readonly announced: boolean },
  nowMs: number,
  announcer: Announcer,
): Promise<number> {
  const ended = (await selectUnfinished(tx, window, nowMs))
    .filter((one) => (one.startsAtMs <= nowMs || one.extends ? which.running : which.announced))
    .map((occurrence) => ({ ...occurrence, endsAtMs: Math.max(occurrence.startsAtMs, nowMs) }));
  for (const { id, endsAtMs } of ended) await updateOccurrenceEnd(tx, id, endsAtMs);
  await signAndLog(tx, 'end', ended, nowMs, announcer);
  return ended.length;
}

/** Fixed at the announcement: monitors created later are not included. */
async function monitorsOf(
  tx: Queryable,
  { id, selector }: MaintenanceWindow,
  claim: Claim | null,
): Promise<TeamMonitor[]> {
  const monitors = (await selectSelectable(tx)).filter((monitor) =>
    isSelected(monitor, confine(selector, claim)),
  );
  if (monitors.length <= MAX_MAINTAINED) return monitors;
  const message = `${id} selects ${monitors.length} monitors; the limit per window is ${MAX_MAINTAINED}`;
  throw tooLarge('/selector', message, 'Write several windows, each for some of them.');
}

/** Signs and logs one step of each occurrence, and of its parts. */
async function signAndLog(
  tx: Queryable,
  step: 'plan' | 'end',
  wholes: readonly StoredOccurrence[],
  nowMs: number,
  announcer: Announcer,
): Promise<void> {
  if (wholes.length === 0) return;
  const occurrences = [...wholes, ...(await selectParts(tx, wholes))];
  await lockLogTree(tx);
  await requireNewestRing(tx, announcer.ring);
  const stored = await selectStatements(tx, occurrences);
  const plans = new Map(
    stored.filter((one) => one.step === 'plan').map((one) => [one.occurrence, one]),
  );
  const statements = await mapInSlices(occurrences, (occurrence) =>
    signStep(step, occurrence, plans.get(occurrence.id) ?? null, nowMs, announcer),
  );
  for (const statement of statements) await insertStatement(tx, statement);
  if (announcer.isLogged) await logSigned(tx, 'maintenance', statements, announcer.signer);
}

function signStep(
  step: 'plan' | 'end',
  occurrence: StoredOccurrence,
  plan: StoredStatement | null,
  nowMs: number,
  { network, signer, ring }: Announcer,
): StoredStatement {
  // Never before the plan, even when a clock was set back between two processes.
  const recordedAtMs = Math.max(nowMs, plan?.recordedAtMs ?? 0);
  const { selector, reason, uptime } = occurrence.definition;
  const predicate: MaintenancePredicate = {
    network,
    window: occurrence.window,
    occurrence: occurrence.id,
    step,
    previous: plan?.digest ?? null,
    startsAt: formatTimestamp(occurrence.startsAtMs),
    endsAt: formatTimestamp(occurrence.endsAtMs),
    selector,
    monitors: [...occurrence.monitors],
    reason,
    uptime,
    recordedAt: formatTimestamp(recordedAtMs),
    keyring: { version: ring.version, digest: ring.digest },
  };
  return { ...signMaintenance(predicate, signer), occurrence: occurrence.id, step, recordedAtMs };
}
