/**
 * Runs rounds while nothing can be stored, on copies of the monitors' states and by the same engine.
 * Agents answer these jobs in a keepalive, which the broker authenticates: a signed batch would need
 * their disk, and would wait for a receipt that only a commit allows. Nothing here is evidence.
 */
import { sendJob, type Bus } from '@trustmonitor/bus';
import { isProbed, type Monitor, type UnrecordedVote } from '@trustmonitor/protocol';
import { step, suspend, type EngineEvent, type MonitorState } from '@trustmonitor/quorum';
import type { AgentRoster } from '../../../core/agents/roster.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { DecisionLoop } from '../../../core/loop/loop-view.ts';
import { buildJobs } from '../../../core/jobs/dispatch.ts';
import { newRoundId } from '../../../core/rounds/round-id.ts';
import { listMembers, type ScheduledMonitor } from '../../../core/rounds/scheduler.ts';

const MAX_ROUNDS_PER_TICK = 500;

export interface SpareRoundDeps {
  readonly bus: Bus;
  readonly network: string;
  readonly me: { readonly id: string };
  readonly keyRings: Pick<KeyRings, 'members' | 'ring'>;
  readonly roster: Pick<AgentRoster, 'chooseAgent' | 'takesUnrecordedJobs' | 'unable' | 'unaware'>;
  readonly drains: { readonly regions: ReadonlySet<string> };
  readonly loop: () => Pick<DecisionLoop, 'monitors' | 'quarantine'>;
}

export interface SpareOutage {
  readonly monitor: Monitor;
  readonly reason: string;
}

interface Spare {
  scheduled: ScheduledMonitor;
  state: MonitorState;
  nextAtMs: number;
  reason: string;
}

export class FallbackRounds {
  readonly #deps: SpareRoundDeps;
  readonly #spares = new Map<string, Spare>();
  #stopped: ReadonlySet<string> = new Set();

  constructor(deps: SpareRoundDeps) {
    this.#deps = deps;
    this.follow();
  }

  /** Of the monitors that it checks or could check, by id. */
  get revisions(): Map<string, number> {
    const own = [...this.#spares.values()].map(({ scheduled }) => scheduled);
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
    for (const [id, { state }] of this.#spares) {
      if (stopped.has(id) || (!wanted.has(id) && state.standing !== 'down'))
        this.#spares.delete(id);
    }
  }

  #takeUp(scheduled: ScheduledMonitor): void {
    const { definition, revision, state, nextTickAt: nextAtMs } = scheduled;
    const spare = this.#spares.get(definition.id);
    if (spare === undefined) {
      if (state.standing === 'down') return;
      this.#spares.set(definition.id, { scheduled, state: suspend(state), nextAtMs, reason: '' });
    } else if (spare.scheduled.revision < revision) {
      spare.scheduled = scheduled;
      spare.nextAtMs = 0;
      this.#apply(spare, {
        type: 'revised',
        at: spare.state.clock,
        revision,
        config: state.config,
      });
    }
  }

  /** The monitors that a quorum has confirmed as down. */
  get outages(): SpareOutage[] {
    return [...this.#spares.values()]
      .filter(({ state }) => state.standing === 'down')
      .map(({ scheduled, reason }) => ({ monitor: scheduled.definition, reason }));
  }

  tick(nowMs: number): void {
    let room = MAX_ROUNDS_PER_TICK;
    for (const spare of this.#spares.values()) {
      if (spare.state.round !== null) this.#apply(spare, { type: 'time', at: nowMs });
      const { round, wantsRoundAt, unknown } = spare.state;
      const wantedAtMs = unknown === null ? (wantsRoundAt ?? Infinity) : Infinity;
      if (round !== null || Math.min(spare.nextAtMs, wantedAtMs) > nowMs || room-- <= 0) continue;
      spare.nextAtMs = nowMs + spare.scheduled.definition.intervalMs;
      this.#open(spare, nowMs);
    }
  }

  take(agent: string, votes: readonly UnrecordedVote[], at: number): void {
    // The key ring says where an agent votes.
    const region = this.#deps.keyRings.ring.voters().find((one) => one.agent === agent)?.region;
    for (const { monitor, round, vote, reason } of votes) {
      const spare = this.#spares.get(monitor);
      if (region === undefined || spare === undefined || spare.state.round?.id !== round) continue;
      if (vote === 'down') spare.reason = reason;
      this.#apply(spare, { type: 'vote', at, round, agent, region, vote, slow: false });
    }
  }

  #open(spare: Spare, nowMs: number): void {
    const { keyRings, roster, drains, loop } = this.#deps;
    const { definition } = spare.scheduled;
    const { check } = definition;
    const unable = new Set([...roster.unable(check), ...roster.unaware(definition)]);
    const members = listMembers(definition, keyRings.members).filter((m) => !unable.has(m.region));
    const out = members
      .map(({ region }) => region)
      .filter((region) => drains.regions.has(region) || !roster.takesUnrecordedJobs(region));
    if (out.length === members.length) return;
    const at = Math.max(nowMs, spare.state.clock);
    const quarantined = [...loop().quarantine.regions];
    const round = newRoundId(at);
    this.#apply(spare, { type: 'round.due', at, round, members, quarantined, drained: out });
  }

  #apply(spare: Spare, event: EngineEvent): void {
    const { bus, roster, network, me } = this.#deps;
    const { state, effects } = step(spare.state, event);
    spare.state = state;
    for (const effect of effects) {
      if (effect.type !== 'ask') continue;
      const about = { scheduled: { ...spare.scheduled, state }, effect };
      for (const job of buildJobs(about, { network, coordinator: me.id, recheckCanaries: true })) {
        sendJob(bus, { ...job, unrecorded: true }, roster.chooseAgent(job));
      }
    }
  }
}
