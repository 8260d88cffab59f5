/** Sends short jobs to agents that should have the definition, and full jobs on request. */
import { chooseInTurn, choosePreferredAgent } from '../agents/preferred-agent.ts';
import type { AgentRoster } from '../agents/roster.ts';
import type { KeyRings } from '../keys/keyrings.ts';
import type { Epochs } from '../../platform/leases/lease-table.ts';
import type { Part } from '../../platform/leases/plan.ts';
import type { Clock } from '../../platform/runtime/clock.ts';
import type { Decisions } from '../rounds/decisions.ts';
import type { MonitorEffect, Ask, HoldEnded } from '../rounds/effects.ts';
import {
  buildHoldEnds,
  dispatch,
  dispatchAgain,
  sendFull,
  type DispatchContext,
  type Sender,
} from './dispatch.ts';
import type { Scheduler } from '../rounds/scheduler.ts';

export interface JobSenderDeps extends Pick<DispatchContext, 'bus' | 'log' | 'isUnrecorded'> {
  readonly sender: Sender;
  readonly roster: Pick<
    AgentRoster,
    'chooseAgent' | 'keepsChecksSince' | 'isCurrent' | 'listAddressable'
  >;
  readonly scheduler: Pick<Scheduler, 'get' | 'pacer'>;
  readonly ownership: { readonly owned: Epochs };
  /** Without them, the broker chooses the agent of every job. */
  readonly leases?: { readonly part: Part };
  readonly keyRings: Pick<KeyRings, 'members' | 'ring'>;
  readonly brake: { readonly sinceMs: number | null };
  readonly clock: Clock;
}

export class JobSender {
  readonly #deps: JobSenderDeps;
  /** Of the latest turn, which the scheduler lacks until its commit. */
  #decided: Decisions['states'] = new Map();
  #turns = 0;
  /** By region. */
  readonly #earlyJobs = new Map<string, number>();

  constructor(deps: JobSenderDeps) {
    this.#deps = deps;
  }

  send(
    asks: readonly MonitorEffect<Ask>[],
    { states, results, brakeSinceMs, endedHolds }: Decisions,
  ): void {
    this.#decided = states;
    for (const ended of endedHolds) this.#endHold(ended);
    if (asks.length === 0) return;
    const { roster, scheduler, keyRings, clock, isUnrecorded = false } = this.#deps;
    const { members } = keyRings;
    const keptMs = new Map(
      members.map(({ region }) => [region, clock() - roster.keepsChecksSince(region)]),
    );
    dispatch(asks, {
      ...this.#context(brakeSinceMs),
      states,
      results,
      preferAgent: this.#preferAgents(),
      mayFailWidely: (monitor) => scheduler.pacer.mayFailWidely(monitor),
      // A newly started agent gets full jobs until each region has had its turn.
      knowsCheck: (region, { definition }) =>
        !isUnrecorded && (keptMs.get(region) ?? 0) > definition.intervalMs * members.length,
    });
  }

  /** Sends the full jobs of these monitors to an agent that lacks their definitions. */
  resend(agent: string, monitors: readonly string[]): void {
    const { scheduler, keyRings, brake } = this.#deps;
    // Jobs carry secrets, so take the region from the key ring and not from the agent.
    const voter = keyRings.ring.voters().find((one) => one.agent === agent);
    if (voter === undefined) return;
    const context = this.#context(brake.sinceMs);
    for (const id of new Set(monitors)) {
      const scheduled = scheduler.get(id);
      if (scheduled === undefined) continue;
      const { state } = this.#decided.get(id) ?? scheduled;
      if (state.revision === scheduled.revision)
        dispatchAgain({ ...scheduled, state }, voter, context);
    }
  }

  /**
   * One agent of each region for the whole turn, so that its short jobs share a message. Early jobs are dealt out one by
   * one, or an agent would get its whole region's work for a second.
   */
  #preferAgents(): NonNullable<DispatchContext['preferAgent']> {
    const { roster, leases } = this.#deps;
    const turn = (this.#turns += 1);
    const addressable = new Map<string, string[]>();
    const part = leases?.part;
    return ({ region, leadMs }) => {
      if (part === undefined) return null;
      const agents = addressable.getOrInsertComputed(region, () => roster.listAddressable(region));
      if (leadMs === undefined) return choosePreferredAgent(agents, part, turn);
      const count = (this.#earlyJobs.get(region) ?? 0) + 1;
      this.#earlyJobs.set(region, count);
      return chooseInTurn(agents, part, count);
    };
  }

  /** Only the broker knows which agent of a region has the job, so all are told. */
  #endHold(ended: MonitorEffect<HoldEnded>): void {
    const { sender, keyRings, roster } = this.#deps;
    const context = this.#context(null);
    const jobs = buildHoldEnds(ended, sender);
    for (const { agent, region } of keyRings.ring.voters()) {
      const job = jobs.find((one) => one.region === region);
      if (job && roster.isCurrent(agent)) sendFull(job, agent, context);
    }
  }

  #context(brakeSinceMs: number | null): DispatchContext {
    const { sender, bus, roster, ownership, clock, log, isUnrecorded = false } = this.#deps;
    const owned = [...ownership.owned.keys()];
    return {
      ...sender,
      bus,
      roster,
      log,
      owned,
      nowMs: clock(),
      results: [],
      isUnrecorded,
      // The brake needs the database.
      recheckCanaries: isUnrecorded || brakeSinceMs !== null,
    };
  }
}
