/**
 * A coordinator: the real watch list, decisions and clock, in an event-driven version of the loop
 * in `decision-loop.ts`. One turn runs at a time, and nothing is sent before its commit.
 */
import type { Member, OverdueProbe, Receipt } from '@trustmonitor/protocol';
import { makeUuid7 } from '@trustmonitor/protocol';
import { SteadyClock } from '@trustmonitor/timeouts';
import { Backlog } from '../../../packages/coordinator/src/core/loop/backlog.ts';
import { FleetBrake } from '../../../packages/coordinator/src/fleet/brake/brake.ts';
import type { Clock } from '../../../packages/coordinator/src/platform/runtime/clock.ts';
import type { BrokerState } from '../../../packages/coordinator/src/platform/leases/broker-link.ts';
import {
  advanceMonitor,
  noteOverdue,
} from '../../../packages/coordinator/src/core/rounds/advance-monitor.ts';
import { countVotes } from '../../../packages/coordinator/src/core/votes/count-votes.ts';
import { Decisions } from '../../../packages/coordinator/src/core/rounds/decisions.ts';
import type { MonitorEffect, Ask } from '../../../packages/coordinator/src/core/rounds/effects.ts';
import type { SecretBox } from '../../../packages/coordinator/src/platform/runtime/secret-box.ts';
import type { StoredMonitor } from '../../../packages/coordinator/src/platform/store/monitors.ts';
import { Scheduler } from '../../../packages/coordinator/src/core/rounds/scheduler.ts';
import { Party, type Simulation } from '../kernel/simulation.ts';
import type { Rng } from '../kernel/rng.ts';
import type { Rules } from '../rules.ts';
import { withRoundsOf } from './broken.ts';
import { Holding } from './holding.ts';
import type { Notary, SealedBatch } from './notary.ts';
import { RegionKeeper } from './region-keeper.ts';
import type { RegionJudgement, RegionRows } from './region-table.ts';
import type { Outcome, Writes } from './store.ts';
import { takeIn, type Arrival, type Intake } from './intake.ts';

const MAX_BATCHES_PER_TURN = 100;
const MAX_DUE_PER_TURN = 2_000;
const MAX_BYTES_PER_TURN = 8 * 1024 * 1024;
/** The approximate size of a result in a batch. */
const RESULT_BYTES = 900;
const RETRY_MS = 500;
/** When the connection to the store is taken to be dead. */
const COMMIT_TIMEOUT_MS = 5_000;
const LONGEST_WAIT_MS = 1_000;
/** As in `roster.ts`: a region that was heard within this time is counted on to report an overdue probe. */
const RECENT_MS = 3_000;
const FLEET_STEP_MS = 1_000;
const REGION_STEP_MS = 2_000;

/** The coordinator's interface to the simulation. */
export interface CoordinatorPorts {
  readonly rules: Rules;
  readonly notary: Notary;
  /** Ids of all monitors. */
  readonly monitors: readonly string[];
  readonly sim: Simulation;
  readonly secretBox: SecretBox;
  readonly members: readonly Member[];
  commit(from: Coordinator, writes: Writes, reply: (outcome: Outcome) => void): void;
  stepLeases(
    from: Coordinator,
    broker: BrokerState,
    reply: (held: ReadonlyMap<number, number>) => void,
  ): void;
  loadShards(
    from: Coordinator,
    shards: readonly number[],
    reply: (monitors: readonly StoredMonitor[]) => void,
  ): void;
  /** Jobs; `isBraking`: whether agents are to ask their canaries again. */
  dispatch(from: Coordinator, asks: readonly MonitorEffect<Ask>[], isBraking: boolean): void;
  endHolds(from: Coordinator, ended: Decisions['endedHolds']): void;
  reachesBroker(from: Coordinator): boolean;
  /** Stores agent keepalives and observations, and reads the state of regions. */
  lookAtRegions(
    from: Coordinator,
    news: ReturnType<RegionKeeper['takeNews']>,
    reply: (rows: RegionRows) => void,
  ): void;
  judgeRegions(
    from: Coordinator,
    judgement: RegionJudgement,
    reply: (rows: RegionRows) => void,
  ): void;
  /** `sealed` is what the receipt is about; for the checker. */
  receipt(from: Coordinator, receipt: Receipt, sealed: SealedBatch): void;
  /** Reports this turn's decisions to the checker, before the commit. */
  decided(from: Coordinator, decisions: Decisions): void;
}

/** In-memory state, lost in a crash. */
interface Memory {
  readonly scheduler: Scheduler;
  readonly holding: Holding;
  readonly newRoundId: (atMs: number) => string;
  readonly brake: FleetBrake;
  readonly regions: RegionKeeper;
  /** By region. */
  readonly heardAt: Map<string, number>;
  readonly overdue: OverdueProbe[];
}

interface Turn {
  readonly intakes: readonly Intake[];
  readonly overdue: readonly OverdueProbe[];
  readonly due: readonly string[];
  readonly atMs: number;
}

export class Coordinator extends Party {
  /** Wall time minus true time; a fault may set it. */
  skewMs = 0;
  readonly #ports: CoordinatorPorts;
  readonly #rng: Rng;
  #clock: Clock = () => 0;
  #memory: Memory;
  #backlog = new Backlog<Arrival>();
  #underWay: { turn: Turn; writes: Writes } | null = null;
  #turns = 0;
  /** The earliest wake-up that is scheduled. */
  #wakesAt = Infinity;

  constructor(name: string, ports: CoordinatorPorts, rng: Rng) {
    super(name);
    this.#ports = ports;
    this.#rng = rng;
    this.#memory = this.#newMemory();
  }

  /** The lease owner id, which differs for each incarnation. */
  get owner(): string {
    return `${this.name}.${this.life}`;
  }

  get backlog(): number {
    return this.#backlog.size;
  }

  now(): number {
    return this.#clock();
  }

  /** Starts with only the stored state. */
  start(): void {
    const { sim } = this.#ports;
    const passed = (): number => sim.now;
    const wall = (): number => sim.now + this.skewMs;
    const steady = new SteadyClock({ wall, monotonic: passed, uptime: passed, boot: () => null });
    this.#clock = () => steady.now();
    this.#memory = this.#newMemory();
    this.#backlog = new Backlog();
    this.#underWay = null;
    this.#turns = 0;
    this.#wakesAt = Infinity;
    this.#memory.holding.start();
    this.#lookAtFleet();
    this.#lookAtRegions();
  }

  get #scheduler(): Scheduler {
    return this.#memory.scheduler;
  }

  #newMemory(): Memory {
    const { sim, secretBox, members, ...ports } = this.#ports;
    const clock = (): number => this.#clock();
    const note = (_flip: object, words: string): void => sim.note(this, words);
    const scheduler = new Scheduler(secretBox);
    const newRoundId = (atMs: number): string => makeUuid7(atMs, this.#rng.bytes(10));
    return {
      scheduler,
      holding: new Holding({
        sim,
        party: this,
        scheduler,
        clock,
        reachesBroker: () => ports.reachesBroker(this),
        stepLeases: (broker, reply) => ports.stepLeases(this, broker, reply),
        loadShards: (shards, reply) => ports.loadShards(this, shards, reply),
        onLoaded: () => this.#wakeIn(0),
      }),
      newRoundId,
      brake: new FleetBrake({ scheduler, clock, log: { info: note, warn: note } }),
      regions: new RegionKeeper(members, scheduler, newRoundId),
      heardAt: new Map(),
      overdue: [],
    };
  }

  /** Records an agent's keepalive. */
  hear(agent: string, region: string): void {
    this.#memory.regions.hear({ agent, region, atMs: this.#clock() });
    this.#memory.heardAt.set(region, this.#clock());
  }

  offerOverdue(probe: OverdueProbe): void {
    this.#memory.overdue.push(probe);
    this.#wakeIn(0);
  }

  mayFailWidely(monitor: string): boolean {
    return this.#scheduler.pacer.mayFailWidely(monitor);
  }

  /** The shards that it holds. */
  get shards(): number[] {
    return this.#memory.holding.shards;
  }

  #lookAtFleet(): void {
    this.#memory.brake.look();
    this.#ports.sim.after(FLEET_STEP_MS, this, 'looks at the fleet', () => this.#lookAtFleet());
  }

  #lookAtRegions(): void {
    const { sim } = this.#ports;
    const memory = this.#memory;
    const { regions } = memory;
    this.#ports.lookAtRegions(this, regions.takeNews(), (rows) => {
      if (memory !== this.#memory) return;
      const mayJudge = this.#memory.holding.isFresh && this.#ports.reachesBroker(this);
      const { judgement, asks } = regions.look(rows, mayJudge, this.#clock());
      this.#ports.dispatch(this, asks, false);
      if (judgement === null) return;
      this.#ports.judgeRegions(this, judgement, (judged) => regions.adopt(judged));
    });
    sim.after(REGION_STEP_MS, this, 'looks at regions', () => this.#lookAtRegions());
  }

  /** Receives a batch from the bus, ignoring those of other shards. */
  offer(sealed: SealedBatch, agent: string): void {
    const { shard, results, digest } = sealed;
    if (!this.#memory.holding.has(shard)) return;
    // The backlog recognises a resent batch by its bytes.
    const message = Buffer.alloc(results.length * RESULT_BYTES, `${digest} `);
    if (!this.#backlog.add({ sealed, agent, shard, message, arrivedAtMs: this.#clock() })) return;
    this.#wakeIn(0);
  }

  #wakeIn(delayMs: number): void {
    const { sim } = this.#ports;
    const at = sim.now + Math.max(0, Math.ceil(delayMs));
    if (at >= this.#wakesAt) return;
    this.#wakesAt = at;
    sim.after(at - sim.now, this, 'wakes', () => {
      if (this.#wakesAt > at) return;
      this.#wakesAt = Infinity;
      this.#turn();
    });
  }

  #turn(): void {
    if (this.#underWay === null) this.#nextTurn();
    if (this.#underWay !== null) return;
    this.#backlog.noteAnswered();
    this.#wakeIn(this.#waitMs());
  }

  #nextTurn(): void {
    if (!this.#memory.holding.isFresh) return;
    const turn = this.#gather();
    if (turn.intakes.length + turn.overdue.length + turn.due.length > 0) this.#decide(turn);
  }

  #waitMs(): number {
    if (!this.#memory.holding.isFresh) return LONGEST_WAIT_MS;
    if (this.#backlog.size + this.#memory.overdue.length > 0) return 0;
    const dueAt = this.#scheduler.nextDueAt ?? Infinity;
    return Math.min(dueAt - this.#clock(), LONGEST_WAIT_MS);
  }

  /** As in `decision-loop.ts`: a vote that came in time is never overtaken by its deadline. */
  #gather(): Turn {
    const arrivals = this.#backlog.take(MAX_BATCHES_PER_TURN, MAX_BYTES_PER_TURN);
    const atMs = this.#backlog.oldestAtMs ?? this.#clock();
    const due = this.#scheduler.takeDue(atMs, MAX_DUE_PER_TURN);
    const isMine = ({ sealed }: Arrival): boolean => this.#memory.holding.has(sealed.shard);
    const intakes = arrivals.filter(isMine).map((arrival) => this.#takeIn(arrival));
    return { intakes, overdue: this.#memory.overdue.splice(0), due, atMs };
  }

  #takeIn(arrival: Arrival): Intake {
    const { notary, rules } = this.#ports;
    const intake = takeIn(arrival, notary);
    if (rules.bindsRounds || !intake.accepted) return intake;
    const openRoundOf = (id: string): string | undefined =>
      this.#scheduler.get(id)?.state.round?.id;
    return { ...intake, opened: withRoundsOf(intake.opened, openRoundOf) };
  }

  #decide(turn: Turn): void {
    const { rules, members } = this.#ports;
    const { scheduler, brake, regions, newRoundId } = this.#memory;
    const isProbation = (round: string): boolean => regions.isProbation(round);
    const exclusions = {
      regions: rules.leavesOutQuarantined ? regions.regions : new Set<string>(),
      // No operator works on the simulated network.
      drained: new Set<string>(),
      isProbation,
    };
    const brakeSinceMs = rules.brakesFleet ? brake.sinceMs : null;
    const decisions = new Decisions(brakeSinceMs);
    const reporting = [...this.#memory.heardAt].flatMap(([region, atMs]) =>
      turn.atMs - atMs <= RECENT_MS ? region : [],
    );
    const deps = { scheduler, enrolled: members, reporting, newRoundId, exclusions };
    for (const intake of turn.intakes) {
      if (intake.accepted) countVotes(decisions, { ...intake, shard: intake.sealed.shard }, deps);
    }
    for (const probe of turn.overdue) noteOverdue(decisions, probe, turn.atMs, deps);
    for (const id of turn.due) advanceMonitor(decisions, id, turn.atMs, deps);
    this.#ports.decided(this, decisions);
    if (!decisions.mustBeWritten) {
      this.#carryOut(turn, decisions);
      return;
    }
    const epochs = this.#memory.holding.epochsOf([
      ...turn.intakes.map(({ sealed }) => sealed.shard),
      ...decisions.shards,
    ]);
    const turnNumber = ++this.#turns;
    const writes = { owner: this.owner, turn: turnNumber, decisions, epochs };
    this.#underWay = { turn, writes };
    if (!this.#ports.rules.receiptsAfterCommit) this.#receipt(turn);
    this.#send(writes);
  }

  #send(writes: Writes): void {
    const { sim } = this.#ports;
    const isWaiting = (): boolean => this.#underWay?.writes === writes;
    this.#ports.commit(this, writes, (outcome) => {
      if (isWaiting()) this.#ended(outcome);
    });
    sim.after(COMMIT_TIMEOUT_MS + RETRY_MS, this, 'commit timeout', () => {
      if (isWaiting()) this.#send(writes);
    });
  }

  #ended(outcome: Outcome): void {
    const underWay = this.#underWay;
    if (underWay === null) return;
    const { turn, writes } = underWay;
    this.#underWay = null;
    if (outcome.type === 'committed') {
      this.#carryOut(turn, writes.decisions);
    } else if (outcome.type === 'lost') {
      for (const shard of outcome.shards) this.#memory.holding.shed(shard);
      this.#again(turn);
    } else {
      this.#ports.sim.note(this, `violates ${outcome.constraint}`);
      for (const id of writes.decisions.states.keys())
        this.#scheduler.giveUpRound(id, this.#clock());
    }
    this.#wakeIn(0);
  }

  /** Retries the turn without the lost shards. */
  #again({ intakes, overdue, due, atMs }: Turn): void {
    const mine = intakes.filter(({ sealed }) => this.#memory.holding.has(sealed.shard));
    const left = due.filter((id) => this.#scheduler.get(id) !== undefined);
    this.#decide({ intakes: mine, overdue, due: left, atMs });
  }

  #carryOut(turn: Turn, decisions: Decisions): void {
    for (const [id, decided] of decisions.states) this.#scheduler.adopt(id, decided);
    this.#scheduler.reschedule(turn.due.filter((id) => !decisions.states.has(id)));
    this.#scheduler.pacer.observe(decisions, turn.atMs);
    this.#memory.regions.observe(decisions, this.#clock());
    this.#memory.brake.observe(decisions.rounds);
    this.#ports.dispatch(this, decisions.asks, decisions.brakeSinceMs !== null);
    this.#ports.endHolds(this, decisions.endedHolds);
    this.#receipt(turn);
  }

  #receipt({ intakes }: Turn): void {
    for (const { sealed, agent, accepted } of intakes) {
      const { seq, digest: batch } = sealed;
      const status = accepted ? 'committed' : 'refused';
      const receipt = { v: 1, agent, seq, batch, status, reason: '' } as const;
      this.#ports.receipt(this, receipt, sealed);
    }
  }
}
