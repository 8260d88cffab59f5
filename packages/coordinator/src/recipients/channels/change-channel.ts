/** What the API asks about one channel. */
import { ROUTING_KIND, TrustMonitorError } from '@trustmonitor/protocol';
import { listUsers } from './recipient-users.ts';
import {
  selectChannel,
  selectEmailChannels,
  type StoredChannel,
} from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { found } from '../../platform/runtime/input-errors.ts';
import { isAdmin } from '../../platform/accounts/tokens-table.ts';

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

/** A monitor that refers to a deleted channel would silently lose its notifications. */
export async function requireDeletable(tx: Queryable, id: string): Promise<void> {
  // A status page only stops mailing its subscribers.
  const users = (await listUsers(tx, id)).filter(({ kind }) => kind !== 'status_page');
  if (users[0]?.kind === ROUTING_KIND.name) {
    throw new TrustMonitorError('channel.busy', `the routing names ${id}`, {
      hint: 'Remove the channel from the routing first.',
    });
  }
  const monitors = users.slice(0, 5).map((user) => user.id);
  if (monitors.length === 0) return;
  const more = users.length > monitors.length ? ' and others' : '';
  throw new TrustMonitorError(
    'channel.busy',
    `${monitors.join(', ')}${more} would lose notifications`,
    {
      hint: 'Remove the channel from their alerts first.',
    },
  );
}
