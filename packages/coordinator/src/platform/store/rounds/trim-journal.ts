/**
 * Drops the journal's hours that are in blocks. A round's commit queues its minute, and each step of `roll-up.ts` and
 * `pack-rounds.ts` queues the next before it is dequeued. So an hour for which nothing is queued is packed.
 */
import { HOUR_MS, uuid7Time, type Uuid7 } from '@trustmonitor/protocol';
import { hourOf } from './blocks-table.ts';
import type { Database, Queryable } from '../database.ts';
import { isLocked } from '../faults.ts';
import { slotOf } from './journal-table.ts';

/** Readers queue behind the attempt, and a page may be among them. */
const LOCK_TIMEOUT_MS = 20;
const ROWS_AT_ONCE = 5_000;

/** SQL about the hour $1. */
const IS_PACKED = `(
  not exists (select from rollup_due where level = 'hour' and at = $1)
  and not exists (select from block_due where hour = $1)
  and not exists (select from rollup_dirty where minute >= $1 and minute < $1::timestamptz + interval '1 hour'))`;
const [FIRST_ID, END_ID] = ['uuid7_floor($1)', "uuid7_floor($1::timestamptz + interval '1 hour')"];

/** An hour that is in use, as by a backup, is left for the next call. */
export async function trimJournal(database: Database): Promise<void> {
  let hour = await selectFirstHour(database, 0);
  while (hour !== null) {
    const state = await selectState(database, hour);
    if (state === 'alone') await truncateHour(database, hour);
    if (state === 'mixed') await deleteSome(database, hour);
    hour = await selectFirstHour(database, hour.getTime() + HOUR_MS);
  }
}

async function selectFirstHour(db: Queryable, fromMs: number): Promise<Date | null> {
  const { rows } = await db.query<{ id: Uuid7 }>(
    `select id from journal where id >= ${FIRST_ID} order by id limit 1`,
    [new Date(fromMs)],
  );
  return rows[0] === undefined ? null : hourOf(uuid7Time(rows[0].id));
}

/** A packed hour is `mixed` with another in its partition if packing was hours behind. */
type State = 'queued' | 'alone' | 'mixed';

async function selectState(db: Queryable, hour: Date): Promise<State | undefined> {
  const { rows } = await db.query<{ state: State }>(
    `select case when not ${IS_PACKED} then 'queued'
                 when exists (select from journal where slot = $2 and (id < ${FIRST_ID} or id >= ${END_ID}))
                 then 'mixed' else 'alone' end as state`,
    [hour, slotOf(hour.getTime())],
  );
  return rows[0]?.state;
}

/** Deleting would write every page twice more. */
async function truncateHour(database: Database, hour: Date): Promise<void> {
  const partition = `journal_${slotOf(hour.getTime())}`;
  try {
    await database.transaction(async (tx) => {
      await tx.query(`set local lock_timeout = ${LOCK_TIMEOUT_MS}`);
      await tx.query(`lock table ${partition} in access exclusive mode`);
      if ((await selectState(tx, hour)) === 'alone') await tx.query(`truncate ${partition}`);
    });
  } catch (error) {
    if (!isLocked(error)) throw error;
  }
}

async function deleteSome(db: Queryable, hour: Date): Promise<void> {
  await db.query(
    `delete from journal where ${IS_PACKED} and id = any (array(
       select id from journal where id >= ${FIRST_ID} and id < ${END_ID} limit ${ROWS_AT_ONCE}))`,
    [hour],
  );
}
