/** Who is alive, by heartbeats: in memory for decisions and the API, in the database for later. */
import { onBeat, type Bus } from '@trustmonitor/bus';
import {
  formatTimestamp,
  isTrustMonitorError,
  parseTimestamp,
  LATER_CHECK_TYPES,
  type Beat,
  type CheckDefinition,
  type CheckType,
  type Job,
  fnv1a,
} from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import type { Clock } from '../runtime/clock.ts';
import { Abilities } from './abilities.ts';
import type { Credentials } from './enrolment/credentials.ts';
import type { KeyRings } from './keyrings.ts';
import { LOST_AFTER_MS, WRITE_EVERY_MS } from './lost.ts';
import { Revocations } from './revocations.ts';
import { upsertAgentStatuses, type AgentStatus } from '../store/agents.ts';
import type { Database } from '../store/database.ts';

const NONE: ReadonlySet<string> = new Set();

export class AgentRoster {
  readonly #statuses: Map<string, AgentStatus>;
  readonly #unwritten = new Set<string>();
  readonly #coordinator: string;
  readonly #keyRings: Pick<KeyRings, 'ring'>;
  readonly #credentials: Pick<Credentials, 'forBeat'> | null;
  readonly #drains: { readonly agents: ReadonlySet<string> };
  /** Agents that said with their last beat that they take no jobs. */
  readonly #idle = new Set<string>();
  /** Agents that said with their last beat that they take jobs in their own inbox. */
  readonly #direct = new Set<string>();
  /** Agents that said with their last beat that they take short jobs. */
  readonly #short = new Set<string>();
  readonly #revocations: Revocations;
  readonly #abilities = new Abilities();
  readonly #addresses = new Map<string, readonly string[]>();
  readonly #clock: Clock;
  readonly #database: Database;
  readonly #log: Logger;
  /** Called when an enrolled agent lacks the definitions of these monitors. */
  onMissingChecks: ((agent: string, monitors: readonly string[]) => void) | null = null;
  #subscription: { unsubscribe(): void } | null = null;
  #timer: NodeJS.Timeout | null = null;

  constructor(
    known: Map<string, AgentStatus>,
    parts: {
      /** Id of this coordinator: whose clock agents measure. */
      coordinator: string;
      keyRings: Pick<KeyRings, 'ring'>;
      credentials: Pick<Credentials, 'forBeat'> | null;
      /** The agents that are to take no jobs. */
      drains: { readonly agents: ReadonlySet<string> };
      clock: Clock;
      database: Database;
      log: Logger;
    },
  ) {
    this.#statuses = known;
    this.#coordinator = parts.coordinator;
    this.#keyRings = parts.keyRings;
    this.#credentials = parts.credentials;
    this.#drains = parts.drains;
    this.#clock = parts.clock;
    this.#database = parts.database;
    this.#log = parts.log;
    this.#revocations = new Revocations(parts);
  }

  start(bus: Bus): void {
    this.#subscription = onBeat(
      bus,
      (beat) => {
        const now = this.#clock();
        const standing = this.#revocations.standingOf(beat);
        if (standing !== 'revoked') this.#note(beat, now);
        if (standing === 'enrolled' && beat.missingChecks !== undefined) {
          this.onMissingChecks?.(beat.agent, beat.missingChecks);
        }
        const credential = standing === 'enrolled' ? this.#credentials?.forBeat(beat) : undefined;
        const [coordinator, receivedAt] = [this.#coordinator, formatTimestamp(now)];
        const drained = standing === 'revoked' || this.#drains.agents.has(beat.agent);
        const reply = { v: 1 as const, receivedAt, coordinator, drained };
        return credential === undefined ? reply : { ...reply, credential };
      },
      (subject, error) => this.#log.warn({ subject, err: error }, 'malformed heartbeat'),
    );
    this.#timer = setInterval(() => void this.#write(), WRITE_EVERY_MS);
  }

  /**
   * Names that are not in the key ring are answered and not kept: they could be without end. Nor
   * is a beat that began on a date that is none.
   */
  #note(beat: Beat, nowMs: number): void {
    const startedAtMs = parseTimestamp(beat.startedAt);
    if (!this.#keyRings.ring.hasAgent(beat.agent) || Number.isNaN(startedAtMs)) return;
    this.#statuses.set(beat.agent, {
      agent: beat.agent,
      region: beat.region,
      version: beat.version,
      startedAtMs,
      lastSeenAtMs: nowMs,
      skewMs: beat.skewMs,
      spooledBatches: beat.spooledBatches,
    });
    if (beat.drained === true) this.#idle.add(beat.agent);
    else this.#idle.delete(beat.agent);
    if (beat.directJobs === true) this.#direct.add(beat.agent);
    else this.#direct.delete(beat.agent);
    if (beat.shortJobs === true) this.#short.add(beat.agent);
    else this.#short.delete(beat.agent);
    this.#abilities.note(beat);
    this.#addresses.set(beat.agent, beat.addresses ?? []);
    this.#unwritten.add(beat.agent);
  }

  async stop(): Promise<void> {
    this.#subscription?.unsubscribe();
    if (this.#timer !== null) clearInterval(this.#timer);
    await this.#write();
  }

  status(agent: string): AgentStatus | undefined {
    return this.#statuses.get(agent);
  }

  /** Where the agents' checks may come from, by their own account. */
  addresses(): string[] {
    return [...this.#addresses.values()].flat();
  }

  isAlive(agent: string): boolean {
    const status = this.#statuses.get(agent);
    return status !== undefined && this.#clock() - status.lastSeenAtMs <= LOST_AFTER_MS;
  }

  /** Whether it has said that it takes no jobs, and is still heard. */
  isIdle(agent: string): boolean {
    return this.#idle.has(agent) && this.isAlive(agent);
  }

  /**
   * The one agent that gets a job while a revoked one could read those of the region; null: the broker chooses.
   * Agents of release 0.1.0 can only be reached through the region.
   */
  recipientOf({ region, round, issuedAt }: Job): string | null {
    if (!this.#revocations.isExposed(region)) return null;
    const agents = this.#keyRings.ring
      .voters()
      .filter((one) => one.region === region)
      .map(({ agent }) => agent);
    const direct = agents.filter((agent) => this.#direct.has(agent));
    const ready = direct.filter((agent) => this.isAlive(agent) && !this.#idle.has(agent));
    if (ready.length === 0 && direct.length < agents.length) return null;
    const among = ready.length > 0 ? ready : direct;
    return among[fnv1a(round + issuedAt) % among.length] ?? null;
  }

  /** Since when all agents of a region have been keeping definitions; Infinity where it needs whole jobs. */
  keepsChecksSince(region: string): number {
    if (this.#revocations.isExposed(region)) return Infinity;
    const starts = [...this.#statuses.values()]
      .filter((status) => status.region === region && this.isAlive(status.agent))
      .map(({ agent, startedAtMs }) => (this.#short.has(agent) ? startedAtMs : Infinity));
    return starts.length === 0 ? Infinity : Math.max(...starts);
  }

  /** Names of the plugins that an agent has said that it can run. */
  pluginsOf(agent: string): readonly string[] {
    return this.#abilities.pluginsOf(agent);
  }

  /**
   * The regions with an agent that does not know this kind. It would drop a job without a word, and the
   * broker may give it any job of its region.
   */
  unaware(kind: CheckType): ReadonlySet<string> {
    const regions = new Set<string>();
    if (!LATER_CHECK_TYPES.includes(kind)) return regions;
    for (const [agent, { region }] of this.#statuses) {
      const knows = this.#abilities.knows(agent, kind);
      if (!knows && this.isAlive(agent) && !this.#idle.has(agent)) regions.add(region);
    }
    return regions;
  }

  /** The regions of which no agent that is heard can run such a check. */
  unable(check: CheckDefinition): ReadonlySet<string> {
    if (this.#abilities.areAllAble(check)) return NONE;
    const [able, unable] = [new Set<string>(), new Set<string>()];
    for (const [agent, { region }] of this.#statuses) {
      if (!this.isAlive(agent)) continue;
      (this.#abilities.canRun(agent, check) ? able : unable).add(region);
    }
    for (const region of able) unable.delete(region);
    return unable;
  }

  async #write(): Promise<void> {
    const agents = [...this.#unwritten];
    this.#unwritten.clear();
    const rows = agents.flatMap((agent) => this.#statuses.get(agent) ?? []);
    try {
      await upsertAgentStatuses(this.#database, rows);
    } catch (error) {
      await this.#writeApart(rows, error);
    }
  }

  /** An agent can send what no column takes (a NUL in its version); the others are written all the same. */
  async #writeApart(rows: readonly AgentStatus[], error: unknown): Promise<void> {
    if (isTrustMonitorError(error, 'postgres.unavailable')) {
      for (const { agent } of rows) this.#unwritten.add(agent);
      this.#log.warn({ err: error }, 'agent statuses are not written yet');
      return;
    }
    if (rows.length === 1) {
      this.#log.warn({ err: error, agent: rows[0]?.agent }, 'an agent status cannot be written');
      return;
    }
    for (const row of rows) {
      await upsertAgentStatuses(this.#database, [row]).catch((cause: unknown) =>
        this.#writeApart([row], cause),
      );
    }
  }
}
