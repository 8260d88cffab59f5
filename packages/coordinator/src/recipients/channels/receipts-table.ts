/** Receipts of messages whose arrival is still open. */
import type { Queryable } from '../../platform/store/database.ts';
import type { Receipt } from '@trustmonitor/channels';
import { hasRows } from '../../platform/store/has-rows.ts';
import type { OutboxErrorCode } from './outbox-errors.ts';

export async function insertReceipts(
  db: Queryable,
  message: string,
  receipts: readonly Receipt[],
): Promise<void> {
  await db.query(
    `insert into outbox_receipt (message, recipient, reference, created_at, check_at)
     select id, recipient, reference, $now, $now + interval '2 seconds'
       from outbox, jsonb_to_recordset($2) as r (recipient text, reference text) where id = $1
     on conflict (message, recipient) do update
       set reference = excluded.reference, created_at = $now, check_at = excluded.check_at`,
    [message, JSON.stringify(receipts)],
  );
}

export interface OpenReceipt extends Receipt {
  readonly message: string;
  readonly channel: string;
  readonly ageSeconds: number;
  readonly redials: number;
  readonly isTest: boolean;
  /** The message's. */
  readonly errorCode: OutboxErrorCode | null;
}

/**
 * Claims due receipts by postponing them, for longer as they age. Messages that are still being
 * sent to other recipients wait.
 */
export async function claimReceipts(db: Queryable, limit: number): Promise<OpenReceipt[]> {
  const { rows } = await db.query<OpenReceipt>(
    `update outbox_receipt r
        set check_at = $now + least(interval '1 minute', interval '3 seconds' + ($now - r.created_at) / 2)
       from outbox o
      where o.id = r.message and (r.message, r.recipient) in (
              select message, recipient from outbox_receipt d join outbox m on m.id = d.message
               where check_at <= $now and coalesce(m.delivered_at, m.given_up_at) is not null
               order by check_at limit $1 for update of d skip locked)
     returning r.message, o.channel, r.recipient, r.reference, r.redials, o.error_code as "errorCode",
               o.payload ->> 'type' = 'channel.test' as "isTest",
               extract(epoch from $now - r.created_at)::float8 as "ageSeconds"`,
    [limit],
  );
  return rows;
}

export const hasReceipts = (db: Queryable): Promise<boolean> =>
  hasRows(db, 'select from outbox_receipt');

/**
 * Queues the message again for this recipient, whose receipt waits until that has ended. It holds back no
 * other message, because it has left its turn.
 */
export async function planRedial(
  db: Queryable,
  { message, recipient, redials }: OpenReceipt,
  { note, afterSeconds }: { readonly note: string; readonly afterSeconds: number },
): Promise<void> {
  await db.query(
    `with counted as (
       update outbox_receipt set redials = redials + 1
        where message = $1 and recipient = $2 and redials = $3 returning message)
     update outbox
        set recipients = case when coalesce(delivered_at, given_up_at) is null
                              then array_append(recipients, $2) else array[$2] end,
            delivered_at = null, given_up_at = null, is_redial = true, last_error = $4, error_code = null,
            next_attempt_at = $now + make_interval(secs => $5)
      where id in (select message from counted)`,
    [message, recipient, redials, note, afterSeconds],
  );
}

interface Closing {
  /** A lost message counts as given up. */
  readonly isLost: boolean;
  /** Added to the message's error, whose code then becomes `code`. */
  readonly note: string | null;
  readonly code?: OutboxErrorCode | undefined;
}

export async function closeReceipt(
  db: Queryable,
  { message, recipient }: Pick<OpenReceipt, 'message' | 'recipient'>,
  { isLost, note, code }: Closing,
): Promise<void> {
  await db.query(
    `with closed as (
       delete from outbox_receipt where message = $1 and recipient = $2 returning message)
     update outbox
        set last_error = left(nullif(concat_ws('; ', last_error, $4::text), ''), 1000),
            error_code = case when $4::text is null then error_code else $5 end,
            delivered_at = case when not $3 then delivered_at end,
            given_up_at = case when $3 then $now else given_up_at end
      where id in (select message from closed)`,
    [message, recipient, isLost, note, code ?? null],
  );
}
