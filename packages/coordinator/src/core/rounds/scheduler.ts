/** This coordinator's monitors and their engine states, in memory. */
import {
  decodeType,
  fnv1a,
  isProbed,
  isPush,
  matchRegions,
  type Member,
  type Monitor,
  type Secrets,
  type EnrolledRegion,
} from '@trustmonitor/protocol';
import {
  hasConfirmedState,
  initialState,
  isHolding,
  nextWake,
  step,
  suspend,
  type EngineConfig,
  type EngineEvent,
  type MonitorState,
} from '@trustmonitor/quorum';
import type { Logger } from 'pino';
import { buildEngineConfig } from './engine-config.ts';
import { Pacer } from './pacing/pacer.ts';
import { haveSameHost } from './private-targets.ts';
import { nextTick } from './schedule.ts';
import type { SecretBox } from '../../platform/runtime/secret-box.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';
import { JournalIndex } from '../../platform/store/rounds/index.ts';
import { SharedValues } from './shared-values.ts';
import { TimerHeap } from './timer-heap.ts';

/** How many rounds may have asked early at a time. Overloaded agents are late too, and must not get triple the jobs. */
const MOST_EARLY = 200;
const MOST_EARLY_SHARE = 0.01;

export const NO_ATTEMPTS: ReadonlySet<string> = new Set();
const NO_SECRETS: Secrets = {};

export interface ScheduledMonitor {
  readonly definition: Monitor;
  readonly revision: number;
  readonly checkDigest: string;
  readonly shard: number;
  /** Values of the secrets that the definition refers to. They are sent only to agents. */
  readonly secrets: Secrets;
  /** When the next round is scheduled. */
  readonly nextTickAt: number;
  readonly state: MonitorState;
  /** Attempts that were received in the open round and those asked ahead of it. */
  readonly attempts: ReadonlySet<string>;
  /** The second opinion on the open round, until a turn takes it. */
  readonly opinion?: Extract<EngineEvent, { type: 'opinion' }>;
  /** A round that its next turn opens asks every region. */
  readonly asksAll?: boolean;
}

/** What a turn changes of a monitor. */
export type MonitorProgress = Pick<ScheduledMonitor, 'state' | 'nextTickAt' | 'attempts'>;

export class Scheduler {
  /** Decides when a round that is due may open. */
  readonly pacer: Pacer;
  /** Where the monitors' steady rounds are stored. */
  readonly journalIndex = new JournalIndex();
  readonly #secretBox: SecretBox;
  readonly #monitors = new Map<string, ScheduledMonitor>();
  readonly #shared = new SharedValues();
  readonly #census = { settled: 0, failing: 0 };
  readonly #due = new TimerHeap();
  #early = 0;
  #edits = 0;

  constructor(secretBox: SecretBox, pacer = new Pacer()) {
    this.pacer = pacer;
    this.#secretBox = secretBox;
  }

  get size(): number {
    return this.#monitors.size;
  }

  /** Differs after any monitor is added, revised or removed. */
  get version(): number {
    return this.#edits;
  }

  /** Counts of agent-checked monitors with a confirmed state, and of those that may be failing. */
  get census(): { readonly settled: number; readonly failing: number } {
    return this.#census;
  }

  /** How many more late rounds may ask early. */
  get roomForConfirmingRounds(): number {
    return Math.max(MOST_EARLY, this.size * MOST_EARLY_SHARE) - this.#early;
  }

  get(id: string): ScheduledMonitor | undefined {
    return this.#monitors.get(id);
  }

  all(): Iterable<ScheduledMonitor> {
    return this.#monitors.values();
  }

  /** The earliest due time, or null if nothing is scheduled. */
  get nextDueAt(): number | null {
    const atMs = Math.min(this.#due.earliest ?? Infinity, this.pacer.nextCallAt ?? Infinity);
    return atMs === Infinity ? null : atMs;
  }

  /** Monitors whose wait for their server has ended, and then those with a due tick, requested round or deadline. */
  takeDue(nowMs: number, limit: number): string[] {
    const called = this.pacer.takeCalled(nowMs, limit);
    for (const id of called) this.#due.delete(id);
    return [...called, ...this.#due.takeDue(nowMs, limit - called.length)];
  }

  /** Monitors that will be due by then, earliest first. They stay on the timer. */
  listUpcoming(untilMs: number): string[] {
    return this.#due.listDue(untilMs);
  }

  /**
   * Starts watching a stored monitor. A new revision goes to the engine as an event, so an open incident survives.
   * The current revision or an older one is ignored.
   *
   * Throws `key.invalid` if a secret cannot be read. The monitor is then not watched, because
   * probing without the secret would report a false failure.
   */
  watch(stored: StoredMonitor, nowMs: number): void {
    const { revision, checkDigest, shard } = stored;
    const definition = this.#shared.ofMonitor(stored.definition);
    const before = this.#monitors.get(definition.id);
    if (before !== undefined && before.revision >= revision) return;
    // An edit leaves its rounds where they are.
    if (definition.enabled) this.#remove(definition.id);
    else this.forget(definition.id);
    if (!definition.enabled) return;
    const secrets = this.#secretBox.openAll(definition.id, stored.sealedSecrets);
    const config = buildEngineConfig(definition);
    const known = before?.state ?? resume(stored, config);
    const isSameHost = before && haveSameHost(before.definition.check, definition.check);
    const state =
      known.revision === revision
        ? known
        : step(known, { type: 'revised', at: nowMs, revision, config, isSameHost }).state;
    this.#set(definition.id, {
      definition,
      revision,
      checkDigest,
      shard,
      secrets: Object.keys(secrets).length === 0 ? NO_SECRETS : secrets,
      nextTickAt: findNextTick(stored, known, nowMs),
      state: { ...state, config: this.#shared.of(config) },
      attempts: NO_ATTEMPTS,
    });
  }

  /** Goes on from another scheduler's state, without its open round. */
  copy({ opinion: _opinion, ...scheduled }: ScheduledMonitor): void {
    const state = suspend(scheduled.state);
    this.#set(scheduled.definition.id, { ...scheduled, state, attempts: NO_ATTEMPTS });
  }

  forget(id: string): void {
    this.journalIndex.forget(id);
    this.#remove(id);
  }

  #remove(id: string): void {
    this.#edits += 1;
    const scheduled = this.#monitors.get(id);
    if (scheduled === undefined) return;
    this.#count(scheduled, -1);
    this.pacer.remove(id);
    this.#monitors.delete(id);
    this.#due.delete(id);
  }

  forgetShard(shard: number): void {
    for (const [id, scheduled] of this.#monitors) if (scheduled.shard === shard) this.forget(id);
  }

  /** Adopts what a turn decided; called only after it is committed. */
  adopt(id: string, { state, nextTickAt, attempts }: MonitorProgress): void {
    const scheduled = this.#monitors.get(id);
    if (scheduled === undefined) return;
    // A hot path: listing the fields is faster than spreading them.
    const { definition, revision, checkDigest, shard, secrets, opinion } = scheduled;
    const next = { definition, revision, checkDigest, shard, secrets, nextTickAt, state, attempts };
    const isAwaited = opinion !== undefined && opinion.round === state.round?.id;
    this.#set(id, isAwaited ? { ...next, opinion } : next);
  }

  /** Makes the monitor due, if its open round still waits for this opinion. */
  offerOpinion(id: string, opinion: NonNullable<ScheduledMonitor['opinion']>): void {
    const scheduled = this.#monitors.get(id);
    if (scheduled?.state.round?.id === opinion.round) this.#set(id, { ...scheduled, opinion });
  }

  /** Drops an open round whose votes could not be written. The first tick after `afterMs` opens a new one. */
  giveUpRound(id: string, afterMs: number, { dropsStreak = false } = {}): void {
    const scheduled = this.#monitors.get(id);
    if (scheduled === undefined) return;
    const { intervalMs } = scheduled.definition;
    const state = {
      ...suspend(scheduled.state),
      wantsRoundAt: null,
      ...(dropsStreak && { streak: null }),
    };
    const nextTickAt = nextTick(id, intervalMs, afterMs);
    this.adopt(id, { state, nextTickAt, attempts: NO_ATTEMPTS });
  }

  /** Makes the next round due now, or as soon as the one that is open has closed. */
  hasten(id: string, nowMs: number, asksAll = false): void {
    const scheduled = this.#monitors.get(id);
    if (scheduled === undefined) return;
    this.pacer.request(id);
    this.#set(id, { ...scheduled, asksAll, nextTickAt: Math.min(scheduled.nextTickAt, nowMs) });
  }

  /** Puts monitors back on the timer that a turn took from it. */
  reschedule(ids: Iterable<string>): void {
    for (const id of ids) {
      const scheduled = this.#monitors.get(id);
      if (scheduled !== undefined) this.#setTimer(id, scheduled);
    }
  }

  #setTimer(id: string, scheduled: ScheduledMonitor): void {
    this.#due.set(id, this.pacer.waitsUntil(id) ?? dueAt(scheduled));
  }

  #count({ definition, state }: ScheduledMonitor, sign: 1 | -1): void {
    if (hasAskedEarly(state)) this.#early += sign;
    if (!isProbed(definition.check) || !hasConfirmedState(state)) return;
    this.#census.settled += sign;
    if (state.streak !== null || state.incident !== null) this.#census.failing += sign;
  }

  #set(id: string, scheduled: ScheduledMonitor): void {
    const before = this.#monitors.get(id);
    if (before !== undefined) this.#count(before, -1);
    this.#count(scheduled, 1);
    if (before?.definition !== scheduled.definition) {
      this.pacer.remove(id);
      this.pacer.add(scheduled.definition, scheduled.state);
    }
    this.#monitors.set(id, scheduled);
    this.#setTimer(id, scheduled);
  }
}

/**
 * When the first region is unusually late, a round does not wait for its timeout. It asks the other regions early
 * (`hedged`), and may then ask for the confirming round too (`ahead`): see `packages/quorum/src/overlap-timeouts.ts`.
 */
export function hasAskedEarly({ round }: MonitorState): boolean {
  return round !== null && (round.hedged !== undefined || round.ahead !== undefined);
}

function resume(stored: StoredMonitor, config: EngineConfig): MonitorState {
  if (stored.state !== null) return suspend(stored.state);
  // Monitors that are created together would otherwise all ask the same region, interval after interval.
  return {
    ...initialState(stored.revision, config),
    rotation: fnv1a(stored.definition.id) >>> 8,
    ...(stored.wasReset === true && { reached: undefined }),
  };
}

/** When the monitor's next round is due, given its `known` state. That is in the past if it has missed a tick. */
function findNextTick(
  { definition, revision, lastRoundAt }: StoredMonitor,
  known: MonitorState,
  nowMs: number,
): number {
  // A composite's members may have changed while no coordinator followed them.
  if (
    known.revision !== revision ||
    lastRoundAt === null ||
    decodeType(definition.check) === 'composite'
  )
    return nowMs;
  const tickAt = nextTick(definition.id, definition.intervalMs, lastRoundAt.getTime());
  return isSteady(known) ? tickAt : Math.min(tickAt, nowMs);
}

/** The verdict is `up` and no change is pending. */
export function isSteady({
  verdict,
  incident,
  streak,
  unknown,
  wantsRoundAt,
}: MonitorState): boolean {
  return (
    verdict === 'up' &&
    [incident, streak, unknown, wantsRoundAt].every((pending) => pending === null)
  );
}

/**
 * Watches a monitor or logs why it cannot. A monitor with unreadable secrets does not block the others,
 * and resumes once its secrets are saved again.
 */
export function trySchedule(
  scheduler: Scheduler,
  stored: StoredMonitor,
  nowMs: number,
  log: Logger,
): void {
  try {
    scheduler.watch(stored, nowMs);
  } catch (error) {
    log.error({ err: error, monitor: stored.definition.id }, 'cannot schedule a monitor');
  }
}

/** The earliest of: the next tick, a round the engine asks for, and a deadline it waits for. */
function dueAt({ nextTickAt, state, opinion }: ScheduledMonitor): number {
  const wake = opinion?.at ?? nextWake(state);
  if (isHolding(state)) return Math.min(nextTickAt, wake ?? Infinity);
  if (state.round !== null) return wake ?? nextTickAt;
  return Math.min(nextTickAt, state.wantsRoundAt ?? Infinity, wake ?? Infinity);
}

/**
 * The members of a monitor's rounds: all enrolled regions that it names. The coordinator is the
 * only voter on heartbeats and composites, and votes on nothing else.
 */
export function listMembers(
  { check, regions }: Pick<Monitor, 'check' | 'regions'>,
  enrolled: readonly EnrolledRegion[],
): Member[] {
  const isPushed = !isProbed(check);
  const named = matchRegions(
    regions,
    enrolled.filter((member) => isPush(member) === isPushed),
  );
  // Members are signed, in a format that has no other fields.
  return named.map((one) =>
    one.private === true ? { region: one.region, group: one.group } : one,
  );
}
