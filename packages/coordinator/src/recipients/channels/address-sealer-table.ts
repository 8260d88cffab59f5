/** Shared and personal channels as they are stored, for `address-sealer.ts`. */
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';

interface ChannelRow extends StoredChannel {
  readonly id: string;
  readonly isPersonal: boolean;
}

export async function selectAllChannels(db: Queryable): Promise<ChannelRow[]> {
  const { rows } = await db.query<ChannelRow>(
    `select id, definition, sealed_secrets as "sealedSecrets", false as "isPersonal" from channel
     union all
     select id, definition -> 'channel', sealed_secrets, true from personal_channel
      where definition ->> 'by' = 'channel'`,
  );
  return rows;
}

/** Does nothing if it has changed since. Its settings stay the same, and so do its receiver and its approval. */
export async function swapChannel(
  db: Queryable,
  before: ChannelRow,
  after: StoredChannel,
): Promise<void> {
  const { isPersonal } = before;
  await db.query(
    isPersonal
      ? `update personal_channel set definition = jsonb_set(definition, '{channel}', $4), sealed_secrets = $5
          where id = $1 and definition -> 'channel' = $2 and sealed_secrets = $3`
      : `update channel set definition = $4, sealed_secrets = $5
          where id = $1 and definition = $2 and sealed_secrets = $3`,
    [before.id, before.definition, before.sealedSecrets, after.definition, after.sealedSecrets],
  );
}
