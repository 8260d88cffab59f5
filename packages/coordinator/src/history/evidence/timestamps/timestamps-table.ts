/** Time-stamps on checkpoints, as they are stored. */
import { MAX_AUTHORITIES } from '@trustmonitor/protocol';
import type { Queryable } from '../../../platform/store/database.ts';
import { hasRows } from '../../../platform/store/has-rows.ts';

export interface StoredTimestamp {
  readonly size: number;
  readonly checkpoint: string;
  readonly token: Uint8Array;
}

export async function insertTimestamp(
  db: Queryable,
  authority: string,
  { size, checkpoint, token }: StoredTimestamp,
  askedAtMs: number,
): Promise<void> {
  await db.query(
    `with recovered as (delete from timestamp_failure where authority = $1)
     insert into log_timestamp (authority, size, checkpoint, token, asked_at)
     values ($1, $2, $3, $4, $5) on conflict do nothing`,
    [authority, size, checkpoint, Buffer.from(token), new Date(askedAtMs)],
  );
}

/** Due if the log has grown, and either has new evidence or was last stamped by `sinceMs`. */
export function isTimestampDue(
  db: Queryable,
  authority: string,
  sinceMs: number,
): Promise<boolean> {
  return hasRows(
    db,
    `select from (select size from checkpoint order by size desc limit 1) c
       left join (select size, asked_at from log_timestamp
                   where authority = $1 order by size desc limit 1) t on true
      where t.size is null or t.size < c.size and (asked_at <= $2 or exists (
              select from log_entry where kind in ('record', 'report') and idx >= t.size and idx < c.size))`,
    [authority, new Date(sinceMs)],
  );
}

/** Each authority's first time-stamp that covers the leaf, the earliest first. */
export async function selectTimestampsOver(
  db: Queryable,
  index: number,
): Promise<StoredTimestamp[]> {
  // Steps from one authority to the next: `distinct` would read the time-stamps of all years.
  const { rows } = await db.query<{ size: string; checkpoint: string; token: Buffer }>(
    `with recursive known as (
       select min(authority) as name from log_timestamp
       union all
       select (select min(authority) from log_timestamp where authority > name)
         from known where name is not null)
     select size, checkpoint, token
       from known, lateral (select * from log_timestamp
                             where authority = name and size > $1 order by size limit 1) t
      order by size, name limit $2`,
    [index, MAX_AUTHORITIES],
  );
  return rows.map((row) => ({ ...row, size: Number(row.size) }));
}

export async function countFailure(db: Queryable, authority: string, error: string): Promise<void> {
  await db.query(
    `insert into timestamp_failure as f (authority, error) values ($1, $2)
     on conflict (authority) do update set attempts = f.attempts + 1, error = excluded.error`,
    [authority, error],
  );
}

interface FailingAuthority {
  readonly authority: string;
  readonly error: string;
}

/** Those of `authorities` that have failed at least `attempts` times in a row. */
export async function selectFailingAuthorities(
  db: Queryable,
  authorities: readonly string[],
  attempts: number,
): Promise<FailingAuthority[]> {
  if (authorities.length === 0) return [];
  const { rows } = await db.query<FailingAuthority>(
    `select authority, error from timestamp_failure
      where authority = any($1) and attempts >= $2 order by authority`,
    [authorities, attempts],
  );
  return rows;
}
