/**
 * Decides when a round that is due may open, and learns each server's rate limit from its refusals.
 *
 * A round that may not open yet (`server.ts`) waits in its server's queue:
 *
 *     paging     it confirms a failure or a refusal
 *     urgent     it confirms another change, or somebody has asked for it
 *     scheduled  its tick has come
 *     extra      a first round, an overdue one, or a look for intermittent failures; at its next tick it is scheduled
 *
 * A round that closely follows others to its server is crowded. If it is refused, with 429 or 503, its agent abstains and
 * the engine drops it. The next round then comes alone. If that fails too, it counts. If it passes, the refusal was our
 * own doing, and the server is slowed down (`limit.ts`), unless it fails at any rate (`failures.ts`).
 *
 * An open round never waits, so each probe has its whole timeout. Extra rounds come in thousands after an import or a
 * pause, so they first pass a gate that protects the agents. While those are overloaded, scheduled rounds do too (`capacity.ts`).
 */
import {
  checkKindOf,
  isProbed,
  uuid7Time,
  type CheckDefinition,
  type Monitor,
  type Result,
  type Uuid7,
} from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import { TimerHeap } from '../timer-heap.ts';
import { Capacities } from './capacity.ts';
import {
  countRequests,
  isAddress,
  nameEndpoint,
  readAddress,
  readEndpoint,
  readFirstEndpoint,
} from './endpoint.ts';
import { ExtraGate, type Demand, type Gate } from './gate.ts';
import { isRefused, learn } from './learn.ts';
import { GENTLE_PER_SECOND, isForgotten } from './limit.ts';
import { describeLimited, type LimitedMonitor } from './limited-monitor.ts';
import {
  beginWait,
  createPaced,
  estimateRequests,
  hasOpenRefusal,
  isBelievedToFail,
  isBookable,
  isUrgentPlace,
  noteState,
  ON_TIME_MS,
  placeOf,
  queueInOverload,
  rankRound,
  RANKS,
  UNPACED,
  type Admission,
  type DueRound,
  type PacedMonitor,
  type Wait,
} from './paced-monitor.ts';
import { findExtraRate, Server, UnknownServer, type Surroundings } from './server.ts';

/** Extra rounds start at this rate, or so that those of all monitors would start within this time. */
const AGENTS = { perSecond: 100, allWithinSeconds: 5 };
/** A scheduled round waits no longer for the other names that are not resolved. */
const UNKNOWN_PATIENCE_MS = 5_000;
/** A test run waits no longer for scheduled rounds, of which a limited server may always have some queued. */
const TEST_PATIENCE_MS = 1_000;
/** Addresses of names that no monitor has any more are dropped once there are this many. */
const MOST_UNUSED_NAMES = 1_000;

/** The jobs that a turn has sent, and the results that it has received. */
interface Turn {
  readonly asks: readonly {
    readonly scheduled: { readonly definition: Pick<Monitor, 'id'> };
    readonly effect: { readonly regions: readonly string[]; readonly at: number };
  }[];
  readonly results: readonly { readonly result: Result; readonly counted: boolean }[];
}

export class Pacer {
  readonly capacities = new Capacities();
  readonly #around: Surroundings;
  /** The key of the server that each name led to last. */
  readonly #lastSeen: Map<string, string>;
  readonly #monitors = new Map<string, PacedMonitor>();
  /** Requests of one check, for stored monitors that have not been added yet. */
  readonly #recalled = new Map<string, number>();
  readonly #servers = new Map<string, Server>();
  readonly #unknown: UnknownServer = new UnknownServer(
    'unknown',
    () => Math.max(findExtraRate(this.#around, this.#monitors.size), 2 * this.#unknown.need),
    UNKNOWN_PATIENCE_MS,
  );
  readonly #agents = new ExtraGate('agents', () =>
    Math.max(AGENTS.perSecond, this.#monitors.size / AGENTS.allWithinSeconds),
  );
  /** When the gates that have a queue can admit a round. */
  readonly #freeAt = new TimerHeap();
  #edits = 0;
  /** Of the latest round. A monitor's own are not known before its first. */
  #regions = 1;

  constructor(around: Partial<Surroundings> = {}, lastSeen = new Map<string, string>()) {
    this.#around = {
      ceiling: Infinity,
      share: () => 1,
      askForSilence: () => undefined,
      limits: new Map(),
      ...around,
    };
    this.#lastSeen = lastSeen;
  }

  /** A pacer without monitors that knows the same addresses and limits. */
  fork(): Pacer {
    return new Pacer(this.#around, new Map(this.#lastSeen));
  }

  /** When `takeCalled` next has a monitor; null if none waits. */
  get nextCallAt(): number | null {
    return this.#freeAt.earliest;
  }

  /** Differs after a name is first resolved, or a refusal is explained. */
  get version(): number {
    return this.#edits;
  }

  add(definition: Monitor, state: MonitorState): void {
    const { id, check } = definition;
    const endpoint = isProbed(check) ? readEndpoint(check) : null;
    if (endpoint === null) return;
    const known = { requests: this.#recalled.get(id) ?? null, regions: this.#regions };
    const monitor = createPaced(definition, state, { endpoint, ...known });
    this.#recalled.delete(id);
    this.#monitors.set(id, monitor);
    this.#follow(monitor);
  }

  remove(id: string): void {
    const monitor = this.#monitors.get(id);
    if (monitor === undefined) return;
    this.#dequeue(monitor);
    this.#leaveServer(monitor);
    this.#monitors.delete(id);
  }

  /** Makes the monitor's next round urgent. */
  request(id: string): void {
    const monitor = this.#monitors.get(id);
    if (monitor === undefined) return;
    this.#dequeue(monitor);
    monitor.isRequested = true;
  }

  /** The monitor's round is no longer due. */
  cancel(id: string): void {
    const monitor = this.#monitors.get(id);
    if (monitor === undefined) return;
    this.#dequeue(monitor);
    monitor.wait = null;
  }

  /** If the monitor is in a queue: when it must ask again without being called, which may be never. */
  waitsUntil(id: string): number | undefined {
    const wait = this.#monitors.get(id)?.wait;
    if (!wait?.gate) return undefined;
    return wait.dueAtMs === Infinity ? wait.tickAt : Infinity;
  }

  /** Whether other monitors of its server fail too, or might if they did not have to wait. */
  mayFailWidely(id: string): boolean {
    const server = this.#monitors.get(id)?.server;
    if (server === undefined) return false;
    return (server ?? this.#unknown).first !== undefined || server?.failures.isFailing === true;
  }

  /** The monitor's server, this coordinator's rate there, and the requests of a check. Null if the server is not known. */
  readRate(
    id: string,
    nowMs: number,
  ): { server: string; perSecond: number; requests: number } | null {
    const { server, requests } = this.#monitors.get(id) ?? {};
    if (!server) return null;
    const perSecond = Math.min(server.readLimit(nowMs), server.readRate(nowMs));
    return { server: server.key, perSecond, requests: requests ?? server.mostRequests };
  }

  listLimited(nowMs: number): LimitedMonitor[] {
    const { limits, ceiling } = this.#around;
    for (const [key, limit] of limits) if (isForgotten(limit, nowMs)) limits.delete(key);
    if (limits.size === 0 && ceiling === Infinity) return [];
    return [...this.#monitors.values()].flatMap(
      (one) => describeLimited(one, this.#around, nowMs) ?? [],
    );
  }

  /** Whether the monitor's agents are overloaded. A late answer then says nothing about its target. */
  isOverloaded(id: string): boolean {
    return this.#monitors.get(id)?.capacity?.isLimited === true;
  }

  /** Takes up what was stored, unless this pacer knows better. */
  recall(stored: readonly LimitedMonitor[]): void {
    const { limits } = this.#around;
    for (const { monitor: id, name, server, requests, limit } of stored) {
      if (!this.#lastSeen.has(name)) this.#lastSeen.set(name, server);
      if (limit !== null && limit.changedAtMs > (limits.get(server)?.changedAtMs ?? -Infinity))
        limits.set(server, limit);
      const monitor = this.#monitors.get(id);
      if (monitor !== undefined) {
        monitor.requests ??= requests;
        this.#follow(monitor);
      } else if (requests !== null) this.#recalled.set(id, requests);
    }
  }

  /** Whether a scheduled round can be admitted now for this later time: nothing would make it wait. */
  mayBook(id: string, atMs: number): boolean {
    const monitor = this.#monitors.get(id);
    return monitor !== undefined && !this.isOverloaded(id) && isBookable(monitor, atMs);
  }

  /** Null if the round may not open now. It is then queued. */
  admit(round: DueRound, nowMs: number): Admission | null {
    const { definition, state, members, countAsked } = round;
    const monitor = this.#monitors.get(definition.id);
    if (monitor === undefined) return UNPACED;
    this.#dequeue(monitor);
    this.#regions = members.length;
    noteState(monitor, definition, state, members.length);
    const capacity = (monitor.capacity = this.capacities.of(members));
    this.#follow(monitor);
    const { id, server } = monitor;
    const wait = (monitor.wait ??= beginWait(definition, nowMs));
    const waitedMs = Math.max(0, nowMs - wait.sinceMs);
    const isBelieved = isBelievedToFail(monitor, nowMs);
    const isAlone = !isBelieved && hasOpenRefusal(monitor);
    const isSparing = waitedMs >= ON_TIME_MS || (server?.readLimit(nowMs) ?? Infinity) < Infinity;
    const asked = countAsked({ isSparing, isAlone });
    const mayPage = state.incident === null;
    const isLifted = mayPage && server?.failures.mayBeDown === true;
    const rank = isAlone || isLifted ? RANKS.paging : rankRound(round, monitor, wait, nowMs);
    if (rank !== RANKS.extra) wait.dueAtMs = Math.min(wait.dueAtMs, nowMs);
    const each = estimateRequests(monitor);
    const limit = isLifted ? Infinity : (server?.readLimit(nowMs) ?? Infinity);
    const apartMs = asked > 1 && limit < Infinity ? Math.ceil((each * 1_000) / limit) : undefined;
    const requests = apartMs === undefined ? asked * each : each;
    const demand = {
      id,
      place: placeOf(rank, wait, state),
      requests,
      dueAtMs: wait.dueAtMs,
      isAlone,
      mayPage,
    };
    const followsOthers = server?.isCrowded(requests, nowMs) ?? this.#monitors.size > 1;
    const isCrowded = monitor.isHttp && !(isBelieved || isAlone) && followsOthers;
    const isLate = capacity.isLimited && rank >= RANKS.scheduled;
    if (isLate && !wait.hasPassedAgents) {
      const probes = { ...demand, ...queueInOverload(wait, definition), requests: asked };
      if (!this.#pass(capacity, probes, wait, nowMs)) return null;
    } else if (rank === RANKS.extra && !wait.hasPassedAgents) {
      if (!this.#pass(this.#agents, { ...demand, requests: 1 }, wait, nowMs)) return null;
    }
    wait.hasPassedAgents ||= isLate || rank === RANKS.extra;
    if (!this.#pass(server ?? this.#unknown, demand, wait, nowMs)) return null;
    if (apartMs !== undefined) server?.noteAdded((asked - 1) * each, nowMs);
    if (waitedMs >= ON_TIME_MS) server?.noteWait(nowMs);
    monitor.round = isAlone ? 'alone' : isCrowded ? 'crowded' : 'plain';
    monitor.followedSilence = !followsOthers;
    monitor.admitted = asked;
    monitor.admittedAtMs = nowMs;
    monitor.isRequested = false;
    monitor.wait = null;
    const isAwaited = mayPage && server?.failures.awaitsPass === true;
    return { waitedMs, isLate, isSparing, isAlone, isCrowded, isAwaited, apartMs };
  }

  /** Whether one region may test the check now. It has asked for `waitedMs`, and is in no queue. */
  admitTest(check: CheckDefinition, waitedMs: number, nowMs: number): boolean {
    const endpoint = readFirstEndpoint(check);
    if (endpoint === null) return true;
    const name = nameEndpoint(endpoint);
    const key = this.#lastSeen.get(name) ?? (isAddress(endpoint) ? name : undefined);
    // A new name, such as a preview's, may lead to a server with a limit.
    if (key === undefined)
      return this.#around.limits.size === 0 || waitedMs >= 1_000 / GENTLE_PER_SECOND;
    const server = this.#servers.get(key);
    if (server === undefined) return true;
    if (isUrgentPlace(server.first?.place ?? Infinity)) return false;
    const requests = checkKindOf(check).requestsOf?.(check).length ?? 1;
    return server.admitTest(requests, waitedMs >= TEST_PATIENCE_MS, nowMs);
  }

  /** Learns from a test run where a new name leads. */
  noteTested(check: CheckDefinition, result: Result): void {
    const [endpoint, address] = [readEndpoint(check), readAddress(result)];
    if (endpoint !== null && address !== undefined)
      this.#lastSeen.getOrInsert(nameEndpoint(endpoint), `${address} ${endpoint.port}`);
  }

  /** Monitors at the head of their queues, which should ask to be admitted again. */
  takeCalled(nowMs: number, limit: number): string[] {
    const called: string[] = [];
    for (const key of this.#freeAt.takeDue(nowMs, limit)) {
      const gate = [this.#unknown, this.#agents].find((one) => one.key === key);
      const server = gate ?? this.#servers.get(key) ?? this.capacities.get(key);
      if (server === undefined) continue;
      called.push(...server.takeReady(nowMs, limit - called.length));
      this.#scheduleCall(server, nowMs);
    }
    for (const id of called) {
      const wait = this.#monitors.get(id)?.wait;
      if (wait) wait.gate = null;
    }
    return called;
  }

  /** Another coordinator waits to come alone at this server. */
  keepSilent(key: string, forMs: number, isSenior: boolean, nowMs: number): void {
    const server = this.#servers.get(key);
    if (server === undefined) return;
    server.keepSilent(nowMs + forMs, isSenior);
    this.#scheduleCall(server, nowMs);
  }

  /** A probe that hangs shows a server that is down ten seconds before its vote does. */
  noteOverdue(id: string, round: Uuid7): void {
    const monitor = this.#monitors.get(id);
    const atMs = uuid7Time(round);
    if (monitor?.hasIncident === false) monitor.server?.failures.noteFailure(id, atMs, atMs);
  }

  /** Counts the jobs that a turn has added to open rounds, and learns from its votes. */
  observe({ asks, results }: Turn, nowMs: number): void {
    for (const { scheduled, effect } of asks) {
      const monitor = this.#monitors.get(scheduled.definition.id);
      if (monitor === undefined) continue;
      const added = Math.max(0, effect.regions.length - monitor.admitted);
      monitor.admitted -= effect.regions.length - added;
      if (added > 0 || effect.at > monitor.admittedAtMs)
        monitor.server?.noteAdded(added * estimateRequests(monitor), nowMs, !monitor.hasIncident);
    }
    for (const { result, counted } of results) {
      const monitor = counted ? this.#monitors.get(result.monitor) : undefined;
      if (monitor !== undefined) this.#learn(monitor, result, nowMs);
    }
    if (results.length > 0) this.capacities.adjust(nowMs);
    if (this.#lastSeen.size > 2 * this.#monitors.size + MOST_UNUSED_NAMES) this.#dropUnusedNames();
  }

  #learn(monitor: PacedMonitor, vote: Result, nowMs: number): void {
    const { endpoint, name } = monitor;
    monitor.capacity?.noteVote(vote);
    const address = readAddress(vote);
    if (address !== undefined) this.#lastSeen.set(name, `${address} ${endpoint.port}`);
    else if ((vote.outcome !== 'abstain' || isRefused(vote)) && !this.#lastSeen.has(name))
      this.#lastSeen.set(name, name);
    // A check that fails may stop before its last request.
    const made = countRequests(vote);
    if (vote.outcome === 'up') monitor.requests = made;
    this.#follow(monitor);
    const { server } = monitor;
    if (server === null) return;
    server.mostRequests = Math.max(server.mostRequests, made);
    if (learn(monitor, server, vote, nowMs)) this.#edits += 1;
    this.#scheduleCall(server, nowMs);
  }

  #pass(gate: Gate, demand: Demand, wait: Wait, nowMs: number): boolean {
    const hasPassed = gate.admit(demand, nowMs);
    if (!hasPassed) wait.gate = gate;
    this.#scheduleCall(gate, nowMs);
    return hasPassed;
  }

  #scheduleCall(gate: Gate, nowMs: number): void {
    const { first } = gate;
    if (first === undefined) {
      this.#freeAt.delete(gate.key);
      return;
    }
    const opensAt = Math.max(nowMs, Math.ceil(gate.opensAt(first, 0, nowMs)));
    this.#freeAt.set(gate.key, opensAt);
    if (gate instanceof Server && gate.needsSilence(first, nowMs))
      gate.beginSilence(opensAt, nowMs);
  }

  #dequeue({ id, wait }: PacedMonitor): void {
    if (!wait?.gate) return;
    wait.gate.remove(id);
    if (wait.gate.first === undefined) this.#freeAt.delete(wait.gate.key);
    wait.gate = null;
  }

  /** Updates the need of the monitor's server. Unless it is in a queue, it first moves to where its name led last. */
  #follow(monitor: PacedMonitor): void {
    const { endpoint, name, wait } = monitor;
    const key = this.#lastSeen.get(name) ?? (isAddress(endpoint) ? name : undefined);
    if (key !== undefined && key !== monitor.server?.key && !wait?.gate) {
      if (monitor.server === null) this.#edits += 1;
      this.#leaveServer(monitor);
      monitor.server = this.#servers.get(key) ?? new Server(key, this.#around, this.#unknown);
      monitor.server.monitors += 1;
      this.#servers.set(key, monitor.server);
    }
    const need = monitor.checksPerSecond * estimateRequests(monitor);
    (monitor.server ?? this.#unknown).need += need - monitor.need;
    monitor.need = need;
  }

  #leaveServer(monitor: PacedMonitor): void {
    const { server, need } = monitor;
    (server ?? this.#unknown).need -= need;
    monitor.need = 0;
    if (server === null) return;
    server.monitors -= 1;
    if (server.monitors === 0) this.#servers.delete(server.key);
  }

  #dropUnusedNames(): void {
    const used = new Set(Array.from(this.#monitors.values(), ({ name }) => name));
    for (const name of this.#lastSeen.keys()) if (!used.has(name)) this.#lastSeen.delete(name);
  }
}
