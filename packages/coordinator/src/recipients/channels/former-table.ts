/** The former destinations of channels. In the outbox, one has the address `CHANNEL~NUMBER`, which no channel can have as its id. */
import type { FormerDestination } from '@trustmonitor/alerting';
import type { StoredChannel } from '../../platform/store/channels.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { ALERT } from '../../platform/store/alert-state.ts';

export interface StoredFormer extends FormerDestination {
  /** Its alias is the address. */
  readonly stored: StoredChannel | null;
}

export const isFormerAddress = (address: string): boolean => address.includes('~');

export const readChannelId = (address: string): string => address.replace(/~.*/, '');

const ADDRESS = `f.channel || '~' || f.number`;
const IS_NOTIFIED = `exists (
  select from alert where ended_at is null
     and ${ALERT.isFiringAt('f.channel')})`;

/** Keeps nothing, and so no secret, unless the channel awaits the end of an alert. */
export async function insertFormer(
  tx: Queryable,
  { channel, stored, added }: Pick<StoredFormer, 'channel' | 'stored' | 'added'>,
): Promise<void> {
  await tx.query(
    `insert into former_destination (channel, stored, added, unheard)
     select f.channel, $2, $3, array(
              select key from outbox_turn where channel = $1
              except select unnest(keys) from outbox
                      where channel = $1 and (delivered_at is not null or recipients is not null or unconfirmed > 0
                                              or phase = 'sending' and attempts = 1))
       from (select $1::text as channel) as f where ${IS_NOTIFIED}`,
    [channel, stored, added],
  );
}

/**
 * Nothing more goes to where the deleted channel led, not even what waits in the outbox. The rows stay without their
 * destinations, so that a later channel with this id is notified of open alerts from their beginning.
 */
export async function forgetDestinations(tx: Queryable, channel: string): Promise<void> {
  await tx.query('update former_destination set stored = null where channel = $1', [channel]);
  await tx.query(
    `delete from outbox where split_part(channel, '~', 1) = $1 and delivered_at is null and given_up_at is null`,
    [channel],
  );
}

/** Oldest first. */
export async function selectFormers(db: Queryable): Promise<StoredFormer[]> {
  const { rows } = await db.query<StoredFormer>(
    `select channel, number, added, unheard, case when stored is not null then ${ADDRESS} end as address,
            stored || jsonb_build_object('alias', ${ADDRESS}) as stored
       from former_destination f order by number`,
  );
  return rows;
}

export async function pruneFormers(db: Queryable): Promise<void> {
  await db.query(
    `delete from former_destination f
      where not ${IS_NOTIFIED}
        and not exists (select from alert_group where state ->> 'former' = ${ADDRESS} and state -> 'pending' <> '[]')
        and not exists (select from outbox_turn where channel = ${ADDRESS})`,
  );
}
