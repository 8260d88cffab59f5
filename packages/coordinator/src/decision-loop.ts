/** Composes the decision loop: shard leases, the schedule and the cycle. */
import { onBatch } from '@trustmonitor/bus';
import { isPush } from '@trustmonitor/protocol';
import { AnomalyDetector } from './alerting/anomalies/detector.ts';
import { SecondOpinions, type BorrowedPlaces } from './fleet/second-opinions/index.ts';
import { FleetBrake } from './fleet/brake/brake.ts';
import { BrakeEvaluator } from './fleet/brake/evaluator.ts';
import type { Clock } from './platform/runtime/clock.ts';
import type { Closing } from './platform/runtime/closing.ts';
import { emptyStats } from './core/loop/cycle-stats.ts';
import { Cycle, type CycleDeps } from './core/loop/cycle.ts';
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
import { JobSender, type JobSenderDeps } from './core/loop/job-sender.ts';
import { newRoundId } from './core/rounds/round-id.ts';
import type { DecisionLoop } from './core/loop/running-loop.ts';
import { notify } from './platform/store/notifications.ts';
import { WarningEvaluator, type WarningEvaluatorDeps } from './alerting/warnings/evaluator.ts';
import { Scheduler } from './core/rounds/scheduler.ts';

export interface LoopDeps extends Pick<
  CycleDeps,
  'push' | 'log' | 'onDecided' | 'onCommitted' | 'onSeen'
> {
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
  const { database, bus, me } = foundations;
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
  const keeper = keeperFor(foundations, deps, ownership, (): void => cycle.wake());
  const judging = { ...foundations, ...deps, scheduler, isFresh: () => keeper.isFresh };
  const sender = { network: deps.network, coordinator: me.id };
  const quarantine = new QuarantineManager({ ...judging, sender, newRoundId });
  const brake = new FleetBrake({ scheduler, clock, log });
  const anomalies = new AnomalyDetector({
    ...judging,
    ownership,
    lagMs: (): number => cycle.lagMs,
  });
  const warnings = new WarningEvaluator({ ...judging, ownership });
  const cycle = new Cycle({
    ...judging,
    ownership,
    stats,
    quarantine,
    brake,
    opinions: opinionsFor(judging, scheduler, (): void => cycle.wake()),
    jobs: new JobSender({ ...judging, sender, ownership, brake }),
    onCommitted: (written) => {
      anomalies.observe(written);
      warnings.observe(written);
      deps.onCommitted(written);
    },
    commit: commitContext(foundations, deps),
    onForeign: (monitor) => hastenElsewhere(foundations, monitor, log),
  });
  const lease = (by: string): void => {
    if (by !== me.id) keeper.wake();
  };
  const on = { lease, alert: deps.onAlert };
  const news = newsFor({ database, ...deps }, { scheduler, ownership }, on);
  const components = { keeper, ownership, scheduler, quarantine, brake, cycle, news };
  return {
    cycle,
    anomalies,
    quarantine,
    brake,
    monitors: scheduler,
    heldShards: () => [...ownership.held.keys()],
    start: () =>
      startLoop(foundations, deps, { ...components, observers: [anomalies, warnings] }, closing),
    get isFresh() {
      return keeper.isFresh;
    },
    get shardCount() {
      return keeper.shardCount;
    },
    get held() {
      return ownership.held.size;
    },
  };
}

interface Components {
  readonly keeper: LeaseManager;
  readonly ownership: ShardOwnership;
  readonly scheduler: Scheduler;
  readonly quarantine: QuarantineManager;
  readonly brake: FleetBrake;
  /** They follow committed rounds. */
  readonly observers: readonly (AnomalyDetector | WarningEvaluator)[];
  readonly cycle: Cycle;
  readonly news: PeerNotifications;
}

async function startLoop(
  { database, me }: Foundations,
  { clock, leaderTasks, log, shards }: LoopDeps,
  { keeper, ownership, scheduler, quarantine, brake, observers, cycle, news }: Components,
  closing: Closing,
): Promise<void> {
  closing.add(() => keeper.stop());
  closing.add(() => leaderTasks.stop());
  closing.add(() => ownership.close());
  // Load the excluded regions before the first round opens.
  await quarantine.start();
  closing.add(() => quarantine.stop());
  begin(new BrakeEvaluator({ brake, database, clock, me, log }), closing);
  for (const observer of observers) begin(observer, closing);
  begin(cycle, closing);
  await news.start();
  closing.add(() => news.stop());
  await keeper.start();
  begin(shardSplitter(database, shards, log), closing);
  log.info({ shards: ownership.held.size, monitors: scheduler.size }, 'monitors loaded');
}

function countRegions({ keyRings }: Foundations): number {
  return keyRings.members.reduce((count, member) => count + Number(!isPush(member)), 0);
}

function keeperFor(
  { leaseDatabase: database, me, brokerLink }: Foundations,
  { log, leaseTimes: times }: LoopDeps,
  tenant: ShardOwnership,
  onFresh: () => void,
): LeaseManager {
  return new LeaseManager({ database, me, brokerLink, tenant, onFresh, log, times });
}

function opinionsFor(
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
function hastenElsewhere({ database }: Foundations, monitor: string, log: LoopDeps['log']): void {
  notify(database, 'hasten', monitor).catch((error: unknown) =>
    log.debug(
      { err: error, monitor },
      'cannot request an early check; the next one runs on schedule',
    ),
  );
}

function newsFor(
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

function begin(keeper: { start(): void; stop(): Promise<void> }, closing: Closing): void {
  keeper.start();
  closing.add(() => keeper.stop());
}

function commitContext(
  foundations: Foundations,
  { clock, network, links }: LoopDeps,
): CycleDeps['commit'] {
  const { database, reportKey, transparency, me } = foundations;
  const isLogged = transparency !== null;
  const announcer = new IncidentAnnouncer(clock, links);
  return { database, reportKey, clock, network, owner: me.id, isLogged, announcer };
}
