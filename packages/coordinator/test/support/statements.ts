/** Watches the SQL statements of the coordinators in this process, and lets them die at one. */
import pg from 'pg';

type Callback = (error: unknown, result?: unknown) => void;
type Query = (this: pg.Client, ...args: unknown[]) => Promise<unknown>;

/** A coordinator dies before this statement is sent, or after it has run and before its result is handled. */
export interface KillPoint {
  readonly statement: string;
  readonly when: 'before' | 'after';
}

export class StatementWatch {
  /**
   * The points that were passed since the map was last cleared. A commit is named with the statement before it. Within a
   * transaction, a death before a statement is the same as one after the previous statement.
   */
  readonly passed = new Map<string, KillPoint>();
  readonly #inTransaction = new WeakSet<pg.Client>();
  readonly #previous = new WeakMap<pg.Client, string>();
  readonly #query = Reflect.get(pg.Client.prototype, 'query') as Query;
  #armed: (KillPoint & { readonly die: () => void }) | null = null;

  constructor() {
    const run = (client: pg.Client, args: unknown[]) => this.#run(client, args);
    const query = this.#query;
    Reflect.set(pg.Client.prototype, 'query', function (this: pg.Client, ...args: unknown[]) {
      if (!isOfCoordinator(this)) return query.apply(this, args);
      if (typeof args.at(-1) !== 'function') return run(this, args);
      const callback = args.pop() as Callback;
      return void run(this, args).then((result) => callback(null, result), callback);
    });
  }

  /** Calls `die` once, which must cut the connections to the database. */
  arm(point: KillPoint, die: () => void): void {
    this.#armed = { ...point, die };
  }

  disarm(): void {
    this.#armed = null;
  }

  close(): void {
    Reflect.set(pg.Client.prototype, 'query', this.#query);
  }

  async #run(client: pg.Client, args: unknown[]): Promise<unknown> {
    const statement = this.#name(client, args[0] as string | pg.QueryConfig);
    if (/^(?:commit|rollback)\b/.test(statement)) this.#inTransaction.delete(client);
    if (!this.#inTransaction.has(client)) this.#pass({ statement, when: 'before' });
    if (/^begin\b/.test(statement)) this.#inTransaction.add(client);
    const result = await this.#query.apply(client, args);
    this.#pass({ statement, when: 'after' });
    return result;
  }

  #name(client: pg.Client, query: string | pg.QueryConfig): string {
    const text = (typeof query === 'string' ? query : query.text).replaceAll(/\s+/g, ' ').trim();
    const previous = this.#previous.get(client);
    this.#previous.set(client, text);
    return text === 'commit' ? `commit after ${previous}` : text;
  }

  #pass({ statement, when }: KillPoint): void {
    this.passed.set(`${when} ${statement}`, { statement, when });
    const armed = this.#armed;
    if (armed?.statement !== statement || armed.when !== when) return;
    this.disarm();
    armed.die();
    throw new Error('Connection terminated unexpectedly');
  }
}

function isOfCoordinator(client: pg.Client): boolean {
  const settings = Reflect.get(client, 'connectionParameters') as { application_name?: string };
  return settings.application_name === 'trustmonitor-coordinator';
}
