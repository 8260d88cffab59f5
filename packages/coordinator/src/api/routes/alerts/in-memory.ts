/** Lets the routes that acknowledge work without the database. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { MemoryAcks } from '../../../alerting/in-memory/acks.ts';
import { Reach } from '../../../platform/teams/index.ts';
import { idIn, outOfReach, type TeamGuard } from '../../http/access/teams.ts';

/** The database decides about the incident or warning `id`, unless it is away or has yet to get it. */
export async function orInMemory<T>(
  memory: MemoryAcks | null,
  id: string,
  ways: { readonly stored: () => Promise<T>; readonly remembered: (memory: MemoryAcks) => T },
): Promise<T> {
  if (memory === null) return ways.stored();
  if (memory.isDatabaseAway && memory.isWithin(id, Reach.ALL)) return ways.remembered(memory);
  return ways.stored().catch((error: unknown) => {
    const isLacking = isTrustMonitorError(error, 'not_found') && memory.isUnrecorded(id);
    if (isLacking || isTrustMonitorError(error, 'postgres.unavailable'))
      return ways.remembered(memory);
    throw error;
  });
}

/** Falls back on the teams that were last read. */
export function guardInMemoryToo(
  memory: MemoryAcks | null,
  what: string,
  guard: TeamGuard,
): TeamGuard {
  return (request, reach, db) =>
    orInMemory(memory, idIn(request), {
      stored: () => guard(request, reach, db),
      remembered(alerts) {
        if (!alerts.isWithin(idIn(request), reach)) throw outOfReach(`open ${what}`, idIn(request));
      },
    });
}
