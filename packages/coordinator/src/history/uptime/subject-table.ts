import type { Monitor } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

/** The monitor fields needed to read its history. */
export interface HistorySubject {
  readonly definition: Pick<Monitor, 'id' | 'intervalMs' | 'labels'>;
  readonly createdAt: Date;
}

export async function selectHistorySubject(
  db: Queryable,
  id: string,
): Promise<HistorySubject | null> {
  const { rows } = await db.query<HistorySubject>(
    `select created_at as "createdAt",
            (select definition from monitor_revision where monitor = m.id and revision = m.revision)
       from monitor m where id = $1 and deleted_at is null`,
    [id],
  );
  return rows[0] ?? null;
}
