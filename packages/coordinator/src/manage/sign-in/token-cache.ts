/**
 * Authenticates a route that must report a database outage. A token that was valid in the last hour
 * is accepted until the database responds again; a revocation then applies immediately. Only hashes
 * are cached.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { useToken, type UsedToken } from '../../platform/accounts/tokens-table.ts';

const TTL_MS = 3_600_000;
/** Far more than there are scrapers. The least recently used token is evicted. */
const MAX_TOKENS = 100;
/** A database can also hang, and Prometheus allows a scrape only ten seconds. */
const LOOKUP_TIMEOUT_MS = 2_000;

export class TokenCache {
  readonly #db: Queryable;
  readonly #clock: Clock;
  readonly #seen = new Map<string, { token: UsedToken; validAtMs: number }>();

  constructor(db: Queryable, clock: Clock) {
    this.#db = db;
    this.#clock = clock;
  }

  /** Null for an invalid token. Throws `postgres.unavailable` only if it is not cached. */
  async use(hash: string): Promise<UsedToken | null> {
    const cached = this.#cached(hash);
    const lookedUp = this.#lookUp(hash);
    if (cached === null) return lookedUp;
    try {
      return await within(LOOKUP_TIMEOUT_MS, lookedUp, () => cached);
    } catch (error) {
      if (isTrustMonitorError(error, 'postgres.unavailable')) return cached;
      throw error;
    }
  }

  async #lookUp(hash: string): Promise<UsedToken | null> {
    const token = await useToken(this.#db, hash);
    this.#seen.delete(hash);
    if (token === null) return null;
    this.#seen.set(hash, { token, validAtMs: this.#clock() });
    const [oldest] = this.#seen.keys();
    if (this.#seen.size > MAX_TOKENS && oldest !== undefined) this.#seen.delete(oldest);
    return token;
  }

  #cached(hash: string): UsedToken | null {
    const seen = this.#seen.get(hash);
    if (seen === undefined) return null;
    const nowMs = this.#clock();
    const { token, validAtMs } = seen;
    const isExpired = token.expiresAt !== null && token.expiresAt.getTime() <= nowMs;
    return isExpired || nowMs - validAtMs > TTL_MS ? null : token;
  }
}
