/**
 * The store for `@fastify/rate-limit`: each caller's local count, plus the other coordinators' counts
 * from the database, up to a second old. Windows are aligned to the clock. During a database outage
 * each coordinator counts alone.
 */
import type { Logger } from 'pino';
import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../platform/runtime/clock.ts';
import type { Queryable } from '../../../platform/store/database.ts';
import { exchangeCounts } from './counts-table.ts';
import { onTicks, type Ticker } from '../../../platform/runtime/tick.ts';

const EXCHANGE_MS = 1_000;
/** Lower counts are far from any limit and not worth a row. */
const WORTH_SHARING = 50;

export interface Counted {
  readonly current: number;
  /** Milliseconds until the next window. */
  readonly ttl: number;
}

export class SharedCounts {
  readonly #db: Queryable;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #me = randomUUID();
  readonly #windowMs: number;
  #window = 0;
  #own = new Map<string, number>();
  #others: ReadonlyMap<string, number> = new Map();
  readonly #ticker: Ticker;

  constructor(db: Queryable, clock: Clock, log: Logger, windowMs: number) {
    this.#db = db;
    this.#clock = clock;
    this.#log = log;
    this.#windowMs = windowMs;
    this.#ticker = onTicks(EXCHANGE_MS, () => void this.exchange());
  }

  stop(): void {
    this.#ticker.stop();
  }

  count(key: string): Counted {
    const nowMs = this.#clock();
    this.#turnTo(Math.floor(nowMs / this.#windowMs));
    const own = (this.#own.get(key) ?? 0) + 1;
    this.#own.set(key, own);
    const ttl = (this.#window + 1) * this.#windowMs - nowMs;
    return { current: own + (this.#others.get(key) ?? 0), ttl };
  }

  /** Publishes local counts and reads the others'. */
  async exchange(): Promise<void> {
    const shared = [...this.#own].filter(([, count]) => count >= WORTH_SHARING);
    if (shared.length === 0) return;
    const window = this.#window;
    try {
      const others = await exchangeCounts(this.#db, this.#me, window, shared);
      if (window === this.#window) this.#others = others;
    } catch (error) {
      this.#log.warn({ err: error }, 'request counts cannot be shared');
    }
  }

  #turnTo(window: number): void {
    if (window === this.#window) return;
    this.#window = window;
    this.#own = new Map();
    this.#others = new Map();
  }
}
