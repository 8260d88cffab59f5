/** Who is notified of problems of the monitoring itself, which are not routed. */
import { selectAwaitingChannels } from '../channels/outbox-table.ts';
import {
  channelIdOf,
  selectSealedChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectTeams } from '../../platform/teams/index.ts';
import { adminsAmong, whoIsOn } from './callees.ts';
import { findPerson, loadPeople, storedChannelsOf } from './people.ts';
import { selectRotations } from './rotations-table.ts';

/**
 * Every channel. Unless one of them is outside all teams and so gets the details, also the admins and
 * those on call, by all their channels at once: a notice does not escalate, and may be sent while
 * the database cannot say which channel fails.
 */
export async function readNoticeChannels(db: Queryable, atMs: number): Promise<StoredChannel[]> {
  const shared = await selectSealedChannels(db);
  const teams = shared.length === 0 ? [] : await selectTeams(db);
  const ofTeams = new Set(teams.flatMap(({ channels }) => channels));
  if (shared.some(({ definition }) => !ofTeams.has(definition.id))) return shared;
  const people = await loadPeople(db, shared);
  const admins = adminsAmong(people);
  if (admins.length === 0) return shared;
  const onCall = (await selectRotations(db))
    .flatMap((rotation) => whoIsOn(rotation, false, atMs))
    .flatMap((who) => findPerson(people, who) ?? []);
  return [...shared, ...storedChannelsOf([...new Set([...admins, ...onCall])])];
}

/** The personal channels that wait for the recovery of these notices, on call or not. */
export async function readAwaitingChannels(
  db: Queryable,
  keys: readonly string[],
): Promise<string[]> {
  const personal = storedChannelsOf(await loadPeople(db)).map(channelIdOf);
  return personal.length === 0 ? [] : selectAwaitingChannels(db, personal, keys);
}
