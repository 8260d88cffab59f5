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

/** `listTeams`: the teams of each person that a name in a rule stands for. */
export async function confineRoutes(
  db: Queryable,
  tree: Routing,
  listTeams: (name: string) => readonly (readonly string[])[],
): Promise<Routing> {
  const all = tree.routes === undefined ? [] : await selectTeams(db);
  if (all.length === 0) return tree;
  const monitors = indexMonitors(await selectEverSelectable(db, listNamed(tree)));
  /** Empty for a receiver that is not only the teams'. */
  const listOwners = (name: string): readonly string[] => {
    const people = listTeams(name);
    if (people.length > 0) return people.every(({ length }) => length > 0) ? people.flat() : [];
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
    const called = new Set(named.flatMap(listTeams).flat());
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
    if (owners.some(({ length }) => length === 0) || contains(all, match, monitors)) return visited;
    const forOwners: ConfinedSelector = { ...match, forTeams: [...new Set(owners.flat())] };
    return { ...visited, match: forOwners };
  };
  return visit(tree);
}
