/** Calls the functions that migrations create. */
import type pg from 'pg';
import type { Queryable } from './database.ts';

/** By the names of a function's parameters. */
export type Arguments = Readonly<Record<string, unknown>>;

/** A function that returns plain values has them in the column `result`. */
export async function callFunction<Row extends pg.QueryResultRow>(
  db: Queryable,
  name: string,
  values: Arguments,
): Promise<Row[]> {
  const named = Object.keys(values).map((parameter, i) => `${parameter} => $${i + 1}`);
  const text = `select * from ${name}(${named.join(', ')}) as result`;
  return (await db.query<Row>(text, Object.values(values))).rows;
}
