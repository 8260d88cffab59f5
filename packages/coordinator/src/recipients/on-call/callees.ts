/** Says whom the names of people and rotations stand for, and who stands in when nobody else is reached. */
import type { Callee, Contact } from '@trustmonitor/alerting';
import { channelsOf, covers, parseRecipient, matchTeam } from '@trustmonitor/protocol';
import { reachOf, type CalleeRoles } from '../../platform/teams/index.ts';
import { findPerson, whyUnreachable, type Person } from './people.ts';
import type { StoredRotation } from './rotations-table.ts';
import { isOffHoursAt, membersOf, nextShiftOf, whoIsOn } from './schedule.ts';

/** The people and rotations that the tree names, with their pointers. */
export const calleesIn = (tree: Parameters<typeof channelsOf>[0]) =>
  calleesAmong(channelsOf(tree).map(({ channel, pointer }) => ({ name: channel, pointer })));

export type OwnAlerts = readonly { readonly notify: string }[] | null | undefined;

/** The same for the `alerts` of a monitor or an SLO. */
export const calleesOf = (alerts: OwnAlerts) =>
  calleesAmong(
    (alerts ?? []).map(({ notify }, i) => ({ name: notify, pointer: `/alerts/${i}/notify` })),
  );

const calleesAmong = (named: readonly { name: string; pointer: string }[]) =>
  named
    .map((one) => ({ ...one, ...parseRecipient(one.name) }))
    .filter(({ kind }) => kind !== 'channel' && kind !== 'all-channels');

export type NamedCallee = ReturnType<typeof calleesAmong>[number];

export interface Staff {
  readonly people: readonly Person[];
  readonly rotations: readonly StoredRotation[];
}

export function calleeAt(name: string, { people, rotations }: Staff, atMs: number): Callee {
  const named = parseRecipient(name);
  if (named.kind === 'everybody') {
    return { onCall: everybodyAmong(people).flatMap(responderOf), fallback: [], members: [] };
  }
  const respondersOf = (names: readonly string[]): Contact[] =>
    names.flatMap((who) => responderOf(findPerson(people, who)));
  const rotation = rotations.find(({ definition }) => definition.id === named.id);
  if (named.kind !== 'rotation' || rotation === undefined) {
    const onCall = named.kind === 'person' ? respondersOf([named.id]) : [];
    return { onCall, fallback: [], members: [] };
  }
  return {
    onCall: respondersOf(listCalled(rotation, named.isNext, people, atMs)),
    fallback: rotation.definition.fallback ?? [],
    members: membersOf(rotation, people).flatMap(responderOf),
    ...(isOffHoursAt(rotation, atMs) && { isOffHours: true }),
  };
}

export function listCalled(
  rotation: StoredRotation,
  isNext: boolean,
  people: readonly Person[],
  atMs: number,
): readonly string[] {
  if (!isNext) return whoIsOn(rotation, atMs);
  return isOffHoursAt(rotation, atMs) ? [] : (nextShiftOf(rotation, people, atMs)?.people ?? []);
}

/** The teams in which that person, or a member of that rotation, has a role. None for a channel. */
export const listCalleeTeams = (name: string, staff: Staff): string[] =>
  listCalleeRoles(name, staff).flatMap(({ teams }) => teams);

/** For that person, or for each member of that rotation. */
export function listCalleeRoles(name: string, { people, rotations }: Staff): CalleeRoles[] {
  const { kind, id } = parseRecipient(name);
  if (kind === 'channel') return [];
  const rotation = rotations.find(({ definition }) => definition.id === id);
  const named =
    kind === 'person' ? [findPerson(people, id)] : rotation && membersOf(rotation, people);
  return (named ?? []).map((one) => ({
    teams: (one?.token.teamRoles ?? []).map(({ team }) => team.id),
    isLimited: one?.token.scopes.length === 0,
  }));
}

/** Viewers cannot acknowledge, so they are not woken. */
export const everybodyAmong = (people: readonly Person[]): Person[] =>
  people.filter(({ token }) => reachOf(token, 'incidents:write') !== null);

/** The admins of everything who can be notified; without any, everybody who can. */
export function adminsAmong(people: readonly Person[]): Person[] {
  const reachable = people.filter((person) => whyUnreachable(person) === null);
  const admins = reachable.filter(({ token }) => covers(token.scopes, 'admin'));
  return admins.length > 0 ? admins : reachable;
}

export function responderOf(person: Person | null): Contact[] {
  const reach = person && reachOf(person.token, 'incidents:read');
  const usable = person?.channels.filter(({ stored }) => stored !== null) ?? [];
  if (reach === null || usable.length === 0 || person?.isRefused === true) return [];
  const channels = usable.map(({ id, afterMs }) => ({ channel: id, afterMs }));
  const kept = person?.pagedFor === 'unrouted' && { keepsPages: true as const };
  return [{ channels, sees: reach.teams?.map(matchTeam) ?? null, ...kept }];
}

/** Those who are paged although no route names them. */
export function listVolunteers(people: readonly Person[]): Record<'all' | 'unrouted', Person[]> {
  const marked = people.filter(({ pagedFor }) => pagedFor);
  return {
    all: marked.filter(({ pagedFor }) => pagedFor === 'all'),
    unrouted: adminsAmong(marked).filter(({ pagedFor }) => pagedFor === 'unrouted'),
  };
}
