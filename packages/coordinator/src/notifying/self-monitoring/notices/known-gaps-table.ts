/** The subjects of gaps that have been seen, in the batches in which they are notified. */
import type { Queryable } from '../../../platform/store/database.ts';

export interface KnownGap {
  readonly gap: string;
  readonly subject: string;
  readonly batch: number;
}

export async function selectKnownGaps(db: Queryable): Promise<KnownGap[]> {
  return (await db.query<KnownGap>('select gap, subject, batch from known_gap')).rows;
}

/** One statement, so that the mark of the first look goes only together with what that look found. */
export async function updateKnownGaps(
  db: Queryable,
  added: readonly KnownGap[],
  closed: readonly KnownGap[],
): Promise<void> {
  await db.query(
    `with closed as (
       delete from known_gap k
        using jsonb_to_recordset($2::text::jsonb) as c (gap text, subject text)
        where k.gap = c.gap and k.subject = c.subject)
     insert into known_gap (gap, subject, batch)
     select * from jsonb_to_recordset($1::text::jsonb) as a (gap text, subject text, batch int)
     on conflict do nothing`,
    [JSON.stringify(added), JSON.stringify(closed)],
  );
}
