/** Finds pages by id and by domain without a query for each visitor. */
import type { Clock } from '../../../platform/runtime/clock.ts';
import { PromiseCache } from '../../../platform/runtime/promise-cache.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import {
  selectPageDomains,
  selectStatusPage,
  type StoredPage,
} from '../tables/status-pages-table.ts';
import { found } from '../../../platform/runtime/input-errors.ts';

/** A change made at another coordinator takes effect here within this time. */
export const STALE_MS = 10_000;
const MAX_PAGES = 200;

export class PageDirectory {
  readonly #db: Queryable;
  readonly #clock: Clock;
  #pages = new PromiseCache<StoredPage>(MAX_PAGES, STALE_MS);
  #domains: ReadonlyMap<string, string> = new Map();
  #started = 0;
  #applied = 0;
  /** Counts the updates posted at this coordinator, so that their authors see them at once. */
  generation = 0;
  /** Gets the domains of published pages after each refresh. It must not reject. */
  onDomains: ((domains: readonly string[]) => Promise<void>) | null = null;

  constructor(db: Queryable, clock: Clock) {
    this.#db = db;
    this.#clock = clock;
  }

  /** Throws `not_found`. */
  get(id: string): Promise<StoredPage> {
    return this.#pages.get(id, this.#clock(), () => requireStatusPage(this.#db, id));
  }

  idAt(hostname: string): string | undefined {
    return this.#domains.get(hostname);
  }

  async refresh(): Promise<void> {
    this.#pages = new PromiseCache(MAX_PAGES, STALE_MS);
    const turn = ++this.#started;
    const domains = await selectPageDomains(this.#db);
    // A slow read must not undo a later one.
    if (turn < this.#applied) return;
    this.#applied = turn;
    this.#domains = new Map(domains.map(({ domain, id }) => [domain, id]));
    await this.onDomains?.(domains.flatMap(({ domain, isDraft }) => (isDraft ? [] : [domain])));
  }
}

/** Throws `not_found`. */
export async function requireStatusPage(db: Queryable, id: string): Promise<StoredPage> {
  const stored = id.includes('\0') ? null : await selectStatusPage(db, id);
  return found(stored, `status page ${id}`);
}
