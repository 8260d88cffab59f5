/** A round trip costs more than a small question does, so the questions of one tick share a statement. */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import type { Queryable } from './database.ts';

/** The timers of one tick fire within this time. */
const GATHER_MS = 3;

interface Question {
  readonly expression: string;
  readonly values: readonly unknown[];
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: unknown) => void;
}

const gathering = new WeakMap<Queryable, Question[]>();

/** The value of an SQL expression, read after this call. A `$` in it may only start a parameter. */
export function ask(
  db: Queryable,
  expression: string,
  values: readonly unknown[] = [],
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    (gathering.get(db) ?? gather(db)).push({ expression, values, resolve, reject });
  });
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
  const asked = questions.map((question) => {
    const before = values.length;
    values.push(...question.values);
    return question.expression.replaceAll(/\$(\d+)/g, (_, n) => `$${Number(n) + before}`);
  });
  const columns = asked.flatMap((one, i) => (asked.indexOf(one) === i ? `${one} as a${i}` : []));
  try {
    const { rows } = await db.query(`select ${columns.join(', ')}`, values);
    for (const [i, one] of asked.entries())
      questions[i]?.resolve(rows[0]?.[`a${asked.indexOf(one)}`]);
  } catch (error) {
    if (questions.length === 1 || isTrustMonitorError(error, 'postgres.unavailable')) {
      for (const { reject } of questions) reject(error);
      return;
    }
    // The fault of one question must not stop the others' work.
    for (const question of questions) await askTogether(db, [question]);
  }
}
