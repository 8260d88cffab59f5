/**
 * Messages between parties, with delay, loss, duplication, reordering and partitions.
 *
 * All parties connect to the broker, and coordinators also to the store. A published message takes
 * two hops, and is lost if either is cut or there is no subscriber.
 */
import { Party, type Simulation } from '../kernel/simulation.ts';
import type { Rng } from '../kernel/rng.ts';

export interface LinkQuality {
  readonly minDelayMs: number;
  readonly maxDelayMs: number;
  /** The share of messages lost per hop. */
  readonly loss: number;
  /** The share of messages duplicated per hop. */
  readonly duplicate: number;
}

export const CALM: LinkQuality = { minDelayMs: 1, maxDelayMs: 40, loss: 0, duplicate: 0 };

const STORM: LinkQuality = { minDelayMs: 1, maxDelayMs: 1_500, loss: 0.2, duplicate: 0.2 };

export class Network {
  readonly broker = new Party('broker');
  /** The number of active `storm` faults. */
  storms = 0;
  /** What distance adds to each hop from or to a party, by its name. */
  readonly distancesMs = new Map<string, number>();
  readonly #quality: LinkQuality;
  readonly #sim: Simulation;
  readonly #rng: Rng;
  /** The number of faults that cut each link, keyed by the sorted names of its ends. */
  readonly #cuts = new Map<string, number>();

  constructor(sim: Simulation, rng: Rng, linkQuality: LinkQuality) {
    this.#sim = sim;
    this.#rng = rng;
    this.#quality = linkQuality;
  }

  cut(a: string, b: string): void {
    const link = linkOf(a, b);
    this.#cuts.set(link, (this.#cuts.get(link) ?? 0) + 1);
  }

  reconnect(a: string, b: string): void {
    const link = linkOf(a, b);
    this.#cuts.set(link, (this.#cuts.get(link) ?? 0) - 1);
  }

  isCut(a: string, b: string): boolean {
    return (this.#cuts.get(linkOf(a, b)) ?? 0) > 0;
  }

  /** Whether a party has a connection to the broker just now. */
  reachesBroker({ name }: Party): boolean {
    return this.broker.isUp && !this.isCut(name, this.broker.name);
  }

  /** One hop; both ends must be up on arrival. */
  send(from: Party, to: Party, what: string, deliver: () => void): void {
    if (this.isCut(from.name, to.name) || !to.isUp) return;
    const { minDelayMs, maxDelayMs, loss, duplicate } = this.storms > 0 ? STORM : this.#quality;
    if (this.#rng.chance(loss)) return;
    const copies = this.#rng.chance(duplicate) ? 2 : 1;
    const farMs = this.distancesMs.get(from.name) ?? this.distancesMs.get(to.name) ?? 0;
    for (let i = 0; i < copies; i++) {
      this.#sim.after(farMs + this.#rng.between(minDelayMs, maxDelayMs), to, what, () => {
        if (!this.isCut(from.name, to.name)) deliver();
      });
    }
  }

  /** Via the broker; `listeners` is evaluated when the message reaches it. */
  publish<P extends Party>(
    from: Party,
    what: string,
    listeners: () => readonly P[],
    deliver: (to: P) => void,
  ): void {
    this.send(from, this.broker, what, () => {
      for (const to of listeners()) this.send(this.broker, to, what, () => deliver(to));
    });
  }

  /** Like `publish`, but to one connected member of a queue group, healthy or not. */
  publishToOne<P extends Party>(
    from: Party,
    what: string,
    group: () => readonly P[],
    deliver: (to: P) => void,
  ): void {
    const one = (): readonly P[] => {
      const connected = group().filter((party) => party.isUp && this.reachesBroker(party));
      return connected.length === 0 ? [] : [this.#rng.pick(connected)];
    };
    this.publish(from, what, one, deliver);
  }
}

function linkOf(a: string, b: string): string {
  return a < b ? `${a}|${b}` : `${b}|${a}`;
}
