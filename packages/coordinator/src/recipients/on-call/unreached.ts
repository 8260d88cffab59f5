/** Says why the people and rotations that a route names would not get a monitor's alert. */
import { parseRecipient, type Claim } from '@trustmonitor/protocol';
import { holds, type Reach } from '../../platform/teams/index.ts';
import { everybodyAmong, listCalled, listCalleeTeams, type Staff } from './callees.ts';
import { findPerson, whyUnreachable, type Person } from './people.ts';
import { isOffHoursAt, nameOf } from './schedule.ts';

interface Scene extends Staff {
  readonly monitor: Claim;
  /** The ids of the personal channels whose messages do not arrive. */
  readonly failing: readonly string[];
  readonly atMs: number;
  /** The reader's. */
  readonly reach: Reach;
}

export const ONLY_OWN_TEAMS = 'gets only the alerts of their teams';

export const isColleague = (reach: Reach, person: Person | null): boolean =>
  reach.has({ teams: person?.token.teamRoles.map(({ team }) => team.id) ?? [] });

export function listUnreached(name: string, scene: Scene): string[] {
  const { people, rotations, monitor, failing, atMs, reach } = scene;
  const sees = ({ token }: Person) => holds(token, 'incidents:read', monitor);
  const ofPerson = (person: Person | null, who: string): string[] => {
    const why = person === null || sees(person) ? whyUnreachable(person, failing) : ONLY_OWN_TEAMS;
    const shown = isColleague(reach, person)
      ? (person?.name ?? who)
      : 'Somebody outside your teams';
    return why === null ? [] : [`${shown} ${why}.`];
  };
  const named = parseRecipient(name);
  if (named.kind === 'person') return ofPerson(findPerson(people, named.id), named.id);
  if (named.kind === 'everybody') {
    return everybodyAmong(people)
      .filter(sees)
      .flatMap((one) => ofPerson(one, one.name));
  }
  const rotation = rotations.find(({ definition }) => definition.id === named.id);
  if (named.kind !== 'rotation' || rotation === undefined) return [];
  if (isOffHoursAt(rotation, atMs)) return [];
  const onCall = listCalled(rotation, named.isNext, people, atMs);
  if (onCall.length > 0) return onCall.flatMap((who) => ofPerson(findPerson(people, who), who));
  const shown = reach.has({ teams: listCalleeTeams(name, scene) })
    ? nameOf(rotation)
    : 'a rotation';
  return [`Nobody is ${named.isNext ? 'next' : 'on call'} in ${shown}.`];
}
