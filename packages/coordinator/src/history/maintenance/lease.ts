/**
 * A lease ends a window early when its holder, such as a deploy job, is killed. A short window that is extended again and
 * again would not do: an extension counts as downtime for a monitor that is already down.
 */
import { parseDuration, type MaintenanceLease } from '@trustmonitor/protocol';
import { invalidInput } from '../../platform/runtime/input-errors.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { updateLease, type StoredWindow } from './maintenance-table.ts';
import { endWindow, findRunning, idle, type Change } from './windows.ts';

/** Starts or renews the lease of a locked window. Throws `maintenance.idle` or `input.invalid`. */
export async function renewLease(
  tx: Queryable,
  { definition: { id, schedule } }: StoredWindow,
  { duration }: MaintenanceLease,
  nowMs: number,
): Promise<void> {
  const untilMs = nowMs + parseDuration(duration, '/duration');
  if (schedule.type !== 'once') throw invalidInput('/id', 'a recurring window cannot have a lease');
  if ((await findRunning(tx, id, nowMs)) === undefined)
    throw idle(id, 'Only a running window can have a lease.');
  await updateLease(tx, id, untilMs);
}

/** Ends a locked window, unless its lease was renewed in the meantime. */
export async function expireLease(
  tx: Queryable,
  stored: StoredWindow,
  change: Change,
): Promise<void> {
  const { id } = stored.definition;
  if (stored.leaseUntilMs === null || stored.leaseUntilMs > change.nowMs) return;
  await updateLease(tx, id, null);
  if ((await findRunning(tx, id, change.nowMs)) !== undefined) await endWindow(tx, stored, change);
}
