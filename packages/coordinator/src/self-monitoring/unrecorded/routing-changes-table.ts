/** Whether the routing must be read again, which takes a dozen statements. */
import type { Queryable } from '../../store/database.ts';
import { hasRows } from '../../store/has-rows.ts';

export interface ReadMark {
  readonly atMs: number;
  /** The id of the newest audit entry. */
  readonly audit: string;
}

/** Call before reading. */
export async function markRead(db: Queryable, atMs: number): Promise<ReadMark> {
  const { rows } = await db.query<{ id: string | null }>('select max(id) as id from audit');
  return { atMs, audit: rows[0]?.id ?? '0' };
}

/** True after any audited change, and once a maintenance has begun. */
export function hasRoutingChanged(db: Queryable, read: ReadMark, nowMs: number): Promise<boolean> {
  return hasRows(
    db,
    `select where (select max(id) from audit) > $1
         or exists (select from maintenance_occurrence
                     where ends_at > $3 and starts_at > $2 and starts_at <= $3)`,
    [read.audit, new Date(read.atMs), new Date(nowMs)],
  );
}
