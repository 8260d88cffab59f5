/** The work queue of rollups: minutes that commits wrote to, and hours and days that are out of date. */
import type { Uuid7 } from '@trustmonitor/protocol';
import { plainArray, textArray, timeArray } from '../arrays.ts';
import type { Queryable } from '../database.ts';
import { hasRows } from '../has-rows.ts';
import { bucketKey, phaseMs, type MonitorBucket } from '../rounds/index.ts';
import { isOwn, type Shards } from '../shards.ts';
import type { CoarseLevel } from './rollup-rows.ts';
import { UNFLUSHED } from '../unflushed.ts';

/** Rows have no key, and a position can be reused, so the inserting transaction is part of the name. */
const NOTE_ID = `ctid::text || xmin::text`;

export interface DirtyMinutes {
  /** For `deleteNotes`, once the minutes are written. */
  readonly notes: readonly string[];
  readonly minutes: readonly MonitorBucket[];
}

/**
 * The minutes that were written to and have ended by `before`, each once, from at most `limit` notes. Those
 * before `since` are left out. Those after `until` do not wait: the clock was set back, or an agent invented a round id.
 *
 * A note goes with its first monitor. Nearly all are written by one coordinator about its own monitors.
 */
export async function selectDirtyMinutes(
  db: Queryable,
  { since, before, until }: { since: Date; before: Date; until: Date },
  limit: number,
  shards: Shards,
): Promise<DirtyMinutes> {
  const { rows } = await db.query<{ notes: string[] | null; minutes: [string, string[]][] | null }>(
    `with note as (
       select ${NOTE_ID} as id, minute, monitors from rollup_dirty
        where (minute < $2 or minute > $3) and ${isOwn('monitors[1]', '$5')} limit $4),
     dirty as (
       select minute, json_agg(monitor) as monitors
         from (select distinct minute, unnest(monitors) as monitor from note
                where minute >= $1 and minute < '9999-01-01') as each_once group by minute)
     select (select json_agg(id) from note) as notes,
            (select json_agg(json_build_array(minute, monitors) order by minute) from dirty) as minutes`,
    [since, before, until, limit, shards],
  );
  const minutes = (rows[0]?.minutes ?? []).flatMap(([minute, monitors]) => {
    const at = new Date(minute);
    return monitors
      .map((monitor) => ({ monitor, phase: phaseMs(monitor) }))
      .toSorted((a, b) => a.phase - b.phase)
      .map(({ monitor }) => ({ monitor, at }));
  });
  return { notes: rows[0]?.notes ?? [], minutes };
}

/**
 * Minutes that were left out are queued for packing instead, if the journal has them: see `trim-journal.ts`.
 * If a crash brings the notes back, their minutes are only built again.
 */
export async function deleteNotes(
  tx: Queryable,
  notes: readonly string[],
  since: Date,
): Promise<void> {
  await tx.query(
    `with gone as (delete from rollup_dirty where ${NOTE_ID} = any ($1::text[]) returning *, ${UNFLUSHED})
     insert into block_due (monitor, hour, due_at)
     select distinct unnest(monitors), date_bin('1 hour', minute, 'epoch'), minute + interval '3 hours' from gone
      where case when minute < $2 then exists (
        select from journal where id >= uuid7_floor(minute) and id < uuid7_floor(minute + interval '1 minute')) end
     on conflict do nothing`,
    [notes, since],
  );
}

export const hasDirtyMinutes = (db: Queryable, before: Date): Promise<boolean> =>
  hasRows(db, 'select from rollup_dirty where minute < $1', [before]);

export async function isRolledUp(db: Queryable, minute: Date): Promise<boolean> {
  const { rows } = await db.query('select from rollup_dirty where minute = $1 limit 1', [minute]);
  return rows.length === 0;
}

/**
 * The earliest time that a rollup has yet to read of rounds, of minutes and of hours. Minutes before `wholeSinceMs` are
 * never rolled up. Due hours and days always are, however old.
 */
export async function selectOldestDue(db: Queryable, wholeSinceMs: number) {
  const { rows } = await db.query<Record<'raw' | 'minute' | 'hour', Date | null>>(
    `select dirty as raw, least(dirty, hour) as minute, least(dirty, hour, day) as hour
       from (select (select min(minute) from rollup_dirty where minute >= $1) as dirty,
                    (select min(at) from rollup_due where level = 'hour') as hour,
                    (select min(at) from rollup_due where level = 'day') as day) as oldest`,
    [new Date(wholeSinceMs)],
  );
  const { raw, minute, hour } = rows[0] ?? {};
  return { raw: raw?.getTime(), minute: minute?.getTime(), hour: hour?.getTime() };
}

interface OpenHour {
  readonly monitor: string;
  readonly sheet: Uuid7;
  /** Whether it has minutes that are not on the sheet. */
  readonly hasMinutes: boolean;
}

/** For those of these monitors whose hour is due and has a sheet. */
export async function selectSheets(
  db: Queryable,
  hour: Date,
  monitors: readonly string[],
): Promise<Map<string, Uuid7>> {
  const { rows } = await db.query<Omit<OpenHour, 'hasMinutes'>>(
    `select monitor, sheet from unnest($1::text[]) as m (id), lateral (
       select * from rollup_due where level = 'hour' and monitor = m.id and at = $2 and sheet is not null offset 0) as d`,
    [textArray(monitors), hour],
  );
  return new Map(rows.map(({ monitor, sheet }) => [monitor, sheet]));
}

/**
 * Queues an hour that has no sheet, with the offered one, and its day. A monitor is left out if the hour has outlived its
 * minutes, or the day its hours, and so cannot be built again.
 */
export async function insertDue(
  tx: Queryable,
  hour: Date,
  offered: ReadonlyMap<string, Uuid7>,
): Promise<OpenHour[]> {
  if (offered.size === 0) return [];
  const { rows } = await tx.query<OpenHour>(
    `with offered as materialized (
       select id, sheet, date_bin('24 hours', $3::timestamptz, 'epoch') as day, coalesce(
                (select true from rollup_due where monitor = o.id and level = 'hour' and at = $3),
                (select true from rollup_block where monitor = o.id and level = 'hour' and at = $3),
                false) as has_minutes
         from unnest($1::text[], $2::uuid[]) as o (id, sheet)),
     whole as (
       select * from offered o where has_minutes or coalesce(
         (select false from verdict_hour where monitor = o.id and at = $3),
         (select extract(hour from $3 at time zone 'UTC') <> all (verdict_slots) from rollup_block
           where monitor = o.id and level = 'day' and at = o.day),
         (select exists (select from verdict_hour
                          where monitor = o.id and at >= o.day and at < o.day + interval '24 hours')
            from verdict_day where monitor = o.id and at = o.day),
         true)),
     days as (
       insert into rollup_due (level, monitor, at)
       select 'day', id, day from whole on conflict do nothing),
     hours as (
       insert into rollup_due (level, monitor, at, sheet) select 'hour', id, $3, sheet from whole
       on conflict (level, monitor, at) do update set sheet = excluded.sheet)
     select id as monitor, sheet, has_minutes as "hasMinutes" from whole`,
    [textArray([...offered.keys()]), plainArray([...offered.values()]), hour],
  );
  return rows;
}

/** Days wait for their hours. */
const IS_READY = `not exists (
  select from rollup_due h where d.level = 'day' and h.level = 'hour' and h.monitor = d.monitor
     and h.at >= d.at and h.at < d.at + interval '1 day')`;

/** At most `limit` due buckets that start by `lastStart`. */
export async function selectDueBuckets(
  db: Queryable,
  level: CoarseLevel,
  { lastStart, limit, shards }: { lastStart: Date; limit: number; shards: Shards },
): Promise<MonitorBucket[]> {
  const { rows } = await db.query<MonitorBucket>(
    `select monitor, at from rollup_due d
      where d.level = $1 and d.at <= $2 and ${IS_READY} and ${isOwn('d.monitor', '$4')} limit $3`,
    [level, lastStart, limit, shards],
  );
  return rows;
}

/** Dequeues and returns those of these buckets that are still due. An hour's sheet cannot be read afterwards. */
export async function takeDue<T extends MonitorBucket>(
  tx: Queryable,
  level: CoarseLevel,
  buckets: readonly T[],
): Promise<T[]> {
  const { rows } = await tx.query<MonitorBucket>(
    `delete from rollup_due where ctid = any (array(
       select (select d.ctid from rollup_due d
                where d.level = $3 and d.monitor = b.monitor and d.at = b.at and ${IS_READY})
         from unnest($1::text[], $2::timestamptz[]) as b (monitor, at)))
     returning monitor, at`,
    [
      textArray(buckets.map(({ monitor }) => monitor)),
      timeArray(buckets.map(({ at }) => at.getTime())),
      level,
    ],
  );
  const taken = new Set(rows.map(bucketKey));
  return buckets.filter((bucket) => taken.has(bucketKey(bucket)));
}
