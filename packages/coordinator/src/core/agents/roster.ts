/** Tracks agents by their keepalives: in memory for decisions and the API, and in the database. */
import { onBeat, type Bus } from '@trustmonitor/bus';
import {
  AGENT_ABILITIES,
  BUILT_IN_PLUGINS,
  CHECK_KINDS,
  CONTAINER_SOCKET_PLUGIN,
  checkKindOf,
  formatTimestamp,
  isTrustMonitorError,
  matchRegions,
  parseTimestamp,
  abilitiesFor,
  MOVE_ABILITY,
  WARN_ABILITY,
  type BeatReply,
  type CheckDefinition,
  type Keepalive,
  type Job,
  type ServerMove,
  type Shortage,
  type UnrecordedVote,
  type LastResortOrders,
  type LastResortReport,
  fnv1a,
  type Monitor,
} from '@trustmonitor/protocol';
import type { Credentials } from './credentials.ts';
import type { KeyRings } from '../keys/keyrings.ts';
import { LOST_AFTER_MS, WRITE_EVERY_MS } from './lost.ts';
import { Revocations } from './revocations.ts';
import { upsertAgentStatuses, type AgentStatus } from '../../platform/store/agents.ts';
import type { TaskDeps } from '../../platform/leases/leader-tasks.ts';
import { BackgroundJob } from '../../platform/runtime/background-job.ts';

const NONE: ReadonlySet<string> = new Set();

export interface RosterDeps extends TaskDeps {
  readonly bus: Bus;
  /** Agents measure their clock skew against this coordinator. */
  readonly me: { readonly id: string };
  readonly keyRings: Pick<KeyRings, 'ring'>;
  readonly credentials: Pick<Credentials, 'forKeepalive'> | null;
  readonly drains: { readonly agents: ReadonlySet<string> };
  /** Null unless the server has former names. */
  readonly move: ServerMove | null;
  /** Called with each keepalive of an enrolled agent, and the time when it came. */
  readonly onKeepalive: (keepalive: Keepalive, nowMs: number) => void;
  /** Called with each keepalive of an agent that was never in the key ring. */
  readonly onStranger: (keepalive: Keepalive) => void;
  /** Called when an enrolled agent lacks the definitions of these monitors. */
  readonly onMissingChecks: (agent: string, monitors: readonly string[]) => void;
  /** Called with an enrolled agent's votes on jobs that are `unrecorded`. */
  readonly onUnrecordedVotes: (agent: string, votes: readonly UnrecordedVote[]) => void;
  /** Returns an enrolled agent's new orders for the last-resort alert, if any. */
  readonly lastResortOrders: (
    agent: string,
    report: LastResortReport,
  ) => LastResortOrders | undefined;
}

export class AgentRoster extends BackgroundJob<RosterDeps> {
  protected readonly plan = {
    name: 'store-agent-statuses',
    failure: 'agent statuses are not written yet',
    everyMs: WRITE_EVERY_MS,
    firstInMs: WRITE_EVERY_MS,
    mayOverlap: true,
  };
  readonly #statuses: Map<string, AgentStatus>;
  readonly #unwritten = new Set<string>();
  /** Each agent's latest keepalive, which lists its capabilities. */
  readonly #keepalives = new Map<string, Keepalive>();
  /** The check types that any agent has lacked. For all others, `unable` is cheap. */
  readonly #unsupported = new Set<string>();
  /** Agents whose disk is full, and which therefore drop their jobs. Usually empty too. */
  readonly #full = new Set<string>();
  /** Agents that have announced every ability. Usually all, which keeps `unaware` cheap. */
  readonly #upToDate = new Set<string>();
  readonly #revocations: Revocations;
  #subscription: { unsubscribe(): void } | null = null;

  constructor(known: Map<string, AgentStatus>, deps: RosterDeps) {
    super(deps);
    this.#statuses = known;
    this.#revocations = new Revocations(deps);
  }

  override start(): void {
    const { bus, log } = this.deps;
    this.#subscription = onBeat(
      bus,
      (keepalive) => this.#answer(keepalive),
      (subject, error) => log.warn({ subject, err: error }, 'malformed keepalive'),
    );
    super.start();
  }

  #answer(keepalive: Keepalive): BeatReply {
    const { me, drains, keyRings, move, clock, onStranger } = this.deps;
    const { agent, laterChecks = [] } = keepalive;
    const nowMs = clock();
    const status = this.#revocations.statusOf(keepalive);
    if (status !== 'revoked') this.#note(keepalive, nowMs);
    const isInRing = keyRings.ring.hasAgent(agent);
    if (status === 'unknown' && !isInRing) onStranger(keepalive);
    return {
      v: 1,
      receivedAt: formatTimestamp(nowMs),
      coordinator: me.id,
      // An agent that joined after a restored backup is not in the key ring, so its votes are refused.
      // Unless it is drained, it takes its region's jobs all the same.
      drained: status === 'revoked' || !isInRing || drains.agents.has(agent),
      ...(status === 'enrolled' && this.#answerEnrolled(keepalive, nowMs)),
      ...(move && laterChecks.includes(MOVE_ABILITY) && { move }),
    };
  }

  #answerEnrolled(
    keepalive: Keepalive,
    nowMs: number,
  ): Pick<BeatReply, 'credential' | 'lastResort'> {
    const { credentials, onKeepalive, onMissingChecks, onUnrecordedVotes, lastResortOrders } =
      this.deps;
    const { agent, missingChecks, unrecorded = [], lastResort: report } = keepalive;
    onKeepalive(keepalive, nowMs);
    if (missingChecks !== undefined) onMissingChecks(agent, missingChecks);
    onUnrecordedVotes(agent, unrecorded);
    const credential = credentials?.forKeepalive(keepalive);
    const lastResort = report && lastResortOrders(agent, report);
    return { ...(lastResort && { lastResort }), ...(credential !== undefined && { credential }) };
  }

  /** Ignores agents outside the key ring, which could exhaust memory, and invalid start times. */
  #note(keepalive: Keepalive, nowMs: number): void {
    const startedAtMs = parseTimestamp(keepalive.startedAt);
    if (!this.deps.keyRings.ring.hasAgent(keepalive.agent) || Number.isNaN(startedAtMs)) return;
    this.#statuses.set(keepalive.agent, {
      agent: keepalive.agent,
      region: keepalive.region,
      version: keepalive.version,
      startedAtMs,
      lastSeenAtMs: nowMs,
      skewMs: keepalive.skewMs,
      spooledBatches: keepalive.spooledBatches,
    });
    this.#keepalives.set(keepalive.agent, keepalive);
    if (AGENT_ABILITIES.every((ability) => keepalive.laterChecks?.includes(ability) === true))
      this.#upToDate.add(keepalive.agent);
    else this.#upToDate.delete(keepalive.agent);
    for (const { type } of CHECK_KINDS) {
      if (keepalive.unsupported?.includes(type) === true) this.#unsupported.add(type);
    }
    if (keepalive.shortages?.some(({ kind }) => kind === 'disk') === true)
      this.#full.add(keepalive.agent);
    else this.#full.delete(keepalive.agent);
    this.#unwritten.add(keepalive.agent);
  }

  override async stop(): Promise<void> {
    this.#subscription?.unsubscribe();
    await super.stop();
    await this.run();
  }

  status(agent: string): AgentStatus | undefined {
    return this.#statuses.get(agent);
  }

  /** The source addresses that agents report for their checks. */
  addresses(): string[] {
    return [...this.#keepalives.values()].flatMap(({ addresses }) => addresses ?? []);
  }

  isAlive(agent: string): boolean {
    const status = this.#statuses.get(agent);
    // A status that was loaded at the start may be from a clock that was ahead.
    return Math.abs(this.deps.clock() - (status?.lastSeenAtMs ?? Infinity)) <= LOST_AFTER_MS;
  }

  /** Whether the agent is online and has confirmed that it is drained. */
  hasConfirmedDrain(agent: string): boolean {
    return this.#keepalives.get(agent)?.drained === true && this.isAlive(agent);
  }

  /**
   * Picks one agent for a job while a revoked agent could read the region's subject, or if only some
   * can run it and store its result; null lets the broker choose. Agents of release 0.1.0 are reachable only through the region.
   */
  chooseAgent({ region, round, issuedAt, check: { definition } }: Job): string | null {
    const isExposed = this.#revocations.isExposed(region);
    if (!isExposed && !needsProgram(definition) && this.#full.size === 0) return null;
    const agents = this.deps.keyRings.ring
      .voters()
      .filter((one) => one.region === region)
      .map(({ agent }) => agent);
    const direct = agents.filter((agent) => this.#keepalives.get(agent)?.directJobs);
    const ready = direct.filter((agent) => this.isAlive(agent) && !this.hasConfirmedDrain(agent));
    const equipped = ready.filter((agent) => canRun(this.#keepalives.get(agent), definition));
    const withRoom = equipped.filter((agent) => !this.#full.has(agent));
    const able = withRoom.length > 0 ? withRoom : equipped;
    if (!isExposed && (able.length === 0 || able.length === ready.length)) return null;
    if (ready.length === 0 && direct.length < agents.length) return null;
    const among = [able, ready].find(({ length }) => length > 0) ?? direct;
    return among[fnv1a(round + issuedAt) % among.length] ?? null;
  }

  /**
   * Since when all of a region's agents have cached check definitions; Infinity if it needs full
   * jobs.
   */
  keepsChecksSince(region: string): number {
    if (this.#revocations.isExposed(region)) return Infinity;
    const starts = [...this.#statuses.values()]
      .filter((status) => status.region === region && this.isAlive(status.agent))
      .map(({ agent, startedAtMs }) =>
        this.#keepalives.get(agent)?.shortJobs ? startedAtMs : Infinity,
      );
    return starts.length === 0 ? Infinity : Math.max(...starts);
  }

  /** Null until its first keepalive to this coordinator. */
  listShortages(agent: string): readonly Shortage[] | null {
    const keepalive = this.#keepalives.get(agent);
    return keepalive === undefined ? null : (keepalive.shortages ?? []);
  }

  /** Whether the region has online agents, and all of them can vote without storing anything. */
  takesUnrecordedJobs(region: string): boolean {
    const keepalives = [...this.#keepalives.values()].filter(
      (keepalive) =>
        keepalive.region === region &&
        this.isAlive(keepalive.agent) &&
        !this.hasConfirmedDrain(keepalive.agent),
    );
    return keepalives.length > 0 && keepalives.every(({ unrecorded }) => unrecorded !== undefined);
  }

  /** Null until its first keepalive to this coordinator. */
  announces(agent: string, ability: string): boolean | null {
    const keepalive = this.#keepalives.get(agent);
    return keepalive === undefined ? null : (keepalive.laterChecks ?? []).includes(ability);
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

  listPlugins(agent: string): readonly string[] {
    const announced = this.#keepalives.get(agent)?.plugins ?? [];
    return announced.filter(
      (name) => !BUILT_IN_PLUGINS.has(name) && name !== CONTAINER_SOCKET_PLUGIN,
    );
  }

  /**
   * Regions with an agent too old for this check. It would drop or misjudge such jobs, and the
   * broker may give it any of the region's jobs.
   */
  unaware(monitor: Monitor): ReadonlySet<string> {
    if (!this.#hasOlderAgent()) return NONE;
    const required = abilitiesFor(monitor.check, monitor);
    const { preferredAbility } = checkKindOf(monitor.check);
    if (preferredAbility === undefined) return this.#lacking(required);
    const older = this.#lacking([...required, preferredAbility]);
    if (older.size === 0) return NONE;
    const hasNewer = matchRegions(monitor.regions, [...this.#keepalives.values()]).some(
      ({ agent, region }) =>
        !older.has(region) && this.isAlive(agent) && !this.hasConfirmedDrain(agent),
    );
    return hasNewer ? older : this.#lacking(required);
  }

  /** Whether all of a region's agents take `Job.warn`. */
  takesWarn(region: string): boolean {
    return !this.#lacking([WARN_ABILITY]).has(region);
  }

  listAddresses(agent: string): readonly string[] {
    return this.#keepalives.get(agent)?.addresses ?? [];
  }

  #hasOlderAgent(): boolean {
    for (const agent of this.#statuses.keys()) {
      if (!this.#upToDate.has(agent) && this.isAlive(agent)) return true;
    }
    return false;
  }

  #lacking(abilities: readonly string[]): ReadonlySet<string> {
    if (abilities.length === 0) return NONE;
    const regions = new Set<string>();
    for (const [agent, { region }] of this.#statuses) {
      const announced = this.#keepalives.get(agent)?.laterChecks ?? [];
      const hasAll = abilities.every((ability) => announced.includes(ability));
      if (!hasAll && this.isAlive(agent) && !this.hasConfirmedDrain(agent)) regions.add(region);
    }
    return regions;
  }

  /** Regions in which no online agent can run this check. */
  unable(check: CheckDefinition): ReadonlySet<string> {
    if (!needsProgram(check) && !this.#unsupported.has(check.type)) return NONE;
    const [able, unable] = [new Set<string>(), new Set<string>()];
    for (const [agent, { region }] of this.#statuses) {
      if (!this.isAlive(agent)) continue;
      (canRun(this.#keepalives.get(agent), check) ? able : unable).add(region);
    }
    for (const region of able) unable.delete(region);
    return unable;
  }

  /** Stores the statuses that have changed. Never rejects. */
  async run(): Promise<void> {
    const agents = [...this.#unwritten];
    this.#unwritten.clear();
    const rows = agents.flatMap((agent) => this.#statuses.get(agent) ?? []);
    try {
      await upsertAgentStatuses(this.deps.database, rows);
    } catch (error) {
      await this.#writeApart(rows, error);
    }
  }

  /** Retries row by row, so that one invalid status (a NUL in the version) does not block the rest. */
  async #writeApart(rows: readonly AgentStatus[], error: unknown): Promise<void> {
    if (isTrustMonitorError(error, 'postgres.unavailable')) {
      for (const { agent } of rows) this.#unwritten.add(agent);
      this.fail(error);
      return;
    }
    if (rows.length === 1) {
      this.deps.log.warn(
        { err: error, agent: rows[0]?.agent },
        'an agent status cannot be written',
      );
      return;
    }
    for (const row of rows) {
      await upsertAgentStatuses(this.deps.database, [row]).catch((cause: unknown) =>
        this.#writeApart([row], cause),
      );
    }
  }
}

/** Whether only agents whose operators have installed something can run the check. */
const needsProgram = (check: CheckDefinition): boolean => checkKindOf(check).program !== undefined;

/** Until its first keepalive, an agent is assumed to support every check. */
function canRun(keepalive: Keepalive | undefined, check: CheckDefinition): boolean {
  if (keepalive === undefined) return true;
  if (keepalive.unsupported?.includes(check.type) === true) return false;
  return checkKindOf(check).program?.isAmong(keepalive, check) ?? true;
}
