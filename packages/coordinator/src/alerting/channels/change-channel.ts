/** Saves and deletes one channel. `check` sees the stored one under its lock, and throws to refuse. */
import type { ChannelInput } from '@trustmonitor/protocol';
import { ROUTING_KIND, TrustMonitorError } from '@trustmonitor/protocol';
import { removeChannel, writeChannel } from './channels.ts';
import { lock, lockById } from '../../platform/store/advisory-locks.ts';
import { listUsers } from './recipient-users.ts';
import {
  selectChannel,
  selectEmailChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable, Database } from '../../platform/store/database.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import type { Actor } from '../../platform/store/audit.ts';
import { isAdmin } from '../../platform/accounts/tokens-table.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';

export async function requireChannel(db: Queryable, id: string): Promise<StoredChannel> {
  return found(await selectChannel(db, id), `channel ${id}`);
}

/** Whether somebody who is still an admin wrote or approved this email channel. */
export async function isApproved(db: Queryable, id: string): Promise<boolean> {
  await requireChannel(db, id);
  const channel = (await selectEmailChannels(db)).find(({ definition }) => definition.id === id);
  const approvedBy = channel?.approvedBy ?? null;
  return approvedBy !== null && isAdmin(db, approvedBy);
}

export function saveChannel(
  { database, secretBox }: { readonly database: Database; readonly secretBox: SecretBox },
  input: ChannelInput,
  actor: Actor,
  check: (stored: StoredChannel | null) => void,
): Promise<StoredChannel> {
  return database.transaction(async (tx) => {
    await lockById(tx, 'channel', input.id);
    const stored = await selectChannel(tx, input.id);
    check(stored);
    return writeChannel(tx, input, stored, secretBox, actor);
  });
}

export function deleteChannel(
  database: Database,
  id: string,
  actor: Actor,
  check: (stored: StoredChannel) => void,
): Promise<void> {
  return database.transaction(async (tx) => {
    // Prevents new references to it until it is deleted.
    await lock(tx, 'telling');
    await lockById(tx, 'channel', id);
    const stored = await requireChannel(tx, id);
    check(stored);
    await requireUnused(tx, id);
    await removeChannel(tx, stored, actor);
  });
}

/** A monitor that refers to a deleted channel would silently lose its notifications. */
async function requireUnused(tx: Queryable, id: string): Promise<void> {
  // A status page only stops mailing its subscribers.
  const users = (await listUsers(tx, id)).filter(({ kind }) => kind !== 'status_page');
  if (users[0]?.kind === ROUTING_KIND.name) {
    throw new TrustMonitorError('channel.busy', `the routing names ${id}`, {
      hint: 'Remove the channel from the routing first: PUT /v1/routing.',
    });
  }
  const monitors = users.slice(0, 5).map((user) => user.id);
  if (monitors.length === 0) return;
  throw new TrustMonitorError('channel.busy', `${monitors.join(', ')} would lose notifications`, {
    hint: 'Remove the channel from their alerts first.',
  });
}
