/** A summary of the whole network. */
import { StatusResource, formatTimestamp } from '@trustmonitor/protocol';
import { countFlapping } from '../../../messages/alerts-table.ts';
import { countInMaintenance } from '../../../history/maintenance/running.ts';
import { countOpenIncidents } from '../../../platform/store/incidents.ts';
import { selectDrains } from '../../../fleet/drains/drains-table.ts';
import { selectQuarantine } from '../../../fleet/quarantine/quarantine-table.ts';
import { countByVerdict } from '../../../platform/store/monitors.ts';
import type { ApiContext, Router } from '../../http/context.ts';
import { endpoints } from '../../http/endpoints.ts';
import { healthOf } from './health.ts';
import { agentsOf, regionsOf } from '../fleet/show.ts';
import { reachIn } from '../../http/access/teams.ts';
import { listHiddenRegions, type Reach } from '../../../platform/teams/index.ts';

export function statusRoutes(app: Router, context: ApiContext): void {
  endpoints(app, 'health').get('/v1/status', {
    scope: 'monitors:read',
    teams: 'filtered',
    summary: 'Show a summary of monitors, incidents, regions and agents',
    response: { 200: StatusResource },
    handler: (request) => statusOf(context, reachIn(request)),
  });
}

async function statusOf(context: ApiContext, reach: Reach): Promise<StatusResource> {
  const { database, keyRings, clock } = context;
  const among = await reach.ids(database);
  const quarantine = await selectQuarantine(database);
  const drains = await selectDrains(database);
  const fleet = { trust: new Map(), quarantine, drains };
  const hidden = await listHiddenRegions(database, reach);
  const agents = agentsOf(context, fleet).filter(({ region }) => !hidden.has(region));
  const regions = regionsOf(context, fleet).filter(
    ({ region, empty }) => empty !== true && !hidden.has(region),
  );
  const { ring } = keyRings;
  return {
    network: ring.network,
    at: formatTimestamp(clock()),
    health: await healthOf(context),
    monitors: {
      ...summed(await countByVerdict(database, among)),
      flapping: await countFlapping(database, among),
      inMaintenance: await countInMaintenance(database, clock(), reach),
    },
    openIncidents: await countOpenIncidents(database, among),
    regions: {
      total: regions.length,
      alive: regions.filter(({ alive }) => alive > 0).length,
      quarantined: regions.filter((region) => region.quarantine !== null).length,
      drained: regions.filter(({ drain }) => drain !== null).length,
    },
    agents: {
      total: agents.length,
      alive: agents.filter(({ state }) => state === 'alive').length,
      lost: agents.filter(({ state }) => state === 'lost').length,
    },
    keyring: { version: ring.version, expiresAt: ring.document.expires },
  };
}

function summed(
  rows: Awaited<ReturnType<typeof countByVerdict>>,
): Omit<StatusResource['monitors'], 'flapping' | 'inMaintenance'> {
  const sum = (test: (row: (typeof rows)[number]) => boolean): number =>
    rows.filter(test).reduce((total, { count }) => total + count, 0);
  const withVerdict = (verdict: string | null): number =>
    sum((row) => row.enabled && row.verdict === verdict);
  return {
    total: sum(() => true),
    paused: sum(({ enabled }) => !enabled),
    up: withVerdict('up'),
    degraded: withVerdict('degraded'),
    partial: withVerdict('partial'),
    down: withVerdict('down'),
    unknown: withVerdict('unknown'),
    pending: withVerdict(null),
    anomalous: rows
      .filter(({ enabled, verdict }) => enabled && verdict === 'up')
      .reduce((total, { anomalous }) => total + anomalous, 0),
  };
}
