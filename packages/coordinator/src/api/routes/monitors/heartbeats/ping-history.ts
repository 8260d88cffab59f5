/** A heartbeat monitor's latest pings, with the job's output. */
import { PingResource, Slug, Strict, formatTimestamp } from '@trustmonitor/protocol';
import Type from 'typebox';
import { selectPings } from '../../../../fleet/heartbeats/pings-table.ts';
import type { ApiContext, Router } from '../../../http/context.ts';
import { endpoints } from '../../../http/endpoints.ts';
import { requireMonitor } from '../../../../manage/monitors/change.ts';
import { ofMonitor } from '../../../http/access/teams.ts';

export function pingHistoryRoutes(app: Router, { database }: ApiContext): void {
  endpoints(app, 'pings').get('/v1/monitors/:id/pings', {
    scope: 'monitors:read',
    teams: ofMonitor,
    summary: 'List the last 100 pings of a heartbeat monitor, newest first',
    params: Strict({ id: Slug }),
    response: { 200: Strict({ data: Type.Array(PingResource) }) },
    handler: async ({ params: { id } }) => {
      await requireMonitor(database, id);
      const pings = await selectPings(database, id);
      return { data: pings.map(({ atMs, ...ping }) => ({ at: formatTimestamp(atMs), ...ping })) };
    },
  });
}
