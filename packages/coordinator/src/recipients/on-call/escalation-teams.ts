/** The named escalations among the routing rules, and the teams that may choose each. */
import { channelsOf, escalationIdOf, type Routing, type Team } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { listCalleeTeams, type Staff } from './callees.ts';
import { loadPeople } from './people.ts';
import { selectRotations } from './rotations-table.ts';

export interface NamedEscalation {
  readonly id: string;
  readonly name: string;
  /** Those with a channel, a person or a rotation that it names. */
  readonly teams: readonly string[];
}

export function listNamedEscalations(
  { routes = [] }: Routing,
  teams: readonly Team[],
  staff: Staff,
): NamedEscalation[] {
  return routes.flatMap((rule) => {
    const id = escalationIdOf(rule);
    if (id === null) return [];
    const named = channelsOf(rule).map(({ channel }) => channel);
    const called = new Set(named.flatMap((name) => listCalleeTeams(name, staff)));
    const own = teams.filter(
      (team) => called.has(team.id) || named.some((name) => team.channels.includes(name)),
    );
    return { id, name: rule.name ?? id, teams: own.map((team) => team.id) };
  });
}

/** Only the given `teams` are considered. */
export async function loadNamedEscalations(
  db: Queryable,
  teams: readonly Team[],
): Promise<NamedEscalation[]> {
  const staff = { people: await loadPeople(db), rotations: await selectRotations(db) };
  return listNamedEscalations((await selectRouting(db)) ?? {}, teams, staff);
}
