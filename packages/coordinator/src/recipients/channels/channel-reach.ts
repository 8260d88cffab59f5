import type { Queryable } from '../../platform/store/database.ts';
import { Reach, selectTeams } from '../../platform/teams/index.ts';
import { readChannelId } from './former-table.ts';

/** A channel that belongs to teams sees what they see together. */
export async function reachOfChannel(db: Queryable, channel: string): Promise<Reach> {
  const teams = (await selectTeams(db)).filter(({ channels }) =>
    channels.includes(readChannelId(channel)),
  );
  return teams.length === 0 ? Reach.ALL : new Reach(teams);
}
