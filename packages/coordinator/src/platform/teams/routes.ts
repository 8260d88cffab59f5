/** A routing rule that selects a team's monitors and notifies that team matches no other monitor. */
import { channelsOf, confine, type Routing } from '@trustmonitor/protocol';
import type { Queryable } from '../store/database.ts';
import { selectEverSelectable } from './members-table.ts';
import { contains, indexMonitors } from './rules.ts';
import { selectTeams } from './teams-table.ts';

const listNamed = ({ match, routes = [] }: Routing): string[] => [
  ...(match?.monitors ?? []),
  ...routes.flatMap(listNamed),
];

/** `listTeams`: the teams of a person or a rotation that a rule names. */
export async function confineRoutes(
  db: Queryable,
  tree: Routing,
  listTeams: (name: string) => readonly string[],
): Promise<Routing> {
  const all = tree.routes === undefined ? [] : await selectTeams(db);
  if (all.length === 0) return tree;
  const monitors = indexMonitors(await selectEverSelectable(db, listNamed(tree)));
  const visit = (route: Routing): Routing => {
    const { match, routes } = route;
    const visited = { ...route, ...(routes && { routes: routes.map(visit) }) };
    if (match === undefined) return visited;
    const named = channelsOf(route).map(({ channel }) => channel);
    const called = new Set(named.flatMap(listTeams));
    const teams = all.filter(
      ({ id, channels }) => called.has(id) || named.some((one) => channels.includes(one)),
    );
    if (!contains(teams, match, monitors)) return visited;
    return {
      ...visited,
      match: confine(match, { teams: teams.map(({ id }) => id), isJoint: true }),
    };
  };
  return visit(tree);
}
