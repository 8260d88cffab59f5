/**
 * Gauges from the database, cached for two seconds, or up to a minute where they are slow to read. If reading
 * fails, it retries with backoff and serves the last values for five minutes.
 */
import type { Logger } from 'pino';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Database } from '../../platform/store/database.ts';

const KEPT_MS = { least: 2_000, most: 60_000 };
/** Reading takes at most a twentieth of the time. */
const KEPT_PER_READ = 20;
/** Older values would be mistaken for current ones. */
const SHOWN_MS = 300_000;
const LONGEST_WAIT_MS = 600_000;

export interface GaugesDeps {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
  /** How many monitors, and how many SLOs, get their own series. */
  readonly limit: number;
}

export class CachedGauges<T> {
  readonly #deps: GaugesDeps;
  readonly #subject: string;
  readonly #load: (nowMs: number) => Promise<readonly T[]>;
  #known: readonly T[] = [];
  #readAtMs = -Infinity;
  #nextAtMs = -Infinity;
  #failures = 0;
  #reading: Promise<void> | null = null;

  constructor(deps: GaugesDeps, subject: string, load: (nowMs: number) => Promise<readonly T[]>) {
    this.#deps = deps;
    this.#subject = subject;
    this.#load = load;
  }

  /** The cached values, or none if they are stale. */
  get known(): readonly T[] {
    return this.#deps.clock() - this.#readAtMs < SHOWN_MS ? this.#known : [];
  }

  /** Refreshes the cache if due; never rejects. */
  refresh(): Promise<void> {
    if (this.#deps.clock() < this.#nextAtMs) return Promise.resolve();
    this.#reading ??= this.#read().finally(() => (this.#reading = null));
    return this.#reading;
  }

  async #read(): Promise<void> {
    const { clock, log } = this.#deps;
    const nowMs = clock();
    try {
      this.#known = await this.#load(nowMs);
      this.#readAtMs = nowMs;
      this.#failures = 0;
    } catch (error) {
      this.#failures += 1;
      log.warn({ err: error }, `cannot read the metrics of ${this.#subject}`);
    }
    const keptMs = Math.min(
      KEPT_MS.most,
      Math.max(KEPT_MS.least, KEPT_PER_READ * (clock() - nowMs)),
    );
    // Measured from completion, so a slow database gets a pause between queries.
    const retryAtMs = clock() + Math.min(LONGEST_WAIT_MS, KEPT_MS.most * 2 ** this.#failures);
    this.#nextAtMs = this.#failures === 0 ? nowMs + keptMs : retryAtMs;
  }
}
