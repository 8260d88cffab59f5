/** A routing rule that notifies a team matches no monitor of another team, whatever labels that team chooses. */
import {
  ALL_CHANNELS,
  channelsOf,
  confine,
  type ConfinedSelector,
  type Routing,
} from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';
import { selectEverSelectable } from './members-table.ts';
import { contains, indexMonitors } from './rules.ts';
import { selectTeams } from './teams-table.ts';

const listNamed = ({ match, routes = [] }: Routing): string[] => [
  ...(match?.monitors ?? []),
  ...routes.flatMap(listNamed),
];

/** Without later steps, which often escalate beyond a team. */
const listNotifiedBelow = ({ routes = [] }: Routing): string[] =>
  routes.flatMap((one) => [...(one.notify ?? []), ...listNotifiedBelow(one)]);

export interface CalleeRoles {
  readonly teams: readonly string[];
  /** False for a person with a role for everything, who answers for more than their teams. */
  readonly isLimited: boolean;
}

/** `listRoles`: of each person that a name in a rule stands for. */
export async function confineRoutes(
  db: Queryable,
  tree: Routing,
  listRoles: (name: string) => readonly CalleeRoles[],
): Promise<Routing> {
  const all = tree.routes === undefined ? [] : await selectTeams(db);
  if (all.length === 0) return tree;
  const monitors = indexMonitors(await selectEverSelectable(db, listNamed(tree)));
  /** Empty for a receiver that is not only the teams'. */
  const listOwners = (name: string): readonly string[] => {
    const people = listRoles(name);
    if (people.length > 0)
      return people.every(({ isLimited }) => isLimited) ? people.flatMap(({ teams }) => teams) : [];
    return all.filter(({ channels }) => channels.includes(name)).map(({ id }) => id);
  };
  const visit = (route: Routing, inherited?: Routing['notify']): Routing => {
    const { match, routes, notify = inherited } = route;
    const visited = {
      ...route,
      ...(routes && { routes: routes.map((one) => visit(one, notify)) }),
    };
    if (match === undefined) return visited;
    const named = channelsOf(route).map(({ channel }) => channel);
    const called = new Set(named.flatMap(listRoles).flatMap(({ teams }) => teams));
    const teams = all.filter(
      ({ id, channels }) => called.has(id) || named.some((one) => channels.includes(one)),
    );
    if (contains(teams, match, monitors)) {
      return {
        ...visited,
        match: confine(match, { teams: teams.map(({ id }) => id), isJoint: true }),
      };
    }
    const owners = [...(notify ?? [ALL_CHANNELS]), ...listNotifiedBelow(route)].map(listOwners);
    // A rule that selects another team by that team's selector, or by ids, is meant to.
    const isByIds = match.monitors?.every((id) => monitors.has(id) || id.startsWith('notice:'));
    const isMeant = isByIds === true || contains(all, match, monitors);
    if (isMeant || owners.some(({ length }) => length === 0)) return visited;
    const forOwners: ConfinedSelector = { ...match, forTeams: [...new Set(owners.flat())] };
    return { ...visited, match: forOwners };
  };
  return visit(tree);
}
