/**
 * Judges the link to the database by the answers to the renewals of leases, and destroys the connections that a
 * silence has left dead. While it lasts they stay open: a server that only stalls would keep a process for each.
 *
 *     answering -- a renewal is asked for -------> silent
 *     silent    -- a renewal or a turn commits --> answering
 */
import { stretchIfStarved } from '@trustmonitor/timeouts';
import type { DatabaseSockets } from '../store/sockets.ts';

/** No connection is suspected for a shorter silence. */
const SUSPECT_AFTER_MS = 3_000;
/** A server that has only stalled answers on all its connections within this time. */
const GRACE_MS = 1_000;

export class DatabaseSilence {
  readonly #sockets: DatabaseSockets | undefined;
  /** Monotonic. */
  #since: number | null = null;
  /** Set from the first renewal that times out until one succeeds. */
  #destroySilent: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(sockets: DatabaseSockets | undefined) {
    this.#sockets = sockets;
  }

  get ms(): number {
    return this.#since === null ? 0 : performance.now() - this.#since;
  }

  async watch<T>(renewal: Promise<T>): Promise<T> {
    const askedAt = performance.now();
    this.#since ??= askedAt;
    try {
      const answer = await renewal;
      this.#since = null;
      if (this.#destroySilent !== undefined)
        this.#timer = setTimeout(this.#destroySilent, stretchIfStarved(GRACE_MS));
      this.#destroySilent = undefined;
      return answer;
    } catch (error) {
      // Connections that are opened during the silence may be dead too, so each failure looks again.
      if (performance.now() - askedAt >= SUSPECT_AFTER_MS)
        this.#destroySilent = this.#sockets?.watchSilence();
      throw error;
    }
  }

  noteCommitted(): void {
    this.#since = null;
  }

  /** Call when a server is known to answer others. Whatever waits for a silent one then tries the next host. */
  stopWaiting(): void {
    const hasTimedOut = this.#since !== null && this.#destroySilent !== undefined;
    if (hasTimedOut) this.#sockets?.watchSilence()();
  }

  stop(): void {
    clearTimeout(this.#timer);
  }
}
