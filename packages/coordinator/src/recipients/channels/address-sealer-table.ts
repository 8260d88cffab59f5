/** Shared, limited and personal channels and former destinations as they are stored, for `address-sealer.ts`. */
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';

const SWAPS = {
  shared: `update channel set definition = $4, sealed_secrets = $5
            where id = $1 and definition = $2 and sealed_secrets = $3`,
  limited: `update limited_channel set definition = $4, sealed_secrets = $5
             where id = $1 and definition = $2 and sealed_secrets = $3`,
  personal: `update personal_channel set definition = jsonb_set(definition, '{channel}', $4), sealed_secrets = $5
              where id = $1 and definition -> 'channel' = $2 and sealed_secrets = $3`,
  former: `update former_destination
              set stored = stored || jsonb_build_object('definition', $4::jsonb, 'sealedSecrets', $5::jsonb)
            where number::text = $1 and stored -> 'definition' = $2 and stored -> 'sealedSecrets' = $3`,
};

interface ChannelRow extends StoredChannel {
  readonly id: string;
  readonly place: keyof typeof SWAPS;
}

export async function selectAllChannels(db: Queryable): Promise<ChannelRow[]> {
  const { rows } = await db.query<ChannelRow>(
    `select id, definition, sealed_secrets as "sealedSecrets", 'shared' as place from channel
     union all
     select id, definition, sealed_secrets, 'limited' from limited_channel
     union all
     select id, definition -> 'channel', sealed_secrets, 'personal' from personal_channel
      where definition ->> 'by' = 'channel'
     union all
     select number::text, stored -> 'definition', stored -> 'sealedSecrets', 'former' from former_destination
      where stored is not null`,
  );
  return rows;
}

/** Does nothing if it has changed since. Its settings stay the same, and so do its receiver and its approval. */
export async function swapChannel(
  db: Queryable,
  before: ChannelRow,
  after: StoredChannel,
): Promise<void> {
  await db.query(SWAPS[before.place], [
    before.id,
    before.definition,
    before.sealedSecrets,
    after.definition,
    after.sealedSecrets,
  ]);
}
