import type { Team } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';
import { Reach, selectTeams } from '../../platform/teams/index.ts';
import { readChannelId } from './former-table.ts';

/** A channel that belongs to teams sees what they see together. */
export function findChannelReach(all: readonly Team[], channel: string): Reach {
  const teams = all.filter(({ channels }) => channels.includes(readChannelId(channel)));
  return teams.length === 0 ? Reach.ALL : new Reach(teams);
}

export const reachOfChannel = async (db: Queryable, channel: string): Promise<Reach> =>
  findChannelReach(await selectTeams(db), channel);
