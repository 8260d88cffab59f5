/**
 * Shares out the pool's connections, so that no kind of work can starve another.
 *
 * The lanes that lead from a vote to a person have connections that nothing else can take. Beyond those
 * they come first for the shared ones. The other lanes have only shared ones. No lane can take all of these.
 */
import { TrustMonitorError } from '@trustmonitor/protocol';
import { stretchIfStarved } from '@trustmonitor/timeouts';
import { runUrgently } from '../runtime/yield.ts';

interface LaneLimits {
  readonly reserved: number;
  /** The most shared connections that it may hold. */
  readonly shared: number;
}

const SHARED = 4;

const LANES = {
  /** The decision loop, and the coordinator's own votes. */
  deciding: { reserved: 1, shared: 2 },
  /** The router, the outbox, and the self-check that watches them. */
  notifying: { reserved: 1, shared: 2 },
  /** Pings, inbound alerts and acknowledgements. Sources take turns, so a storm leaves one to the others. */
  receiving: { reserved: 2, shared: 2 },
  /** The single statements of all other requests. */
  requests: { reserved: 0, shared: 3 },
  /** Their transactions, which mostly wait for each other's locks. */
  writes: { reserved: 0, shared: 2 },
  /** Their reads of history, which can be long. */
  history: { reserved: 0, shared: 2 },
  background: { reserved: 0, shared: 3 },
} as const satisfies Record<string, LaneLimits>;

export type Lane = keyof typeof LANES;

export const POOL_SIZE = Object.values(LANES).reduce((sum, { reserved }) => sum + reserved, SHARED);

/** Reserved connections are busy for this long only if the database hangs. */
const RESERVED_WAIT_MS = 5_000;
/** Shorter than the 30 s after which our clients give up. */
const SHARED_WAIT_MS = 20_000;

/** The cause of a `postgres.unavailable` for work that never started. */
export class NoFreeConnection extends Error {
  readonly lane: Lane;

  constructor(lane: Lane, waitedMs: number) {
    super(`no connection came free within ${waitedMs / 1_000} s`);
    this.lane = lane;
  }
}

interface Waiter {
  readonly number: number;
  readonly admit: () => void;
}

interface LaneState extends LaneLimits {
  inUse: number;
  /** Oldest first. */
  readonly waiters: Set<Waiter>;
}

export class Lanes {
  readonly #lanes = Object.fromEntries(
    Object.entries(LANES).map(([name, limits]): [string, LaneState] => [
      name,
      { ...limits, inUse: 0, waiters: new Set() },
    ]),
  ) as Record<Lane, LaneState>;
  #arrivals = 0;

  countWaiting(lane: Lane): number {
    return this.#lanes[lane].waiters.size;
  }

  /** Runs `work`, which takes one connection. Throws `postgres.unavailable` if its turn does not come. */
  async use<T>(name: Lane, work: () => Promise<T>): Promise<T> {
    const lane = this.#lanes[name];
    if (this.#hasRoom(lane)) lane.inUse += 1;
    else await this.#wait(name);
    try {
      return await (lane.reserved > 0 ? runUrgently(work) : work());
    } finally {
      lane.inUse -= 1;
      this.#admitNext();
    }
  }

  #hasRoom({ inUse, reserved, shared }: LaneState): boolean {
    if (inUse < reserved) return true;
    const sharedInUse = Object.values(this.#lanes).reduce(
      (sum, lane) => sum + Math.max(0, lane.inUse - lane.reserved),
      0,
    );
    return inUse < reserved + shared && sharedInUse < SHARED;
  }

  #wait(name: Lane): Promise<void> {
    const lane = this.#lanes[name];
    const limitMs = stretchIfStarved(lane.reserved > 0 ? RESERVED_WAIT_MS : SHARED_WAIT_MS);
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        lane.waiters.delete(waiter);
        reject(asFault(new NoFreeConnection(name, limitMs)));
      }, limitMs);
      const admit = (): void => {
        clearTimeout(timer);
        lane.waiters.delete(waiter);
        lane.inUse += 1;
        resolve();
      };
      const waiter = { number: this.#arrivals++, admit };
      lane.waiters.add(waiter);
    });
  }

  /** A lane with reserved connections comes first, then one that holds none, then the longest wait. */
  #admitNext(): void {
    const ready = Object.values(this.#lanes).flatMap((lane) => {
      const [waiter] = lane.waiters;
      if (waiter === undefined || !this.#hasRoom(lane)) return [];
      return { waiter, rank: lane.reserved > 0 ? 0 : Math.min(lane.inUse, 1) + 1 };
    });
    ready.sort((a, b) => a.rank - b.rank || a.waiter.number - b.waiter.number);
    ready[0]?.waiter.admit();
  }
}

const asFault = (cause: NoFreeConnection): TrustMonitorError =>
  new TrustMonitorError('postgres.unavailable', `PostgreSQL cannot be used: ${cause.message}`, {
    hint: 'It is overloaded, or its statements wait for a lock: see pg_stat_activity.',
    cause,
  });
