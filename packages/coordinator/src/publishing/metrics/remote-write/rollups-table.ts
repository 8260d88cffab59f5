/** The position of remote write, and the monitors that it goes through. */
import type { Queryable } from '../../../platform/store/database.ts';

/** The next minute to send: `first` on the first call, and never before `oldest`. */
export async function openCursor(db: Queryable, first: Date, oldest: Date): Promise<Date> {
  const { rows } = await db.query<{ next_at: Date }>(
    `insert into remote_write as w (next_at) values ($1)
     on conflict (only_row) do update set next_at = greatest(w.next_at, $2) returning next_at`,
    [first, oldest],
  );
  return rows[0]?.next_at ?? first;
}

export async function advanceCursor(db: Queryable, next: Date): Promise<void> {
  await db.query('update remote_write set next_at = greatest(next_at, $1)', [next]);
}

/** A page of monitor ids, including deleted ones. */
export async function selectMonitorIds(
  db: Queryable,
  after: string,
  limit: number,
): Promise<string[]> {
  const { rows } = await db.query<{ id: string }>(
    'select id from monitor where id > $1 order by id limit $2',
    [after, limit],
  );
  return rows.map(({ id }) => id);
}
