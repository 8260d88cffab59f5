/** Live events: one row for each transaction that produced any. */
import type { LiveEvent } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';
import { callFunction, type Arguments } from './functions.ts';

export const eventArguments = (events: readonly LiveEvent[]): Arguments => ({
  live_events: JSON.stringify(events),
});

/**
 * Call this last in a transaction. It takes a lock that makes rows visible in sequence order even with several
 * coordinators, so a reader never skips a lower number.
 */
export async function insertEvents(tx: Queryable, events: readonly LiveEvent[]): Promise<void> {
  if (events.length === 0) return;
  await callFunction(tx, 'insert_events', eventArguments(events));
}

export interface StoredEvents {
  readonly seq: number;
  readonly events: readonly LiveEvent[];
}

/** Rows from number `from` on, in order. */
export async function selectEvents(
  db: Queryable,
  from: number,
  limit: number,
): Promise<StoredEvents[]> {
  const { rows } = await db.query<{ seq: string; events: LiveEvent[] }>(
    'select seq, events from event where seq >= $1 order by seq limit $2',
    [from, limit],
  );
  return rows.map(({ seq, events }) => ({ seq: Number(seq), events }));
}

/** The newest row's number; 0 before the first. */
export async function selectNewestEvent(db: Queryable): Promise<number> {
  const { rows } = await db.query<{ seq: string | null }>('select max(seq) as seq from event');
  return Number(rows[0]?.seq ?? 0);
}

/** Deletes rows older than `hours`, and all but the newest `rows`. */
export async function pruneEvents(db: Queryable, hours: number, rows: number): Promise<void> {
  await db.query(
    `delete from event
      where at < now() - make_interval(hours => $1)
         or seq <= (select max(seq) from event) - $2`,
    [hours, rows],
  );
}
