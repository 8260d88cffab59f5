/** The channel that may carry sign-in links: the operator of its mail server can read them. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { selectEmailChannels, type StoredChannel } from '../../../platform/store/channels.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { isAdmin } from '../../../platform/accounts/tokens-table.ts';

export type MailChannel =
  /** The settings as they were approved, so that a change before the sending has no effect. */
  | { readonly channel: StoredChannel; readonly approvedBy: Uuid7 }
  /** `refusal` is null if there is no email channel. */
  | { readonly channel: null; readonly refusal: string | null };

/** The first email channel whose settings were written or approved by somebody who is still an admin. */
export async function findMailChannel(db: Queryable): Promise<MailChannel> {
  const channels = await selectEmailChannels(db);
  for (const { approvedBy, ...channel } of channels) {
    if (approvedBy !== null && (await isAdmin(db, approvedBy))) return { channel, approvedBy };
  }
  const id = channels[0]?.definition.id;
  if (id === undefined) return { channel: null, refusal: null };
  const refusal = `no current admin wrote or approved the settings of the channel ${id}, and its mail server could read sign-in links. An admin of everything can run: trustmonitor channels approve ${id}`;
  return { channel: null, refusal };
}
