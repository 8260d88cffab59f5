/** Converts stored monitors to API resources. */
import {
  checkKindOf,
  formatTimestamp,
  takesPings,
  uuid7Time,
  anomalyModeOf,
  writtenMonitor,
  type AnomalyResource,
  type CheckDefinition,
  type Member,
  type MonitorSpec,
  type MonitorResource,
  type MonitorRevisionResource,
} from '@trustmonitor/protocol';
import type { FastifyRequest } from 'fastify';
import { showUnconfirmed } from '../../../messages/second-opinion.ts';
import type { MaintenanceState } from '../../../history/uptime/maintenance-state.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { withTeams, type StoredMonitor } from '../../../platform/store/monitors.ts';
import type { StoredRevision } from '../../../platform/store/revisions.ts';
import { listMembers } from '../../../core/rounds/scheduler.ts';
import type { ApiContext } from '../../http/context.ts';
import { holds, showTeams } from '../../../platform/teams/index.ts';

/** A revision never changes, and finding its shortest form takes a fraction of a millisecond. */
const MAX_SPECS = 20_000;
const specsOf = new WeakMap<Queryable, Map<string, MonitorSpec>>();

/** The monitor's shortest input form. */
function specOf({ definition, revision }: StoredRevision | StoredMonitor, db: Queryable) {
  const specs = specsOf.getOrInsertComputed(db, () => new Map<string, MonitorSpec>());
  const key = `${definition.id}/${revision}`;
  const known = specs.get(key);
  if (known !== undefined) return known;
  const spec = writtenMonitor(definition);
  specs.set(key, spec);
  const [oldest] = specs.keys();
  if (specs.size > MAX_SPECS && oldest !== undefined) specs.delete(oldest);
  return spec;
}

export function showMonitor(
  stored: StoredMonitor,
  {
    keyRings,
    pings,
    database,
    roster,
    borrowed,
  }: Omit<ApiContext, 'database'> & { readonly database: Queryable },
  { token }: Pick<FastifyRequest, 'token'>,
  maintenance: MaintenanceState,
): MonitorResource {
  const { definition } = stored;
  const members = listMembers(definition, keyRings.members);
  const unaware = roster.unaware(definition);
  const lacking = new Set([...roster.unable(definition.check), ...unaware]);
  const able = members.filter(({ region }) => !lacking.has(region));
  const inside = able.filter(({ region }) => !stored.state?.outside?.regions.includes(region));
  const groups = new Set(inside.map(({ group }) => group));
  const isOld = members.some(({ region }) => unaware.has(region));
  const lacks = () => roster.whyNoBrowser(members.map(({ region }) => region));
  const unable =
    able.length === 0 && members.length > 0
      ? { unable: whyUnable(definition.check, isOld, lacks()) }
      : {};
  const overruled = stored.state?.overruled;
  const showsPing = takesPings(definition.check) && holds(token, 'monitors:write', stored);
  return {
    ...definition,
    ...(stored.client !== null && { client: stored.client }),
    spec: specOf(stored, database),
    revision: stored.revision,
    checkDigest: stored.checkDigest,
    verdict: stored.verdict,
    ...(stored.unknownReason !== null && { unknownReason: stored.unknownReason }),
    ...showRegionStates(stored, members),
    shown: shownState(stored),
    openAnomalies: anomaliesOf(stored),
    unconfirmed: groups.size < 2 && borrowed.borrowedFor(definition) === undefined,
    ...(overruled && { secondOpinion: showUnconfirmed(overruled.second) }),
    ...unable,
    pingUrl: showsPing ? pings.urlOf(definition.id) : null,
    openIncident: stored.openIncident,
    flapping: stored.flappingSince === null ? null : { since: stored.flappingSince.toISOString() },
    ...maintenance(withTeams(stored)),
    lastRoundAt: stored.lastRoundAt?.toISOString() ?? null,
    createdAt: stored.createdAt.toISOString(),
    updatedAt: stored.updatedAt.toISOString(),
    owner: stored.owner,
    ...showTeams(stored),
  };
}

function showRegionStates(
  { definition, state: known }: StoredMonitor,
  members: readonly Member[],
): Pick<MonitorResource, 'regionStates'> {
  const regions = known?.regional?.regions ?? [];
  // If no region gets through, none is singled out.
  const isDeniedToAll = known?.reached?.length === 0;
  const regionStates = regions.flatMap(({ region, state, round }) => {
    if (state === null || state === 'up' || members.every((one) => one.region !== region))
      return [];
    return {
      region,
      state: state === 'refused' && isDeniedToAll ? ('down' as const) : state,
      since: formatTimestamp(uuid7Time(round)),
    };
  });
  return definition.enabled && regionStates.length > 0 ? { regionStates } : {};
}

function whyUnable(check: CheckDefinition, isOld: boolean, noBrowser: readonly string[]): string {
  const { type, program } = checkKindOf(check);
  if (isOld) return 'The agents are too old for this check: run `trustmonitor agents upgrade`.';
  const lack = program?.describeLack(check, noBrowser);
  return lack ?? `No region can run checks of type ${type}.`;
}

/** A monitor that is paused, or has detection off, has no ongoing anomalies. */
export function anomaliesOf({ definition, openAnomalies }: StoredMonitor): AnomalyResource[] {
  if (!definition.enabled) return [];
  const shown = openAnomalies.filter(({ kind }) => anomalyModeOf(definition, kind) !== 'off');
  return shown.map(({ since, regions, ...one }) => ({
    ...one,
    since: new Date(since).toISOString(),
    regions: [...regions],
  }));
}

/** A worse state takes precedence over an anomaly. */
function shownState(stored: StoredMonitor): MonitorResource['shown'] {
  const { verdict } = stored;
  if (stored.isWaiting) return { state: null, reason: 'verdict' };
  return verdict === 'up' && anomaliesOf(stored).length > 0
    ? { state: 'degraded', reason: 'anomaly' }
    : { state: verdict, reason: 'verdict' };
}

export function showRevision(stored: StoredRevision, db: Queryable): MonitorRevisionResource {
  const { revision, definition, checkDigest, createdAt } = stored;
  const spec = specOf(stored, db);
  return { revision, checkDigest, createdAt: createdAt.toISOString(), definition, spec };
}
