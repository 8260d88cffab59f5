/** Finds composites among the stored monitors, and reads their rules. */
import { readCompositeRule, type CheckDefinition } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

/** SQL on `monitor_revision r`, as its index has it. */
export const IS_COMPOSITE = `r.definition #>> '{check,heartbeat,periodMs}' = '0'`;

/** SQL: the ids of all composites, as an array. */
export const COMPOSITE_IDS = `array(select m.id from monitor_revision r
  join monitor m on m.id = r.monitor and m.revision = r.revision where ${IS_COMPOSITE} and m.deleted_at is null)`;

/** SQL on `monitor_revision r`: the column that `withRule` reads. */
export const COMPOSITE_CHECK = `case when ${IS_COMPOSITE} then r.definition -> 'check' end as composite`;

export interface CompositeColumn {
  readonly composite: CheckDefinition | null;
}

export const withRule = <Row extends CompositeColumn>({ composite, ...row }: Row) => ({
  ...row,
  rule: composite && readCompositeRule(composite),
});

export async function selectCompositeIds(db: Queryable): Promise<string[]> {
  const { rows } = await db.query<{ ids: string[] }>(`select ${COMPOSITE_IDS} as ids`);
  return rows[0]?.ids ?? [];
}
