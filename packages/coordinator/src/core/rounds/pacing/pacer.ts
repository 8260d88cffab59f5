/**
 * Decides when a round that is due may open, so that our own checks never meet a server's rate limit.
 *
 * Each server has one budget of requests (`servers.ts`). A round that finds it spent waits in the server's queue:
 *
 *     urgent     it confirms a change, or somebody has asked for it
 *     scheduled  its tick has come
 *     ongoing    the same during an incident, when no first page depends on it
 *     extra      a first round, an overdue one, or a look for intermittent failures; at its next tick it is scheduled
 *
 * An open round never waits, so each probe has its whole timeout. The requests that it adds are taken from the budget too.
 * Extra rounds come in thousands after an import or a pause, so they first pass a budget that protects the agents.
 */
import { isProbed, type Monitor, type Result, type Uuid7 } from '@trustmonitor/protocol';
import { confirmsChange, type MonitorState } from '@trustmonitor/quorum';
import { SETTINGS } from '../../../platform/settings-and-defaults.ts';
import { isTick, nextTick } from '../schedule.ts';
import { TimerHeap } from '../timer-heap.ts';
import {
  computeNeed,
  countRequests,
  isAddress,
  NO_NEED,
  readAddress,
  readEndpoint,
  Server,
  UnknownServer,
  type Endpoint,
  type Need,
} from './servers.ts';

/** Extra rounds start at this rate, or so that those of all monitors would start within this time. */
const EXTRA = { perSecond: 100, allWithinSeconds: 5 };
/** A tick that is older was missed, as during a restart. */
const ON_TIME_MS = 1_000;
/** A place in a queue is a rank and then a time, which is less than this. */
const RANK_SPAN = 1e13;
const RANKS = { urgent: 0, scheduled: 1, ongoing: 2, extra: 3 } as const;
/** Addresses of names that no monitor has any more are dropped once there are this many. */
const MOST_UNUSED_NAMES = 1_000;

export interface DueRound {
  readonly definition: Monitor;
  readonly state: MonitorState;
  readonly nextTickAt: number;
  /** How many regions it has, and how many it will probably ask. */
  readonly regions: number;
  readonly asks: number;
}

/** The jobs that a turn has sent, and the results that it has received. */
interface Turn {
  readonly asks: readonly {
    readonly scheduled: { readonly definition: Pick<Monitor, 'id'> };
    readonly effect: { readonly regions: readonly string[] };
  }[];
  readonly results: readonly { readonly result: Result; readonly counted: boolean }[];
}

interface Wait {
  readonly sinceMs: number;
  /** The monitor's first tick after `sinceMs`. */
  readonly tickAt: number;
  rank: number;
  hasPassedAgents: boolean;
  /** Null from when it is called until it is admitted or queued again. */
  queue: Server | null;
}

interface PacedMonitor {
  readonly id: string;
  readonly endpoint: Endpoint;
  readonly name: string;
  server: Server;
  /** Its part of the server's need. */
  need: Need;
  /** For one check, as last seen. */
  requests: number;
  /** Checks that were paid for when its round was admitted. */
  prepaid: number;
  /** How many regions were asked last. */
  asked: number;
  hasIncident: boolean;
  isRequested: boolean;
  wait: Wait | null;
}

class Agents extends Server {
  override perSecond(): number {
    return Math.max(EXTRA.perSecond, this.monitors / EXTRA.allWithinSeconds);
  }
}

export class Pacer {
  readonly #leastPerSecond: () => number;
  /** The key of the server that each name led to last. */
  readonly #lastSeen: Map<string, string>;
  readonly #monitors = new Map<string, PacedMonitor>();
  readonly #unknown = new UnknownServer('unknown');
  readonly #agents = new Agents('agents');
  readonly #servers = new Map<string, Server>(
    [this.#unknown, this.#agents].map((one) => [one.key, one]),
  );
  /** When the servers that have a queue can admit a round. */
  readonly #freeAt = new TimerHeap();
  /** Of the latest round. A new monitor's are not known before its own. */
  #regions = 1;

  /** `leastPerSecond` is this coordinator's share of what any server is taken to bear. */
  constructor(
    leastPerSecond = (): number => Number(SETTINGS.TM_SERVER_RATE.fallback),
    lastSeen = new Map<string, string>(),
  ) {
    this.#leastPerSecond = leastPerSecond;
    this.#lastSeen = lastSeen;
  }

  /** A pacer without monitors that knows the same addresses. */
  fork(): Pacer {
    return new Pacer(this.#leastPerSecond, new Map(this.#lastSeen));
  }

  /** When `takeCalled` next has a monitor; null if none waits. */
  get nextCallAt(): number | null {
    return this.#freeAt.earliest;
  }

  /** How many monitors have no known server. */
  get unresolved(): number {
    return this.#unknown.monitors;
  }

  add(definition: Monitor, state: MonitorState): void {
    const { id, check } = definition;
    const endpoint = isProbed(check) ? readEndpoint(check) : null;
    if (endpoint === null) return;
    const name = `${endpoint.host} ${endpoint.port}`;
    const server = this.#findServer({ endpoint, name });
    const paced = { id, endpoint, name, server, need: NO_NEED, requests: 1, prepaid: 0, asked: 0 };
    const monitor = { ...paced, hasIncident: false, isRequested: false, wait: null };
    this.#monitors.set(id, monitor);
    this.#agents.monitors += 1;
    server.monitors += 1;
    this.#update(monitor, definition, state, this.#regions);
  }

  remove(id: string): void {
    const monitor = this.#monitors.get(id);
    if (monitor === undefined) return;
    this.#dequeue(monitor);
    this.#leaveServer(monitor);
    this.#monitors.delete(id);
    this.#agents.monitors -= 1;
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
    if (!wait?.queue) return undefined;
    return wait.rank === RANKS.extra ? wait.tickAt : Infinity;
  }

  /** Whether other monitors of its server fail too, or might if they did not have to wait. */
  mayFailWidely(id: string): boolean {
    const server = this.#monitors.get(id)?.server;
    return server !== undefined && (!server.isIdle || server.isFailing);
  }

  /** The monitor's server and its rate. Null if the server is not known, or is sent twice as much anyway. */
  readLimit(id: string): { server: string; perSecond: number; requests: number } | null {
    const [monitor, perSecond] = [this.#monitors.get(id), this.#leastPerSecond()];
    if (monitor === undefined || monitor.server === this.#unknown) return null;
    const { server, requests } = monitor;
    return server.need.full > 2 * perSecond ? null : { server: server.key, perSecond, requests };
  }

  /** How long the round has waited, if it may open now. Otherwise it is queued, and the answer is null. */
  admit(round: DueRound, nowMs: number): number | null {
    const { definition, state, regions, asks } = round;
    const monitor = this.#monitors.get(definition.id);
    if (monitor === undefined) return 0;
    this.#regions = regions;
    this.#dequeue(monitor);
    this.#update(monitor, definition, state, regions);
    const wait = (monitor.wait ??= beginWait(definition, nowMs));
    wait.rank = Math.min(wait.rank, rankRound(round, monitor.isRequested, wait, nowMs));
    const place = placeOf(wait, state);
    if (wait.rank === RANKS.extra && !wait.hasPassedAgents) {
      if (!this.#pass(this.#agents, monitor, place, 1, nowMs)) return null;
      wait.hasPassedAgents = true;
    }
    if (!this.#pass(monitor.server, monitor, place, asks * monitor.requests, nowMs)) return null;
    monitor.prepaid = asks;
    monitor.isRequested = false;
    monitor.wait = null;
    return Math.max(0, nowMs - wait.sinceMs);
  }

  /** Monitors at the head of their queues, which should ask to be admitted again. */
  takeCalled(nowMs: number, limit: number): string[] {
    const called: string[] = [];
    for (const key of this.#freeAt.takeDue(nowMs, limit)) {
      const server = this.#servers.get(key);
      if (server === undefined) continue;
      called.push(...server.takeFirst(this.#rateOf(server, nowMs), nowMs, limit - called.length));
      this.#scheduleCall(server, nowMs);
    }
    for (const id of called) {
      const wait = this.#monitors.get(id)?.wait;
      if (wait) wait.queue = null;
    }
    return called;
  }

  /** A probe that hangs shows a server that is down ten seconds before its vote does. */
  noteOverdue(id: string, round: Uuid7): void {
    const monitor = this.#monitors.get(id);
    if (monitor !== undefined) noteVote(monitor, { outcome: 'down', round });
  }

  /** Takes a turn's jobs from the budgets, and learns from its votes. */
  observe({ asks, results }: Turn, nowMs: number): void {
    for (const { scheduled, effect } of asks) {
      const monitor = this.#monitors.get(scheduled.definition.id);
      if (monitor === undefined) continue;
      const checks = effect.regions.length - monitor.prepaid;
      monitor.prepaid = 0;
      monitor.asked = effect.regions.length;
      if (checks !== 0) this.#spend(monitor.server, checks * monitor.requests, nowMs);
    }
    for (const { result, counted } of results) {
      const monitor = counted ? this.#monitors.get(result.monitor) : undefined;
      if (monitor !== undefined) this.#learn(monitor, result, nowMs);
    }
    if (this.#lastSeen.size > 2 * this.#monitors.size + MOST_UNUSED_NAMES) this.#dropUnusedNames();
  }

  #learn(monitor: PacedMonitor, vote: Result, nowMs: number): void {
    const { endpoint, name, server: before } = monitor;
    const address = readAddress(vote);
    if (address !== undefined) this.#lastSeen.set(name, `${address} ${endpoint.port}`);
    else if (vote.outcome !== 'abstain' && !this.#lastSeen.has(name))
      this.#lastSeen.set(name, name);
    const [paid, made] = [monitor.requests, countRequests(vote)];
    // A check that fails may stop before its last request.
    if (vote.outcome === 'up' || made > paid) monitor.requests = made;
    this.#followServer(monitor);
    // The round was paid for before its server was known.
    if (before === this.#unknown && monitor.server !== before)
      this.#spend(monitor.server, monitor.asked * monitor.requests, nowMs);
    else if (made > paid) this.#spend(monitor.server, monitor.asked * (made - paid), nowMs);
    noteVote(monitor, vote);
  }

  #pass(
    server: Server,
    monitor: PacedMonitor,
    place: number,
    requests: number,
    nowMs: number,
  ): boolean {
    if (!server.isPaced || server.admits(place, requests, this.#rateOf(server, nowMs), nowMs)) {
      this.#spend(server, requests, nowMs);
      return true;
    }
    server.enqueue(monitor.id, place);
    if (monitor.wait !== null) monitor.wait.queue = server;
    this.#scheduleCall(server, nowMs);
    return false;
  }

  #spend(server: Server, requests: number, nowMs: number): void {
    server.spend(requests, this.#rateOf(server, nowMs), nowMs);
    this.#scheduleCall(server, nowMs);
  }

  #scheduleCall(server: Server, nowMs: number): void {
    if (server.isIdle) this.#freeAt.delete(server.key);
    else {
      const freeAt = server.freeAt(this.#rateOf(server, nowMs), nowMs);
      this.#freeAt.set(server.key, Math.max(nowMs, freeAt));
    }
  }

  #rateOf(server: Server, nowMs: number): number {
    return server.perSecond(this.#leastPerSecond(), nowMs);
  }

  #dequeue({ id, wait }: PacedMonitor): void {
    if (!wait?.queue) return;
    wait.queue.remove(id);
    if (wait.queue.isIdle) this.#freeAt.delete(wait.queue.key);
    wait.queue = null;
  }

  #update(monitor: PacedMonitor, definition: Monitor, state: MonitorState, regions: number): void {
    this.#followServer(monitor);
    const isServerKnown = monitor.server !== this.#unknown;
    const { requests } = monitor;
    const need = computeNeed(definition, state, { regions, requests, isServerKnown });
    monitor.server.replaceNeed(monitor.need, need);
    monitor.need = need;
    monitor.hasIncident = state.incident !== null;
  }

  /** Moves the monitor to the server that its name led to last, unless it is in a queue. */
  #followServer(monitor: PacedMonitor): void {
    if (monitor.wait?.queue) return;
    const server = this.#findServer(monitor);
    if (server === monitor.server) return;
    this.#leaveServer(monitor);
    monitor.server = server;
    server.monitors += 1;
    server.replaceNeed(NO_NEED, monitor.need);
  }

  #findServer({ endpoint, name }: Pick<PacedMonitor, 'endpoint' | 'name'>): Server {
    const key = this.#lastSeen.get(name) ?? (isAddress(endpoint) ? name : this.#unknown.key);
    const server = this.#servers.get(key) ?? new Server(key);
    this.#servers.set(key, server);
    return server;
  }

  #leaveServer({ server, need }: PacedMonitor): void {
    server.monitors -= 1;
    server.replaceNeed(need, NO_NEED);
    if (server.monitors === 0 && server !== this.#unknown) this.#servers.delete(server.key);
  }

  #dropUnusedNames(): void {
    const used = new Set(Array.from(this.#monitors.values(), ({ name }) => name));
    for (const name of this.#lastSeen.keys()) if (!used.has(name)) this.#lastSeen.delete(name);
  }
}

/** A monitor that is known to be down says nothing about the others of its server. */
function noteVote(monitor: PacedMonitor, vote: Pick<Result, 'outcome' | 'round'>): void {
  if (!monitor.hasIncident || vote.outcome === 'up') monitor.server.noteVote(vote);
}

function beginWait({ id, intervalMs }: Monitor, nowMs: number): Wait {
  const tickAt = nextTick(id, intervalMs, nowMs);
  return { sinceMs: nowMs, tickAt, rank: RANKS.extra, hasPassedAgents: false, queue: null };
}

function rankRound(
  { definition, state, nextTickAt }: DueRound,
  isRequested: boolean,
  { tickAt }: Wait,
  nowMs: number,
): number {
  if (isRequested || confirmsChange(state)) return RANKS.urgent;
  const isOnTime = nextTickAt <= nowMs && nowMs - nextTickAt < ON_TIME_MS;
  if (tickAt > nowMs && !(isOnTime && isTick(definition, nextTickAt))) return RANKS.extra;
  return state.incident === null ? RANKS.scheduled : RANKS.ongoing;
}

/**
 * Of the extra rounds, those of open incidents go first, and then those whose ticks are furthest away. That also mixes the
 * names of an import, which often lists one server after another.
 */
function placeOf({ rank, sinceMs, tickAt }: Wait, { incident }: MonitorState): number {
  if (rank !== RANKS.extra) return rank * RANK_SPAN + sinceMs;
  return rank * RANK_SPAN + (incident === null ? RANK_SPAN - tickAt : 0);
}
