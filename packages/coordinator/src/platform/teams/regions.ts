/** A private region can belong to a team. Only that team sees it, and only its monitors may name it. */
import { TrustMonitorError, type Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';
import { selectForeignUses, selectRegionTeams } from '../store/private-regions.ts';
import type { TeamMonitor } from '../store/selectable-table.ts';
import type { Reach } from './reach.ts';
import { addEnclosing } from './rules.ts';
import { selectTeams } from './teams-table.ts';

/** The regions of other teams. A team sees those of the teams that it contains. */
export async function listHiddenRegions(db: Queryable, reach: Reach): Promise<Set<string>> {
  const owned = reach.isLimited ? [...(await selectRegionTeams(db))] : [];
  const all = owned.length === 0 ? [] : await selectTeams(db);
  const isHidden = (team: string): boolean => {
    const owner = all.filter(({ id }) => id === team);
    return !reach.has({ teams: addEnclosing(owner, all).map(({ id }) => id) });
  };
  return new Set(owned.flatMap(([region, team]) => (isHidden(team) ? region : [])));
}

/** For monitors that are being written. Throws `monitor.unknown_region`. */
export async function requireOwnRegions(
  db: Queryable,
  reach: Reach,
  monitors: readonly (TeamMonitor & Pick<Monitor, 'regions'>)[],
): Promise<void> {
  for (const [region, team] of await selectRegionTeams(db)) {
    const foreign = monitors.find(
      ({ regions, teams }) => regions.includes(region) && !teams.includes(team),
    );
    if (foreign === undefined) continue;
    const why = reach.has({ teams: [team] })
      ? `belongs to the team ${team}`
      : 'is not available to your teams';
    throw new TrustMonitorError(
      'monitor.unknown_region',
      `${foreign.id} names the region ${region}, which ${why}`,
      {
        where: '/regions',
        hint: 'Name another region, or put the monitor in the team of this one.',
      },
    );
  }
}

/** Runs `move`, and throws `team.unmovable` if it takes a monitor from the team whose region it names. */
export async function keepingRegions<T>(tx: Queryable, move: () => Promise<T>): Promise<T> {
  const before = new Set((await selectForeignUses(tx)).map(({ monitor }) => monitor));
  const result = await move();
  const left = (await selectForeignUses(tx)).find(({ monitor }) => !before.has(monitor));
  if (left === undefined) return result;
  const message = `${left.monitor} would leave the team ${left.team}, and names its region ${left.region}`;
  throw new TrustMonitorError('team.unmovable', message, {
    hint: 'Nothing was changed. Give the monitor other regions first.',
  });
}

/** Throws `team.in_use`. */
export async function requireNoRegion(db: Queryable, team: string): Promise<void> {
  const [region] = [...(await selectRegionTeams(db))].find(([, owner]) => owner === team) ?? [];
  if (region === undefined) return;
  throw new TrustMonitorError('team.in_use', `${team} still has the region ${region}`, {
    hint: `Remove the region first, or run "trustmonitor regions edit ${region} --no-team".`,
  });
}
