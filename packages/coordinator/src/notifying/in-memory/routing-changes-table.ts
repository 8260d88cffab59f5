/** Whether the routing must be read again, which takes a dozen statements. */
import type { Queryable } from '../../platform/store/database.ts';
import { hasRows } from '../../platform/store/has-rows.ts';

/** Changes with each new audit entry, also with one that commits after a later one. */
const AUDITED =
  '(select coalesce(sum(id), 0) from (select id from audit order by id desc limit 100) as newest)';

export interface ReadMark {
  readonly atMs: number;
  readonly audit: string;
}

/** Call before reading. */
export async function markRead(db: Queryable, atMs: number): Promise<ReadMark> {
  const { rows } = await db.query<{ audit: string }>(`select ${AUDITED} as audit`);
  return { atMs, audit: rows[0]?.audit ?? '0' };
}

/** True after any audited change, and once a maintenance has begun. */
export function hasRoutingChanged(db: Queryable, read: ReadMark, nowMs: number): Promise<boolean> {
  return hasRows(
    db,
    `select where ${AUDITED} <> $1
         or exists (select from maintenance_occurrence
                     where ends_at > $3 and starts_at > $2 and starts_at <= $3)`,
    [read.audit, new Date(read.atMs), new Date(nowMs)],
  );
}
