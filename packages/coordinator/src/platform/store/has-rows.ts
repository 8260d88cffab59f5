/**
 * Asks whether there is work. Nearly every poll finds none, and a round trip costs more than the search,
 * so the questions of one tick share a statement.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

/** The timers of one tick fire within this time. */
const GATHER_MS = 3;

interface Question {
  readonly select: string;
  readonly values: readonly unknown[];
  readonly resolve: (found: boolean) => void;
  readonly reject: (error: unknown) => void;
}

const gathering = new WeakMap<Queryable, Question[]>();

/**
 * Whether `select` finds a row. It delays the others, so it must be quick: on a large table, an `order by`
 * with a `limit` keeps it to an index. A `$` in it may only start a parameter.
 */
export function hasRows(
  db: Queryable,
  select: string,
  values: readonly unknown[] = [],
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const questions = gathering.get(db) ?? gather(db);
    questions.push({ select, values, resolve, reject });
  });
}

/**
 * For polls that nearly always find nothing: each `select` runs only if `hasRows` says that it would find
 * a row. Start them together, so that they share that statement.
 */
export function mostlyEmpty(db: Queryable): Queryable {
  return {
    query: async (text, values) =>
      (await hasRows(db, text, values)) ? db.query(text, values) : { rows: [], rowCount: 0 },
  };
}

function gather(db: Queryable): Question[] {
  const questions: Question[] = [];
  gathering.set(db, questions);
  setTimeout(() => {
    gathering.delete(db);
    void askTogether(db, questions);
  }, GATHER_MS);
  return questions;
}

async function askTogether(db: Queryable, questions: readonly Question[]): Promise<void> {
  const values: unknown[] = [];
  const tests = questions.map((question) => {
    const before = values.length;
    values.push(...question.values);
    const select = question.select.replaceAll(/\$(\d+)/g, (_, n) => `$${Number(n) + before}`);
    return `exists (select from (${select}) as found)`;
  });
  try {
    const { rows } = await db.query<{ found: boolean[] }>(
      `select array[${tests.join(', ')}] as found`,
      values,
    );
    for (const [i, { resolve }] of questions.entries()) resolve(rows[0]?.found[i] === true);
  } catch (error) {
    if (questions.length === 1 || isTrustMonitorError(error, 'postgres.unavailable')) {
      for (const { reject } of questions) reject(error);
      return;
    }
    // The fault of one question must not stop the others' work.
    for (const question of questions) await askTogether(db, [question]);
  }
}
