/** Stores, announces and ends maintenance windows. */
import { requireSchedule } from '@trustmonitor/alerting';
import {
  TrustMonitorError,
  completeMaintenance,
  parseTimestamp,
  type MaintenanceInput,
  type MaintenanceWindow,
  type OwnerName,
} from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import { mayWrite, prunes, type Ownership } from '../monitors/ownership.ts';
import { digestOfState } from '../runtime/state-digest.ts';
import { lockById } from '../store/advisory-locks.ts';
import { insertAudit, type Actor } from '../store/audit.ts';
import type { Queryable } from '../store/database.ts';
import {
  markWindowRemoved,
  selectWindow,
  selectWindowsBeside,
  updateWindowOwner,
  upsertWindow,
  type StoredWindow,
} from './maintenance-table.ts';
import { selectBegunUntil } from './occurrences-table.ts';
import { announceDue, endUnfinished, type Announcer } from './announce.ts';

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

/**
 * Writes a locked window if it has changed. Announced occurrences that have not started are cancelled
 * and announced again; ended ones stay ended. Throws `maintenance.begun` for a one-off window that
 * has started. The owner may change at any time.
 */
export async function writeWindow(
  tx: Queryable,
  window: MaintenanceWindow,
  stored: StoredWindow | null,
  owner: OwnerName | null,
  { actor, nowMs, announcer }: Change,
): Promise<void> {
  if (stored !== null && isDeepStrictEqual(stored.definition, window)) {
    await changeOwner(tx, stored, owner, actor);
    return;
  }
  const { id } = window;
  const begunUntilMs = stored === null ? null : await selectBegunUntil(tx, id, nowMs);
  if (stored?.definition.schedule.type === 'once') requireAfter(window, begunUntilMs, nowMs);
  await endUnfinished(tx, id, { running: false, announced: true }, nowMs, announcer);
  const plannedUntilMs = plannedFrom(window, begunUntilMs, nowMs);
  await upsertWindow(tx, window, owner, plannedUntilMs);
  await announceDue(tx, window, plannedUntilMs, nowMs, announcer);
  await insertAudit(tx, {
    actor,
    action: stored === null ? 'maintenance.created' : 'maintenance.changed',
    subject: id,
    before: stored === null ? null : digestOfState(stored.definition),
    after: digestOfState(window),
  });
}

async function changeOwner(
  tx: Queryable,
  { definition: { id }, owner: previousOwner }: StoredWindow,
  owner: OwnerName | null,
  actor: Actor,
): Promise<void> {
  if (previousOwner === owner) return;
  await updateWindowOwner(tx, id, owner);
  const detail = { owner, previousOwner };
  await insertAudit(tx, { actor, action: 'maintenance.owner_changed', subject: id, detail });
}

/** An occurrence that is running or was ended early must not be announced again. */
function requireAfter(window: MaintenanceWindow, begunUntilMs: number | null, nowMs: number): void {
  const { id, schedule } = window;
  if (begunUntilMs === null) return;
  const isRunning = begunUntilMs > nowMs;
  const isEarlier = schedule.type === 'once' && parseTimestamp(schedule.from) < begunUntilMs;
  if (isRunning || (isEarlier && !isPast(window, nowMs))) throw begun(id);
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
  return Math.min(nowMs, Math.max(nowMs - schedule.durationMs, begunUntilMs ?? -Infinity));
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
    throw new TrustMonitorError('maintenance.idle', `no occurrence of ${id} is running`, {
      hint: `To stop future occurrences, delete the window: DELETE /v1/maintenance/${id}.`,
    });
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
  const detail = { ended };
  await insertAudit(tx, { actor, action: 'maintenance.removed', subject: id, detail, before });
}

/** The windows of a file, under its owner's name. */
export interface AppliedWindows extends Ownership {
  /** In the order of the file. */
  readonly windows: readonly MaintenanceWindow[];
}

/** Whether applying these would write or remove any. */
export async function touchesWindows(
  db: Queryable,
  { owner, prune, windows }: AppliedWindows,
): Promise<boolean> {
  if (windows.length > 0) return true;
  return prune && (await selectWindowsBeside(db, owner, [])).length > 0;
}

/**
 * Pruning removes the owner's windows that the file omits. Past windows are not created, since files
 * often keep old ones.
 */
export async function applyWindows(
  tx: Queryable,
  plan: AppliedWindows,
  change: Change,
): Promise<void> {
  const { owner, prune, windows } = plan;
  const ids = windows.map(({ id }) => id);
  const beside = prune ? await selectWindowsBeside(tx, owner, ids) : [];
  const pruned = beside.map(({ definition }) => definition.id);
  // In a fixed order and before announcing, so that the holder of the log's lock never waits for a window.
  for (const id of [...ids, ...pruned].toSorted()) await lockById(tx, 'window', id);
  for (const [i, window] of windows.entries()) {
    const stored = await selectWindow(tx, window.id);
    if (stored === null && isPast(window, change.nowMs)) continue;
    if (stored !== null && !mayWrite(plan, stored.owner)) {
      throw exists(window.id, `/maintenance/${i}/id`, stored.owner);
    }
    await writeWindow(tx, window, stored, owner, change);
  }
  for (const id of pruned) {
    const stored = await selectWindow(tx, id);
    // It may have been taken over or deleted before it was locked.
    if (stored !== null && prunes(plan, stored.owner)) await removeWindow(tx, stored, change);
  }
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

function begun(id: string): TrustMonitorError {
  return new TrustMonitorError('maintenance.begun', `${id} has started and cannot be changed`, {
    hint: `End it early with POST /v1/maintenance/${id}/end, or create a window with another id.`,
  });
}
