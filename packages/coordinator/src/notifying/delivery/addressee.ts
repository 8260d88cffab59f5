/** The channel that a message goes to, and whose it is. */
import { channelIdOf, selectChannel, type StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { reachOf, type Reach } from '../../platform/teams/index.ts';
import { findPersonalChannel, loadPeople, type Person } from '../../recipients/on-call/people.ts';
import { reachOfChannel } from '../../recipients/channels/channel-reach.ts';
import { isFormerAddress, selectFormers } from '../../recipients/channels/former-table.ts';

export interface Addressee {
  readonly stored: StoredChannel;
  /** Null for a shared channel. */
  readonly person: Person | null;
}

/** Null if the channel is gone. */
export async function findAddressee(db: Queryable, channel: string): Promise<Addressee | null> {
  if (isFormerAddress(channel)) return findFormer(db, channel);
  const personal = await findPersonalChannel(db, channel);
  if (personal !== null) return personal;
  const stored = await selectChannel(db, channel);
  return stored && { stored, person: null };
}

async function findFormer(db: Queryable, address: string): Promise<Addressee | null> {
  const stored = (await selectFormers(db)).find((one) => one.address === address)?.stored ?? null;
  if (stored?.account === undefined) return stored && { stored, person: null };
  const person = (await loadPeople(db)).find(({ id }) => id === stored.account);
  return person === undefined ? null : { stored, person };
}

/** What an answer on this channel may acknowledge; null if nothing. */
export async function reachToAnswer(db: Queryable, to: Addressee): Promise<Reach | null> {
  if (to.person !== null) return reachOf(to.person.token, 'incidents:write');
  if (to.stored.definition.only !== undefined) return null;
  return reachOfChannel(db, channelIdOf(to.stored));
}
