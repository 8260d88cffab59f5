/**
 * Makes `now()` in statements and column defaults mean the coordinator's time whenever the
 * database's clock differs from it. `clock_timestamp()` stays the database's own, which leases use.
 */
import type { Clocks } from '../runtime/clock.ts';
import type { Database, Queryable } from './database.ts';

export interface DatabaseTime extends Clocks {
  /** Whether the database's clock was off when it was last read. */
  readonly isDatabaseOff: boolean;
}

const SETTING = 'trustmonitor.time';
const NOW = /(?<![\w.])now\(\)/g;
/** A statement that inserts rows, or calls a function that does. */
const INSERTS = /\binsert\b|\b(?:insert|commit)_\w+\(/;

/** Replaces `default now()`. Outside a coordinator's transaction it is the same. */
export const NETWORK_TIME_DEFAULT = `network_time(nullif(current_setting('${SETTING}', true), '')::float8)`;

export function onNetworkTime(database: Database, time: DatabaseTime): Database {
  const transaction: Database['transaction'] = (work) =>
    database.transaction(async (tx) => {
      if (time.isDatabaseOff) await tx.query(`set local ${SETTING} = '${time.clock() / 1_000}'`);
      return work(atTime(tx, time));
    });
  return {
    // Column defaults learn the time from a setting, which only a transaction can carry.
    query: (text, values) =>
      time.isDatabaseOff && INSERTS.test(text)
        ? transaction((tx) => tx.query(text, values))
        : atTime(database, time).query(text, values),
    transaction,
    close: () => database.close(),
  };
}

/**
 * Gives all statements the same `now()`, as in a transaction. One that starts with `delete` cannot
 * be undone, and gets the settled time.
 */
function atTime(db: Queryable, { clock, settled }: Clocks): Queryable {
  const [nowMs, settledMs] = [clock(), settled()];
  const dated = (text: string): string =>
    text.replace(NOW, `network_time(${(/^\s*delete\b/.test(text) ? settledMs : nowMs) / 1_000})`);
  return { query: (text, values) => db.query(text.includes('now()') ? dated(text) : text, values) };
}
