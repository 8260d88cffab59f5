/**
 * Authenticates a route that must report a database outage. A token that was valid in the last hour
 * is accepted until the database responds again; a revocation then applies immediately. Only hashes
 * are cached.
 */
import { isTrustMonitorError } from '@trustmonitor/protocol';
import { within } from '@trustmonitor/timeouts';
import type { Clock } from '../../../runtime/clock.ts';
import type { Queryable } from '../../../store/database.ts';
import { useToken, type UsedToken } from './tokens-table.ts';

const LASTS_MS = 3_600_000;
/** Far more than scrapers; beyond it, the one that was looked up longest ago is forgotten. */
const MAX_TOKENS = 100;
/** A database can also hang; Prometheus gives a scrape ten seconds in all. */
const LOOK_UP_LIMIT_MS = 2_000;

export class TokenCache {
  readonly #db: Queryable;
  readonly #clock: Clock;
  readonly #seen = new Map<string, { token: UsedToken; validAtMs: number }>();

  constructor(db: Queryable, clock: Clock) {
    this.#db = db;
    this.#clock = clock;
  }

  /** Null for one that is not valid. Throws `postgres.unavailable` where nothing is known of it. */
  async use(hash: string): Promise<UsedToken | null> {
    const remembered = this.#remembered(hash);
    const lookedUp = this.#lookUp(hash);
    if (remembered === null) return lookedUp;
    try {
      return await within(LOOK_UP_LIMIT_MS, lookedUp, () => remembered);
    } catch (error) {
      if (isTrustMonitorError(error, 'postgres.unavailable')) return remembered;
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

  #remembered(hash: string): UsedToken | null {
    const seen = this.#seen.get(hash);
    if (seen === undefined) return null;
    const nowMs = this.#clock();
    const { token, validAtMs } = seen;
    const isExpired = token.expiresAt !== null && token.expiresAt.getTime() <= nowMs;
    return isExpired || nowMs - validAtMs > LASTS_MS ? null : token;
  }
}
