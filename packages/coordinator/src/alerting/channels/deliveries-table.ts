/** Delivery history, read from the outbox. */
import { TrustMonitorError, type Uuid7 } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

export interface StoredDelivery {
  readonly id: string;
  /** Insertion order (a bigint), used as the cursor. */
  readonly number: string;
  readonly channel: string;
  readonly incident: Uuid7 | null;
  /** `incident.opened`, `channel.test`, ... */
  readonly type: string;
  readonly createdAt: Date;
  readonly attempts: number;
  readonly lastError: string | null;
  readonly nextAttemptAt: Date;
  readonly state: 'pending' | 'delivered' | 'given_up';
  readonly endedAt: Date | null;
}

/** A message that its service has only queued is still pending. */
const RECEIPTS = 'from outbox_receipt where message = outbox.id';
const COLUMNS = `id, number, channel, incident, payload->>'type' as type, created_at as "createdAt",
  attempts, last_error as "lastError",
  coalesce((select min(check_at) ${RECEIPTS}), next_attempt_at) as "nextAttemptAt",
  coalesce(given_up_at, case when not exists (select ${RECEIPTS}) then delivered_at end) as "endedAt",
  case when delivered_at is not null and not exists (select ${RECEIPTS}) then 'delivered'
       when given_up_at is not null then 'given_up' else 'pending' end as state`;

/** One page of a channel's deliveries, newest first. */
export async function selectDeliveryPage(
  db: Queryable,
  channel: string,
  before: string | null,
  limit: number,
): Promise<StoredDelivery[]> {
  const { rows } = await db.query<StoredDelivery>(
    `select ${COLUMNS} from outbox
      where channel = $1 and ($2::bigint is null or number < $2) order by number desc limit $3`,
    [channel, before, limit],
  );
  return rows;
}

/** An incident's deliveries, oldest first. */
export async function selectDeliveriesOf(
  db: Queryable,
  incident: Uuid7,
  limit: number,
): Promise<StoredDelivery[]> {
  const { rows } = await db.query<StoredDelivery>(
    `select ${COLUMNS} from outbox
      where incident = $1 or incidents @> array[$1::uuid] order by number limit $2`,
    [incident, limit],
  );
  return rows;
}

/**
 * What these channels were sent about an alert that is no incident, oldest first. A key can recur, and
 * a row has the time at which its transaction began.
 */
export async function selectDeliveriesByKey(
  db: Queryable,
  channels: readonly string[],
  key: string,
  since: Date,
): Promise<StoredDelivery[]> {
  const { rows } = await db.query<StoredDelivery>(
    `select ${COLUMNS} from outbox
      where channel = any($1::text[]) and $2 = any(keys)
        and created_at >= $3::timestamptz - interval '1 minute' order by number`,
    [channels, key, since],
  );
  return rows;
}

export interface DoneDelivery {
  readonly id: string;
  readonly channel: string;
  readonly payload: unknown;
  readonly createdAt: Date;
  /** Null when it was delivered. */
  readonly error: string | null;
}

/** Records a message that was sent directly, and will not be retried. */
export async function insertDone(tx: Queryable, done: DoneDelivery): Promise<StoredDelivery> {
  const { rows } = await tx.query<StoredDelivery>(
    `insert into outbox (id, channel, payload, created_at, attempts, last_error, delivered_at,
                         given_up_at)
     values ($1, $2, $3, $4, 1, $5, case when $5::text is null then now() end,
             case when $5::text is not null then now() end)
     returning ${COLUMNS}`,
    [done.id, done.channel, done.payload, done.createdAt, done.error],
  );
  const [stored] = rows;
  if (stored === undefined) throw new TrustMonitorError('internal', 'a delivery was not recorded');
  return stored;
}
