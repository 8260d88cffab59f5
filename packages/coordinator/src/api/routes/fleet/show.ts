/** Regions and agents as the API shows them: membership comes from the key ring, and liveness from keepalives. */
import {
  formatTimestamp,
  isEphemeral,
  isFunction,
  isPush,
  type AgentResource,
  type RegionResource,
  type RingKey,
} from '@trustmonitor/protocol';
import { AGREEING, probationMs, type RegionRecord } from '../../../fleet/quarantine/plan.ts';
import { placeNamed } from '../../../fleet/regions/places.ts';
import {
  selectRegionLocations,
  type Coordinates,
} from '../../../fleet/regions/region-locations-table.ts';
import { selectDrains, type Drain, type Drains } from '../../../fleet/drains/drains-table.ts';
import { selectQuarantine } from '../../../fleet/quarantine/quarantine-table.ts';
import { selectTrust, type StoredTrust } from '../../../fleet/trust/trust-table.ts';
import {
  abstentionOf,
  agreementOf,
  doubtfulMonitors,
  unknownScore,
  type TrustScore,
} from '../../../fleet/trust/score.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { selectRegionTeams } from '../../../platform/store/private-regions.ts';
import { listHiddenRegions, type Reach } from '../../../platform/teams/index.ts';
import type { ApiContext } from '../../http/context.ts';
import { networkGrade } from '../../../fleet/regions/grade.ts';
import { showDrain } from './drains.ts';
import { selectRegionNames } from '../../../fleet/regions/region-names-table.ts';

export const listAgents = async (context: ApiContext): Promise<AgentResource[]> =>
  agentsOf(context, await selectFleetState(context.database));

/** With each region's name and team, and without the regions of other teams. */
export async function listRegions(context: ApiContext, reach: Reach): Promise<RegionResource[]> {
  const { database } = context;
  const fleet = await selectFleetState(database);
  const regions = regionsOf(context, fleet, await selectRegionLocations(database));
  const teams = await selectRegionTeams(database);
  const names = await selectRegionNames(database);
  const hidden = await listHiddenRegions(database, reach);
  return regions.flatMap((one) => {
    const [name, team] = [names.get(one.region), teams.get(one.region)];
    const sharesMachineWith = one.sharesMachineWith.filter((other) => !hidden.has(other));
    return hidden.has(one.region)
      ? []
      : {
          ...one,
          ...(name !== undefined && { name }),
          ...(team !== undefined && { team }),
          sharesMachineWith,
        };
  });
}

/** Trust scores by agent, quarantines by region, and drains. */
interface FleetState {
  readonly trust: ReadonlyMap<string, StoredTrust>;
  readonly quarantine: ReadonlyMap<string, RegionRecord>;
  readonly drains: Drains;
}

/** Region locations set by operators. */
type Locations = ReadonlyMap<string, Coordinates>;

async function selectFleetState(db: Queryable): Promise<FleetState> {
  return {
    trust: await selectTrust(db),
    quarantine: await selectQuarantine(db),
    drains: await selectDrains(db),
  };
}

export function agentsOf({ keyRings, roster }: ApiContext, fleet: FleetState): AgentResource[] {
  // The coordinator's vote key and those of functions would always look offline.
  const keys = keyRings.ring
    .trustedKeysOf('agent-vote')
    .filter((key) => !isPush(key) && !isFunction(key));
  // An agent may have more than one key.
  const newest = new Map(keys.map((key) => [key.agent, key]));
  return [...newest.values()].flatMap((key) => showAgent(key, { roster, keyRings }, fleet));
}

function showAgent(
  key: RingKey,
  { roster, keyRings }: Pick<ApiContext, 'roster' | 'keyRings'>,
  { trust, quarantine, drains }: FleetState,
): AgentResource[] {
  const { agent, region, group } = key;
  if (agent === null || region === null || group === null || roster.isForgotten(agent)) return [];
  const status = roster.status(agent);
  const noBrowser = roster.readBrowserProblem(agent);
  const diagnostics = roster.readDiagnostics(agent);
  return [
    {
      id: agent,
      agent,
      region,
      group,
      state: status === undefined ? 'never_seen' : roster.isAlive(agent) ? 'alive' : 'lost',
      version: status?.version ?? null,
      lastSeenAt: status === undefined ? null : formatTimestamp(status.lastSeenAtMs),
      skewMs: status?.skewMs ?? null,
      spooledBatches: status?.spooledBatches ?? null,
      ...showTrust(trust.get(agent)?.score ?? unknownScore(0)),
      quarantined: (quarantine.get(region)?.sinceMs ?? null) !== null,
      drain: showAgentDrain(drains.agent.get(agent), roster.hasConfirmedDrain(agent)),
      regionDrained: drains.region.has(region),
      ...(!keyRings.ring.vouchesFor(key.kid) && { unvouched: true }),
      ...(isEphemeral(key) && { ephemeral: true }),
      plugins: [...roster.listPlugins(agent)],
      ...(noBrowser !== null && { noBrowser }),
      shortages: [...(roster.listShortages(agent) ?? [])],
      addresses: [...roster.listAddresses(agent)],
      ...(status && { startedAt: formatTimestamp(status.startedAtMs) }),
      ...(diagnostics && { diagnostics }),
    },
  ];
}

function showAgentDrain(drain: Drain | undefined, confirmed: boolean): AgentResource['drain'] {
  return drain === undefined ? null : { ...showDrain(drain), confirmed };
}

function showTrust(score: TrustScore) {
  const { totals, flaggedAtMs } = score;
  const flagged = flaggedAtMs !== null;
  return {
    agreement: agreementOf(score),
    abstention: abstentionOf(score),
    ...totals,
    flagged,
    flaggedAt: flagged ? formatTimestamp(flaggedAtMs) : null,
    doubtfulMonitors: flagged ? doubtfulMonitors(score) : [],
  };
}

function mean(values: readonly number[]): number | null {
  if (values.length === 0) return null;
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

export function regionsOf(
  context: ApiContext,
  fleet: FleetState,
  locations: Locations = new Map(),
): RegionResource[] {
  const agents = agentsOf(context, fleet);
  const { members, ring } = context.keyRings;
  const voting = members.filter((member) => !isPush(member));
  const empty = (ring.document.delegation?.regions ?? []).filter(({ region }) =>
    voting.every((member) => member.region !== region),
  );
  const regionOf = new Map(agents.map(({ agent, region }) => [agent, region]));
  const machines = networkGrade(context).sharedMachines.map((shared) =>
    shared.flatMap((agent) => regionOf.get(agent) ?? []),
  );
  return [...voting, ...empty].map(({ region, group }, position) => {
    const beside = new Set(machines.filter((shared) => shared.includes(region)).flat());
    const here = agents.filter((agent) => agent.region === region);
    const drain = fleet.drains.region.get(region);
    return {
      id: region,
      region,
      group,
      ...(ring.isPrivate(region) && { private: true }),
      ...(position >= voting.length && { empty: true }),
      agents: here.length,
      alive: here.filter(({ state }) => state === 'alive').length,
      flagged: here.filter((agent) => agent.flagged).length,
      agreement: mean(here.flatMap((agent) => agent.agreement ?? [])),
      quarantine: showQuarantine(fleet.quarantine.get(region)),
      drain: drain === undefined ? null : showDrain(drain),
      sharesMachineWith: [...beside].filter((other) => other !== region).toSorted(),
      location: showLocation(region, locations),
    };
  });
}

function showLocation(region: string, locations: Locations): RegionResource['location'] {
  const configured = locations.get(region);
  if (configured !== undefined) return { ...configured, source: 'set' };
  const named = placeNamed(region);
  return named === null ? null : { ...named, source: 'name' };
}

function showQuarantine(record: RegionRecord | undefined): RegionResource['quarantine'] {
  if (record === undefined || record.sinceMs === null) return null;
  const { reason, sinceMs, agreeing, offence } = record;
  return {
    reason,
    since: formatTimestamp(sinceMs),
    agreeing,
    needed: AGREEING,
    probationMs: probationMs(record),
    offence,
  };
}
