/**
 * Lets background jobs look for work without a statement of their own. Triggers count the changes of the tables that
 * rarely change (`0178_change_counter.sql`), and a select that says `isCacheable` is not repeated while that version stands.
 * Any other select is first asked whether it has rows, in the statement that reads the version.
 *
 * The version is the sum of several rows. Each concurrent writer takes a free one, so no writer waits for another.
 */
import { ask } from './ask-together.ts';
import type { Queryable, StatementOptions } from './database.ts';

const VERSION = '(select sum(version) from change_counter)';
/** A change that bypassed the triggers is found within this time. */
const REMEMBER_MS = 300_000;
const MAX_REMEMBERED_ROWS = 200;

/** The last answer to each select. */
type Answers = Map<string, { readonly stamp: string; readonly answer: unknown }>;

const memories = new WeakMap<Queryable, Answers>();

class Poll implements Queryable {
  readonly #db: Queryable;
  #version: Promise<unknown> | undefined;

  constructor(db: Queryable) {
    this.#db = db;
  }

  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- As in `Queryable`.
  readonly query: Queryable['query'] = async <Row>(
    text: string,
    values: readonly unknown[] = [],
    options?: StatementOptions,
  ) => {
    const read = async () => (await this.#db.query(text, values, options)).rows as Row[];
    let rows: Row[] = [];
    if (this.#mayRecall(options)) rows = await this.#recall(text, values, read);
    else if (await this.hasRows(text, values)) rows = await read();
    return { rows: [...rows], rowCount: rows.length };
  };

  hasRows(
    select: string,
    values: readonly unknown[],
    options?: StatementOptions,
  ): Promise<boolean> {
    const exists = `exists (select from (${select}) as found)`;
    const read = async () => (await ask(this.#db, exists, values)) === true;
    return this.#mayRecall(options) ? this.#recall(exists, values, read) : read();
  }

  /** Never in a transaction, which counts only its first change. */
  #mayRecall(options?: StatementOptions): boolean {
    return options?.isCacheable === true && 'transaction' in this.#db;
  }

  /** The version is read before the answer, so a change between them only causes one more read. */
  async #recall<T>(text: string, values: readonly unknown[], read: () => Promise<T>): Promise<T> {
    const version = await (this.#version ??= ask(this.#db, VERSION));
    const stamp = JSON.stringify([version, Math.floor(performance.now() / REMEMBER_MS), values]);
    const answers = memories.get(this.#db) ?? (new Map() as Answers);
    memories.set(this.#db, answers);
    const known = answers.get(text);
    if (known?.stamp === stamp) return known.answer as T;
    const answer = await read();
    if (!Array.isArray(answer) || answer.length <= MAX_REMEMBERED_ROWS)
      answers.set(text, { stamp, answer });
    return answer;
  }
}

/**
 * For the selects with which one run of a job looks for work. They see what was committed before the first of them
 * began, so take another after a write. Start them together, and do not change their rows.
 */
export const polled = (db: Queryable): Queryable => new Poll(db);

/**
 * Whether `select` finds a row. It delays the other jobs, so it must be quick: on a large table, an `order by`
 * with a `limit` keeps it to an index.
 */
export function hasRows(
  db: Queryable,
  select: string,
  values: readonly unknown[] = [],
  options?: StatementOptions,
): Promise<boolean> {
  return (db instanceof Poll ? db : new Poll(db)).hasRows(select, values, options);
}

/** Differs after each change of a counted table. */
export const readVersion = (db: Queryable): Promise<unknown> => ask(db, VERSION);
