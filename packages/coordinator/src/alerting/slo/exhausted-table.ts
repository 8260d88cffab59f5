/** The error budgets whose exhaustion was notified. */
import type { SliStatus } from '@trustmonitor/protocol';
import type { Queryable } from '../../platform/store/database.ts';

interface Exhausted {
  readonly slo: string;
  readonly sli: SliStatus['sli'];
}

export async function selectExhausted(db: Queryable): Promise<Exhausted[]> {
  return (await db.query<Exhausted>('select slo, sli from slo_exhausted')).rows;
}

/** False if another coordinator was first. */
export async function insertExhausted(tx: Queryable, { slo, sli }: Exhausted): Promise<boolean> {
  const { rows } = await tx.query(
    'insert into slo_exhausted (slo, sli) values ($1, $2) on conflict do nothing returning slo',
    [slo, sli],
  );
  return rows.length > 0;
}

export async function deleteExhausted(db: Queryable, { slo, sli }: Exhausted): Promise<void> {
  await db.query('delete from slo_exhausted where slo = $1 and sli = $2', [slo, sli]);
}
