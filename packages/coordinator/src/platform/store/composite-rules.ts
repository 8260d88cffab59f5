/** Finds composites among the stored monitors. */
import { IS_COMPOSITE } from './check-columns.ts';
import type { Queryable } from './database.ts';

/** SQL: the ids of all composites, as an array. */
export const COMPOSITE_IDS = `array(select m.id from monitor_revision r
  join monitor m on m.id = r.monitor and m.revision = r.revision where ${IS_COMPOSITE} and m.deleted_at is null)`;

export async function selectCompositeIds(db: Queryable): Promise<string[]> {
  const { rows } = await db.query<{ ids: string[] }>(`select ${COMPOSITE_IDS} as ids`);
  return rows[0]?.ids ?? [];
}
