/** A revision of a heartbeat monitor -> when its job has to report, in the same transaction. */
import type { Monitor } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../../store/database.ts';
import type { StoredMonitor } from '../../store/monitors.ts';
import { deleteHeartbeats, renewHeartbeat, startHeartbeat } from './heartbeats-table.ts';

/**
 * `stored` has the revisions before; a monitor that is new or was deleted is not among them.
 *
 * A new period or schedule, or the end of a pause, begins a whole window: the job was not told before.
 * In an open incident it does not, because only a report of the job may end that.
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
  const isAnew = !isSame || (enabled && !before.enabled);
  if (isAnew && stored?.openIncident === null) await renewHeartbeat(tx, id, expected);
}
