/** Who may see and acknowledge an alert, by the roles and teams that were last read. */
import type { Scope } from '@trustmonitor/protocol';
import { channelIdOf } from '../../platform/store/channels.ts';
import { reachOf, type Reach } from '../../platform/teams/index.ts';
import { findChannelReach } from '../../recipients/channels/channel-reach.ts';
import type { Addressee } from '../delivery/addressee.ts';
import type { Snapshot } from './snapshot.ts';

/** Null if the channel is gone. */
export function recallAddressee({ routing }: Snapshot, channel: string): Addressee | null {
  const stored = routing.channels.find((one) => channelIdOf(one) === channel);
  const person = routing.people.find(
    (one) => one.id === stored?.account || one.channels.some(({ id }) => id === channel),
  );
  return stored === undefined ? null : { stored, person: person ?? null };
}

/** The teams in which the reader of a channel has the scope; null if in none. A shared channel sees what its teams see. */
export function recallReach(snapshot: Snapshot, channel: string, scope: Scope): Reach | null {
  const token = recallAddressee(snapshot, channel)?.person?.token;
  return token ? reachOf(token, scope) : findChannelReach(snapshot.routing.teams, channel);
}
