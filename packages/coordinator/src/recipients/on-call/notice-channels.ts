/** Who is notified of problems of the monitoring itself, unless a route names them. */
import { channelKindOf, type Routing } from '@trustmonitor/protocol';
import { selectAwaitingChannels } from '../channels/deliveries-table.ts';
import { selectRouting } from '../../messages/routing-table.ts';
import { inheritWording } from '../../messages/wording/inherit.ts';
import {
  channelIdOf,
  isOnlyCarrier,
  selectSealedChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectTeams } from '../../platform/teams/index.ts';
import { adminsAmong, listVolunteers } from './callees.ts';
import { whoIsOn } from './schedule.ts';
import { findPerson, loadPeople, storedChannelsOf } from './people.ts';
import { selectRotations } from './rotations-table.ts';

/** Ready for sending while the database is away. */
export async function readNoticeChannels(
  db: Queryable,
  atMs: number,
  isQuiet = false,
): Promise<StoredChannel[]> {
  const channels = await chooseChannels(db, atMs, isQuiet);
  const routing = channels.length === 0 ? null : await selectRouting(db);
  return channels.map((one) => inheritWording(one, routing));
}

/**
 * Every channel. Unless one of them is outside all teams and so gets the details, also the admins and
 * those on call, by all their channels at once: a notice may be sent while
 * the database cannot say which channel fails. A quiet notice skips the channels that page.
 * Those who stood in before there was such a channel keep their pages.
 */
async function chooseChannels(
  db: Queryable,
  atMs: number,
  isQuiet: boolean,
): Promise<StoredChannel[]> {
  const isFit = ({ definition }: StoredChannel) =>
    !isQuiet || !channelKindOf(definition.type).traits.isPaging;
  const all = await selectSealedChannels(db);
  const shared = all.filter((one) => isFit(one) && !isOnlyCarrier(one));
  const teams = shared.length === 0 ? [] : await selectTeams(db);
  const ofTeams = new Set(teams.flatMap(({ channels }) => channels));
  const isCovered = shared.some(({ definition }) => !ofTeams.has(definition.id));
  if (isCovered && isQuiet) return shared;
  const everybody = await loadPeople(db, all);
  const people = everybody.filter(({ pagedFor }) => !isCovered || pagedFor === 'unrouted');
  if (people.length === 0) return shared;
  const admins = isCovered ? listVolunteers(everybody).unrouted : adminsAmong(people);
  const onCall = (await selectRotations(db))
    .flatMap((rotation) => whoIsOn(rotation, atMs))
    .flatMap((who) => findPerson(people, who) ?? []);
  return [...shared, ...storedChannelsOf([...new Set([...admins, ...onCall])]).filter(isFit)];
}

/** The names that the routing pages first. If its root names nobody: every channel that no later step names. */
export async function readFirstStep(db: Queryable, atMs: number): Promise<string[]> {
  const tree = (await selectRouting(db)) ?? {};
  if (tree.notify?.length) return [...tree.notify];
  const routes = listRoutes(tree);
  const first = routes.flatMap(({ notify = [] }) => notify);
  const later = routes.flatMap(({ escalate = [] }) => escalate.flatMap(({ notify }) => notify));
  const all = (await chooseChannels(db, atMs, false)).map(channelIdOf);
  return all.filter((id) => first.includes(id) || !later.includes(id));
}

const listRoutes = (route: Routing): Routing[] => [
  route,
  ...(route.routes ?? []).flatMap(listRoutes),
];

/** For a problem of the team's private region. If it has no channel: those outside all teams, or else the admins'. */
export async function readTeamChannels(db: Queryable, team: string): Promise<string[]> {
  const all = await selectSealedChannels(db);
  const shared = all.filter((one) => !isOnlyCarrier(one)).map(channelIdOf);
  const teams = await selectTeams(db);
  const own = shared.filter((id) =>
    teams.some((one) => one.id === team && one.channels.includes(id)),
  );
  if (own.length > 0) return own;
  const outside = shared.filter((id) => !teams.some(({ channels }) => channels.includes(id)));
  if (outside.length > 0) return outside;
  return storedChannelsOf(adminsAmong(await loadPeople(db, all))).map(channelIdOf);
}

/** The channels that wait for the recovery of these notices, whether or not they would get them now. */
export async function readAwaitingChannels(
  db: Queryable,
  keys: readonly string[],
): Promise<string[]> {
  const shared = await selectSealedChannels(db);
  const all = [...shared, ...storedChannelsOf(await loadPeople(db, shared))];
  return selectAwaitingChannels(db, all.map(channelIdOf), keys);
}
