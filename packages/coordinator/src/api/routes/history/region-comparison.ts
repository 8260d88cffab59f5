/** `GET /v1/region-comparison`: all monitors by region, in one response. */
import { RegionComparison, Strict } from '@trustmonitor/protocol';
import Type from 'typebox';
import { selectDrains } from '../../../fleet/drains/drains-table.ts';
import { readCompared } from '../../../history/comparison/compared.ts';
import { compareNow } from '../../../history/comparison/now.ts';
import { compareDay, compareMonth } from '../../../history/comparison/past.ts';
import { selectMonitorPlaces } from '../../../platform/store/monitor-lists.ts';
import { reachIn } from '../../http/access/teams.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { MonitorSelection, filterOf, orderOf } from '../../http/monitor-selection.ts';

const Query = Strict({
  ...MonitorSelection,
  view: Type.Optional(
    Type.Enum(['now', 'day', 'month'], {
      description:
        '`now` (default): state and latest latency. `day`: 95th percentile of latency over 24 hours. `month`: uptime over 30 days.',
    }),
  ),
});

export function regionComparisonRoutes(app: Router, context: ApiContext): void {
  const { database, reader, keyRings, clock } = context;
  endpoints(app, 'history').get('/v1/region-comparison', {
    config: { isLong: true },
    scope: 'monitors:read',
    teams: 'filtered',
    operationId: 'getRegionComparison',
    summary: 'Compare what the regions see of all monitors',
    querystring: Query,
    response: { 200: RegionComparison },
    handler: async (request): Promise<RegionComparison> => {
      const { query } = request;
      const filter = filterOf(query, await reachIn(request).ids(database));
      const found = await selectMonitorPlaces(
        database,
        filter,
        orderOf('id', undefined),
        Number.MAX_SAFE_INTEGER,
      );
      const monitors = await readCompared(
        database,
        found.map(({ id }) => id),
        keyRings.members,
      );
      if (query.view === 'day') return compareDay(reader, monitors, clock());
      if (query.view === 'month') return compareMonth(reader, monitors, clock());
      return compareNow(database, monitors, await findVoting(context), clock());
    },
  });
}

async function findVoting({ database, keyRings, roster }: ApiContext): Promise<Set<string>> {
  const drains = await selectDrains(database);
  const working = keyRings.voters.filter(
    ({ agent, region }) =>
      roster.isAlive(agent) && !drains.agent.has(agent) && !drains.region.has(region),
  );
  return new Set(working.map(({ region }) => region));
}
