/** The connection pool, transactions, and the translation of driver errors. */
import { hash } from 'node:crypto';
import { TrustMonitorError } from '@trustmonitor/protocol';
import { stretchIfStarved } from '@trustmonitor/timeouts';
import pg from 'pg';
import { AsyncScope } from '../runtime/async-scope.ts';
import {
  beginWith,
  refusesParameters,
  startupParameters,
  stretchLimits,
  type SessionLimits,
} from './connection.ts';
import { Connector, type DatabaseAddress } from './connector.ts';
import { asFault, isReadOnly, isUnanswered, isWrongAssumption } from './faults.ts';
import { FEW, FewConnections } from './few-connections.ts';
import { Lanes, POOL_SIZE, type AwaitAnswer, type Congestion, type Lane } from './lanes.ts';
import { testNewConnections } from './new-connection.ts';
import { PendingSignals, type Signal } from './notifications.ts';
import { atDatabaseTime } from './time-parameters.ts';

export interface StatementOptions {
  /**
   * A poll may remember the answer (`has-rows.ts`). The select must read no clock, and only tables that it names
   * and whose changes are counted.
   */
  readonly isCacheable?: boolean;
  /**
   * A direct connection keeps the statement and its plan. For a frequent statement with a constant text, whose best plan is the
   * same for all values. It must name its columns: one that a later release adds would make `*` fail.
   */
  readonly isPrepared?: boolean;
}

/** What statements run on: the pool itself, or one client inside a transaction. */
export interface Queryable {
  /**
   * Throws `postgres.unavailable` for transient errors, and the driver's error for permanent ones. A lane of
   * requests also throws `server.busy`.
   * `statements.test.ts` holds `Row` against the statement's columns. For `$now` and `$settled`, see `time-parameters.ts`.
   */
  // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-parameters
  query<Row extends pg.QueryResultRow>(
    text: string,
    values?: readonly unknown[],
    options?: StatementOptions,
  ): Promise<{ rows: Row[]; rowCount: number | null }>;
}

export interface Database extends Queryable {
  /**
   * Runs `work` in one transaction: committed if it resolves, rolled back if it throws. After
   * `postgres.unavailable` the outcome is unknown, because the response to COMMIT may have been
   * lost.
   *
   * `work` must use only `tx`. Asking the pool for a second connection throws at once: under load it
   * would wait for connections that wait for it.
   */
  transaction<T>(work: (tx: Queryable) => Promise<T>): Promise<T>;
  close(): Promise<void>;
}

/** Used directly, it bypasses the lanes: a coordinator uses only `inLane`. */
export interface Pool extends Database {
  inLane(lane: Lane): Database;
  /** How many statements and transactions wait for a connection. */
  readonly countWaiting: (lane: Lane) => number;
  readonly findCongestion: (lane: Lane) => Promise<Congestion>;
  /** Why a new connection fails, or null. Never rejects. */
  readonly findConnectionFault: () => Promise<string | null>;
}

/** Decides whether the server behind a connection may be used. Both methods throw `postgres.unavailable` if not. */
export interface ConnectionGuard {
  /** Called before each statement or transaction. */
  requireUsable(): void;
  /** Runs first in a transaction. Returns the server process's id if that process needs no further inspection. */
  inspect(tx: Queryable): Promise<number | null>;
}

/** The pool of the transaction that the running code was called from. */
const caller = new AsyncScope<pg.Pool>();

/** Why a connection broke between two statements. The driver tells the next one only that it did. */
const breaks = new WeakMap<pg.ClientBase, Error>();

const OLDEST_VERSION = 150_000;

const CONNECT_TIMEOUT_MS = 5_000;
const STATEMENT_TIMEOUT_MS = 30_000;
/**
 * The client-side timeout as a multiple of the server's, which leaves the server time to report its
 * own. The server's timeout does not help if the network fails: TCP retransmits for 15 minutes
 * before giving up.
 */
const ANSWER_SHARE = 1.25;
/** Idle time before TCP keepalive starts. The system then sends ten probes, a second apart. */
const KEEP_ALIVE_MS = 10_000;
/** Connections beyond the few of a quiet pool are closed after this time. */
const IDLE_MS = 15_000;

export interface DatabaseOptions extends DatabaseAddress {
  readonly poolSize?: number;
  /** The server's statement timeout. The client gives up 25% later. */
  readonly statementTimeoutMs?: number | undefined;
  /** See `IDLE_IN_TRANSACTION_MS`. */
  readonly idleInTransactionMs?: number;
  /** With peers, even a starved process keeps to the limits: they wait for its locks to take over. */
  readonly hasPeers?: () => boolean;
  readonly guard?: ConnectionGuard;
  /** Called when an idle connection breaks; the pool replaces it. */
  readonly onIdleError?: (error: Error) => void;
  /** Called when work begins to wait long for connections on which the server answers. */
  readonly onOverload?: (lane: Lane) => void;
  /** Called after a commit with the signals that it has sent. */
  readonly onSignals?: (signals: readonly Signal[]) => void;
}

/**
 * A process that is paused inside a transaction keeps its locks, including the lease. After this
 * time the server aborts the transaction, so that another coordinator can take over.
 */
const IDLE_IN_TRANSACTION_MS = 10_000;

/** Connects and checks the server's version. Throws `postgres.unavailable` or `postgres.too_old`. */
export async function openDatabase(options: DatabaseOptions): Promise<Pool> {
  const limits = {
    // A hung statement would block every decision. The loop retries after a timeout.
    statementTimeoutMs: options.statementTimeoutMs ?? STATEMENT_TIMEOUT_MS,
    idleInTransactionMs: options.idleInTransactionMs ?? IDLE_IN_TRANSACTION_MS,
  };
  try {
    return await connect(options, limits, startupParameters(limits));
  } catch (error) {
    if (!refusesParameters(error)) throw error;
    return connect(options, limits, null);
  }
}

async function connect(
  options: DatabaseOptions,
  limits: SessionLimits,
  parameters: pg.PoolConfig | null,
): Promise<Pool> {
  const connector = new Connector(options, parameters?.options);
  const answerMs = limits.statementTimeoutMs * ANSWER_SHARE;
  const signals = new PendingSignals(options.onSignals);
  const pool = new pg.Pool({
    // oxlint-disable-next-line typescript/no-misused-promises -- The pool awaits it, whatever its types say.
    onConnect: (client) => {
      // The pool leaves a checked-out client without an error listener, and its connection can break
      // before the borrower runs. That would crash the process; instead the next statement fails.
      client.on('error', (error) => breaks.set(client, breaks.get(client) ?? error));
      signals.collect(client);
      return connector.requireKind(client);
    },
    stream: connector.createSocket,
    min: FEW,
    max: options.poolSize ?? POOL_SIZE,
    query_timeout: answerMs,
    idleTimeoutMillis: IDLE_MS,
    keepAlive: true,
    keepAliveInitialDelayMillis: KEEP_ALIVE_MS,
    application_name: 'trustmonitor-coordinator',
    ...parameters,
  });
  pool.on('error', options.onIdleError ?? ignore);
  const { guard } = options;
  const checkOut = (): Promise<pg.PoolClient> => {
    guard?.requireUsable();
    return connector.connect((destination) => {
      // The pool reads its options for each new connection.
      Object.assign(
        pool.options,
        { connectionTimeoutMillis: stretchIfStarved(CONNECT_TIMEOUT_MS) },
        destination,
      );
      return pool.connect();
    });
  };
  const usualBegin = parameters === null ? beginWith(limits) : 'begin';
  const begin = (): string => {
    const longer = options.hasPeers?.() === true ? null : stretchLimits(limits);
    return longer === null ? usualBegin : beginWith(longer);
  };
  const inspected = new WeakSet<pg.PoolClient>();
  const parts = { pool, checkOut, begin, answerMs, guard, inspected, signals };
  const connections = { ...parts, awaitAnswer: unwatched };
  try {
    await inStatement(connections, checkVersion);
  } catch (error) {
    await pool.end();
    throw error;
  }
  const findConnectionFault = createTester(options, parameters);
  return { ...shareOut(connections, new Lanes(options.onOverload)), findConnectionFault };
}

/** Its connector is apart from the pool's, so that a test never moves the pool to another host. */
function createTester(
  address: DatabaseAddress,
  parameters: pg.PoolConfig | null,
): Pool['findConnectionFault'] {
  const lastHost = { name: address.lastHost?.name ?? null };
  const tester = new Connector({ ...address, lastHost }, parameters?.options);
  return testNewConnections(() =>
    tester.openClient({
      connectionTimeoutMillis: stretchIfStarved(CONNECT_TIMEOUT_MS),
      query_timeout: stretchIfStarved(CONNECT_TIMEOUT_MS),
      application_name: 'trustmonitor-health',
      ...parameters,
    }),
  );
}

interface Connections {
  readonly pool: pg.Pool;
  /** Borrows a connection. Its errors are already translated. */
  readonly checkOut: () => Promise<pg.PoolClient>;
  readonly begin: () => string;
  readonly answerMs: number;
  readonly guard: ConnectionGuard | undefined;
  /** Those that end with a server process which the guard has accepted. */
  readonly inspected: WeakSet<pg.PoolClient>;
  readonly signals: PendingSignals;
  readonly awaitAnswer: AwaitAnswer;
}

const unwatched: AwaitAnswer = (answer) => answer;

function shareOut(all: Connections, lanes: Lanes): Omit<Pool, 'findConnectionFault'> {
  const [{ pool }, few] = [all, new FewConnections()];
  const inLane = (lane: Lane | null): Database => {
    const withConnection = <T>(work: (connections: Connections) => Promise<T>): Promise<T> => {
      if (caller.current === pool) return Promise.reject(secondConnection());
      const run = (awaitAnswer: AwaitAnswer) => few.use(() => work({ ...all, awaitAnswer }));
      return lane === null ? run(unwatched) : lanes.use(lane, run);
    };
    return {
      query: (text, values, options) =>
        withConnection((one) => inStatement(one, (db) => db.query(text, values, options))),
      transaction: (work) =>
        withConnection(async (one) =>
          inTransaction(one, await one.awaitAnswer(one.checkOut()), work),
        ),
      close: () => pool.end(),
    };
  };
  return {
    ...inLane(null),
    inLane,
    countWaiting: (lane) => lanes.countWaiting(lane),
    findCongestion: (lane) => lanes.findCongestion(lane),
  };
}

const secondConnection = (): TrustMonitorError =>
  new TrustMonitorError('internal', 'code in a transaction asked for a second connection', {
    hint: 'Run the statement on the transaction, or before or after it.',
  });

/** Behind a pooler nothing is prepared, because the next statement may run in another session. */
function onDriver(
  driver: pg.PoolClient,
  { inspected, answerMs, awaitAnswer }: Connections,
): Queryable['query'] {
  return <Row extends pg.QueryResultRow>(
    sql: string,
    values?: readonly unknown[],
    options?: StatementOptions,
  ) => {
    const text = atDatabaseTime(sql);
    const isNamed = options?.isPrepared === true && inspected.has(driver);
    const statement = {
      text,
      query_timeout: stretchIfStarved(answerMs),
      ...(isNamed && { name: hash('sha256', text, 'base64url') }),
    };
    return awaitAnswer(driver.query<Row>(statement, values as unknown[])).catch(
      (error: unknown) => {
        throw asFault(error instanceof pg.DatabaseError ? error : (breaks.get(driver) ?? error));
      },
    );
  };
}

async function checkVersion(db: Queryable): Promise<void> {
  const { rows } = await db.query<{ v: string }>(
    "select current_setting('server_version_num') as v",
  );
  const version = Number(rows[0]?.v);
  if (version < OLDEST_VERSION) {
    throw new TrustMonitorError(
      'postgres.too_old',
      `PostgreSQL ${Math.floor(version / 10_000)} is too old`,
      { hint: 'Use PostgreSQL 15 or newer.' },
    );
  }
}

/** Only a transaction makes sure that the statement runs on the server that was inspected. */
async function inStatement<T>(
  connections: Connections,
  work: (db: Queryable) => Promise<T>,
): Promise<T> {
  const client = await connections.awaitAnswer(connections.checkOut());
  const { guard, inspected, signals } = connections;
  if (guard && !inspected.has(client)) return inTransaction(connections, client, work);
  let isBroken = false;
  try {
    const value = await work({ query: onDriver(client, connections) });
    signals.release(client);
    return value;
  } catch (error) {
    signals.discard(client);
    // After any other error it is discarded, because it may be broken or lead to a standby.
    isBroken = !isWrongAssumption(error);
    throw error;
  } finally {
    client.release(isBroken);
  }
}

/** A pooler greets with a process id of its own. It can lead to another server at any time, so it is always inspected. */
async function inspect(connections: Connections, client: pg.PoolClient): Promise<void> {
  const { guard, inspected } = connections;
  if (guard === undefined || inspected.has(client)) return;
  const backend = await guard.inspect({ query: onDriver(client, connections) });
  if (backend !== null && 'processID' in client && client.processID === backend)
    inspected.add(client);
}

async function inTransaction<T>(
  connections: Connections,
  client: pg.PoolClient,
  work: (tx: Queryable) => Promise<T>,
): Promise<T> {
  const { pool, begin, awaitAnswer, signals } = connections;
  const query = onDriver(client, connections);
  let broken: Error | undefined;
  try {
    await query(begin());
    await inspect(connections, client);
    const value = await caller.run(pool, () => work({ query }));
    await query('commit');
    signals.release(client);
    return value;
  } catch (error) {
    broken = await awaitAnswer(rollBack(client, error));
    signals.discard(client);
    throw error;
  } finally {
    // A client whose rollback failed is in an unknown state and must not return to the pool.
    client.release(broken);
  }
}

/** Returns an error if the client must be discarded. The server then aborts the transaction. */
async function rollBack(client: pg.PoolClient, why: unknown): Promise<Error | undefined> {
  // A rollback would queue behind the unanswered statement.
  if (isUnanswered(why)) return why;
  try {
    await client.query('rollback');
    // After a failover this server is a standby: the next connection finds the new primary.
    return isReadOnly(why) ? why : undefined;
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

function ignore(): void {
  // Intentionally empty: see the callers.
}
