/** Composes the decision loop: shard leases, the schedule, and the features that plug into it. */
import { onBatch, ServerSearch } from '@trustmonitor/bus';
import type { Logger } from 'pino';
import { AnomalyDetector } from './alerting/anomalies/detector.ts';
import { SecondOpinions, type BorrowedPlaces } from './fleet/second-opinions/index.ts';
import { FleetBrake } from './fleet/brake/brake.ts';
import { BrakeEvaluator } from './fleet/brake/evaluator.ts';
import type { AgentRoster } from './core/agents/roster.ts';
import { Cohorts } from './core/loop/cohorts.ts';
import { emptyStats, type LoopStats } from './core/loop/loop-stats.ts';
import { DecisionLoop } from './core/loop/decision-loop.ts';
import type { Common } from './common.ts';
import type { CoordinatorConfig } from './config.ts';
import type { LeaderTasks } from './platform/leases/leader-tasks.ts';
import { UNHEARD_MS, type Hearing } from './platform/leases/broker-link.ts';
import { LeaseManager, type LeaseTimes } from './platform/leases/lease-manager.ts';
import { PeerNotifications } from './platform/leases/peer-notifications.ts';
import { shardSplitter } from './platform/leases/splitter.ts';
import { ShardOwnership } from './core/loop/shard-ownership.ts';
import { linksOf } from './messages/links.ts';
import { QuarantineManager, type QuarantineDeps } from './fleet/quarantine/manager.ts';
import { IncidentAnnouncer } from './alerting/incidents/announcer.ts';
import { JobSender, type JobSenderDeps } from './core/jobs/job-sender.ts';
import { newRoundId } from './core/rounds/round-id.ts';
import type { TaskThread } from './platform/offload/task.ts';
import type { Queryable } from './platform/store/database.ts';
import { notify } from './platform/store/notifications.ts';
import { WarningEvaluator, type WarningEvaluatorDeps } from './alerting/warnings/evaluator.ts';
import { storeWarningsInPostgres } from './alerting/warnings/store.ts';
import { LimitKeeper } from './core/rounds/pacing/limit-keeper.ts';
import { Pacer } from './core/rounds/pacing/pacer.ts';
import { sendSilence, takeSilence } from './core/rounds/pacing/silence-signal.ts';
import { Scheduler } from './core/rounds/scheduler.ts';
import type { Decisions } from './core/rounds/decisions.ts';
import { UndecidedThrottle } from './core/rounds/undecided-throttle.ts';
import { TurnWriter } from './core/loop/turn-writer.ts';
import { listObservations, type Observation } from './core/votes/agent-conduct.ts';
import { ReceiptSender } from './core/votes/receipt-sender.ts';
import type { PushVoter } from './fleet/heartbeats/voter.ts';
import type { DrainPoller } from './fleet/drains/poller.ts';
import { Recoveries } from './fleet/repeats/recoveries.ts';
import type { Repeaters } from './fleet/repeats/repeaters.ts';
import { StandingJobSender } from './fleet/repeats/standing-jobs.ts';

interface LoopDeps {
  /** Regions drained by operators. */
  readonly drains: DrainPoller;
  readonly repeaters: Repeaters;
  /** The agents' reported capabilities. */
  readonly roster: QuarantineDeps['roster'] &
    JobSenderDeps['roster'] &
    WarningEvaluatorDeps['roster'] &
    Pick<AgentRoster, 'listReporting' | 'hearsMostRegions' | 'hasOlderAgent'>;
  readonly unstoredWarnings: NonNullable<WarningEvaluatorDeps['unstored']>;
  readonly push: PushVoter | null;
  readonly borrowed: BorrowedPlaces;
  readonly leaderTasks: LeaderTasks;
  /** Where a large network loads its baselines. */
  readonly thread: TaskThread;
  readonly leaseTimes: LeaseTimes | undefined;
  readonly listeners: LoopListeners;
}

export interface LoopListeners {
  /** Called when there is an alert to be routed. */
  readonly onAlert: () => void;
  readonly onShardTaken: () => void;
  /** Called after each commit. */
  readonly onCommitted: (written: Decisions) => void;
  /** Called with all applied decisions, whether or not they needed a write. */
  readonly onDecided: (decisions: Decisions) => void;
  /** Called with observations of agents from each turn and each rejected batch. */
  readonly onObserved: (observations: readonly Observation[]) => void;
}

export interface WiredLoop {
  readonly loop: DecisionLoop;
  readonly anomalies: AnomalyDetector;
  /** Resolves once the first shards are loaded, or none is available. Closing stops the loop first, then releases the shards. */
  readonly startLoop: (closing: AsyncDisposableStack) => Promise<void>;
}

export function wireLoop(common: Common, config: CoordinatorConfig, deps: LoopDeps): WiredLoop {
  const { database, me, clock, log } = common;
  const share = createShare(common, config, deps, () => loop);
  const features = createFeatures(common, config, deps, share, () => loop);
  const recoveries = new Recoveries({ ...common, ...share, repeaters: deps.repeaters });
  deps.repeaters.onReturn = (repeater) => recoveries.noteReturn(repeater);
  const loop: DecisionLoop = createLoop(common, config, deps, share, { ...features, recoveries });
  const peers = listenToPeers(common, share, deps);
  const { scheduler, ownership, leases } = share;
  const { quarantine, brake, anomalies, warnings } = features;

  async function startLoop(closing: AsyncDisposableStack): Promise<void> {
    closing.defer(() => leases.stop());
    // Stopping the leases deletes this coordinator's last turn.
    closing.defer(() => common.guard.expectTurn(0));
    closing.defer(() => deps.leaderTasks.stop());
    closing.defer(() => ownership.close());
    // A round fixes its members when it opens, so the excluded regions are loaded before the first.
    await quarantine.start();
    closing.defer(() => quarantine.stop());
    begin(new BrakeEvaluator({ database, brake, me, clock, log }), closing);
    begin(anomalies, closing);
    begin(warnings, closing);
    // A recovery that was held before a restart would be confirmed by the first round.
    await recoveries.run();
    begin(recoveries, closing);
    await share.limits.run();
    begin(share.limits, closing);
    const rules = { exclusions: quarantine, secondOpinions: deps.borrowed };
    begin(new StandingJobSender({ ...common, ...deps, ...share, ...rules }), closing);
    begin(loop, closing);
    await peers.start();
    closing.defer(() => peers.stop());
    await leases.start();
    begin(shardSplitter(database, config.shards, log), closing);
    log.info({ shards: ownership.owned.size, monitors: scheduler.size }, 'monitors loaded');
  }
  return { loop, anomalies, startLoop };
}

/** This coordinator's share of the monitors. */
interface Share {
  readonly scheduler: Scheduler;
  readonly ownership: ShardOwnership;
  readonly leases: LeaseManager;
  readonly stats: LoopStats;
  readonly limits: LimitKeeper;
}

function createShare(
  {
    database,
    pool,
    leaseDatabase,
    sockets,
    bus,
    brokerLink,
    secretBox,
    me,
    calm,
    clock,
    log,
  }: Common,
  { serverRequestsPerSecond }: CoordinatorConfig,
  { leaderTasks, leaseTimes, roster, listeners }: LoopDeps,
  loop: () => DecisionLoop,
): Share {
  const wake = (): void => loop().wake();
  const stats = emptyStats();
  // Coordinators share a server's monitors as they share the shards.
  const pacer = new Pacer({
    ceiling: serverRequestsPerSecond,
    share: (): number => Math.max(1, ownership.owned.size) / leases.shardCount,
    askForSilence: (server, forMs) => sendSilence({ database, log }, me.id, server, forMs),
  });
  const scheduler = new Scheduler(secretBox, pacer);
  const limits = new LimitKeeper({ database, scheduler, clock, log });
  const ownership = new ShardOwnership({
    database: pool.inLane('deciding'),
    scheduler,
    leaderTasks,
    subscribe: (shard) =>
      onBatch(bus, shard, (agent, message) =>
        loop().offer({ agent, shard, message, arrivedAtMs: clock() }),
      ),
    onChange: wake,
    onTaken() {
      limits.noteShardTaken();
      listeners.onShardTaken();
    },
    clock,
    log,
  });
  const leases = new LeaseManager({
    database: leaseDatabase,
    me,
    brokerLink,
    listenToBroker: followRegions({ bus, log }, roster),
    sockets,
    tenant: ownership,
    isCommitting: () => loop().isInTurn,
    onFresh: wake,
    times: leaseTimes,
    calm,
    log,
  });
  return { scheduler, ownership, leases, stats, limits };
}

/** Returns a function that says what arrives over the broker, and tries another broker if that is too little. */
function followRegions(
  { bus, log }: Pick<Common, 'bus' | 'log'>,
  roster: LoopDeps['roster'],
): () => Hearing {
  const search = new ServerSearch(bus, UNHEARD_MS);
  return () => {
    const server = bus.connected ? bus.server : null;
    const hearsQuorum = roster.hearsMostRegions ?? true;
    if (search.note(hearsQuorum))
      log.warn({ server }, 'no quorum of regions is heard over this broker; trying another');
    return { server, hearsQuorum };
  };
}

type Features = ReturnType<typeof createFeatures>;

const MANY_WAITING = 500;

/** What plugs into the loop, or follows it. */
function createFeatures(
  { database, pool, bus, keyRings, network, me, calm, clock, log }: Common,
  config: CoordinatorConfig,
  { drains, roster, borrowed, thread, unstoredWarnings: unstored }: LoopDeps,
  { scheduler, ownership, leases, stats }: Share,
  loop: () => DecisionLoop,
) {
  const links = linksOf(config);
  const sender = { network, coordinator: me.id };
  const store = storeWarningsInPostgres({ database, ownership, me, links });
  const isFresh = (): boolean => leases.isFresh;
  // Baselines give way to a lagging loop. After a large apply it is made to look so, because first verdicts matter more.
  const lagMs = (): number => (stats.waitingUnknown > MANY_WAITING ? Infinity : loop().lagMs);
  return {
    quarantine: new QuarantineManager({
      database,
      bus,
      sender,
      keyRings,
      scheduler,
      drains,
      roster,
      isFresh,
      newRoundId,
      calm,
      clock,
      log,
    }),
    brake: new FleetBrake({ scheduler, clock, log }),
    secondOpinions: new SecondOpinions({
      database: pool.inLane('deciding'),
      places: borrowed,
      journalIndex: scheduler.journalIndex,
      onOpinion: (monitor, round, opinion) => {
        scheduler.offerOpinion(monitor, { type: 'opinion', at: clock(), round, ...opinion });
        loop().wake();
      },
      clock,
      log,
    }),
    anomalies: new AnomalyDetector({
      database,
      thread,
      scheduler,
      ownership,
      keyRings,
      me,
      lagMs,
      links,
      calm,
      clock,
      log,
    }),
    warnings: new WarningEvaluator({ store, unstored, scheduler, roster, log }),
  };
}

function createLoop(
  { pool, guard, bus, keyRings, reportKey, network, me, isLogged, time, clock, log }: Common,
  config: CoordinatorConfig,
  { push: heartbeats, roster, listeners }: LoopDeps,
  share: Share,
  features: Features & { readonly recoveries: Recoveries },
): DecisionLoop {
  const { scheduler, ownership, leases, stats } = share;
  const database = pool.inLane('deciding');
  const { onObserved } = listeners;
  const { quarantine, brake, secondOpinions } = features;
  const sender = { network, coordinator: me.id };
  const commit = {
    database,
    owner: me.id,
    network,
    announcer: new IncidentAnnouncer(clock, linksOf(config)),
    journalIndex: scheduler.journalIndex,
    cohorts: new Cohorts(() => scheduler.size),
    isLogged,
    onStored(turn: number) {
      guard.expectTurn(turn);
      leases.noteCommitted();
    },
    clock,
  };
  return new DecisionLoop({
    scheduler,
    throttle: new UndecidedThrottle(scheduler),
    ownership,
    leases,
    time,
    keyRings,
    database,
    writer: new TurnWriter({ commit, reportKey, ownership, stats, log }),
    jobs: new JobSender({ ...share, bus, sender, roster, keyRings, brake, clock, log }),
    receipts: new ReceiptSender({ bus, heartbeats, stats, onObserved, log }),
    heartbeats,
    exclusions: quarantine,
    listReporting: () => roster.listReporting(),
    maySendEarly: () => !roster.hasOlderAgent(),
    brake,
    recoveries: features.recoveries,
    secondOpinions,
    onDecided: (decisions) => showDecisions(decisions, features, listeners),
    onForeign: (monitor) => hastenElsewhere(database, monitor, log),
    stats,
    clock,
    log,
  });
}

function showDecisions(decisions: Decisions, features: Features, listeners: LoopListeners): void {
  listeners.onObserved(listObservations(decisions));
  listeners.onDecided(decisions);
  features.quarantine.observe(decisions.results);
  features.brake.observe(decisions.rounds);
  features.secondOpinions.observe(decisions);
  if (!decisions.mustBeWritten) return;
  features.anomalies.observe(decisions);
  features.warnings.observe(decisions);
  listeners.onCommitted(decisions);
}

/** Asks the coordinator that owns the monitor's shard for an immediate round. */
function hastenElsewhere(database: Queryable, monitor: string, log: Logger): void {
  notify(database, 'hasten', monitor).catch((error: unknown) =>
    log.debug(
      { err: error, monitor },
      'cannot request an early check; the next one runs on schedule',
    ),
  );
}

function listenToPeers(
  { pool, address, signals, me, calm, clock, log }: Common,
  { scheduler, ownership, leases }: Share,
  { push, listeners: { onAlert } }: LoopDeps,
): PeerNotifications {
  const hastenComposites = (member: string, change: 'state' | 'edit'): void => {
    for (const id of push?.composites.listAffected(member, change) ?? []) ownership.hasten(id);
  };
  return new PeerNotifications({
    database: pool.inLane('deciding'),
    address,
    signals,
    calm,
    log,
    owned: () => ownership.owned,
    revisionOf: (monitor) => scheduler.get(monitor)?.revision,
    on: {
      lease: (by) => {
        if (by !== me.id) leases.notePeer();
      },
      alert: onAlert,
      monitor: (id) => {
        ownership.monitorsChanged([id]);
        hastenComposites(id, 'edit');
      },
      member: (id) => hastenComposites(id, 'state'),
      hasten: (id) => ownership.hasten(id),
      silence: (payload) => takeSilence(scheduler.pacer, me.id, payload, clock()),
    },
  });
}

function begin(
  part: { start(): void; stop(): Promise<void> },
  closing: AsyncDisposableStack,
): void {
  part.start();
  closing.defer(() => part.stop());
}
