/**
 * Reads history from a streaming replica while it is known to be at most a few seconds behind.
 * Otherwise, or if a query fails there, reads go to the primary.
 */
import type { Logger } from 'pino';
import type { Clock } from '../runtime/clock.ts';
import type { Closing } from '../runtime/closing.ts';
import { openDatabase, type Database, type Queryable } from './database.ts';
import { onNetworkTime } from './network-time.ts';
import { backgroundJob } from '../runtime/background-job.ts';

export interface ReplicaDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
}

const PLAN = { name: 'check-replica', everyMs: 2_000 };
const MAX_LAG_MS = 10_000;

/** Returns the primary if no replica is configured. Transactions always run on the primary. */
export function openReader(url: string | null, deps: ReplicaDeps, closing: Closing): Database {
  if (url === null) return deps.database;
  const replica = new ReadReplica(url, deps);
  const checks = backgroundJob(deps.log, PLAN, () => replica.check());
  checks.start();
  closing.add(() => checks.stop().then(() => replica.close()));
  return { ...deps.database, query: replica.query };
}

export class ReadReplica implements Queryable {
  readonly #url: string;
  readonly #deps: ReplicaDeps;
  #replica: Database | null = null;
  /** Recent positions of the primary's write-ahead log. */
  #marks: { readonly atMs: number; readonly lsn: bigint }[] = [];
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
    const { database, clock } = this.#deps;
    const time = { clock, settled: clock, isDatabaseOff: false };
    this.#replica ??= onNetworkTime(await openDatabase({ url: this.#url }), time);
    const atMs = clock();
    const primary = await selectPosition(database);
    const replica = await selectPosition(this.#replica);
    if (!replica.isStandby || replica.identity !== primary.identity) {
      return 'it is not a standby of the database at DATABASE_URL';
    }
    this.#marks = [
      ...this.#marks.filter((mark) => atMs - mark.atMs <= MAX_LAG_MS),
      { atMs, lsn: primary.lsn },
    ];
    const reached = this.#marks.findLast(({ lsn }) => lsn <= replica.lsn);
    if (reached === undefined) return 'it lags behind';
    this.#currentAtMs = reached.atMs;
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

async function selectPosition(db: Queryable) {
  const { rows } = await db.query<{ standby: boolean; identity: string; lsn: string | null }>(
    `select pg_is_in_recovery() as standby, system_identifier || '/' || current_database() as identity,
            case when pg_is_in_recovery() then pg_last_wal_replay_lsn()
                 else pg_current_wal_flush_lsn() end - '0/0' as lsn
       from pg_control_system()`,
  );
  const [row] = rows;
  return { isStandby: row?.standby === true, identity: row?.identity, lsn: BigInt(row?.lsn ?? 0) };
}
