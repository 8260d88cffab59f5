/** Tells a change of a channel's destination from any other edit, and keeps the former one for the ends of its alerts. */
import { isDeepStrictEqual } from 'node:util';
import {
  channelKindOf,
  isTrustMonitorError,
  type Channel,
  type OpenedChannel,
} from '@trustmonitor/protocol';
import { channelIdOf, type StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { insertFormer } from './former-table.ts';

type Unseal = (stored: StoredChannel) => OpenedChannel;

/** Call when the channel is deleted. */
export const retireDestination = (tx: Queryable, stored: StoredChannel): Promise<void> =>
  insertFormer(tx, { channel: channelIdOf(stored), stored, added: null });

/** Call when the channel is edited. */
export async function changeDestination(
  tx: Queryable,
  before: StoredChannel,
  after: StoredChannel,
  unseal: Unseal,
): Promise<void> {
  if (!isDeepStrictEqual(readDestination(before, unseal), readDestination(after, unseal)))
    return retireDestination(tx, before);
  const [old, now] = [listRecipients(before.definition), listRecipients(after.definition)];
  const [removed, added] = [without(old, now), without(now, old)];
  if (removed.length + added.length === 0) return;
  // Through the account as it is now, whose password may have changed too.
  const {
    cc: _cc,
    bcc: _bcc,
    ...account
  } = after.definition as Channel & Record<'cc' | 'bcc', unknown>;
  const definition = { ...account, to: removed } as Channel;
  await insertFormer(tx, {
    channel: channelIdOf(before),
    stored: removed.length === 0 ? null : { ...after, definition },
    added: added.length < now.length ? added : null,
  });
}

/** Null if its secrets cannot be read, which an edit may be about to repair. */
function readDestination(stored: StoredChannel, unseal: Unseal): unknown[] | null {
  try {
    const opened: Readonly<Record<string, unknown>> = unseal(stored);
    const { type } = stored.definition;
    const { destination } = channelKindOf(type);
    return [type, opened['by'] === 'call', ...destination.map((field) => opened[field])];
  } catch (error) {
    if (isTrustMonitorError(error, 'key.invalid')) return null;
    throw error;
  }
}

function listRecipients(channel: Channel): string[] {
  if (channel.type === 'twilio') return channel.to ?? [];
  return channel.type === 'email' ? [channel.to, channel.cc ?? [], channel.bcc ?? []].flat() : [];
}

const without = (all: readonly string[], some: readonly string[]): string[] =>
  all.filter((one) => some.every((other) => other.toLowerCase() !== one.toLowerCase()));
