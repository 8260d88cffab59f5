/** Updates ping deadlines in the transaction that writes heartbeat monitors. */
import { decodeCheck, takesPings, type Monitor } from '@trustmonitor/protocol';
import { isDeepStrictEqual } from 'node:util';
import type { Queryable } from '../../platform/store/database.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';
import { deleteHeartbeats, renewHeartbeat, startHeartbeat } from './heartbeats-table.ts';

export type Before = Pick<StoredMonitor, 'definition' | 'openIncident'>;

/**
 * `stored` has the previous revisions, except for new or deleted monitors.
 *
 * Changing the schedule or resuming restarts the deadline, unless an incident is open: only a ping
 * may resolve that.
 */
export async function expectReports(
  tx: Queryable,
  definitions: readonly Monitor[],
  stored: ReadonlyMap<string, Before>,
): Promise<void> {
  const others = definitions.filter(({ check }) => !takesPings(check));
  await deleteHeartbeats(
    tx,
    others.map(({ id }) => id),
  );
  for (const { id, check, enabled } of definitions) {
    const now = decodeCheck(check);
    if (now.type !== 'heartbeat') continue;
    const { definition: before, openIncident } = stored.get(id) ?? {};
    const was = before && decodeCheck(before.check);
    if (before === undefined || was?.type !== 'heartbeat') {
      await startHeartbeat(tx, id, now.heartbeat);
      continue;
    }
    const isSame = isDeepStrictEqual(was.heartbeat, now.heartbeat);
    const isRestarted = !isSame || (enabled && !before.enabled);
    if (isRestarted && openIncident === null) await renewHeartbeat(tx, id, now.heartbeat);
  }
}
