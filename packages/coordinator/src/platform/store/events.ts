/** Live events: one row for each transaction that produced any. */
import type { LiveEvent, Uuid7 } from '@trustmonitor/protocol';
import { plainArray } from './arrays.ts';
import type { Queryable } from './database.ts';
import { performFunction } from './functions.ts';

/**
 * Call this last in a transaction. It takes a lock that makes rows visible in sequence order even with several
 * coordinators, so a reader never skips a lower number.
 */
export async function insertEvents(
  tx: Queryable,
  events: readonly LiveEvent[],
  journalRows: readonly Uuid7[] = [],
): Promise<void> {
  if (events.length + journalRows.length === 0) return;
  await performFunction(tx, 'insert_events', {
    live_events: JSON.stringify(events),
    vote_rows: plainArray(journalRows),
  });
}

export interface StoredEvents {
  readonly seq: number;
  /** The ids of the journal's rows whose votes come before `events`. */
  readonly journalRows: readonly Uuid7[];
  readonly events: readonly LiveEvent[];
}

/** Rows from number `from` on, in order. */
export async function selectEvents(
  db: Queryable,
  from: number,
  limit: number,
): Promise<StoredEvents[]> {
  const { rows } = await db.query<{ seq: string; ids: Uuid7[] | null; events: LiveEvent[] }>(
    'select seq, journal_rows as ids, events from event where seq >= $1 order by seq limit $2',
    [from, limit],
  );
  return rows.map(({ seq, ids, events }) => ({ seq: Number(seq), journalRows: ids ?? [], events }));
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
      where at < $settled - make_interval(hours => $1)
         or seq <= (select max(seq) from event) - $2`,
    [hours, rows],
  );
}
