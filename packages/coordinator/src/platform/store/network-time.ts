/** Gives statements and column defaults the coordinator's time whenever the database's clock differs from it. */
import type { Clocks } from '../runtime/clock.ts';
import type { Database, Queryable } from './database.ts';
import { bindTimes } from './time-parameters.ts';

export interface DatabaseTime extends Clocks {
  /** Whether the database's clock was off when it was last read. */
  readonly isDatabaseOff: boolean;
}

const SETTING = 'trustmonitor.time';

/**
 * Replaces `default now()`. It is the same outside a coordinator's transaction, and until a step of the database's
 * clock is noticed. So a time that a message waits for is written as `$now`, and never left to a default.
 */
export const NETWORK_TIME_DEFAULT = `network_time(nullif(current_setting('${SETTING}', true), '')::float8)`;

export function onNetworkTime(database: Database, time: DatabaseTime): Database {
  const transaction: Database['transaction'] = (work) =>
    database.transaction(async (tx) => {
      if (time.isDatabaseOff) await tx.query(`set local ${SETTING} = '${time.clock() / 1_000}'`);
      return work(atTime(tx, time));
    });
  return {
    // Column defaults learn the time from a setting, which only a transaction can carry.
    query: (text, values, options) =>
      time.isDatabaseOff
        ? transaction((tx) => tx.query(text, values, options))
        : atTime(database, time).query(text, values, options),
    transaction,
    close: () => database.close(),
  };
}

/** Gives all statements the same times, as in a transaction. */
function atTime(db: Queryable, { clock, settled }: Clocks): Queryable {
  const times = { $now: clock(), $settled: settled() };
  return {
    query: (text, values = [], options) => db.query(...bindTimes(text, values, times), options),
  };
}
