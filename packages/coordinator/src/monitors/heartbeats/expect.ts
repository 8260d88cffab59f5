/** Updates ping deadlines in the transaction that writes heartbeat monitors. */
import type { Monitor } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../../store/database.ts';
import type { StoredMonitor } from '../../store/monitors.ts';
import { deleteHeartbeats, renewHeartbeat, startHeartbeat } from './heartbeats-table.ts';

/**
 * `stored` has the previous revisions, except for new or deleted monitors.
 *
 * Changing the schedule or resuming restarts the deadline, unless an incident is open: only a ping
 * may resolve that.
 */
export async function expectReports(
  tx: Queryable,
  definitions: readonly Monitor[],
  stored: ReadonlyMap<string, StoredMonitor>,
): Promise<void> {
  const others = definitions.filter(({ check }) => check.type !== 'heartbeat');
  await deleteHeartbeats(
    tx,
    others.map(({ id }) => id),
  );
  for (const definition of definitions) {
    await expectReport(tx, definition, stored.get(definition.id) ?? null);
  }
}

async function expectReport(
  tx: Queryable,
  { id, check, enabled }: Monitor,
  stored: StoredMonitor | null,
): Promise<void> {
  if (check.type !== 'heartbeat') return;
  const expected = check.heartbeat;
  const before = stored?.definition;
  if (before?.check.type !== 'heartbeat') {
    await startHeartbeat(tx, id, expected);
    return;
  }
  const isSame = isDeepStrictEqual(before.check.heartbeat, expected);
  const isRestarted = !isSame || (enabled && !before.enabled);
  if (isRestarted && stored?.openIncident === null) await renewHeartbeat(tx, id, expected);
}
