/** Which coordinators hold incidents back. */
import type { Queryable } from '../../platform/store/database.ts';

export interface HeldFleet {
  readonly sinceMs: number;
  /** The numbers of failing and of settled monitors when the hold began. */
  readonly flipped: number;
  readonly settled: number;
}

/** Holds that were refreshed at or after `since`. */
export async function selectHeldFleets(db: Queryable, since: Date): Promise<HeldFleet[]> {
  const { rows } = await db.query<{ since: Date; flipped: number; settled: number }>(
    'select since, flipped, settled from fleet_brake where noted_at >= $1 order by coordinator',
    [since],
  );
  return rows.map(({ since: from, ...counts }) => ({ sinceMs: from.getTime(), ...counts }));
}

export async function upsertHeldFleet(
  db: Queryable,
  coordinator: string,
  { sinceMs, flipped, settled }: HeldFleet,
  notedAt: Date,
): Promise<void> {
  await db.query(
    `insert into fleet_brake (coordinator, since, noted_at, flipped, settled)
     values ($1, $2, $3, $4, $5)
     on conflict (coordinator) do update
       set since = excluded.since, noted_at = excluded.noted_at,
           flipped = excluded.flipped, settled = excluded.settled`,
    [coordinator, new Date(sinceMs), notedAt, flipped, settled],
  );
}

/** Deletes this coordinator's hold, and stale holds of dead coordinators. */
export async function deleteHeldFleets(
  db: Queryable,
  coordinator: string,
  olderThanMs: number,
): Promise<void> {
  await db.query(
    `delete from fleet_brake where coordinator = $1 or noted_at < $settled - $2 * interval '1 ms'`,
    [coordinator, olderThanMs],
  );
}
