/** Stores, announces, extends and ends maintenance windows. */
import { longestOccurrenceMs, requireSchedule, nextOccurrence } from '@trustmonitor/alerting';
import {
  MAINTENANCE_KIND,
  TrustMonitorError,
  completeMaintenance,
  parseTimestamp,
  formatTimestamp,
  readExtension,
  warnOfCountedTime,
  type MaintenanceInput,
  type MaintenanceWindow,
  type OwnerName,
  type MaintenanceExtension,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { auditedFields } from '../../platform/resources/index.ts';
import { digestOfState } from '../../platform/runtime/state-digest.ts';
import { insertAudit, type Actor } from '../../platform/store/audit.ts';
import type { Queryable } from '../../platform/store/database.ts';
import {
  markWindowRemoved,
  upsertWindow,
  selectWindow,
  type StoredWindow,
  type WrittenWindow,
} from './maintenance-table.ts';
import { selectBegunUntil, selectRunning } from './occurrences-table.ts';
import { announceDue, endUnfinished, announceExtension, type Announcer } from './announce.ts';
import { decideClaim, updateClaim, type Reach } from '../../platform/teams/index.ts';
import { selectOpenIncidents } from '../../platform/store/incidents.ts';

export interface Change {
  readonly actor: Actor;
  readonly nowMs: number;
  readonly announcer: Announcer;
}

/** Throws `input.invalid` with the field. */
export function prepareWindow(input: MaintenanceInput, nowMs: number): MaintenanceWindow {
  const window = completeMaintenance(input);
  requireSchedule(window.schedule, nowMs);
  return window;
}

export const claimWindow = (db: Queryable, reach: Reach, { id, selector }: MaintenanceWindow) =>
  decideClaim(db, reach, { kind: 'maintenance', id, selectors: [selector], where: '/selector' });

/**
 * Writes a locked window if it has changed. Announced occurrences that have not started are cancelled
 * and announced again; ended ones stay ended. Throws `maintenance.begun` for a one-off window that
 * has started, unless only its end is later.
 */
export async function writeWindow(
  tx: Queryable,
  written: WrittenWindow,
  stored: StoredWindow | null,
  { actor, nowMs, announcer }: Change,
): Promise<void> {
  const { definition: window } = written;
  if (stored !== null && isDeepStrictEqual(stored.definition, window)) return;
  const { id } = window;
  const begunUntilMs = stored === null ? null : await selectBegunUntil(tx, id, nowMs);
  await requireChangeable(tx, window, stored, nowMs);
  const extension = await findExtension(tx, window, stored, nowMs);
  await endUnfinished(tx, id, { running: false, announced: true }, nowMs, announcer);
  const plannedUntilMs = plannedFrom(window, begunUntilMs, nowMs);
  await upsertWindow(tx, written, plannedUntilMs);
  await updateClaim(tx, 'maintenance', id, written.claim);
  if (extension === null) await announceDue(tx, written, plannedUntilMs, nowMs, announcer);
  else if (extension.untilMs > extension.running.endsAtMs)
    await announceExtension(tx, extension.running, extension.untilMs, nowMs, announcer);
  await insertAudit(tx, {
    actor,
    action: stored === null ? 'maintenance.created' : 'maintenance.changed',
    subject: id,
    detail: auditedFields(MAINTENANCE_KIND, stored, { definition: window }),
    before: stored === null ? null : digestOfState(stored.definition),
    after: digestOfState(window),
  });
}

/** Throws `maintenance.begun` if the stored window cannot become `window`. */
export async function requireChangeable(
  db: Queryable,
  window: MaintenanceWindow,
  stored: StoredWindow | null,
  nowMs: number,
): Promise<void> {
  if (stored?.definition.schedule.type !== 'once') return;
  if ((await findExtension(db, window, stored, nowMs)) !== null) return;
  requireAfter(window, await selectBegunUntil(db, window.id, nowMs), nowMs);
}

export const findRunning = async (db: Queryable, id: string, nowMs: number) =>
  (await selectRunning(db, nowMs)).findLast(({ window }) => window === id);

/** Null unless the edit changes nothing but the end of a running one-off window, and does not bring it forward. */
async function findExtension(
  db: Queryable,
  window: MaintenanceWindow,
  stored: StoredWindow | null,
  nowMs: number,
) {
  if (stored === null || window.schedule.type !== 'once') return null;
  const [{ until }, before] = [window.schedule, stored.definition];
  if (!isDeepStrictEqual(window, { ...before, schedule: { ...before.schedule, until } }))
    return null;
  const [running, untilMs] = [await findRunning(db, window.id, nowMs), parseTimestamp(until)];
  return running !== undefined && untilMs >= running.endsAtMs ? { running, untilMs } : null;
}

/** For a plan: a sentence for each window that it would extend during an outage. */
export async function foreseeExtensions(
  db: Queryable,
  windows: readonly MaintenanceWindow[],
  nowMs: number,
): Promise<string[]> {
  const begun = windows.filter(
    ({ schedule }) =>
      schedule.type === 'once' &&
      parseTimestamp(schedule.from) <= nowMs &&
      parseTimestamp(schedule.until) > nowMs,
  );
  const notes: string[] = [];
  for (const window of begun) {
    const added = await findExtension(db, window, await selectWindow(db, window.id), nowMs);
    if (added === null || added.untilMs === added.running.endsAtMs) continue;
    const failing = new Set((await selectOpenIncidents(db)).map(({ monitor }) => monitor));
    const down = added.running.monitors.filter((id) => failing.has(id));
    if (down.length > 0)
      notes.push(`Maintenance ${window.id} is extended. ${warnOfCountedTime(down)}`);
  }
  return notes;
}

/**
 * Extends the running occurrence. Like `endWindow`, it leaves the definition alone, so its file still applies.
 * Throws `maintenance.idle` or `input.invalid`.
 */
export async function extendWindow(
  tx: Queryable,
  { definition: { id, schedule } }: StoredWindow,
  input: MaintenanceExtension,
  { actor, nowMs, announcer }: Change,
): Promise<void> {
  const running = await findRunning(tx, id, nowMs);
  if (running === undefined)
    throw idle(id, 'Edit a window that has not begun. If it is over, schedule another.');
  const nextMs = schedule.type === 'cron' ? nextOccurrence(schedule, nowMs) : null;
  const untilMs = readExtension(input, running, nextMs);
  if (untilMs === running.endsAtMs) return;
  await announceExtension(tx, running, untilMs, nowMs, announcer);
  await insertAudit(tx, {
    actor,
    action: 'maintenance.extended',
    subject: id,
    detail: { until: formatTimestamp(untilMs) },
  });
}

/** An occurrence that is running or was ended early must not be announced again. */
function requireAfter(window: MaintenanceWindow, begunUntilMs: number | null, nowMs: number): void {
  const { id, schedule } = window;
  if (begunUntilMs === null) return;
  const isRunning = begunUntilMs > nowMs;
  const isEarlier = schedule.type === 'once' && parseTimestamp(schedule.from) < begunUntilMs;
  if (isRunning || (isEarlier && !isPast(window, nowMs))) throw begun(id, isRunning);
}

/**
 * Where the search for occurrences starts. It includes one that should be running now, unless that
 * overlaps the last started occurrence, which ends at `begunUntilMs`.
 */
function plannedFrom(
  { schedule }: MaintenanceWindow,
  begunUntilMs: number | null,
  nowMs: number,
): number {
  if (schedule.type === 'once') return parseTimestamp(schedule.from);
  return Math.min(
    nowMs,
    Math.max(nowMs - longestOccurrenceMs(schedule), begunUntilMs ?? -Infinity),
  );
}

export function isPast({ schedule }: MaintenanceWindow, nowMs: number): boolean {
  return schedule.type === 'once' && parseTimestamp(schedule.until) <= nowMs;
}

/** Ends the running occurrence. An upcoming one is cancelled only for a one-off window. */
export async function endWindow(
  tx: Queryable,
  { definition: { id, schedule } }: StoredWindow,
  { actor, nowMs, announcer }: Change,
): Promise<void> {
  const which = { running: true, announced: schedule.type === 'once' };
  const ended = await endUnfinished(tx, id, which, nowMs, announcer);
  if (ended === 0) {
    throw idle(
      id,
      `To stop future occurrences, delete the window: \`trustmonitor maintenance delete ${id}\`.`,
    );
  }
  await insertAudit(tx, { actor, action: 'maintenance.ended', subject: id, detail: { ended } });
}

/** Ends the running occurrence, cancels upcoming ones, and deletes the window. Announcements are kept. */
export async function removeWindow(
  tx: Queryable,
  { definition }: StoredWindow,
  { actor, nowMs, announcer }: Change,
): Promise<void> {
  const { id } = definition;
  const ended = await endUnfinished(tx, id, { running: true, announced: true }, nowMs, announcer);
  await markWindowRemoved(tx, id);
  const before = digestOfState(definition);
  const detail = { ended, ...auditedFields(MAINTENANCE_KIND, { definition }, null) };
  await insertAudit(tx, { actor, action: 'maintenance.removed', subject: id, detail, before });
}

export function exists(id: string, where: string, owner: OwnerName | null): TrustMonitorError {
  const whose = owner === null ? '' : `, applied by "${owner}"`;
  const detail = `window ${id} already exists${whose}`;
  return new TrustMonitorError('maintenance.exists', detail, {
    where,
    fields: [{ pointer: where, detail }],
    hint: 'Choose another id, or change the existing window.',
  });
}

export const idle = (id: string, hint: string): TrustMonitorError =>
  new TrustMonitorError('maintenance.idle', `no occurrence of ${id} is running`, { hint });

function begun(id: string, isRunning: boolean): TrustMonitorError {
  return new TrustMonitorError('maintenance.begun', `${id} has started and cannot be changed`, {
    hint: isRunning
      ? `Only its end can change. Give it a later \`until\` and nothing else, or end it early (\`trustmonitor maintenance end ${id}\`, or POST /v1/maintenance/${id}/end).`
      : 'It is over: undo the change, delete the window, or give it a start after its end.',
  });
}
