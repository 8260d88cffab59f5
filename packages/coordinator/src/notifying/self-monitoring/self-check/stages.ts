/** One run of the self-check: the path that an outage takes, stage by stage. */
import { setTimeout as pause } from 'node:timers/promises';
import { sendJob, type Bus } from '@trustmonitor/bus';
import { signEnvelope, verifySoleSignature } from '@trustmonitor/evidence';
import { nodeVerifier } from '@trustmonitor/evidence/node';
import {
  isPush,
  isTrustMonitorError,
  isProbed,
  type Monitor,
  type Result,
  type EnrolledRegion,
} from '@trustmonitor/protocol';
import { finishesWithin, stretchIfStarved, within } from '@trustmonitor/timeouts';
import { listSome } from '../../../platform/runtime/text.ts';
import type { ReportKey } from '../../../core/keys/report-key.ts';
import type { AgentRoster } from '../../../core/agents/roster.ts';
import type { KeyRings } from '../../../core/keys/keyrings.ts';
import type { DecisionLoop } from '../../../core/loop/decision-loop.ts';
import { newRoundId } from '../../../core/rounds/round-id.ts';
import { errorText } from '../../../platform/runtime/errors.ts';
import { countOverdue } from '../notices/notices-table.ts';
import { countUndecided } from '../notices/unknown-table.ts';
import {
  countWatched,
  deleteStagedEvent,
  deleteStagedMessage,
  insertStagedEvent,
  insertStagedMessage,
  settleStagedEvent,
  settleStagedMessage,
} from './self-check-table.ts';
import { StagedOutage } from './staged-outage.ts';
import type { TaskDeps } from '../../../platform/leases/leader-tasks.ts';
import type { Congestion } from '../../../platform/store/lanes.ts';
import { together } from '../../../platform/store/ask-together.ts';

const SAMPLE_SIZE = 50;
const POLL_MS = 100;
/** No verifier accepts this type, so the signature is evidence of nothing. */
const STAGED_TYPE = 'application/vnd.trustmonitor.self-check';

export interface Failure {
  readonly stage:
    | 'database'
    | 'broker'
    | 'schedule'
    | 'quorum'
    | 'router'
    | 'outbox'
    | 'verdicts'
    | 'signing';
  readonly detail: string;
  /** The stage is only late, because it waits for connections that are busy with other alerts. */
  readonly isOverload?: true;
}

export interface StageDeps extends TaskDeps {
  /** Of the lane of `database`, which the router and the outbox use too. */
  readonly findCongestion: () => Promise<Congestion>;
  readonly bus: Bus;
  readonly network: string;
  readonly me: { readonly id: string };
  readonly keyRings: Pick<KeyRings, 'members' | 'ring'>;
  readonly reportKey: Pick<ReportKey, 'requireValid'>;
  readonly roster: Pick<AgentRoster, 'chooseAgent'>;
  readonly loop: () => DecisionLoop;
  /** Wakes the outbox. */
  readonly onQueued: () => void;
}

export class Stages {
  readonly #deps: StageDeps;
  readonly #usualLimitMs: number;
  #onResult: ((result: Result) => void) | null = null;
  #isStopped = false;

  /** Each stage may take `limitMs`. */
  constructor(deps: StageDeps, limitMs: number) {
    this.#deps = deps;
    this.#usualLimitMs = limitMs;
  }

  get #limitMs(): number {
    return stretchIfStarved(this.#usualLimitMs);
  }

  /** Receives results once they are verified and committed. */
  noteCommitted(rows: readonly { readonly result: Result }[]): void {
    if (this.#onResult !== null) for (const { result } of rows) this.#onResult(result);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** The first stage that fails, or null. Never rejects. */
  async run(): Promise<Failure | null> {
    const stages = [
      () => this.#schedule(),
      () => this.#quorum(),
      () => this.#onDatabase('router', this.#router()),
      () => this.#onDatabase('outbox', this.#outbox()),
      () => this.#onDatabase('verdicts', this.#verdicts()),
      // Last, because outages are notified without it.
      () => Promise.resolve(this.#signing()),
    ];
    try {
      for (const stage of stages) {
        if (this.#isStopped) return null;
        const failure = this.#knownCause() ?? (await stage());
        if (failure !== null) return this.#knownCause() ?? failure;
      }
      return null;
    } catch (error) {
      const stage = isTrustMonitorError(error, 'postgres.unavailable') ? 'database' : 'verdicts';
      return { stage, detail: errorText(error) };
    }
  }

  /** Limits a stage that uses the database. If it is late, the connections show whose fault that is. */
  async #onDatabase(
    stage: Failure['stage'],
    run: Promise<Failure | null>,
  ): Promise<Failure | null> {
    const late: Failure = { stage, detail: `the stage ${stage} does not end in time` };
    const failure = await within(this.#limitMs * 2, run, () => late);
    // Monitors without a verdict are a finding, however long it took to count them.
    if (failure === null || (stage === 'verdicts' && failure !== late)) return failure;
    const congestion = await this.#deps.findCongestion();
    if (congestion === 'hanging' && failure === late)
      return { stage: 'database', detail: 'the database does not answer' };
    const detail = 'the coordinator is overloaded, and alerts wait for its database connections';
    return congestion === 'overloaded' ? { stage, detail, isOverload: true } : failure;
  }

  #knownCause(): Failure | null {
    const { isDatabaseUnavailable, isFresh } = this.#deps.loop();
    if (isDatabaseUnavailable || !isFresh) {
      return { stage: 'database', detail: 'the database cannot be written' };
    }
    const detail = 'the broker cannot be reached';
    return this.#deps.bus.connected ? null : { stage: 'broker', detail };
  }

  async #schedule(): Promise<Failure | null> {
    const isInTime = await finishesWithin(this.#limitMs, this.#deps.loop().queueUp());
    return isInTime ? null : { stage: 'schedule', detail: 'the schedule starts no checks in time' };
  }

  /** Broker, agents, verification, commit and quorum. */
  async #quorum(): Promise<Failure | null> {
    const { loop, keyRings, clock, bus, roster, network, me } = this.#deps;
    const monitors = sampleOf(loop(), keyRings.members);
    if (monitors.length === 0) return null;
    if (keyRings.members.every((member) => isPush(member))) {
      return { stage: 'quorum', detail: 'no agent has joined yet' };
    }
    const outage = new StagedOutage(newRoundId(clock()), monitors, keyRings.members);
    if (outage.missing.length === 0) return null;
    const confirmed = new Promise<void>((resolve) => {
      this.#onResult = (result) => {
        if (outage.take(result) && outage.isConfirmed) resolve();
      };
    });
    const sender = { network, coordinator: me.id, shard: loop().firstShard };
    for (const job of outage.jobs(sender, clock())) sendJob(bus, job, roster.chooseAgent(job));
    const isConfirmed = await finishesWithin(this.#limitMs, confirmed);
    this.#onResult = null;
    const isAlone =
      keyRings.members.filter((one) => !isPush(one) && one.private !== true).length === 1;
    const detail = isAlone
      ? 'no checks get through the agent'
      : `too few regions vote to confirm an outage; no vote from ${listSome(outage.missing)}`;
    return isConfirmed ? null : { stage: 'quorum', detail };
  }

  /** A router that works through a backlog passes. */
  async #router(): Promise<Failure | null> {
    const { database } = this.#deps;
    const event = await insertStagedEvent(database);
    const isRouted = await this.#settles(
      () => settleStagedEvent(database, event),
      () => deleteStagedEvent(database, event.id),
    );
    return isRouted
      ? null
      : { stage: 'router', detail: 'alerts are raised but not routed to channels' };
  }

  async #outbox(): Promise<Failure | null> {
    const { database, onQueued } = this.#deps;
    const id = await insertStagedMessage(database, { type: 'channel.test', summary: 'Self-check' });
    onQueued();
    const isSent = await this.#settles(
      () => settleStagedMessage(database, id),
      () => deleteStagedMessage(database, id),
    );
    return isSent ? null : { stage: 'outbox', detail: 'notifications are queued but not sent' };
  }

  async #settles(settle: () => Promise<boolean>, withdraw: () => Promise<void>): Promise<boolean> {
    const endAt = performance.now() + this.#limitMs;
    let isSettled = false;
    try {
      while (!isSettled && performance.now() < endAt) {
        await pause(POLL_MS);
        if (this.#isStopped) return true;
        isSettled = await settle();
      }
      return isSettled;
    } finally {
      if (!isSettled) await withdraw();
    }
  }

  /** Signs with the key for incidents, and verifies by the key ring. */
  #signing(): Failure | null {
    const { reportKey, keyRings } = this.#deps;
    try {
      const envelope = signEnvelope(STAGED_TYPE, Buffer.from('{}'), reportKey.requireValid());
      verifySoleSignature(envelope, STAGED_TYPE, (kid) => keyRings.ring.find(kid), nodeVerifier);
      return null;
    } catch (error) {
      return { stage: 'signing', detail: errorText(error) };
    }
  }

  /** A few monitors without a verdict have notices of their own. */
  async #verdicts(): Promise<Failure | null> {
    const { database, clock } = this.#deps;
    const db = together(database);
    const lacking = Math.max(
      ...(await Promise.all([countUndecided(db), countOverdue(db, clock())])),
    );
    if (lacking === 0) return null;
    const total = await countWatched(database, lacking * 2);
    if (total >= lacking * 2) return null;
    return { stage: 'verdicts', detail: `${lacking} of ${total} monitors get no verdict` };
  }
}

/** Spread evenly over this coordinator's monitors that agents check. */
function sampleOf({ monitors }: DecisionLoop, enrolled: readonly EnrolledRegion[]): Monitor[] {
  // The line of a site says nothing about the monitoring as a whole.
  const sites = new Set(enrolled.flatMap((one) => (one.private === true ? one.region : [])));
  const all = [...monitors.all()].filter(
    ({ definition }) =>
      isProbed(definition.check) && !definition.regions.some((name) => sites.has(name)),
  );
  const step = Math.ceil(all.length / SAMPLE_SIZE);
  return all.filter((_, index) => index % step === 0).map(({ definition }) => definition);
}
