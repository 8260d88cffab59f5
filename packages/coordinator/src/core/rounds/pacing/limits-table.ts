/** The stored limits of servers, with a row for each of their monitors. */
import type { Queryable } from '../../../platform/store/database.ts';
import type { LimitedMonitor } from './limited-monitor.ts';

export async function selectLimited(db: Queryable): Promise<LimitedMonitor[]> {
  const { rows } = await db.query<LimitedMonitor>(
    `select monitor, name, server, requests, learned as "limit", need, per_second as "perSecond",
            longest_wait_ms as "longestWaitMs"
       from limited_monitor`,
  );
  return rows;
}

export async function upsertLimited(db: Queryable, all: readonly LimitedMonitor[]): Promise<void> {
  await db.query(
    `insert into limited_monitor (monitor, name, server, requests, learned, need, per_second, longest_wait_ms)
     select * from jsonb_to_recordset($1) as one(monitor text, name text, server text, requests int,
                     "limit" jsonb, need float8, "perSecond" float8, "longestWaitMs" float8)
      order by monitor
     on conflict (monitor) do update
       set name = excluded.name, server = excluded.server, requests = excluded.requests, learned = excluded.learned,
           need = excluded.need, per_second = excluded.per_second, longest_wait_ms = excluded.longest_wait_ms`,
    [JSON.stringify(all)],
  );
}

/** SQL for whether the monitor of the row `l` exists and is not paused. */
const IS_WATCHED = `exists (
  select from monitor m join monitor_revision r on r.monitor = m.id and r.revision = m.revision
   where m.id = l.monitor and m.deleted_at is null and (r.definition ->> 'enabled')::boolean)`;

/** Deletes these monitors' rows, and those of monitors that are paused or deleted. */
export async function deleteLimited(db: Queryable, monitors: readonly string[]): Promise<void> {
  await db.query(`delete from limited_monitor l where monitor = any($1) or not ${IS_WATCHED}`, [
    monitors,
  ]);
}

/** SQL for how long the round of the monitor with this id may wait for its server. */
export const longestWaitMs = (id: string): string =>
  `coalesce((select longest_wait_ms from limited_monitor where monitor = ${id}), 0)`;

export async function selectLongestWaitMs(db: Queryable, monitor: string): Promise<number> {
  const { rows } = await db.query<{ ms: number }>(`select ${longestWaitMs('$1')} as ms`, [monitor]);
  return rows[0]?.ms ?? 0;
}

export interface BusyServer {
  readonly server: string;
  readonly monitors: number;
  /** One of its names. */
  readonly name: string;
  /** In requests a second. */
  readonly need: number;
  readonly perSecond: number;
  /** Whether that rate is what its refusals have shown, and not the ceiling. */
  readonly isLearned: boolean;
}

/** The servers whose schedule needs more than this share of their rate. */
export async function selectBusyServers(db: Queryable, share: number): Promise<BusyServer[]> {
  const { rows } = await db.query<BusyServer>(
    `select server, count(*)::int as monitors, min(name) as name, sum(need) as need, min(per_second) as "perSecond",
            coalesce(min((learned ->> 'perSecond')::float8) < min(per_second) + 0.001, false) as "isLearned"
       from limited_monitor l where ${IS_WATCHED}
      group by server having sum(need) > min(per_second) * $1::float8 order by server`,
    [share],
  );
  return rows;
}
