/**
 * The shards and monitors that a coordinator holds: an event-driven model of `platform/leases/lease-manager.ts`
 * and `core/loop/shard-ownership.ts`.
 */
import type { Clock } from '../../../packages/coordinator/src/platform/runtime/clock.ts';
import {
  BrokerLink,
  type BrokerState,
} from '../../../packages/coordinator/src/platform/leases/broker-link.ts';
import type { StoredMonitor } from '../../../packages/coordinator/src/platform/store/monitors.ts';
import type { Scheduler } from '../../../packages/coordinator/src/core/rounds/scheduler.ts';
import type { Party, Simulation } from '../kernel/simulation.ts';
import { LEASE_TTL_MS } from './lease-table.ts';

const LEASE_STEP_MS = 2_000;
/** It stops deciding this long before its leases expire. */
const LEASE_MARGIN_MS = 1_000;

export interface HoldingParts {
  readonly sim: Simulation;
  readonly party: Party;
  readonly scheduler: Scheduler;
  readonly clock: Clock;
  readonly reachesBroker: () => boolean;
  /** Shards with their epochs. */
  readonly stepLeases: (
    broker: BrokerState,
    reply: (held: ReadonlyMap<number, number>) => void,
  ) => void;
  readonly loadShards: (
    shards: readonly number[],
    reply: (monitors: readonly StoredMonitor[]) => void,
  ) => void;
  /** Called after monitors were loaded. */
  readonly onLoaded: () => void;
}

export class Holding {
  readonly #parts: HoldingParts;
  /** Epochs of the shards whose monitors are loaded. */
  readonly #shards = new Map<number, number>();
  readonly #loading = new Set<number>();
  #link = new BrokerLink(true, 0);
  #renewedAt = 0;

  constructor(parts: HoldingParts) {
    this.#parts = parts;
  }

  start(): void {
    const { sim, reachesBroker } = this.#parts;
    this.#link = new BrokerLink(reachesBroker(), sim.now);
    this.#step();
  }

  has(shard: number): boolean {
    return this.#shards.has(shard);
  }

  get shards(): number[] {
    return [...this.#shards.keys()];
  }

  /** The epochs that fence a write to these shards. */
  epochsOf(shards: Iterable<number>): Map<number, number> {
    return new Map([...shards].map((shard) => [shard, this.#shards.get(shard) ?? 0]));
  }

  /** False when others may have taken over by now: it then decides nothing. */
  get isFresh(): boolean {
    return this.#parts.sim.now - this.#renewedAt < LEASE_TTL_MS - LEASE_MARGIN_MS;
  }

  shed(shard: number): void {
    const { sim, party, scheduler } = this.#parts;
    sim.note(party, `sheds shard ${shard}`);
    this.#shards.delete(shard);
    scheduler.forgetShard(shard);
  }

  #step(): void {
    const { sim, party, reachesBroker, stepLeases } = this.#parts;
    const askedAt = sim.now;
    this.#link.note(reachesBroker(), askedAt);
    stepLeases(this.#link.at(askedAt), (held) => {
      this.#renewedAt = Math.max(this.#renewedAt, askedAt);
      this.#hold(held);
    });
    sim.after(LEASE_STEP_MS, party, 'lease step', () => this.#step());
  }

  #hold(held: ReadonlyMap<number, number>): void {
    const { sim, party, scheduler, clock, loadShards, onLoaded } = this.#parts;
    for (const [shard, epoch] of this.#shards) if (held.get(shard) !== epoch) this.shed(shard);
    const taken = [...held.keys()].filter((s) => !this.#shards.has(s) && !this.#loading.has(s));
    if (taken.length === 0) return;
    for (const shard of taken) this.#loading.add(shard);
    const done = (): void => taken.forEach((shard) => this.#loading.delete(shard));
    // After a lost reply, the next step loads again.
    sim.after(LEASE_STEP_MS, party, 'load timeout', done);
    loadShards(taken, (monitors) => {
      const fresh = taken.filter((shard) => this.#loading.has(shard) && !this.#shards.has(shard));
      done();
      for (const shard of fresh) this.#shards.set(shard, held.get(shard) ?? 0);
      for (const stored of monitors) {
        if (!fresh.includes(stored.shard)) continue;
        scheduler.forget(stored.definition.id);
        scheduler.watch(stored, clock());
      }
      onLoaded();
    });
  }
}
