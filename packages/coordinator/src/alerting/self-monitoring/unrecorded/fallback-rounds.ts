/**
 * Runs rounds while nothing can be stored, on copies of the monitors' states and by the same engine.
 * Agents answer these jobs in a keepalive, which the broker authenticates: a signed batch would need
 * their disk, and would wait for a receipt that only a commit allows. Nothing here is evidence.
 */
import { sendJob, type Bus } from '@trustmonitor/bus';
import { isProbed, uuid7Time, type Monitor, type UnrecordedVote } from '@trustmonitor/protocol';
import {
  confirmedStateOf,
  step,
  suspend,
  type ClosedRound,
  type EngineEvent,
  type MonitorState,
} from '@trustmonitor/quorum';
import type { AgentRoster } from '../../../core/agents/roster.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { DecisionLoop } from '../../../core/loop/decision-loop.ts';
import { buildJobs } from '../../../core/jobs/dispatch.ts';
import { newRoundId } from '../../../core/rounds/round-id.ts';
import { listMembers, type ScheduledMonitor } from '../../../core/rounds/scheduler.ts';
import { expireAt } from '../../../core/rounds/timeline.ts';
import type { Downtime } from './downtime.ts';

const MAX_ROUNDS_PER_TICK = 500;

export interface FallbackRoundDeps {
  readonly bus: Bus;
  readonly network: string;
  readonly me: { readonly id: string };
  readonly keyRings: Pick<KeyRings, 'members' | 'ring'>;
  readonly roster: Pick<AgentRoster, 'chooseAgent' | 'takesUnrecordedJobs' | 'unable' | 'unaware'>;
  readonly drains: { readonly regions: ReadonlySet<string> };
  readonly loop: () => Pick<DecisionLoop, 'monitors' | 'quarantine'>;
}

export interface FallbackOutage {
  readonly monitor: Monitor;
  readonly reason: string;
}

interface FallbackMonitor {
  scheduled: ScheduledMonitor;
  state: MonitorState;
  nextAtMs: number;
  reason: string;
  /** Its latest rounds, if they were down. */
  failing?: { readonly monitor: string; readonly fromMs: number; toMs: number };
}

export class FallbackRounds {
  /** Of all confirmed outages, also those that have ended. */
  readonly downtimes = new Set<Downtime>();
  readonly #deps: FallbackRoundDeps;
  readonly #monitors = new Map<string, FallbackMonitor>();
  #stopped: ReadonlySet<string> = new Set();

  constructor(deps: FallbackRoundDeps) {
    this.#deps = deps;
    this.follow();
  }

  /** Of the monitors that it checks or could check, by id. */
  get revisions(): Map<string, number> {
    const own = [...this.#monitors.values()].map(({ scheduled }) => scheduled);
    const all = [...own, ...this.#deps.loop().monitors.all()];
    return new Map(all.map(({ definition, revision }) => [definition.id, revision]));
  }

  /**
   * Takes up the loop's monitors as they are now, except the `stopped` ones, heartbeats, whose pings
   * need the database, and outages that are already recorded. An outage that has only moved to another
   * coordinator is still checked, because dropping it would announce a recovery.
   */
  follow(stopped = this.#stopped): void {
    this.#stopped = stopped;
    const wanted = new Set<string>();
    for (const scheduled of this.#deps.loop().monitors.all()) {
      const { id, check } = scheduled.definition;
      if (!isProbed(check) || stopped.has(id)) continue;
      wanted.add(id);
      this.#takeUp(scheduled);
    }
    for (const [id, { state }] of this.#monitors) {
      if (stopped.has(id) || (!wanted.has(id) && confirmedStateOf(state) !== 'down'))
        this.#monitors.delete(id);
    }
  }

  #takeUp(scheduled: ScheduledMonitor): void {
    const { definition, revision, state, nextTickAt: nextAtMs } = scheduled;
    const fallback = this.#monitors.get(definition.id);
    if (fallback === undefined) {
      if (confirmedStateOf(state) === 'down') return;
      this.#monitors.set(definition.id, { scheduled, state: suspend(state), nextAtMs, reason: '' });
    } else if (fallback.scheduled.revision < revision) {
      fallback.scheduled = scheduled;
      fallback.nextAtMs = 0;
      this.#apply(fallback, {
        type: 'revised',
        at: fallback.state.clock,
        revision,
        config: state.config,
      });
    }
  }

  /** The monitors that a quorum has confirmed as down. */
  get outages(): FallbackOutage[] {
    return [...this.#monitors.values()]
      .filter(({ state }) => confirmedStateOf(state) === 'down')
      .map(({ scheduled, reason }) => ({ monitor: scheduled.definition, reason }));
  }

  tick(nowMs: number): void {
    let room = MAX_ROUNDS_PER_TICK;
    for (const fallback of this.#monitors.values()) {
      if (fallback.state.round !== null) this.#apply(fallback, { type: 'time', at: nowMs });
      const { round, wantsRoundAt, unknown } = fallback.state;
      const wantedAtMs = unknown === null ? (wantsRoundAt ?? Infinity) : Infinity;
      if (round !== null || Math.min(fallback.nextAtMs, wantedAtMs) > nowMs || room-- <= 0)
        continue;
      fallback.nextAtMs = nowMs + fallback.scheduled.definition.intervalMs;
      this.#open(fallback, nowMs);
    }
  }

  take(agent: string, votes: readonly UnrecordedVote[], at: number): void {
    // The key ring says where an agent votes.
    const region = this.#deps.keyRings.ring.voters().find((one) => one.agent === agent)?.region;
    for (const { monitor, round, vote, reason } of votes) {
      const fallback = this.#monitors.get(monitor);
      if (region === undefined || fallback === undefined || fallback.state.round?.id !== round)
        continue;
      if (vote === 'down') fallback.reason = reason;
      this.#apply(fallback, { type: 'vote', at, round, agent, region, vote, slow: false });
    }
  }

  #open(fallback: FallbackMonitor, nowMs: number): void {
    const { keyRings, roster, drains, loop } = this.#deps;
    const { definition } = fallback.scheduled;
    const { check } = definition;
    const unable = new Set([...roster.unable(check), ...roster.unaware(definition)]);
    const members = listMembers(definition, keyRings.members).filter((m) => !unable.has(m.region));
    const out = members
      .map(({ region }) => region)
      .filter((region) => drains.regions.has(region) || !roster.takesUnrecordedJobs(region));
    if (out.length === members.length) return;
    const at = Math.max(nowMs, fallback.state.clock);
    const quarantined = [...loop().quarantine.regions];
    const round = newRoundId(at);
    this.#apply(fallback, { type: 'round.due', at, round, members, quarantined, drained: out });
  }

  #trackDowntime(fallback: FallbackMonitor, { id, verdict }: ClosedRound): void {
    if (verdict === 'unknown') return;
    const { definition } = fallback.scheduled;
    const atMs = uuid7Time(id);
    if (verdict === 'down') {
      fallback.failing ??= { monitor: definition.id, fromMs: atMs, toMs: atMs };
      fallback.failing.toMs = expireAt(atMs, definition);
      if (confirmedStateOf(fallback.state) === 'down') this.downtimes.add(fallback.failing);
    } else if (fallback.failing !== undefined) {
      fallback.failing.toMs = Math.min(fallback.failing.toMs, atMs);
      delete fallback.failing;
    }
  }

  #apply(fallback: FallbackMonitor, event: EngineEvent): void {
    const { bus, roster, network, me } = this.#deps;
    const { state, effects } = step(fallback.state, event);
    fallback.state = state;
    for (const effect of effects) {
      if (effect.type === 'round.closed') this.#trackDowntime(fallback, effect.round);
      if (effect.type !== 'ask') continue;
      const about = { scheduled: { ...fallback.scheduled, state }, effect };
      for (const job of buildJobs(about, { network, coordinator: me.id, recheckCanaries: true })) {
        sendJob(bus, { ...job, unrecorded: true }, roster.chooseAgent(job));
      }
    }
  }
}
