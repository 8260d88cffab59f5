/**
 * The decision loop's view of this coordinator's shards. Each has these states:
 *
 *     away    -- taken in the database ---------------> loading
 *     loading -- monitors read, results subscribed ---> owned
 *     owned   -- to be released, or taken by another -> away   (between two turns)
 *     owned   -- a commit finds it taken by another --> away   (in the middle of a turn: shed)
 *
 * Monitors are loaded only after the shard is taken, when the previous owner can no longer write.
 * Results for other shards get no receipt, so agents resend them to the owner.
 *
 * Changes to the scheduler are queued until the loop is between turns, since a running turn would
 * overwrite them.
 */
import { DUTY_SHARD, TrustMonitorError } from '@trustmonitor/protocol';
import { reconcile } from './reconcile.ts';
import type { Epochs } from '../../platform/leases/lease-table.ts';
import { selectMonitors, selectShardMonitors } from '../../platform/store/monitors.ts';
import { trySchedule, type Scheduler } from '../rounds/scheduler.ts';
import type { LeaderTasks, TaskDeps } from '../../platform/leases/leader-tasks.ts';

const MAX_CHANGES_PER_PASS = 500;
const RETRY_MS = 500;

export interface ShardOwnershipDeps extends TaskDeps {
  readonly scheduler: Scheduler;
  /** Run while the leader's shard, `DUTY_SHARD`, is owned. */
  readonly leaderTasks: Pick<LeaderTasks, 'start' | 'stop'>;
  /** Subscribes to the results of a shard. */
  readonly subscribe: (shard: number) => { unsubscribe(): void };
  /** Called when a change is queued. */
  readonly onChange: () => void;
  /** Called when `owned` has one more shard. */
  readonly onTaken: () => void;
}

interface Handover {
  readonly shard: number;
  /** Null to drop the shard. */
  readonly epoch: number | null;
  readonly done: () => void;
}

/** A commit found that these have changed since the turn was decided. */
export class StaleDecision extends TrustMonitorError {
  readonly shards: readonly number[];
  /** Monitors that moved to another shard, or whose incident is not the one that the database has open. */
  readonly monitors: readonly string[];

  constructor({ shards = [], monitors = [] }: Partial<Pick<StaleDecision, 'shards' | 'monitors'>>) {
    super('lease.lost', 'lost shards or monitors during the commit');
    this.shards = shards;
    this.monitors = monitors;
  }
}

export class ShardOwnership {
  readonly #deps: ShardOwnershipDeps;
  readonly #owned = new Map<number, number>();
  readonly #subscriptions = new Map<number, { unsubscribe(): void }>();
  readonly #changed = new Set<string>();
  /** By monitor: whether the round asks every region. */
  readonly #hastened = new Map<string, boolean>();
  #handovers: Handover[] = [];

  constructor(deps: ShardOwnershipDeps) {
    this.#deps = deps;
  }

  get owned(): Epochs {
    return this.#owned;
  }

  owns({ shard }: { readonly shard: number }): boolean {
    return this.#owned.has(shard);
  }

  get hasChanges(): boolean {
    return this.#handovers.length + this.#changed.size + this.#hastened.size > 0;
  }

  /** Resolves once the shard is loaded, or the request is cancelled. */
  take(shard: number, epoch: number): Promise<void> {
    return this.#handOver(shard, epoch);
  }

  /** Resolves once decisions for the shard have stopped. */
  drop(shard: number): Promise<void> {
    const earlier = this.#handovers.filter((handover) => handover.shard === shard);
    this.#handovers = this.#handovers.filter((handover) => handover.shard !== shard);
    for (const { done } of earlier) done();
    return this.#handOver(shard, null);
  }

  /** Monitors were written, changed or deleted: their newest revision is read before the next turn. */
  monitorsChanged(ids: Iterable<string>): void {
    for (const id of ids) this.#changed.add(id);
    this.#deps.onChange();
  }

  /** Brings a monitor's next round forward. */
  hasten(id: string, asksAll = false): void {
    this.#hastened.set(id, asksAll);
    this.#deps.onChange();
  }

  /** Drops lost shards and monitors immediately, during a turn. */
  shed({ shards, monitors }: StaleDecision): void {
    for (const shard of shards) void this.#forget(shard);
    for (const id of monitors) this.#deps.scheduler.forget(id);
    // Monitors that are still ours are reloaded after the turn.
    this.monitorsChanged(monitors);
    this.#deps.log.warn({ shards, monitors }, 'lost shards or monitors during a turn');
  }

  /** Applies queued changes between turns. Database failures are retried. */
  async settle(): Promise<void> {
    if (!this.hasChanges) return;
    try {
      await this.#settleHandovers();
      await this.#reloadChanged();
    } catch (error) {
      this.#deps.log.error({ err: error }, 'monitors cannot be read yet');
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
    const { scheduler, clock } = this.#deps;
    for (const [id, asksAll] of this.#hastened) scheduler.hasten(id, clock(), asksAll);
    this.#hastened.clear();
  }

  /** Call after the loop has ended. Resolves all pending handovers. */
  close(): void {
    for (const subscription of this.#subscriptions.values()) subscription.unsubscribe();
    this.#subscriptions.clear();
    for (const { done } of this.#handovers.splice(0)) done();
  }

  #handOver(shard: number, epoch: number | null): Promise<void> {
    return new Promise((resolve) => {
      this.#handovers.push({ shard, epoch, done: resolve });
      this.#deps.onChange();
    });
  }

  /** Turns come between large shards, but not between small ones: on a slow machine they would hold up the start. */
  async #settleHandovers(): Promise<void> {
    const { scheduler } = this.#deps;
    const most = scheduler.size + MAX_CHANGES_PER_PASS;
    while (scheduler.size < most) {
      const next = this.#handovers[0];
      if (next === undefined) return;
      // The loop does not wait for leader tasks to end: the shard's next owner does.
      if (next.epoch === null) void this.#forget(next.shard).then(next.done);
      else await this.#load(next.shard, next.epoch).then(next.done);
      this.#handovers = this.#handovers.filter((handover) => handover !== next);
    }
  }

  async #load(shard: number, epoch: number): Promise<void> {
    const { scheduler, database, leaderTasks, subscribe, clock, log } = this.#deps;
    // The heartbeat voter must be running before the first round opens.
    if (shard === DUTY_SHARD) await leaderTasks.start();
    const stored = await reconcile(await selectShardMonitors(database, shard), this.#deps);
    scheduler.forgetShard(shard);
    // After a split they may still be listed under the parent, and would be dropped with it.
    for (const { definition } of stored) scheduler.forget(definition.id);
    for (const monitor of stored) trySchedule(scheduler, monitor, clock(), log);
    this.#owned.set(shard, epoch);
    this.#subscriptions.get(shard)?.unsubscribe();
    this.#subscriptions.set(shard, subscribe(shard));
    log.info({ shard, epoch, monitors: stored.length }, 'shard taken');
    this.#deps.onTaken();
  }

  async #forget(shard: number): Promise<void> {
    this.#owned.delete(shard);
    this.#subscriptions.get(shard)?.unsubscribe();
    this.#subscriptions.delete(shard);
    this.#deps.scheduler.forgetShard(shard);
    if (shard === DUTY_SHARD) await this.#deps.leaderTasks.stop();
  }

  /** Reloads changed monitors. After a failure they stay marked for a retry. */
  async #reloadChanged(): Promise<void> {
    const { scheduler, database, clock, log } = this.#deps;
    const ids = [...this.#changed].slice(0, MAX_CHANGES_PER_PASS);
    if (ids.length === 0) return;
    // Unmark first: a change during the read needs another one.
    for (const id of ids) this.#changed.delete(id);
    const ours = await selectMonitors(database, ids)
      .then((stored) =>
        reconcile(
          stored.filter((one) => this.owns(one)),
          this.#deps,
        ),
      )
      .catch((error: unknown) => {
        for (const id of ids) this.#changed.add(id);
        throw error;
      });
    const there = new Set(ours.map(({ definition }) => definition.id));
    for (const id of ids) if (!there.has(id)) scheduler.forget(id);
    for (const monitor of ours) trySchedule(scheduler, monitor, clock(), log);
  }
}
