/** The work queue of rollups: minutes that commits wrote to, and hours and days that are out of date. */
import type { Queryable } from '../../store/database.ts';
import type { CoarseLevel, MonitorBucket } from './rollups-table.ts';

/** Rows have no key, and a position can be reused, so the inserting transaction is part of the name. */
const NOTE_ID = `ctid::text || xmin::text`;

export interface DirtyMinutes {
  /** For `deleteNotes`, once the minutes are written. */
  readonly notes: readonly string[];
  readonly minutes: readonly MonitorBucket[];
}

/**
 * The minutes that were written to and have ended by `before`, each once, from at most `limit` notes. Those
 * before `since` or after `until` (an agent can invent round ids) are left out.
 */
export async function selectDirtyMinutes(
  db: Queryable,
  { since, before, until }: { since: Date; before: Date; until: Date },
  limit: number,
): Promise<DirtyMinutes> {
  const { rows } = await db.query<{ notes: string[] | null; minutes: [string, string[]][] | null }>(
    `with note as (
       select ${NOTE_ID} as id, minute, monitors from rollup_dirty
        where minute < $2 or minute > $3 limit $4),
     dirty as (
       select minute, json_agg(monitor order by monitor collate "C") as monitors
         from (select distinct minute, unnest(monitors) as monitor from note
                where minute >= $1 and minute < $2) as each_once group by minute)
     select (select json_agg(id) from note) as notes,
            (select json_agg(json_build_array(minute, monitors) order by minute) from dirty) as minutes`,
    [since, before, until, limit],
  );
  const minutes = (rows[0]?.minutes ?? []).flatMap(([minute, monitors]) => {
    const at = new Date(minute);
    return monitors.map((monitor) => ({ monitor, at }));
  });
  return { notes: rows[0]?.notes ?? [], minutes };
}

export async function deleteNotes(tx: Queryable, notes: readonly string[]): Promise<void> {
  await tx.query(`delete from rollup_dirty where ${NOTE_ID} = any ($1::text[])`, [notes]);
}

/** Dequeues at most `limit` due buckets that start by `lastStart`. Days wait for their hours. */
export async function takeDue(
  tx: Queryable,
  level: CoarseLevel,
  lastStart: Date,
  limit: number,
): Promise<MonitorBucket[]> {
  const { rows } = await tx.query<{ monitor: string; at: Date }>(
    `delete from rollup_due where ctid = any (array(
       select d.ctid from rollup_due d
        where d.level = $1 and d.at <= $2
          and not exists (select from rollup_due h
                           where d.level = 'day' and h.level = 'hour' and h.monitor = d.monitor
                             and h.at >= d.at and h.at < d.at + interval '1 day')
        limit $3))
     returning monitor, at`,
    [level, lastStart, limit],
  );
  return rows;
}
