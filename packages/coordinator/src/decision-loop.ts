/** Composes the decision loop: shard leases, the schedule and the cycle. */
import { onBatch } from '@trustmonitor/bus';
import { isPush } from '@trustmonitor/protocol';
import type { Logger } from 'pino';
import { AnomalyDetector } from './alerting/anomalies/detector.ts';
import { SecondOpinions, type BorrowedPlaces } from './fleet/second-opinions/index.ts';
import { FleetBrake } from './fleet/brake/brake.ts';
import { BrakeEvaluator } from './fleet/brake/evaluator.ts';
import type { Clock } from './platform/runtime/clock.ts';
import type { Closing } from './platform/runtime/closing.ts';
import { Cohorts } from './core/loop/cohorts.ts';
import { emptyStats, type CycleStats } from './core/loop/cycle-stats.ts';
import { Cycle } from './core/loop/cycle.ts';
import type { Foundations } from './foundations.ts';
import type { LeaderTasks } from './platform/leases/leader-tasks.ts';
import { LeaseManager, type LeaseTimes } from './platform/leases/lease-manager.ts';
import {
  PeerNotifications,
  type PeerNotificationDeps,
} from './platform/leases/peer-notifications.ts';
import { shardSplitter } from './platform/leases/splitter.ts';
import { ShardOwnership } from './core/loop/shard-ownership.ts';
import type { LinkSettings } from './alerting/messages/links.ts';
import { QuarantineManager, type QuarantineDeps } from './fleet/quarantine/manager.ts';
import { IncidentAnnouncer } from './alerting/incidents/announcer.ts';
import { JobSender, type JobSenderDeps } from './core/jobs/job-sender.ts';
import { newRoundId } from './core/rounds/round-id.ts';
import type { DecisionLoop } from './core/loop/loop-view.ts';
import type { TaskThread } from './platform/offload/task.ts';
import type { Queryable } from './platform/store/database.ts';
import { notify } from './platform/store/notifications.ts';
import { WarningEvaluator, type WarningEvaluatorDeps } from './alerting/warnings/evaluator.ts';
import { Scheduler } from './core/rounds/scheduler.ts';
import type { Decisions } from './core/rounds/decisions.ts';
import { UndecidedThrottle } from './core/rounds/undecided-throttle.ts';
import { TurnWriter } from './core/loop/turn-writer.ts';
import { listObservations, type Observation } from './core/votes/agent-conduct.ts';
import { ReceiptSender } from './core/votes/receipt-sender.ts';
import type { PushVoter } from './fleet/heartbeats/voter.ts';

export interface LoopDeps {
  /** Where a large network loads its baselines. */
  readonly thread: TaskThread;
  readonly push: PushVoter | null;
  readonly log: Logger;
  /** Called with observations of agents from each turn and each rejected batch. */
  readonly onSeen: (seen: readonly Observation[]) => void;
  /** Called with all applied decisions, whether or not they needed a write. */
  readonly onDecided: (decisions: Decisions) => void;
  /** Called after each commit. */
  readonly onCommitted: (written: Decisions) => void;
  /** Regions drained by operators. */
  readonly drains: QuarantineDeps['drains'];
  /** The agents' reported capabilities. */
  readonly roster: QuarantineDeps['roster'] &
    JobSenderDeps['roster'] &
    WarningEvaluatorDeps['roster'];
  readonly borrowed: BorrowedPlaces;
  /** Called when there is an alert to be routed. */
  readonly onAlert: () => void;
  readonly clock: Clock;
  readonly leaderTasks: LeaderTasks;
  readonly databaseUrl: string;
  readonly network: string;
  readonly links: LinkSettings;
  /** The shard count that the network grows to. */
  readonly shards: number;
  readonly leaseTimes: LeaseTimes | undefined;
}

/** Closing stops the loop first, then releases the shards. */
export function openDecisionLoop(
  foundations: Foundations,
  deps: LoopDeps,
  closing: Closing,
): DecisionLoop & { readonly anomalies: AnomalyDetector } {
  const { pool, bus, me } = foundations;
  const database = pool.inLane('deciding');
  const { clock, leaderTasks, log } = deps;
  const stats = emptyStats();
  const scheduler = new Scheduler(foundations.secretBox, () => countRegions(foundations));
  const ownership = new ShardOwnership({
    scheduler,
    database,
    leaderTasks,
    clock,
    stats,
    log,
    subscribe: (shard) =>
      onBatch(bus, shard, (agent, message) =>
        cycle.offer({ agent, shard, message, arrivedAtMs: clock() }),
      ),
  });
  const wake = (): void => cycle.wake();
  const leases = createLeaseManager(foundations, deps, ownership, wake);
  const isFresh = (): boolean => leases.isFresh;
  const lagMs = (): number => cycle.lagMs;
  const own = { scheduler, ownership, stats, isFresh, isBesideOlder: () => leases.isBesideOlder };
  const features = createFeatures({ ...foundations, ...deps, ...own, lagMs, wake });
  const cycle = createCycle(foundations, deps, own, features);
  const { quarantine, brake, anomalies } = features;
  const lease = (by: string): void => {
    if (by !== me.id) leases.wake();
  };
  const on = { lease, alert: deps.onAlert };
  const news = listenToPeers({ ...deps, database }, { scheduler, ownership }, on);
  const components = { ...own, ...features, leases, cycle, news };
  return {
    cycle,
    anomalies,
    quarantine,
    brake,
    monitors: scheduler,
    heldShards: () => [...ownership.held.keys()],
    start: () => startLoop(foundations, deps, components, closing),
    get isFresh() {
      return leases.isFresh;
    },
    get shardCount() {
      return leases.shardCount;
    },
    get held() {
      return ownership.held.size;
    },
  };
}

/** This coordinator's share of the monitors. */
interface Own {
  readonly scheduler: Scheduler;
  readonly ownership: ShardOwnership;
  readonly stats: CycleStats;
  readonly isFresh: () => boolean;
  readonly isBesideOlder: () => boolean;
}

type Features = ReturnType<typeof createFeatures>;

const MANY_WAITING = 500;

/** What plugs into the loop, or follows it. */
function createFeatures(
  deps: Foundations & LoopDeps & Own & { lagMs: () => number; wake: () => void },
) {
  const { scheduler, network, me, clock, log } = deps;
  const database = deps.pool.inLane('deciding');
  const sender = { network, coordinator: me.id };
  // After a large apply, first verdicts come before baselines.
  const lagMs = (): number => (deps.stats.waitingUnknown > MANY_WAITING ? Infinity : deps.lagMs());
  return {
    quarantine: new QuarantineManager({ ...deps, sender, newRoundId }),
    brake: new FleetBrake({ scheduler, clock, log }),
    secondOpinions: createSecondOpinions({ ...deps, database }, scheduler, deps.wake),
    anomalies: new AnomalyDetector({ ...deps, lagMs }),
    warnings: new WarningEvaluator(deps),
  };
}

function createCycle(foundations: Foundations, deps: LoopDeps, own: Own, features: Features) {
  const { pool, bus, keyRings, reportKey, transparency, me, isOnTrial } = foundations;
  const database = pool.inLane('deciding');
  const { push: heartbeats, roster, network, links, onSeen, clock, log } = deps;
  const { scheduler, ownership, stats, isFresh, isBesideOlder } = own;
  const { quarantine, brake, secondOpinions } = features;
  const sender = { network, coordinator: me.id };
  const announcer = new IncidentAnnouncer(clock, links);
  const isLogged = transparency !== null;
  const cohorts = new Cohorts(() => scheduler.size);
  const forms = { isLogged, isOnTrial, isBesideOlder, cohorts };
  const commit = { database, owner: me.id, network, announcer, clock, ...forms };
  return new Cycle({
    scheduler,
    throttle: new UndecidedThrottle(scheduler),
    ownership,
    isFresh,
    keyRings,
    database,
    writer: new TurnWriter({ commit, reportKey, ownership, stats, log }),
    jobs: new JobSender({ bus, sender, roster, scheduler, ownership, keyRings, brake, clock, log }),
    receipts: new ReceiptSender({ bus, heartbeats, stats, onSeen, log }),
    heartbeats,
    exclusions: quarantine,
    brake,
    secondOpinions,
    onDecided: (decisions) => showDecisions(decisions, features, deps),
    onForeign: (monitor) => hastenElsewhere(database, monitor, log),
    stats,
    clock,
    log,
  });
}

function showDecisions(decisions: Decisions, features: Features, deps: LoopDeps): void {
  deps.onSeen(listObservations(decisions));
  deps.onDecided(decisions);
  features.quarantine.observe(decisions.results);
  features.brake.observe(decisions.rounds);
  features.secondOpinions.observe(decisions);
  if (!decisions.mustBeWritten) return;
  features.anomalies.observe(decisions);
  features.warnings.observe(decisions);
  deps.onCommitted(decisions);
}

interface Components extends Own, Features {
  readonly leases: LeaseManager;
  readonly cycle: Cycle;
  readonly news: PeerNotifications;
}

async function startLoop(
  { database, me }: Foundations,
  { clock, leaderTasks, log, shards }: LoopDeps,
  { leases, ownership, scheduler, quarantine, brake, anomalies, warnings, cycle, news }: Components,
  closing: Closing,
): Promise<void> {
  closing.add(() => leases.stop());
  closing.add(() => leaderTasks.stop());
  closing.add(() => ownership.close());
  // Load the excluded regions before the first round opens.
  await quarantine.start();
  closing.add(() => quarantine.stop());
  begin(new BrakeEvaluator({ brake, database, clock, me, log }), closing);
  begin(anomalies, closing);
  begin(warnings, closing);
  begin(cycle, closing);
  await news.start();
  closing.add(() => news.stop());
  await leases.start();
  begin(shardSplitter(database, shards, log), closing);
  log.info({ shards: ownership.held.size, monitors: scheduler.size }, 'monitors loaded');
}

function countRegions({ keyRings }: Foundations): number {
  return keyRings.members.reduce((count, member) => count + Number(!isPush(member)), 0);
}

function createLeaseManager(
  { leaseDatabase: database, me, brokerLink }: Foundations,
  { log, leaseTimes: times }: LoopDeps,
  tenant: ShardOwnership,
  onFresh: () => void,
): LeaseManager {
  return new LeaseManager({ database, me, brokerLink, tenant, onFresh, log, times });
}

function createSecondOpinions(
  deps: LoopDeps & Pick<Foundations, 'database'>,
  scheduler: Scheduler,
  wake: () => void,
): SecondOpinions {
  return new SecondOpinions({
    ...deps,
    places: deps.borrowed,
    onOpinion: (monitor, round, opinion) => {
      scheduler.offerOpinion(monitor, { type: 'opinion', at: deps.clock(), round, ...opinion });
      wake();
    },
  });
}

/** Asks the coordinator that holds the monitor's shard for an immediate round. */
function hastenElsewhere(database: Queryable, monitor: string, log: LoopDeps['log']): void {
  notify(database, 'hasten', monitor).catch((error: unknown) =>
    log.debug(
      { err: error, monitor },
      'cannot request an early check; the next one runs on schedule',
    ),
  );
}

function listenToPeers(
  deps: Pick<PeerNotificationDeps, 'database' | 'databaseUrl' | 'log'>,
  { scheduler, ownership }: { readonly scheduler: Scheduler; readonly ownership: ShardOwnership },
  on: Pick<PeerNotificationDeps['on'], 'lease' | 'alert'>,
): PeerNotifications {
  const { database, databaseUrl, log } = deps;
  return new PeerNotifications({
    database,
    databaseUrl,
    log,
    held: () => ownership.held,
    revisionOf: (monitor) => scheduler.get(monitor)?.revision,
    on: {
      ...on,
      monitor: (id) => ownership.monitorsChanged([id]),
      hasten: (id) => ownership.hasten(id),
    },
  });
}

function begin(part: { start(): void; stop(): Promise<void> }, closing: Closing): void {
  part.start();
  closing.add(() => part.stop());
}
