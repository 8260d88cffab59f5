/** A leaky bucket with a queue: the requests that one server may get, and the monitors that wait for them. */
import { TimerHeap } from '../timer-heap.ts';

/** A round opens while the earlier requests are paid off within this time, or within that of one request. */
const BURST_MS = 125;
/** With them, its own must be paid off within this time, or within that of four. A larger round waits until all are. */
const LONGEST_BURST_MS = 500;
/** Requests within a round never wait. What they spend beyond this is forgiven, so that no queue stands still. */
const LONGEST_DEBT_MS = 2_000;

export class Budget {
  #paidOffAt = 0;
  /** Of the round that is first in the queue, once it has asked. */
  #nextRequests = 1;
  /** By their place in the queue. Null while no monitor waits, as at most servers. */
  #waiting: TimerHeap | null = null;

  get isIdle(): boolean {
    return this.#waiting === null;
  }

  /** From when the next round may open. */
  freeAt(perSecond: number, nowMs: number): number {
    // The clock may have been set back.
    this.#paidOffAt = Math.min(this.#paidOffAt, nowMs + longestDebtMs(perSecond));
    const eachMs = 1_000 / perSecond;
    const roomMs = Math.max(LONGEST_BURST_MS, 4 * eachMs) - this.#nextRequests * eachMs;
    return Math.ceil(this.#paidOffAt - Math.max(0, Math.min(roomMs, Math.max(BURST_MS, eachMs))));
  }

  /** Whether a round with this place in the queue may open now. */
  admits(place: number, requests: number, perSecond: number, nowMs: number): boolean {
    if (place > (this.#waiting?.earliest ?? Infinity)) return false;
    this.#nextRequests = requests;
    if (this.freeAt(perSecond, nowMs) > nowMs) return false;
    this.#nextRequests = 1;
    return true;
  }

  /** A negative number gives requests back. */
  spend(requests: number, perSecond: number, nowMs: number): void {
    const paidOffAt = Math.max(this.#paidOffAt, nowMs) + (requests * 1_000) / perSecond;
    this.#paidOffAt = Math.min(paidOffAt, nowMs + longestDebtMs(perSecond));
  }

  enqueue(monitor: string, place: number): void {
    (this.#waiting ??= new TimerHeap()).set(monitor, place);
  }

  remove(monitor: string): void {
    this.#waiting?.delete(monitor);
    if (this.#waiting?.size === 0) this.#waiting = null;
  }

  /** Removes as many of the first monitors as could open a round of one request now. */
  takeFirst(perSecond: number, nowMs: number, limit: number): string[] {
    const spareMs = Math.min(nowMs - this.freeAt(perSecond, nowMs), BURST_MS);
    const count = spareMs < 0 ? 0 : 1 + Math.floor((spareMs * perSecond) / 1_000);
    const first = this.#waiting?.takeDue(Infinity, Math.min(count, limit)) ?? [];
    if (this.#waiting?.size === 0) this.#waiting = null;
    return first;
  }
}

/** At a low rate, one round of several regions must still be paid in full. */
const longestDebtMs = (perSecond: number): number => Math.max(LONGEST_DEBT_MS, 10_000 / perSecond);
