/**
 * A clock that a test moves: for its process, for the background jobs in it, and for its database. Between moves it runs
 * in real time. Timeouts of sockets and statements always do.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { machineClocks } from '@trustmonitor/timeouts';
import pg from 'pg';
import { Wakeup } from '../../src/platform/runtime/wakeup.ts';

/** Far less than a lease, so that a coordinator does not take a move for a stall of its own. */
const STEP_MS = 1_000;
/** A job that takes longer has ended, or waits for a receiver or a lock that the test holds. */
const JOB_LIMIT_MS = 2_000;

/** Defaults and SQL-standard function bodies are bound to PostgreSQL's own functions, so they are defined again. */
const SHADOW_CLOCK = `
  create schema test_clock;
  create sequence test_clock.ahead_ms minvalue 0;
  do $$
  declare
    path constant text := 'search_path = public, test_clock, pg_catalog';
    ahead constant text := $a$ + pg_sequence_last_value('test_clock.ahead_ms') * interval '1 ms'$a$;
    bound text[] := array(
      select format('alter table %s alter %I set default %s', adrelid::regclass, attname, pg_get_expr(adbin, adrelid))
        from pg_attrdef join pg_attribute on (attrelid, attnum) = (adrelid, adnum)
      union all
      select pg_get_functiondef(oid) from pg_proc
       where pronamespace = 'public'::regnamespace and prosqlbody is not null);
    one text;
  begin
    perform setval('test_clock.ahead_ms', 0);
    execute 'create function test_clock.now() returns timestamptz stable return now()' || ahead;
    execute 'create function test_clock.clock_timestamp() returns timestamptz return clock_timestamp()' || ahead;
    execute format('alter database %I set %s', current_database(), path);
    execute 'set ' || path;
    foreach one in array bound loop
      if one ~ '(now|clock_timestamp)[(]' then execute one; end if;
    end loop;
  end $$`;

export class TestClock {
  readonly #database: pg.Client;
  /** When each waiting job is due, by the monotonic clock. */
  readonly #waiting = new Map<Wakeup, number>();
  readonly #running = new Set<Wakeup>();
  readonly #undo: (() => void)[] = [];
  #aheadMs = 0;

  /** Call before anything else connects to the database. */
  static async open(databaseUrl: string): Promise<TestClock> {
    const database = new pg.Client({ connectionString: databaseUrl, application_name: 'test' });
    await database.connect();
    await database.query(SHADOW_CLOCK);
    return new TestClock(database);
  }

  private constructor(database: pg.Client) {
    this.#database = database;
    const ahead = (read: () => number) => (): number => read() + this.#aheadMs;
    // Never undone, because a monotonic clock must not go back for the next file.
    performance.now = ahead(performance.now.bind(performance));
    this.#replace(machineClocks, 'uptime', ahead);
    this.#replace(Date, 'now', ahead);
    this.#replace(
      globalThis,
      'Date',
      (real) =>
        new Proxy(real, {
          construct: (_real, args, as) =>
            Reflect.construct(real, args.length === 0 ? [Date.now()] : args, as) as Date,
        }),
    );
    const [waiting, running] = [this.#waiting, this.#running];
    this.#replace(
      Wakeup.prototype,
      'wait',
      (wait) =>
        async function (this: Wakeup, ms) {
          running.delete(this);
          waiting.set(this, performance.now() + ms);
          await wait.call(this, ms);
          waiting.delete(this);
        },
    );
  }

  /** Runs the jobs that become due in each step, and then `afterStep`. */
  async advance(ms: number, afterStep: () => Promise<unknown>): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= STEP_MS) {
      const aheadMs = this.#aheadMs + Math.min(leftMs, STEP_MS);
      await this.#database.query("select setval('test_clock.ahead_ms', $1)", [aheadMs]);
      this.#aheadMs = aheadMs;
      await this.#runDueJobs();
      await afterStep();
    }
    this.#shortenWaits();
  }

  async close(): Promise<void> {
    for (const undo of this.#undo.toReversed()) undo();
    await this.#database.end();
  }

  async #runDueJobs(): Promise<void> {
    const now = performance.now();
    for (const [job, dueAt] of this.#waiting) {
      if (dueAt > now) continue;
      this.#running.add(job);
      job.wake();
    }
    while (this.#running.size > 0 && performance.now() < now + JOB_LIMIT_MS) await pause(2);
    this.#running.clear();
  }

  /** Their own timers have not moved. */
  #shortenWaits(): void {
    for (const [job, dueAt] of this.#waiting) {
      setTimeout(
        () => this.#waiting.get(job) === dueAt && job.wake(),
        Math.max(0, dueAt - performance.now()),
      ).unref();
    }
  }

  #replace<T, K extends keyof T>(owner: T, key: K, wrap: (real: T[K]) => T[K]): void {
    const real = owner[key];
    owner[key] = wrap(real);
    this.#undo.push(() => void (owner[key] = real));
  }
}
