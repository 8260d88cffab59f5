/**
 * Reads history from a streaming replica while it is known to be at most a few seconds behind.
 * Otherwise, or if a query fails there, reads go to the primary.
 *
 * The lag is the age of this coordinator's stored time on the replica. Aurora lacks the functions of the write-ahead log.
 */
import type { Logger } from 'pino';
import type { Clock } from '../runtime/clock.ts';
import { openDatabase, type Database, type Queryable } from './database.ts';
import { onNetworkTime } from './network-time.ts';
import type { DatabaseSockets } from './sockets.ts';
import { backgroundJob } from '../runtime/background-job.ts';

export interface ReplicaDeps {
  readonly database: Database;
  readonly sockets?: DatabaseSockets;
  readonly me: { readonly id: string };
  readonly clock: Clock;
  readonly log: Logger;
}

const PLAN = { name: 'check-replica', everyMs: 2_000 };
const MAX_LAG_MS = 10_000;

/** Returns the primary if no replica is configured. Transactions always run on the primary. */
export function openReader(
  url: string | null,
  deps: ReplicaDeps,
  closing: AsyncDisposableStack,
): Database {
  if (url === null) return deps.database;
  const replica = new ReadReplica(url, deps);
  const checks = backgroundJob(deps.log, PLAN, () => replica.check());
  checks.start();
  closing.defer(() => checks.stop().then(() => replica.close()));
  return { ...deps.database, query: replica.query };
}

export class ReadReplica implements Queryable {
  readonly #url: string;
  readonly #deps: ReplicaDeps;
  #replica: Database | null = null;
  /** The replica has everything committed up to this time. */
  #currentAtMs = -Infinity;
  #problem: string | null | undefined;

  constructor(url: string, deps: ReplicaDeps) {
    this.#url = url;
    this.#deps = deps;
  }

  readonly query: Queryable['query'] = async (text, values, options) => {
    const { database, clock } = this.#deps;
    if (this.#replica !== null && clock() - this.#currentAtMs <= MAX_LAG_MS) {
      try {
        return await this.#replica.query(text, values, options);
      } catch (error) {
        this.#note(String(error));
      }
    }
    return database.query(text, values, options);
  };

  /** Never rejects. */
  async check(): Promise<void> {
    this.#note(await this.#findProblem().catch(String));
  }

  async close(): Promise<void> {
    await this.#replica?.close();
  }

  async #findProblem(): Promise<string | null> {
    const { me, sockets, clock } = this.#deps;
    const time = { clock, settled: clock, isDatabaseOff: false };
    this.#replica ??= onNetworkTime(await openDatabase({ url: this.#url, sockets }), time);
    if (!(await isStandby(this.#replica)))
      return 'it is not a standby of the database at DATABASE_URL';
    const atMs = await selectStoredTime(this.#replica, me.id);
    if (atMs === null) return 'it lags behind, or is a standby of another database';
    if (clock() - atMs > MAX_LAG_MS) return 'it lags behind';
    this.#currentAtMs = atMs;
    return null;
  }

  #note(problem: string | null): void {
    const { log } = this.#deps;
    if (problem !== null) this.#currentAtMs = -Infinity;
    if (problem === this.#problem) return;
    this.#problem = problem;
    if (problem === null) log.info('reading history from the replica');
    else log.warn({ problem }, 'cannot use TM_DATABASE_REPLICA_URL; reading from the primary');
  }
}

async function isStandby(db: Queryable): Promise<boolean> {
  const { rowCount } = await db.query(
    "select where pg_is_in_recovery() and to_regclass('clock_anchor') is not null",
  );
  return rowCount === 1;
}

/** It is stored every five seconds at least. The id is random, so no other database has it. */
async function selectStoredTime(db: Queryable, coordinator: string): Promise<number | null> {
  const { rows } = await db.query<{ atMs: number }>(
    `select a.at_ms::float8 as "atMs" from clock_anchor a join coordinator c on c.name = a.coordinator
      where c.id = $1`,
    [coordinator],
  );
  return rows[0]?.atMs ?? null;
}
