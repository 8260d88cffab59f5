/** Lets callers find and acknowledge alerts without the database. */
import { FiringAlert, isTrustMonitorError, PageOf, PageQuery } from '@trustmonitor/protocol';
import type { MemoryAcks } from '../../../alerting/in-memory/acks.ts';
import { Reach } from '../../../platform/teams/index.ts';
import { idIn, outOfReach, reachIn, type TeamGuard } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { BY_UUID, paginate } from '../../http/pagination.ts';

export function firingAlertRoutes(app: Router, { alertsInMemory: memory }: ApiContext): void {
  endpoints(app, 'incidents').get('/v1/firing-alerts', {
    scope: 'incidents:read',
    teams: 'filtered',
    config: { outlivesDatabase: true },
    summary: 'List the alerts that can be acknowledged, newest first; works without the database',
    querystring: PageQuery,
    response: { 200: PageOf(FiringAlert) },
    handler(request) {
      const reach = reachIn(request);
      const all = memory?.listFiring(reach) ?? [];
      return paginate(request.query, BY_UUID, (before, limit) =>
        Promise.resolve(all.filter(({ id }) => before === null || id < before).slice(0, limit)),
      );
    },
  });
}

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
