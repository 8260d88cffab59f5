/**
 * Leaves a broker over which the other side is not heard. A server that is cut from its cluster keeps its clients and
 * answers their pings, so the connection itself shows nothing.
 */
import type { Bus } from './reconnecting-connection.ts';

/** Enough to go round a cluster of five. */
const QUICK_TRIES = 4;
/** Two keepalives arrive in this time. */
const QUICK_MS = 5_000;
/** The other side is probably down, and each move loses the messages that are on their way. */
const SLOW_MS = 60_000;

export class ServerSearch {
  readonly #bus: Pick<Bus, 'connected' | 'hasOtherServers' | 'switchServer'>;
  readonly #patienceMs: number;
  /** Null while the other side is heard. */
  #dueAt: number | null = null;
  #tries = 0;

  constructor(
    bus: Pick<Bus, 'connected' | 'hasOtherServers' | 'switchServer'>,
    patienceMs: number,
  ) {
    this.#bus = bus;
    this.#patienceMs = patienceMs;
  }

  /** Call every few seconds. Returns whether it moves to another server. */
  note(isHeard: boolean, now = performance.now()): boolean {
    if (isHeard) {
      [this.#dueAt, this.#tries] = [null, 0];
      return false;
    }
    this.#dueAt ??= now + this.#patienceMs;
    if (now < this.#dueAt || !this.#bus.connected || !this.#bus.hasOtherServers) return false;
    this.#tries += 1;
    this.#dueAt = now + (this.#tries < QUICK_TRIES ? QUICK_MS : SLOW_MS);
    void this.#bus.switchServer();
    return true;
  }
}
