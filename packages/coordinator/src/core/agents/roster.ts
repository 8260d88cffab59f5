/** Which agents are online and what they can do, according to their keepalives. */
import {
  abilitiesFor,
  AGENT_ABILITIES,
  BUILT_IN_PLUGINS,
  CHECK_KINDS,
  checkKindOf,
  CONTAINER_SOCKET_PLUGIN,
  fnv1a,
  isEphemeral,
  isNewerVersion,
  isPush,
  PREVIOUS_RELEASE,
  parseTimestamp,
  readSignedType,
  type AgentDiagnostics,
  type CheckDefinition,
  type Job,
  type Keepalive,
  type Monitor,
  type Shortage,
} from '@trustmonitor/protocol';
import type { MonitorState } from '@trustmonitor/quorum';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { AgentStatus } from '../../platform/store/agents.ts';
import type { KeyRings } from '../keys/keyrings.ts';
import { LOST_AFTER_MS } from './lost.ts';
import type { Revocations } from './revocations.ts';
import type { StatusWriter } from './status-writer.ts';
import { findUnvouched } from './unvouched.ts';

/** An agent that has missed a keepalive may be gone, and would not report an overdue probe. */
const RECENT_MS = 3_000;
const NONE: ReadonlySet<string> = new Set();

interface RosterDeps {
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly revocations: Pick<Revocations, 'isExposed'>;
  readonly connectionCounts: ReadonlyMap<string, number>;
  readonly writer: Pick<StatusWriter, 'add'>;
  readonly clock: Clock;
}

export class AgentRoster {
  readonly #deps: RosterDeps;
  readonly #statuses: Map<string, AgentStatus>;
  /** Each agent's latest keepalive, which lists its capabilities. */
  readonly #keepalives = new Map<string, Keepalive>();
  /** The check types that any agent has lacked. For all others, `unable` is cheap. */
  readonly #unsupported = new Set<string>();
  /** Agents whose disk is full, and which therefore drop their jobs. Usually empty too. */
  readonly #full = new Set<string>();
  /** Agents that have announced every ability. Usually all, which keeps `unaware` cheap. */
  readonly #upToDate = new Set<string>();
  /** Agents of a release before the previous one. They are told to take no jobs. */
  readonly #outdated = new Set<string>();
  /** Regions with a dead connection at the broker, as of the last keepalive. */
  #withDeadConnection = NONE;

  constructor(known: Map<string, AgentStatus>, deps: RosterDeps) {
    this.#deps = deps;
    this.#statuses = known;
    for (const status of known.values()) this.#noteVersion(status);
  }

  /** Ignores agents outside the key ring, which could exhaust memory, and invalid start times. */
  note(keepalive: Keepalive, nowMs: number): void {
    const startedAtMs = parseTimestamp(keepalive.startedAt);
    if (!this.#deps.keyRings.ring.hasAgent(keepalive.agent) || Number.isNaN(startedAtMs)) return;
    const status = {
      agent: keepalive.agent,
      region: keepalive.region,
      version: keepalive.version,
      startedAtMs,
      lastSeenAtMs: nowMs,
      skewMs: keepalive.skewMs,
      spooledBatches: keepalive.spooledBatches,
    };
    this.#statuses.set(keepalive.agent, status);
    this.#noteVersion(status);
    this.#deps.writer.add(status);
    this.#keepalives.set(
      keepalive.agent,
      keepDiagnostics(keepalive, this.#keepalives.get(keepalive.agent)),
    );
    if (AGENT_ABILITIES.every((ability) => keepalive.laterChecks?.includes(ability) === true))
      this.#upToDate.add(keepalive.agent);
    else this.#upToDate.delete(keepalive.agent);
    for (const { type } of CHECK_KINDS) {
      if (keepalive.unsupported?.includes(type) === true) this.#unsupported.add(type);
    }
    if (keepalive.shortages?.some(({ kind }) => kind === 'disk') === true)
      this.#full.add(keepalive.agent);
    else this.#full.delete(keepalive.agent);
    this.#withDeadConnection = this.#findDeadConnections();
  }

  #noteVersion({ agent, version }: AgentStatus): void {
    if (isNewerVersion(PREVIOUS_RELEASE, version)) this.#outdated.add(agent);
    else this.#outdated.delete(agent);
  }

  /**
   * An agent's second connection is dead, and so is that of a lost agent. nats-server 2.9 takes its own deliveries for
   * signs of life, so it gives such a connection a share of the region's jobs until TCP gives up.
   */
  #findDeadConnections(): ReadonlySet<string> {
    const regions = new Set<string>();
    for (const [agent, count] of this.#deps.connectionCounts) {
      const region = this.#statuses.get(agent)?.region;
      if (region !== undefined && (count > 1 || !this.isAlive(agent))) regions.add(region);
    }
    return regions;
  }

  /** Whether a job on the region's subject could go to a revoked agent, or into a dead connection. */
  #isExposed(region: string): boolean {
    return this.#withDeadConnection.has(region) || this.#deps.revocations.isExposed(region);
  }

  status(agent: string): AgentStatus | undefined {
    return this.#statuses.get(agent);
  }

  /** The source addresses that agents report for their checks. */
  addresses(): string[] {
    return [...this.#keepalives.values()].flatMap(({ agent, addresses = [] }) =>
      this.isForgotten(agent) ? [] : addresses,
    );
  }

  isAlive(agent: string): boolean {
    const status = this.#statuses.get(agent);
    // A status that was loaded at the start may be from a clock that was ahead.
    return Math.abs(this.#deps.clock() - (status?.lastSeenAtMs ?? Infinity)) <= LOST_AFTER_MS;
  }

  /** Whether agents of more than half of the public regions are online. Null if there is no such region. */
  get hearsMostRegions(): boolean | null {
    const { ring } = this.#deps.keyRings;
    const voters = ring.voters().filter((one) => !isPush(one) && !ring.isPrivate(one.region));
    if (voters.length === 0) return null;
    const count = (some: typeof voters): number => new Set(some.map(({ region }) => region)).size;
    return 2 * count(voters.filter(({ agent }) => this.isAlive(agent))) > count(voters);
  }

  /** An ephemeral agent that is offline is not missed. */
  isForgotten(agent: string): boolean {
    return isEphemeral({ agent }) && !this.isAlive(agent);
  }

  /** Whether the agent is online and has confirmed that it is drained. */
  hasConfirmedDrain(agent: string): boolean {
    return this.#keepalives.get(agent)?.drained === true && this.isAlive(agent);
  }

  isOutdated(agent: string): boolean {
    return this.#outdated.has(agent);
  }

  /** Those that are online. */
  listOutdated(): string[] {
    const { ring } = this.#deps.keyRings;
    return [...this.#outdated]
      .filter((agent) => this.isAlive(agent) && ring.hasAgent(agent))
      .toSorted();
  }

  /** Whether it has sent a keepalive to this coordinator, and is not outdated. */
  isCurrent(agent: string): boolean {
    return this.#keepalives.has(agent) && !this.#outdated.has(agent);
  }

  takesJobs(agent: string): boolean {
    return this.isAlive(agent) && !this.hasConfirmedDrain(agent) && !this.#outdated.has(agent);
  }

  /**
   * Picks one agent for a job while the region's subject is exposed, or if only some
   * can run it, store its result, or prove it; null lets the broker choose.
   * `state` is the monitor's once it has asked; absent for a job that never becomes evidence.
   */
  chooseAgent(
    { region, round, issuedAt, check: { definition } }: Job,
    state?: MonitorState,
  ): string | null {
    const unvouched = findUnvouched(this.#deps.keyRings.ring);
    const needsVouched =
      state !== undefined && unvouched.regions.has(region) && !this.#affordsUnvouched(state);
    const isExposed = this.#isExposed(region);
    if (!isExposed && !needsVouched && !needsProgram(definition) && this.#full.size === 0)
      return null;
    const agents = this.#deps.keyRings.ring
      .voters()
      .filter((one) => one.region === region && !this.#outdated.has(one.agent))
      .map(({ agent }) => agent);
    const ready = agents.filter((agent) => this.takesJobs(agent));
    const equipped = ready.filter((agent) => canRun(this.#keepalives.get(agent), definition));
    const withRoom = prefer(equipped, (agent) => !this.#full.has(agent));
    const able = prefer(withRoom, (agent) => !needsVouched || !unvouched.agents.has(agent));
    // The broker may know an unvouched agent before its first keepalive arrives here.
    const isReserved = needsVouched && able.some((agent) => !unvouched.agents.has(agent));
    if (!isExposed && !isReserved && (able.length === 0 || able.length === ready.length))
      return null;
    const among = [able, ready].find(({ length }) => length > 0) ?? agents;
    return among[fnv1a(round + issuedAt) % among.length] ?? null;
  }

  /** Whether this is a round's first vote, and any quorum that it could join would still be half vouched for. */
  #affordsUnvouched({ round, config }: MonitorState): boolean {
    if (round?.phase !== 'primary' || round.asked.length > 1 || config.policy.partialOpens)
      return false;
    const { ring } = this.#deps.keyRings;
    const { agents, regions } = findUnvouched(ring);
    const canProve = (agent: string): boolean => !agents.has(agent) && this.takesJobs(agent);
    const without = round.members.filter(
      ({ region }) =>
        regions.has(region) &&
        !ring.voters().some((one) => one.region === region && canProve(one.agent)),
    );
    return 2 * (without.length + 1) <= round.required;
  }

  /**
   * Since when all of a region's agents have cached check definitions; Infinity if it needs full
   * jobs.
   */
  keepsChecksSince(region: string): number {
    if (this.#isExposed(region)) return Infinity;
    const starts = [...this.#statuses.values()]
      .filter((status) => status.region === region && this.takesJobs(status.agent))
      .map(({ agent, startedAtMs }) => (this.#keepalives.has(agent) ? startedAtMs : Infinity));
    return starts.length === 0 ? Infinity : Math.max(...starts);
  }

  /** Null until its first keepalive to this coordinator. */
  listShortages(agent: string): readonly Shortage[] | null {
    if (this.isForgotten(agent)) return [];
    const keepalive = this.#keepalives.get(agent);
    return keepalive === undefined ? null : (keepalive.shortages ?? []);
  }

  /** Whether an agent of the region that takes jobs has been heard. */
  hears(region: string): boolean {
    return this.#keepalives
      .values()
      .some((one) => one.region === region && this.takesJobs(one.agent));
  }

  /** Why the agents of these regions have no browser: each reason once. */
  whyNoBrowser(regions: readonly string[]): string[] {
    const keepalives = [...this.#keepalives.values()].filter(
      ({ agent, region }) => regions.includes(region) && this.isAlive(agent),
    );
    return [...new Set(keepalives.flatMap(({ noBrowser }) => noBrowser ?? []))];
  }

  readBrowserProblem(agent: string): string | null {
    return this.#keepalives.get(agent)?.noBrowser ?? null;
  }

  /** Agents of 0.11.0 also announce the built-in types as plugins. */
  listPlugins(agent: string): readonly string[] {
    const announced = this.#keepalives.get(agent)?.plugins ?? [];
    return announced.filter(
      (name) => !BUILT_IN_PLUGINS.has(name) && name !== CONTAINER_SOCKET_PLUGIN,
    );
  }

  /**
   * Regions in which the broker could give the job to an agent that is too old for it, and those that have only outdated
   * agents. Such an agent would drop or misjudge the job.
   */
  unaware(monitor: Monitor): ReadonlySet<string> {
    if (!this.hasOlderAgent()) return NONE;
    const abilities = abilitiesFor(monitor.check, monitor.warn);
    const regions = new Set<string>();
    for (const [agent, { region }] of this.#statuses) {
      if (!this.isAlive(agent)) continue;
      const announced = this.#keepalives.get(agent)?.laterChecks ?? [];
      const isInQueue = !this.hasConfirmedDrain(agent);
      const isUnaware = this.#outdated.has(agent)
        ? isInQueue || !this.hears(region)
        : isInQueue && !abilities.every((ability) => announced.includes(ability));
      if (isUnaware) regions.add(region);
    }
    return regions;
  }

  /**
   * Whether `unaware` cannot tell yet. After a start, a stored status says that an agent is online, and only its
   * first keepalive says what it can run. That comes within seconds, or the agent is lost.
   */
  awaitsAbilities(monitor: Monitor): boolean {
    if (this.#keepalives.size === this.#statuses.size) return false;
    const isAwaited = (agent: string): boolean =>
      !this.#keepalives.has(agent) && this.isAlive(agent);
    return [...this.#statuses.keys()].some(isAwaited) && this.unaware(monitor).size > 0;
  }

  /** The regions in which every agent that may get a job was just heard, and so would say when its probe is overdue. */
  listReporting(): string[] {
    const nowMs = this.#deps.clock();
    const regions = new Map<string, boolean>();
    for (const { agent, region, lastSeenAtMs } of this.#statuses.values()) {
      if (!this.takesJobs(agent)) continue;
      const reports = nowMs - lastSeenAtMs <= RECENT_MS && this.#keepalives.has(agent);
      regions.set(region, reports && regions.get(region) !== false);
    }
    return [...regions.keys()].filter((region) => regions.get(region));
  }

  /** The region's agents that were just heard, by name. Empty if one of them has no voting key there. */
  listAddressable(region: string): string[] {
    const nowMs = this.#deps.clock();
    const agents = [...this.#statuses.values()]
      .filter((one) => one.region === region && nowMs - one.lastSeenAtMs <= RECENT_MS)
      .map(({ agent }) => agent)
      .filter((agent) => this.takesJobs(agent));
    const { ring } = this.#deps.keyRings;
    // Jobs carry secrets, so the key ring must confirm the region that a keepalive claims.
    const voters = new Set(
      ring.voters().flatMap((one) => (one.region === region ? one.agent : [])),
    );
    return agents.every((agent) => voters.has(agent)) ? agents.toSorted() : [];
  }

  readDiagnostics(agent: string): AgentDiagnostics | undefined {
    return this.#keepalives.get(agent)?.diagnostics;
  }

  /** A server that listens on both families tells an agent its IPv4 address as `::ffff:192.0.2.1`. */
  listAddresses(agent: string): readonly string[] {
    const reported = this.#keepalives.get(agent)?.addresses ?? [];
    return [...new Set(reported.map((address) => address.replace(/^::ffff:(?=\d+\.)/i, '')))];
  }

  /** Whether an agent that is online may lack one of this release's abilities. */
  hasOlderAgent(): boolean {
    for (const agent of this.#statuses.keys()) {
      if ((this.#outdated.has(agent) || !this.#upToDate.has(agent)) && this.isAlive(agent))
        return true;
    }
    return false;
  }

  /** Regions in which no online agent can run this check. */
  unable(check: CheckDefinition): ReadonlySet<string> {
    if (!needsProgram(check) && !this.#unsupported.has(readSignedType(check))) return NONE;
    const [able, unable] = [new Set<string>(), new Set<string>()];
    for (const [agent, { region }] of this.#statuses) {
      if (!this.isAlive(agent) || this.#outdated.has(agent)) continue;
      (canRun(this.#keepalives.get(agent), check) ? able : unable).add(region);
    }
    for (const region of able) unable.delete(region);
    return unable;
  }
}

/** A process sends them in only some of its keepalives. */
function keepDiagnostics(keepalive: Keepalive, before: Keepalive | undefined): Keepalive {
  const diagnostics = before?.startedAt === keepalive.startedAt ? before.diagnostics : undefined;
  return diagnostics === undefined ? keepalive : { diagnostics, ...keepalive };
}

/** The agents that pass the test, or all if none does. */
function prefer(agents: readonly string[], test: (agent: string) => boolean): readonly string[] {
  const passed = agents.filter(test);
  return passed.length > 0 ? passed : agents;
}

/** Whether only agents whose operators have installed something can run the check. */
const needsProgram = (check: CheckDefinition): boolean => checkKindOf(check).program !== undefined;

/** Until its first keepalive, an agent is assumed to support every check. */
function canRun(keepalive: Keepalive | undefined, check: CheckDefinition): boolean {
  if (keepalive === undefined) return true;
  if (keepalive.unsupported?.includes(readSignedType(check)) === true) return false;
  return checkKindOf(check).program?.isAmong(keepalive, check) ?? true;
}
