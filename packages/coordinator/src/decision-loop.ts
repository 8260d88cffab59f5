/** Composes the decision loop: shard leases, the schedule and the cycle. */
import { onBatch } from '@trustmonitor/bus';
import { isPush } from '@trustmonitor/protocol';
import { AnomalyKeeper } from './alerting/anomalies/detector.ts';
import { SecondOpinions, type BorrowedPlaces } from './fleet/second-opinions/index.ts';
import { FleetBrake } from './fleet/brake/brake.ts';
import { BrakeKeeper } from './fleet/brake/evaluator.ts';
import type { Clock } from './platform/runtime/clock.ts';
import type { Closing } from './platform/runtime/closing.ts';
import { emptyStats } from './core/loop/cycle-stats.ts';
import { Cycle, type CycleParts } from './core/loop/cycle.ts';
import type { Foundations } from './foundations.ts';
import type { Duties } from './platform/leases/leader-tasks.ts';
import { LeaseKeeper, type LeaseTimes } from './platform/leases/lease-manager.ts';
import {
  PeerNotifications,
  type PeerNotificationParts,
} from './platform/leases/peer-notifications.ts';
import { shardSplitter } from './platform/leases/splitter.ts';
import { Tenancy } from './core/loop/shard-ownership.ts';
import type { LinkSettings } from './alerting/messages/links.ts';
import { QuarantineKeeper, type QuarantineParts } from './fleet/quarantine/manager.ts';
import { IncidentAnnouncer } from './alerting/incidents/announcer.ts';
import { JobSender, type JobSenderParts } from './core/loop/job-sender.ts';
import { newRoundId } from './core/jobs/round-id.ts';
import type { DecisionLoop } from './core/loop/running-loop.ts';
import { notify } from './platform/store/notifications.ts';
import { WarningKeeper, type WarningKeeperParts } from './alerting/warnings/evaluator.ts';
import { WatchList } from './core/jobs/scheduler.ts';

export interface LoopParts extends Pick<
  CycleParts,
  'push' | 'log' | 'onDecided' | 'onCommitted' | 'onSeen'
> {
  /** Regions drained by operators. */
  readonly drains: QuarantineParts['drains'];
  /** The agents' reported capabilities. */
  readonly roster: QuarantineParts['roster'] &
    JobSenderParts['roster'] &
    WarningKeeperParts['roster'];
  readonly borrowed: BorrowedPlaces;
  /** Called when there is an alert to be routed. */
  readonly onAlert: () => void;
  readonly clock: Clock;
  readonly duties: Duties;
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
  parts: LoopParts,
  closing: Closing,
): DecisionLoop & { readonly anomalies: AnomalyKeeper } {
  const { database, bus, me } = foundations;
  const { clock, duties, log } = parts;
  const stats = emptyStats();
  const watchList = new WatchList(foundations.secretBox, () => countRegions(foundations));
  const tenancy = new Tenancy({
    watchList,
    database,
    duties,
    clock,
    stats,
    log,
    subscribe: (shard) =>
      onBatch(bus, shard, (agent, message) =>
        cycle.offer({ agent, shard, message, arrivedAtMs: clock() }),
      ),
  });
  const keeper = keeperFor(foundations, parts, tenancy, (): void => cycle.wake());
  const judging = { ...foundations, ...parts, watchList, isFresh: () => keeper.isFresh };
  const sender = { network: parts.network, coordinator: me.id };
  const quarantine = new QuarantineKeeper({ ...judging, sender, newRoundId });
  const brake = new FleetBrake({ watchList, clock, log });
  const anomalies = new AnomalyKeeper({ ...judging, tenancy, lagMs: (): number => cycle.lagMs });
  const warnings = new WarningKeeper({ ...judging, tenancy });
  const cycle = new Cycle({
    ...judging,
    tenancy,
    stats,
    quarantine,
    brake,
    opinions: opinionsFor(judging, watchList, (): void => cycle.wake()),
    jobs: new JobSender({ ...judging, sender, tenancy, brake }),
    onCommitted: (written) => {
      anomalies.observe(written);
      warnings.observe(written);
      parts.onCommitted(written);
    },
    commit: commitContext(foundations, parts),
    onForeign: (monitor) => hastenElsewhere(foundations, monitor, log),
  });
  const lease = (by: string): void => {
    if (by !== me.id) keeper.wake();
  };
  const on = { lease, alert: parts.onAlert };
  const news = newsFor({ database, ...parts }, { watchList, tenancy }, on);
  const components = { keeper, tenancy, watchList, quarantine, brake, cycle, news };
  return {
    cycle,
    anomalies,
    quarantine,
    brake,
    monitors: watchList,
    heldShards: () => [...tenancy.held.keys()],
    start: () =>
      startLoop(foundations, parts, { ...components, observers: [anomalies, warnings] }, closing),
    get isFresh() {
      return keeper.isFresh;
    },
    get shardCount() {
      return keeper.shardCount;
    },
    get held() {
      return tenancy.held.size;
    },
  };
}

interface Components {
  readonly keeper: LeaseKeeper;
  readonly tenancy: Tenancy;
  readonly watchList: WatchList;
  readonly quarantine: QuarantineKeeper;
  readonly brake: FleetBrake;
  /** They follow committed rounds. */
  readonly observers: readonly (AnomalyKeeper | WarningKeeper)[];
  readonly cycle: Cycle;
  readonly news: PeerNotifications;
}

async function startLoop(
  { database, me }: Foundations,
  { clock, duties, log, shards }: LoopParts,
  { keeper, tenancy, watchList, quarantine, brake, observers, cycle, news }: Components,
  closing: Closing,
): Promise<void> {
  closing.add(() => keeper.stop());
  closing.add(() => duties.stop());
  closing.add(() => tenancy.close());
  // Load the excluded regions before the first round opens.
  await quarantine.start();
  closing.add(() => quarantine.stop());
  begin(new BrakeKeeper({ brake, database, clock, me, log }), closing);
  for (const observer of observers) begin(observer, closing);
  begin(cycle, closing);
  await news.start();
  closing.add(() => news.stop());
  await keeper.start();
  begin(shardSplitter(database, shards, log), closing);
  log.info({ shards: tenancy.held.size, monitors: watchList.size }, 'monitors loaded');
}

function countRegions({ keyRings }: Foundations): number {
  return keyRings.members.reduce((count, member) => count + Number(!isPush(member)), 0);
}

function keeperFor(
  { leaseDatabase: database, me, brokerLink }: Foundations,
  { log, leaseTimes: times }: LoopParts,
  tenant: Tenancy,
  onFresh: () => void,
): LeaseKeeper {
  return new LeaseKeeper({ database, me, brokerLink, tenant, onFresh, log, times });
}

function opinionsFor(
  parts: LoopParts & Pick<Foundations, 'database'>,
  watchList: WatchList,
  wake: () => void,
): SecondOpinions {
  return new SecondOpinions({
    ...parts,
    places: parts.borrowed,
    onOpinion: (monitor, round, opinion) => {
      watchList.offerOpinion(monitor, { type: 'opinion', at: parts.clock(), round, ...opinion });
      wake();
    },
  });
}

/** Asks the coordinator that holds the monitor's shard for an immediate round. */
function hastenElsewhere({ database }: Foundations, monitor: string, log: LoopParts['log']): void {
  notify(database, 'hasten', monitor).catch((error: unknown) =>
    log.debug(
      { err: error, monitor },
      'cannot request an early check; the next one runs on schedule',
    ),
  );
}

function newsFor(
  parts: Pick<PeerNotificationParts, 'database' | 'databaseUrl' | 'log'>,
  { watchList, tenancy }: { readonly watchList: WatchList; readonly tenancy: Tenancy },
  on: Pick<PeerNotificationParts['on'], 'lease' | 'alert'>,
): PeerNotifications {
  const { database, databaseUrl, log } = parts;
  return new PeerNotifications({
    database,
    databaseUrl,
    log,
    held: () => tenancy.held,
    revisionOf: (monitor) => watchList.get(monitor)?.revision,
    on: {
      ...on,
      monitor: (id) => tenancy.monitorsChanged([id]),
      hasten: (id) => tenancy.hasten(id),
    },
  });
}

function begin(keeper: { start(): void; stop(): Promise<void> }, closing: Closing): void {
  keeper.start();
  closing.add(() => keeper.stop());
}

function commitContext(
  foundations: Foundations,
  { clock, network, links }: LoopParts,
): CycleParts['commit'] {
  const { database, reportKey, transparency, me } = foundations;
  const isLogged = transparency !== null;
  const announcer = new IncidentAnnouncer(clock, links);
  return { database, reportKey, clock, network, owner: me.id, isLogged, announcer };
}
