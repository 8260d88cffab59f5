/** Schedules, changes, ends or deletes one window: one transaction each, with its announcements. */
import type { MaintenanceInput, MaintenanceWindow } from '@trustmonitor/protocol';
import { changeSigned, type SignedChangeDeps } from '../../../alerting/incidents/signed-change.ts';
import { found, invalidInput } from '../../../platform/runtime/input-errors.ts';
import { lockById, shareLock } from '../../../platform/store/advisory-locks.ts';
import type { Actor } from '../../../platform/store/audit.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectWindow, type StoredWindow } from '../../../history/maintenance/maintenance-table.ts';
import {
  endWindow,
  exists,
  isPast,
  prepareWindow,
  removeWindow,
  writeWindow,
  claimWindow,
  type Change,
} from '../../../history/maintenance/windows.ts';
import type { Reach } from '../../../platform/teams/index.ts';

export async function requireWindow(db: Queryable, id: string): Promise<StoredWindow> {
  return found(await selectWindow(db, id), `window ${id}`);
}

/** Throws `maintenance.exists`. */
export function scheduleMaintenance(
  deps: SignedChangeDeps,
  input: MaintenanceInput,
  actor: Actor,
  reach: Reach,
): Promise<void> {
  const window = prepareUpcoming(input, deps.clock());
  return changeSigned(deps, actor, async (tx, change) => {
    await shareLock(tx, 'telling');
    await lockById(tx, 'window', window.id);
    const stored = await selectWindow(tx, window.id);
    if (stored !== null) throw exists(window.id, '/id', reach.isLimited ? null : stored.owner);
    const claim = await claimWindow(tx, reach, window);
    await writeWindow(tx, { definition: window, owner: null, claim }, null, change);
  });
}

export function changeMaintenance(
  deps: SignedChangeDeps,
  input: MaintenanceInput,
  actor: Actor,
  reach: Reach,
): Promise<void> {
  const window = prepareUpcoming(input, deps.clock());
  return changeLocked(deps, window.id, actor, async (tx, stored, change) => {
    const claim = await claimWindow(tx, reach, window);
    await writeWindow(tx, { definition: window, owner: stored.owner, claim }, stored, change);
  });
}

export function endMaintenance(deps: SignedChangeDeps, id: string, actor: Actor): Promise<void> {
  return changeLocked(deps, id, actor, endWindow);
}

export function deleteMaintenance(deps: SignedChangeDeps, id: string, actor: Actor): Promise<void> {
  return changeLocked(deps, id, actor, removeWindow);
}

function changeLocked(
  deps: SignedChangeDeps,
  id: string,
  actor: Actor,
  work: (tx: Queryable, stored: StoredWindow, change: Change) => Promise<void>,
): Promise<void> {
  return changeSigned(deps, actor, async (tx, change) => {
    await shareLock(tx, 'telling');
    await lockById(tx, 'window', id);
    await work(tx, await requireWindow(tx, id), change);
  });
}

function prepareUpcoming(input: MaintenanceInput, nowMs: number): MaintenanceWindow {
  const window = prepareWindow(input, nowMs);
  if (!isPast(window, nowMs)) return window;
  const hint = 'Maintenance is excluded from uptime only if it is announced in advance.';
  throw invalidInput('/until', 'the window is over already', hint);
}
