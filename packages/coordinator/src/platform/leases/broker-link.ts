/**
 * The health of a coordinator's link to the agents. Without it, every round ends `unknown`. Pure.
 *
 * The link is bad while the broker is not connected, or while the coordinator is deaf: it hears no quorum of regions,
 * and another coordinator does. If none does, the agents are gone, and moving shards would not help.
 *
 *     there    -- it turns bad ------------------------------> doubtful
 *     doubtful -- good for SETTLED_MS -----------------------> there
 *     doubtful -- bad for AWAY_MS ---------------------------> away
 *     away     -- good again --------------------------------> doubtful
 *
 * `plan.ts` describes the effect on shards. The middle state keeps them in place while a link
 * flaps, and prevents a handover to the first coordinator that reconnects after a broker outage.
 */
export type BrokerState = 'there' | 'doubtful' | 'away';

/** Monitors stay unknown this long before they move. A broker restarts faster. */
export const AWAY_MS = 10_000;
/** A connection counts as stable after this time. */
export const SETTLED_MS = 10_000;
/** After a start, or the agents' return, each coordinator has their keepalives within this time. */
export const UNHEARD_MS = 3_000;

export interface Hearing {
  /** The broker's host and port; null while none is connected. */
  readonly server: string | null;
  readonly hearsQuorum: boolean;
}

export class BrokerLink {
  #connected: boolean;
  #isDeaf = false;
  /** Since when another coordinator has heard a quorum, and this one has not. */
  #behindSinceMs: number | null = null;
  /** The time of the last change. */
  #sinceMs: number;

  /** An initial connection is trusted at once. Times come from any monotonic clock. */
  constructor(connected: boolean, nowMs: number) {
    this.#connected = connected;
    this.#sinceMs = connected ? -Infinity : nowMs;
  }

  /** Idempotent. */
  note(connected: boolean, nowMs: number): void {
    const wasGood = this.#isGood;
    this.#connected = connected;
    if (wasGood !== this.#isGood) this.#sinceMs = nowMs;
  }

  noteHearing(hearsQuorum: boolean, doesPeerHear: boolean, nowMs: number): void {
    const wasGood = this.#isGood;
    this.#behindSinceMs = hearsQuorum || !doesPeerHear ? null : (this.#behindSinceMs ?? nowMs);
    this.#isDeaf = nowMs - (this.#behindSinceMs ?? nowMs) >= UNHEARD_MS;
    if (wasGood !== this.#isGood) this.#sinceMs = nowMs;
  }

  get isDeaf(): boolean {
    return this.#isDeaf;
  }

  get #isGood(): boolean {
    return this.#connected && !this.#isDeaf;
  }

  at(nowMs: number): BrokerState {
    const forMs = nowMs - this.#sinceMs;
    if (this.#isGood) return forMs >= SETTLED_MS ? 'there' : 'doubtful';
    return forMs >= AWAY_MS ? 'away' : 'doubtful';
  }
}
