/**
 * Lets outages end at the right time when agents come back with results. A recovery is notified once, and needs a quorum.
 *
 *     an incident was open across a gap -> live rounds do not resolve it until the gap's rounds are decided
 *     a monitor failed in a gap         -> the same for an incident that opens after the gap. Until then its rounds ask every
 *                                          region, in case it recovered just as the gap ended
 *     a member of a composite is held   -> so is the composite, until its time is counted again
 */
import { decodeType, HOUR_MS, mayRepeat, MINUTE_MS, type Monitor } from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { KeyRings } from '../../core/keys/keyrings.ts';
import type { ShardOwnership } from '../../core/loop/shard-ownership.ts';
import type { RecoveryHolds } from '../../core/rounds/decisions.ts';
import { listMembers, type Scheduler } from '../../core/rounds/scheduler.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';
import { BEAT_MS } from '../../platform/runtime/tick.ts';
import { selectCompositeIds } from '../../platform/store/composite-rules.ts';
import { CompositeReader } from '../../platform/store/composites.ts';
import { selectQueuedMonitors } from '../../platform/store/late-rounds.ts';
import type { Repeater, Repeaters } from './repeaters.ts';

const BUSY_MS = 500;
const CHECKS_PER_RUN = 50;
/** From the gap's end: for the monitor's first result, and for its last. A day of a large network takes hours. */
const LONGEST_HOLD_MS = { first: 15 * MINUTE_MS, last: 6 * HOUR_MS };

interface Deps extends TaskDeps {
  readonly scheduler: Pick<Scheduler, 'get'>;
  readonly ownership: Pick<ShardOwnership, 'hasten'>;
  readonly keyRings: Pick<KeyRings, 'members'>;
  readonly repeaters: Pick<Repeaters, 'deliveringRegions'>;
}

export class Recoveries extends BackgroundJob<Deps> implements RecoveryHolds {
  protected readonly plan = { name: 'await-late-results', everyMs: HOUR_MS, retryMs: BEAT_MS };
  readonly #startedAtMs = this.deps.clock();
  /** By monitor with an open incident: when its latest gap ended. */
  readonly #gapEndsMs = new Map<string, number>();
  readonly #held = new Set<string>();
  readonly #failed = new Set<string>();
  /** Their first rounds come early, since the outage counts until then. */
  readonly #rechecks = new Map<string, { done: number; dueAtMs: number }>();
  /** A region stays here until the queue has been read after its last result. */
  #delivering = new Set<string>();
  #queued = new Set<string>();
  #returnedAtMs = this.#startedAtMs;
  readonly #reader = new CompositeReader();
  /** By composite, while results are awaited. */
  #members = new Map<string, readonly string[]>();

  noteReturn({ region, failed }: Repeater): void {
    this.#delivering.add(region);
    this.#returnedAtMs = this.deps.clock();
    for (const monitor of failed) this.#failed.add(monitor);
    for (const monitor of failed)
      this.#rechecks.set(monitor, { done: 0, dueAtMs: this.deps.clock() });
    this.wake();
  }

  holds(monitor: Monitor, { incident, unknown, clock }: MonitorState, atMs: number): boolean {
    if (incident === null) return false;
    if (unknown !== null || atMs - clock > 1.5 * monitor.intervalMs)
      this.#gapEndsMs.set(monitor.id, atMs);
    // A restart forgets the gaps before it. A composite's own rounds do not show one.
    const ownEndMs = this.#gapEndsMs.get(monitor.id) ?? this.#startedAtMs;
    const isDerived = decodeType(monitor.check) === 'composite';
    const isOwn = ownEndMs >= incident.openedAt && !isDerived;
    const gapEndMs = isOwn ? ownEndMs : this.#returnedAtMs;
    const isAcross = isOwn || (isDerived && gapEndMs >= incident.openedAt);
    const isArriving =
      this.#held.has(monitor.id) &&
      this.#listSources(monitor.id).some((id) => this.#queued.has(id));
    if (
      !(isAcross || this.awaitsFailures(monitor.id)) ||
      atMs - gapEndMs > LONGEST_HOLD_MS[isArriving ? 'last' : 'first'] ||
      !this.#awaits(monitor)
    )
      return false;
    this.#held.add(monitor.id);
    return true;
  }

  needsQuorum(monitor: string): boolean {
    return this.#failed.has(monitor);
  }

  awaitsFailures(monitor: string): boolean {
    if (this.#failed.size + this.#queued.size === 0) return false;
    if (this.#members.has(monitor) && this.#queued.has(monitor)) return true;
    const definition = this.deps.scheduler.get(monitor)?.definition;
    const hasFailed = this.#listSources(monitor).some((id) => this.#failed.has(id));
    return hasFailed && definition !== undefined && this.#awaits(definition);
  }

  async run(): Promise<number> {
    const { database, repeaters, scheduler, ownership } = this.deps;
    this.#recheck();
    // A failure that is named during the read may be missing from it.
    const [before, failed] = [repeaters.deliveringRegions, [...this.#failed]];
    this.#queued = new Set((await selectQueuedMonitors(database)).map(({ monitor }) => monitor));
    this.#delivering = new Set([...before, ...repeaters.deliveringRegions]);
    this.#members = await this.#readMembers();
    for (const id of this.#delivering.size === 0 ? failed : []) {
      if (this.#queued.has(id)) continue;
      // Its results are counted, so it is another coordinator's, or paused. Until then it may still be loading.
      if (scheduler.get(id) === undefined) this.#rechecks.delete(id);
      if (!this.#rechecks.has(id)) this.#failed.delete(id);
    }
    for (const id of this.#held) {
      const scheduled = scheduler.get(id);
      if (scheduled !== undefined && this.#awaits(scheduled.definition)) continue;
      this.#held.delete(id);
      ownership.hasten(id);
    }
    if (this.#held.size + this.#rechecks.size > 0) return BUSY_MS;
    return this.#delivering.size + this.#queued.size > 0 ? BEAT_MS : this.plan.everyMs;
  }

  async #readMembers(): Promise<Map<string, string[]>> {
    const { database, clock } = this.deps;
    if (this.#delivering.size + this.#queued.size === 0) return new Map();
    const all = await this.#reader.read(database, await selectCompositeIds(database), clock());
    return new Map(all.map(({ monitor, members }) => [monitor.id, members.map(({ id }) => id)]));
  }

  /** The monitor, and a composite's members. */
  #listSources(monitor: string): string[] {
    return [monitor, ...(this.#members.get(monitor) ?? [])];
  }

  #awaits(monitor: Monitor): boolean {
    if (this.#delivering.size + this.#queued.size === 0) return false;
    if (decodeType(monitor.check) === 'composite') {
      return this.#listSources(monitor.id).some((id) => {
        const member = id === monitor.id ? undefined : this.deps.scheduler.get(id)?.definition;
        return this.#queued.has(id) || (member !== undefined && this.#awaitsAgents(member));
      });
    }
    return this.#awaitsAgents(monitor);
  }

  #awaitsAgents(monitor: Monitor): boolean {
    if (!mayRepeat(monitor.check)) return false;
    const members = listMembers(monitor, this.deps.keyRings.members);
    return (
      this.#queued.has(monitor.id) || members.some(({ region }) => this.#delivering.has(region))
    );
  }

  #recheck(): void {
    const { scheduler, ownership, clock } = this.deps;
    let room = CHECKS_PER_RUN;
    for (const [id, { done, dueAtMs }] of this.#rechecks) {
      const scheduled = scheduler.get(id);
      if (scheduled?.state.round !== null || clock() < dueAtMs || room === 0) continue;
      room -= 1;
      ownership.hasten(id);
      const { recoverRounds, confirmAfterMs } = scheduled.definition.policy;
      const needed = Math.max(2, recoverRounds);
      // One more than needed, because the first may lack the votes of agents that are still reconnecting.
      if (done === needed) this.#rechecks.delete(id);
      else
        this.#rechecks.set(id, {
          done: done + 1,
          dueAtMs: clock() + confirmAfterMs / (needed - 1) + BUSY_MS,
        });
    }
  }
}
