/** What a network goes on doing as the release did from which it was upgraded. Only migrations write it. */
import type { Queryable } from './database.ts';

export async function keepsBehaviour(
  db: Queryable,
  name: 'readyz_for_balancers',
): Promise<boolean> {
  const { rows } = await db.query('select from kept_behaviour where name = $1', [name]);
  return rows.length > 0;
}
