/**
 * Ends a request's wait for a database that has fallen silent. A statement's own timeout is longer than clients wait,
 * and a pooler accepts new connections while its server is gone.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { stretchIfStarved } from '@trustmonitor/timeouts';
import type { Database } from './database.ts';

/** Each statement gets this long, because a server whose disk hangs still answers reads. */
const LOOK_EVERY_MS = 1_000;
const SILENT_MS = 5_000;

/** `link` says for how long the renewals of leases have had no answer. A statement that was given up may still run. */
export function whileAnswering(database: Database, link: { readonly silentMs: number }): Database {
  function watch<T>(answer: Promise<T>, giveUp: () => boolean = () => true): Promise<T> {
    return new Promise((resolve, reject) => {
      const timer = setInterval(() => {
        if (link.silentMs < stretchIfStarved(SILENT_MS) || !giveUp()) return;
        clearInterval(timer);
        reject(asSilent(link.silentMs));
      }, LOOK_EVERY_MS);
      answer.finally(() => clearInterval(timer)).then(resolve, reject);
    });
  }
  return {
    ...database,
    query: (...statement) => watch(database.query(...statement)),
    // A transaction is given up only before its work begins, and that work then never runs.
    transaction(work) {
      let state: 'waiting' | 'begun' | 'given up' = 'waiting';
      const committed = database.transaction((tx) => {
        if (state === 'given up') throw asSilent(link.silentMs);
        state = 'begun';
        return work(tx);
      });
      return watch(committed, () => {
        if (state === 'waiting') state = 'given up';
        return state === 'given up';
      });
    },
  };
}

const asSilent = (silentMs: number): TrustMonitorError =>
  new TrustMonitorError(
    'postgres.unavailable',
    `PostgreSQL has not answered for ${Math.round(silentMs / 1_000)} s`,
    { hint: 'Checks and alerts go on in memory. Try again when the database is back.' },
  );
