/**
 * The store for `@fastify/rate-limit`: each caller's local count, plus the other coordinators' counts
 * from the database, up to a second old. Windows are aligned to the clock. During a database outage
 * each coordinator counts alone.
 */
import { randomUUID } from 'node:crypto';
import { exchangeCounts } from './counts-table.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../../platform/runtime/background-job.ts';

/** Lower counts are far from any limit and not worth a row. */
const WORTH_SHARING = 50;

export interface Counted {
  readonly current: number;
  /** Milliseconds until the next window. */
  readonly ttl: number;
}

export class SharedCounts extends BackgroundJob<TaskDeps> {
  protected readonly plan = { name: 'share-request-counts', everyMs: 1_000, mayOverlap: true };
  readonly #me = randomUUID();
  readonly #windowMs: number;
  #window = 0;
  #own = new Map<string, number>();
  #others: ReadonlyMap<string, number> = new Map();

  constructor(deps: TaskDeps, windowMs: number) {
    super(deps);
    this.#windowMs = windowMs;
  }

  count(key: string): Counted {
    const nowMs = this.deps.clock();
    this.#turnTo(Math.floor(nowMs / this.#windowMs));
    const own = (this.#own.get(key) ?? 0) + 1;
    this.#own.set(key, own);
    const ttl = (this.#window + 1) * this.#windowMs - nowMs;
    return { current: own + (this.#others.get(key) ?? 0), ttl };
  }

  /** Publishes local counts and reads the others'. */
  async run(): Promise<void> {
    const shared = [...this.#own].filter(([, count]) => count >= WORTH_SHARING);
    if (shared.length === 0) return;
    const window = this.#window;
    const others = await exchangeCounts(this.deps.database, this.#me, window, shared);
    if (window === this.#window) this.#others = others;
  }

  #turnTo(window: number): void {
    if (window === this.#window) return;
    this.#window = window;
    this.#own = new Map();
    this.#others = new Map();
  }
}
