/**
 * The health of a coordinator's broker connection. Without it, every round ends `unknown`. Pure.
 *
 *     there    -- connection lost ---------------------------> doubtful
 *     doubtful -- connected for SETTLED_MS ------------------> there
 *     doubtful -- without connection for AWAY_MS ------------> away
 *     away     -- connected again ---------------------------> doubtful
 *
 * `plan.ts` describes the effect on shards. The middle state keeps them in place while a link
 * flaps, and prevents a handover to the first coordinator that reconnects after a broker outage.
 */
export type BrokerState = 'there' | 'doubtful' | 'away';

/** Monitors stay unknown this long before they move. A broker restarts faster. */
export const AWAY_MS = 10_000;
/** A connection counts as stable after this time. */
export const SETTLED_MS = 10_000;

export class BrokerLink {
  #connected: boolean;
  /** The time of the last change. */
  #sinceMs: number;

  /** An initial connection is trusted at once. Times come from any monotonic clock. */
  constructor(connected: boolean, nowMs: number) {
    this.#connected = connected;
    this.#sinceMs = connected ? -Infinity : nowMs;
  }

  /** Idempotent. */
  note(connected: boolean, nowMs: number): void {
    if (connected === this.#connected) return;
    this.#connected = connected;
    this.#sinceMs = nowMs;
  }

  at(nowMs: number): BrokerState {
    const forMs = nowMs - this.#sinceMs;
    if (this.#connected) return forMs >= SETTLED_MS ? 'there' : 'doubtful';
    return forMs >= AWAY_MS ? 'away' : 'doubtful';
  }
}
