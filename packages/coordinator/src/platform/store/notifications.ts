/** LISTEN/NOTIFY channels between coordinators. */
import type { Queryable } from './database.ts';

/** `tm_monitor`, `tm_alert` and `tm_change` are sent by table triggers, so every writer fires them. */
export const CHANNELS = {
  /** A monitor was created, changed or deleted. The payload is its id. */
  monitor: 'tm_monitor',
  /** A monitor's state changed, and there are composites. Sent by triggers, with its id. */
  member: 'tm_member',
  /** A monitor needs an immediate round. The payload is its id. */
  hasten: 'tm_hasten',
  /** A coordinator joined, left or released a shard. */
  lease: 'tm_lease',
  /** An alert needs routing, or the routing rules changed. */
  alert: 'tm_alert',
  /** A resting job may have work. The payload is the table that was written, or empty for any. */
  change: 'tm_change',
} as const;

export type Channel = keyof typeof CHANNELS;

export async function notify(db: Queryable, channel: Channel, payload: string): Promise<void> {
  await db.query('select pg_notify($1, $2)', [CHANNELS[channel], payload]);
}
