/** The context of a failure: its incident group, and maintenance. */
import type { Neighbour, PlannedWindow, PlannedWork } from '@trustmonitor/alerting';
import { isSelected, areApart, type Monitor } from '@trustmonitor/protocol';
import { runningWindows } from '../../history/maintenance/running.ts';
import type { Queryable } from '../../platform/store/database.ts';
import type { GroupNeighbour } from './around-table.ts';
import { selectMemberships, type Memberships } from '../../platform/teams/index.ts';

export interface Around {
  readonly windows: readonly PlannedWindow[];
  readonly memberships: Memberships;
}

/** Stands for a monitor that some who read the explanation may not see. */
export const UNNAMED = 'a monitor of another team';

/** Read once for all monitors that fail at that time. `monitors` are those and their neighbours. */
export async function lookAround(
  db: Queryable,
  atMs: number,
  monitors: readonly string[],
): Promise<Around> {
  return {
    windows: await runningWindows(db, atMs),
    memberships: await selectMemberships(db, monitors),
  };
}

/** As the readers of the monitor's incident may know them. */
export function neighboursOf(
  monitor: Monitor,
  others: readonly GroupNeighbour[],
  { memberships }: Around,
): Neighbour[] {
  const readers = memberships.get(monitor.id) ?? [];
  return others.flatMap(({ monitor: id, ...other }): Neighbour[] => {
    if (id === monitor.id) return [];
    const teams = memberships.get(id) ?? [];
    if (areApart({ teams: readers }, { teams }) && monitor.dependsOn?.includes(id) !== true)
      return [];
    const isKnown = readers.every((team) => teams.includes(team));
    return [isKnown ? other : { ...other, name: UNNAMED, reason: 'it is down' }];
  });
}

/** The monitor's maintenance in progress at that time. */
export function plannedFor(
  monitor: Monitor,
  atMs: number,
  { windows, memberships }: Around,
): PlannedWork[] {
  const teams = memberships.get(monitor.id) ?? [];
  return windows
    .filter(({ fromMs, untilMs }) => fromMs <= atMs && untilMs > atMs)
    .filter(({ selector }) => isSelected({ ...monitor, teams }, selector))
    .map(({ reason, fromMs }) => ({ reason, fromMs }));
}
