/**
 * Lets background jobs look for work without a statement of their own. Triggers count the changes of the tables that
 * rarely change (`0178_change_counter.sql`), and a select that says `isCacheable` is not repeated until a table that it names changes.
 * Any other select is first asked whether it has rows, in the statement that reads the versions.
 *
 * A table's version is the sum of several rows. Each concurrent writer takes a free one, so no writer waits for another.
 */
import { ask } from './ask-together.ts';
import type { Queryable, StatementOptions } from './database.ts';

const COUNTERS = '(select json_agg(json_build_array(table_name, version)) from change_counter)';
/** A change that bypassed the triggers is found within this time. */
export const REMEMBER_MS = 300_000;
export const MAX_REMEMBERED_ROWS = 200;

/** One without a table stands for all. */
type Counter = readonly [table: string | null, version: number];

/** The last answer to each select. */
type Answers = Map<string, { readonly stamp: string; readonly answer: unknown }>;

const memories = new WeakMap<Queryable, Answers>();

class Poll implements Queryable {
  readonly #db: Queryable;
  #counters: Promise<Counter[]> | undefined;

  constructor(db: Queryable, counters?: Counter[]) {
    this.#db = db;
    this.#counters = counters && Promise.resolve(counters);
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
    const counters = await (this.#counters ??= readCounters(this.#db));
    const words = new Set(text.match(/\w+/g));
    const version = sumCounters(counters, (table) => words.has(table));
    const stamp = JSON.stringify([version, Math.floor(performance.now() / REMEMBER_MS), values]);
    const answers = memories.getOrInsertComputed(this.#db, () => new Map() as Answers);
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

/** For statements that follow one another. Cacheable selects are polled as of this call, and all others just run. */
export async function withCache(db: Queryable): Promise<Queryable> {
  const poll = new Poll(db, await readCounters(db));
  return {
    query: (text, values, options) =>
      (options?.isCacheable === true ? poll : db).query(text, values, options),
  };
}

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

/** Differs after each change of a counted table that `isRead` accepts. */
export async function readVersion(
  db: Queryable,
  isRead: (table: string) => boolean,
): Promise<number> {
  return sumCounters(await readCounters(db), isRead);
}

async function readCounters(db: Queryable): Promise<Counter[]> {
  return ((await ask(db, COUNTERS)) as Counter[] | null) ?? [];
}

function sumCounters(counters: readonly Counter[], isRead: (table: string) => boolean): number {
  return counters.reduce(
    (sum, [table, version]) => (table === null || isRead(table) ? sum + version : sum),
    0,
  );
}
