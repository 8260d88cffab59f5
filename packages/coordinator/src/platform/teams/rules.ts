/**
 * Which teams own a monitor, or something that selects monitors. These rules run when it is written,
 * with the writer's rights, and the result is stored. Readers use only what is stored.
 */
import { isSelected, type Claim, type Selectable, type Selector } from '@trustmonitor/protocol';
import type { TeamMonitor } from '../store/selectable-table.ts';

interface Team {
  readonly id: string;
  readonly selector: Selector;
}

export const NO_TEAM: Claim = { teams: [] };

/** By id, including deleted ones. */
export type Monitors = ReadonlyMap<string, TeamMonitor>;

export const indexMonitors = (all: readonly TeamMonitor[]): Monitors =>
  new Map(all.map((monitor) => [monitor.id, monitor]));

const listIds = (teams: readonly Team[]): string[] => teams.map(({ id }) => id).toSorted();

const isMember = (monitor: TeamMonitor | undefined, teams: readonly Team[]): boolean =>
  teams.some(({ id }) => monitor?.teams.includes(id) === true);

/** Adds the teams that an admin has put around these, by a selector that includes theirs. Null is all. */
export function addEnclosing<T extends Team>(some: readonly Team[] | null, all: readonly T[]): T[] {
  return all.filter(
    (outer) =>
      some?.some(({ id, selector }) => id === outer.id || narrows(selector, outer.selector)) ??
      true,
  );
}

/**
 * A monitor joins a team when its writer makes it match the team's selector, and leaves when they end
 * that. Only the teams in `acting` take part.
 */
export function placeMonitor(
  acting: readonly Team[],
  before: TeamMonitor | undefined,
  after: Selectable,
): string[] {
  const teams = new Set(before?.teams);
  for (const { id, selector } of acting) {
    const matches = isSelected(after, selector);
    if (matches === (before !== undefined && isSelected(before, selector))) continue;
    if (matches) teams.add(id);
    else teams.delete(id);
  }
  return [...teams].toSorted();
}

/** Whether the selector repeats one of the teams', or names only their monitors by id. */
export function contains(teams: readonly Team[], selector: Selector, monitors: Monitors): boolean {
  return repeats(teams, selector) || namesOnly(teams, selector, monitors);
}

const repeats = (teams: readonly Team[], selector: Selector): boolean =>
  teams.some((team) => narrows(selector, team.selector));

const namesOnly = (teams: readonly Team[], selector: Selector, monitors: Monitors): boolean =>
  selector.monitors?.every((id) => isMember(monitors.get(id), teams)) === true;

/** Whether the selector repeats the team's, or names one of its monitors by id. */
export const touches = (team: Team, selector: Selector, monitors: Monitors): boolean =>
  repeats([team], selector) ||
  selector.monitors?.some((id) => isMember(monitors.get(id), [team])) === true;

/** Those of `teams` that each contain all selectors; or else the fewest that do so together. */
export function claimAmong(
  teams: readonly Team[],
  selectors: readonly Selector[],
  monitors: Monitors,
): Claim {
  return findClaim(teams, selectors, (some, selector) => contains(some, selector, monitors));
}

/**
 * For a writer who sees every monitor. An id that is also the name of a monitor elsewhere may mean
 * that one, so it gives no team the claim.
 */
export function claimUnambiguous(
  teams: readonly Team[],
  selectors: readonly Selector[],
  monitors: Monitors,
): Claim {
  return findClaim(
    teams,
    selectors,
    (some, selector) =>
      repeats(some, selector) ||
      (namesOnly(some, selector, monitors) &&
        [...monitors.values()].every((one) => isMember(one, some) || !isSelected(one, selector))),
  );
}

function findClaim(
  teams: readonly Team[],
  selectors: readonly Selector[],
  fits: (some: readonly Team[], selector: Selector) => boolean,
): Claim {
  const suffice = (some: readonly Team[]) => selectors.every((selector) => fits(some, selector));
  if (selectors.length === 0 || !suffice(teams)) return NO_TEAM;
  const each = teams.filter((team) => suffice([team]));
  if (each.length > 0) return { teams: listIds(each) };
  let needed = teams;
  for (const team of teams) {
    const others = needed.filter((one) => one !== team);
    if (suffice(others)) needed = others;
  }
  return { teams: listIds(needed), isJoint: true };
}

/** Whether `inner` has every condition of `outer`, with the same patterns or fewer. */
function narrows(inner: Selector, outer: Selector): boolean {
  const isSubset = (some: readonly string[] | undefined, all: readonly string[] | undefined) =>
    all === undefined || some?.every((pattern) => all.includes(pattern)) === true;
  return (
    isSubset(inner.monitors, outer.monitors) &&
    isSubset(inner.groups, outer.groups) &&
    Object.entries(outer.labels ?? {}).every(([name, pattern]) => inner.labels?.[name] === pattern)
  );
}
