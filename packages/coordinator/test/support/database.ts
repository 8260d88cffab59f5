/** A migrated database for one test file, with direct SQL access. */
import { createTestDatabase, type DatabaseTemplate } from '@trustmonitor/testkit';
import { until } from '@trustmonitor/testkit/until';
import pg from 'pg';
import { afterAll } from 'vitest';
import {
  openDatabase,
  type Database,
  type DatabaseOptions,
} from '../../src/platform/store/database.ts';
import { migrate } from '../../src/platform/store/migrate.ts';
import { createJournalRows, readsJournal } from './journal-rows.ts';
import { ensurePartitions } from '../../src/platform/store/partitions.ts';

export const template: DatabaseTemplate = {
  name: 'coordinator',
  migrate: async (url) => {
    const database = await openDatabase({ url, poolSize: 1 });
    await migrate(database);
    await ensurePartitions(database, Date.now());
    await database.close();
  },
};

export interface TestStore {
  readonly url: string;
  readonly database: Database;
  /** Another client of the same database, as a second process would be. */
  open(options?: Partial<DatabaseOptions>): Promise<Database>;
}

/** Call it at the top of a test file, outside of hooks. */
export async function testStore(): Promise<TestStore> {
  const opened: Database[] = [];
  const { url } = await createTestDatabase({ template });
  // Registered last so that it runs before the database is dropped.
  afterAll(async () => {
    for (const database of opened) await database.close();
  });
  const open: TestStore['open'] = async (options = {}) => {
    const database = await openDatabase({ url, ...options });
    opened.push(database);
    return database;
  };
  return { url, database: await open(), open };
}

const ignore = (): void => undefined;

/** Direct SQL access, bypassing the system under test. */
export class Sql {
  readonly #pool: pg.Pool;

  constructor(url: string) {
    this.#pool = new pg.Pool({
      connectionString: url,
      max: 3,
      application_name: 'test',
      // Opening a connection costs the server more than most statements.
      idleTimeoutMillis: 60_000,
    });
    this.#pool.on('error', ignore);
  }

  /** May read `any_round` and `any_result`: see `journal-rows.ts`. */
  async rows<Row extends pg.QueryResultRow = Record<string, never>>(
    text: string,
    values: readonly unknown[] = [],
  ): Promise<Row[]> {
    if (!readsJournal(text)) return (await this.#pool.query<Row>(text, [...values])).rows;
    return this.inSnapshot(async (tx) => {
      await createJournalRows(tx, text);
      return (await tx.query<Row>(text, [...values])).rows;
    });
  }

  async inSnapshot<T>(work: (tx: pg.PoolClient) => Promise<T>): Promise<T> {
    const client = await this.#pool.connect();
    let isBroken = true;
    client.on('error', ignore);
    try {
      await client.query('begin isolation level repeatable read');
      const value = await work(client);
      await client.query('commit');
      isBroken = false;
      return value;
    } finally {
      client.off('error', ignore).release(isBroken);
    }
  }

  /** For queries that run hundreds of times: planned once per connection. */
  async prepared<Row extends pg.QueryResultRow>(name: string, text: string): Promise<Row[]> {
    return (await this.#pool.query<Row>({ name, text })).rows;
  }

  async count(table: string, condition = 'true', values: readonly unknown[] = []): Promise<number> {
    const [row] = await this.rows<{ n: number }>(
      `select count(*)::int as n from ${table} where ${condition}`,
      values,
    );
    return row?.n ?? 0;
  }

  /** Locks a table until the returned function is called. */
  lock(table: string, mode = 'access exclusive'): Promise<() => Promise<void>> {
    return this.hold(`lock table ${table} in ${mode} mode`);
  }

  /** Holds a statement's locks until the returned function is called. */
  async hold(text: string): Promise<() => Promise<void>> {
    const client = await this.#pool.connect();
    await client.query('begin');
    await client.query(text);
    let isHeld = true;
    return async () => {
      if (!isHeld) return;
      isHeld = false;
      await client.query('rollback');
      client.release();
    };
  }

  /** How many statements wait for a lock in this database. The server's views also show those of other test files. */
  countBlocked(condition = 'true'): Promise<number> {
    return this.count(
      'pg_locks join pg_stat_activity using (pid)',
      `not granted and datname = current_database() and ${condition}`,
    );
  }

  /** Process ids of the connections of the system under test. */
  async others(): Promise<number[]> {
    const rows = await this.rows<{ pid: number }>(
      `select pid from pg_stat_activity
        where datname = current_database() and application_name = 'trustmonitor-coordinator'`,
    );
    return rows.map(({ pid }) => pid);
  }

  /** Waits for the end of the transactions that the system under test has open now. */
  async committed(): Promise<void> {
    const listOpen = async () => {
      const rows = await this.rows<{ id: string }>(
        `select virtualxid as id from pg_locks join pg_stat_activity using (pid)
          where locktype = 'virtualxid' and granted and datname = current_database()
            and application_name like 'trustmonitor%'`,
      );
      return rows.map(({ id }) => id);
    };
    const open = new Set(await listOpen());
    await until('open transactions to end', async () =>
      (await listOpen()).every((id) => !open.has(id)),
    );
  }

  /** Terminates every connection of the system under test, and returns their process ids. */
  async terminateOthers(): Promise<number[]> {
    const pids = await this.others();
    await this.rows('select pg_terminate_backend(pid) from unnest($1::int[]) as pid', [pids]);
    return pids;
  }

  close(): Promise<void> {
    return this.#pool.end();
  }
}
