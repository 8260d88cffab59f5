/** A queue of rounds, which open in the order of their places and no sooner than a rate allows. */
import { TimerHeap } from '../timer-heap.ts';

/** A turn of the loop may come this late without lowering a rate. */
const SLACK_MS = 100;

/** A round that wants to open. */
export interface Demand {
  readonly id: string;
  readonly place: number;
  readonly requests: number;
  /** Since when the schedule or somebody has waited for it; Infinity for an extra round. */
  readonly dueAtMs: number;
  /** It repeats a check that was refused, and must come alone. */
  readonly isAlone: boolean;
  /** Its monitor has no incident, so a page may depend on it. */
  readonly mayPage: boolean;
}

/** Keeps rounds apart. Each waits for its cost after the one before, so a server has room for all its requests when they come. */
export class Spacing {
  lastMs = -Infinity;

  /** `aheadMs` is the cost of the rounds that are about to open before it. */
  freeAt(costMs: number, aheadMs: number, nowMs: number): number {
    return (
      (aheadMs === 0 ? this.lastMs : Math.max(this.lastMs, nowMs - SLACK_MS)) + aheadMs + costMs
    );
  }

  take(costMs: number, nowMs: number): void {
    this.lastMs = Math.max(this.lastMs + costMs, nowMs - SLACK_MS);
  }
}

export abstract class Gate {
  readonly key: string;
  /** Null while no round waits, as at most servers. */
  #queue: { readonly order: TimerHeap; readonly demands: Map<string, Demand> } | null = null;

  constructor(key: string) {
    this.key = key;
  }

  /** `ahead` counts the requests of the rounds that are about to open before it. */
  abstract opensAt(demand: Demand, ahead: number, nowMs: number): number;

  abstract noteOpened(demand: Demand, nowMs: number): void;

  get first(): Demand | undefined {
    const id = this.#queue?.order.first;
    return id === undefined ? undefined : this.#queue?.demands.get(id);
  }

  /** Lets the round open, or queues it. */
  admit(demand: Demand, nowMs: number): boolean {
    const isFirst = demand.place <= (this.first?.place ?? Infinity);
    if (isFirst && this.opensAt(demand, 0, nowMs) <= nowMs) {
      this.noteOpened(demand, nowMs);
      return true;
    }
    this.#queue ??= { order: new TimerHeap(), demands: new Map() };
    this.#queue.order.set(demand.id, demand.place);
    this.#queue.demands.set(demand.id, demand);
    return false;
  }

  remove(id: string): void {
    this.#queue?.order.delete(id);
    this.#queue?.demands.delete(id);
    if (this.#queue?.order.size === 0) this.#queue = null;
  }

  /** Removes the first rounds that may open now. */
  takeReady(nowMs: number, limit: number): string[] {
    const ready: string[] = [];
    for (let ahead = 0, next = this.first; next && ready.length < limit; next = this.first) {
      if (this.opensAt(next, ahead, nowMs) > nowMs) break;
      this.remove(next.id);
      ready.push(next.id);
      ahead += next.requests;
    }
    return ready;
  }
}

/** Lets extra rounds through at a rate. The others keep to it only while they are less than `patienceMs` late. */
export class ExtraGate extends Gate {
  readonly #perSecond: () => number;
  readonly #patienceMs: number;
  readonly #spacing = new Spacing();

  constructor(key: string, perSecond: () => number, patienceMs = 0) {
    super(key);
    this.#perSecond = perSecond;
    this.#patienceMs = patienceMs;
  }

  opensAt({ dueAtMs, requests }: Demand, ahead: number, nowMs: number): number {
    const eachMs = 1_000 / this.#perSecond();
    // The clock may have been set back.
    this.#spacing.lastMs = Math.min(this.#spacing.lastMs, nowMs);
    const freeAt = this.#spacing.freeAt(requests * eachMs, ahead * eachMs, nowMs);
    return Math.min(freeAt, dueAtMs + this.#patienceMs);
  }

  noteOpened({ dueAtMs, requests }: Demand, nowMs: number): void {
    if (nowMs < dueAtMs + this.#patienceMs)
      this.#spacing.take((requests * 1_000) / this.#perSecond(), nowMs);
  }
}
