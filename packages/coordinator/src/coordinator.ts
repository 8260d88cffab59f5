/** The composition root. `start` follows the data flow from top to bottom. */
import { hostname } from 'node:os';
import { openTracing } from '@trustmonitor/tracing';
import type { Logger } from 'pino';
import { AgentRoster } from './core/agents/roster.ts';
import { NewWitnesses } from './fleet/enrolment/new-witnesses.ts';
import { AlertRouter } from './alerting/routing/router.ts';
import { BorrowedPlaces } from './fleet/second-opinions/index.ts';
import { ClockSkewDetector, NetworkTime, runAcrossSteps, type Run } from './fleet/clocks/index.ts';
import type { Closing } from './platform/runtime/closing.ts';
import type { CoordinatorConfig } from './config.ts';
import { DrainPoller } from './fleet/drains/poller.ts';
import { openDecisionLoop } from './decision-loop.ts';
import { CohortSettler } from './core/loop/cohort-settler.ts';
import type { DecisionLoop } from './core/loop/loop-view.ts';
import { launch } from './foundations.ts';
import { LeaderTasks } from './platform/leases/leader-tasks.ts';
import type { LeaseTimes } from './platform/leases/lease-manager.ts';
import { HistoryThread } from './platform/offload/history-thread.ts';
import { linksOf } from './alerting/messages/links.ts';
import { MaintenancePlanner } from './history/maintenance/planner.ts';
import { NewestResults } from './publishing/metrics/newest-results.ts';
import { openRemoteWrite } from './publishing/metrics/remote-write/remote-write.ts';
import { takeCaptures } from './history/screenshots/index.ts';
import { CauseAnalyser } from './alerting/causes/analyser.ts';
import { escalateAlert as escalate } from './alerting/routing/escalate.ts';
import { OutboxSender } from './alerting/delivery/outbox-sender.ts';
import { PartitionManager } from './history/retention/partition-manager.ts';
import { PingAvailability } from './fleet/heartbeats/ping-availability.ts';
import { PushVoter, type PushVoterDeps } from './fleet/heartbeats/voter.ts';
import { TimelineSummer } from './history/timeline/totals.ts';
import { Roller } from './history/rollups/roller.ts';
import { RoundTracer } from './publishing/metrics/traces/round-tracer.ts';
import { TrustScorer } from './alerting/agent-flags/trust-scorer.ts';
import { COORDINATOR_VERSION } from './platform/runtime/version.ts';
import { whyIdle } from './core/loop/liveness.ts';
import { DeadMan } from './alerting/self-monitoring/dead-man.ts';
import { DirectNotices } from './alerting/self-monitoring/notices/direct-notices.ts';
import {
  SELF_CHECK_TIMES,
  type SelfCheckTimes,
} from './alerting/self-monitoring/self-check/self-check.ts';
import { SelfMonitoring } from './alerting/self-monitoring/self-monitoring.ts';
import { takeTraffic } from './alerting/traffic/intake.ts';
import { selectAgentStatuses } from './platform/store/agents.ts';
import { recoverRings } from './history/evidence/gap/recover-rings.ts';
import { conversionTasks } from './conversions.ts';
import { openCommon, type Common } from './common.ts';
import { historyTasks, notifyingTasks } from './leader-task-lists.ts';
import { serve } from './serve.ts';

export interface RunningCoordinator {
  /** Where the API listens. */
  readonly url: string;
  /** Finishes the current decision, releases its shards and closes everything. */
  stop(): Promise<void>;
  /** Whether the self-check fails in a way that only a restart can fix. */
  isStuck(): boolean;
}

export interface CoordinatorOptions {
  /** How long a lease lasts and how often it is renewed. */
  readonly leaseTimes?: LeaseTimes;
  /** The timeout of SQL statements. */
  readonly statementTimeoutMs?: number;
  /** Null runs without the self-check, for tests whose agents answer by hand. */
  readonly selfCheckTimes?: SelfCheckTimes | null;
}

/** Starts everything or nothing. */
export async function startCoordinator(
  config: CoordinatorConfig,
  log: Logger,
  options: CoordinatorOptions = {},
): Promise<RunningCoordinator> {
  let own: SelfMonitoring | null = null;
  const begin = async (run: Run): Promise<string> => {
    const started = await start(config, log, run, options);
    ({ own } = started);
    return started.url;
  };
  const { first: url, stop } = await runAcrossSteps(begin, new NetworkTime(), log);
  return { url, stop, isStuck: () => own?.check.isStuck ?? false };
}

async function start(
  config: CoordinatorConfig,
  log: Logger,
  run: Run,
  { leaseTimes, statementTimeoutMs, selfCheckTimes = SELF_CHECK_TIMES }: CoordinatorOptions,
): Promise<{ url: string; own: SelfMonitoring | null }> {
  const { closing } = run;
  const common = await openCommon(config, log, run, statementTimeoutMs);
  const { clock, pool } = common;
  // The way from a vote to a person has connections that no other work can take.
  const toDecide = { database: pool.inLane('deciding') };
  const toNotify = { database: pool.inLane('notifying') };

  // Which agents are online or drained, and whose clocks are wrong.
  const { drains, roster, clocks } = await openFleet(common, run, config);

  // Reports of users' requests.
  closing.add(takeTraffic({ ...common, roster }));

  // Deliver notifications from the outbox.
  const { outbox, direct } = await openDelivery({ ...common, ...toNotify }, config, closing);
  const notifying = { ...common, direct, name: common.me.name, onQueued: () => outbox.wake() };

  // Whether an outage would be notified.
  const watching = { ...notifying, ...toNotify, roster, drains, loop: (): DecisionLoop => loop };
  const own = selfCheckTimes && new SelfMonitoring(watching, selfCheckTimes, config.watchedDisk);

  // Which agents are trusted.
  const trust = await launch(new TrustScorer(notifying), closing);

  // Votes that do not come over the broker: the coordinator's own on heartbeats, and borrowed ones.
  const voters = await openVoters({ ...common, ...toDecide }, config, closing, () => loop);

  // Leader tasks run on one coordinator at a time.
  const router = new AlertRouter({ ...notifying, ...toNotify });
  const remoteWrite = openRemoteWrite(config, common);
  const thread = openThread(config, run, statementTimeoutMs, () => loop.monitors.size);
  const history = { ...common, lagMs: (): number => loop.cycle.lagMs };
  const leaderTasks = new LeaderTasks(
    [
      new PartitionManager(history),
      new TimelineSummer(history),
      new CohortSettler(common),
      ...remoteWrite.leaderTasks,
      ...historyTasks({ ...common, roster }, config),
      ...(voters.push === null ? [] : [voters.push]),
      router,
      new MaintenancePlanner(common),
      ...conversionTasks(history),
      ...notifyingTasks({ ...notifying, clocks, own }, config),
    ],
    log,
  );

  // Schedule, dispatch, intake, decide, record: the loop over this coordinator's shards.
  const tracer = await openTracer(config, log, closing);
  const newest = new NewestResults(config.metrics.monitors);
  const causes = await launch(new CauseAnalyser(common), closing);
  const parts = { ...common, ...voters, drains, roster };
  const loop = openDecisionLoop(
    common,
    {
      ...parts,
      leaderTasks,
      thread,
      databaseUrl: config.databaseUrl,
      leaseTimes,
      shards: config.shards,
      links: linksOf(config),
      onAlert: () => router.wake(),
      onCommitted: (written) => {
        newest.note(written.results, clock());
        causes.observe(written);
        own?.check.noteCommitted(written);
      },
      onDecided: (decisions) => tracer.observe(decisions, clock()),
      onSeen: (seen) => trust.observe(seen),
    },
    closing,
  );
  await loop.start();
  await launch(new Roller({ ...history, thread, heldShards: loop.heldShards }), closing);
  own?.start(closing);
  openDeadMan({ ...common, ...toNotify, loop, own }, config, closing);

  // The API starts last, when everything that it serves is ready.
  const running = { ...parts, outbox, newest, remoteWrite, selfCheck: own?.check ?? null };
  return { url: await serve(running, loop, config, closing), own };
}

async function openDelivery(common: Common, { stateFile }: CoordinatorConfig, closing: Closing) {
  return {
    outbox: await launch(new OutboxSender({ ...common, escalate }), closing),
    direct: await launch(new DirectNotices(common, stateFile), closing),
  };
}

function openThread(
  { databaseUrl: url }: CoordinatorConfig,
  { time, closing }: Run,
  statementTimeoutMs: number | undefined,
  countMonitors: () => number,
): HistoryThread {
  const thread = new HistoryThread({ settings: { url, statementTimeoutMs }, time, countMonitors });
  closing.add(() => thread.stop());
  return thread;
}

/** An external service alerts when the pings stop. They begin once the self-check has passed. */
function openDeadMan(
  { own, log, ...parts }: Common & { loop: DecisionLoop; own: SelfMonitoring | null },
  { deadMan: settings }: CoordinatorConfig,
  closing: Closing,
): void {
  if (settings === null) return;
  const idle = async () => own?.failing ?? whyIdle(parts);
  const deadMan = new DeadMan({ ...settings, whyIdle: idle, log });
  closing.add(() => deadMan.stop());
  if (own === null) deadMan.start();
  else own.check.onFirstPass = () => deadMan.start();
}

async function openFleet(common: Common, run: Run, config: CoordinatorConfig) {
  const drains = await launch(new DrainPoller(common), run.closing);
  await drains.look();
  const statuses = await selectAgentStatuses(common.database);
  const roster = await launch(new AgentRoster(statuses, { ...common, drains }), run.closing);
  const clocks = new ClockSkewDetector({ ...common, ...run });
  const { formerHosts: from = [], natsAdvertise: natsUrl, publicUrl: apiUrl } = config;
  if (from.length > 0) roster.move = { from: [...from], natsUrl, apiUrl };
  // What agents' browsers saw of failures.
  run.closing.add(takeCaptures(common));
  const witnesses = new NewWitnesses({
    ...common,
    roster,
    recoverRings: (agent) => recoverRings(agent, common),
  });
  roster.onStranger = (beat) => witnesses.noteStranger(beat);
  roster.onKeepalive = (beat, nowMs) => {
    clocks.observe(beat, nowMs);
    witnesses.noteConnected(beat.agent);
  };
  return { drains, roster, clocks: await launch(clocks, run.closing) };
}

async function openTracer(
  { tracesUrl: url, network }: CoordinatorConfig,
  log: Logger,
  closing: Closing,
): Promise<RoundTracer> {
  const attributes = { 'trustmonitor.network': network, 'service.instance.id': hostname() };
  const service = { service: 'trustmonitor-coordinator', version: COORDINATOR_VERSION };
  const tracing = await openTracing({ url, ...service, attributes, log });
  closing.add(() => tracing.close());
  return new RoundTracer(tracing);
}

async function openVoters(
  common: Common,
  { borrowed: settings }: CoordinatorConfig,
  closing: Closing,
  loop: () => DecisionLoop,
) {
  const offer: PushVoterDeps['offer'] = (batch) => loop().cycle.offer(batch);
  const sender = { network: common.network, coordinator: common.me.id };
  return {
    push: await openPush(common, closing, offer),
    borrowed: await launch(new BorrowedPlaces({ ...common, settings, sender, offer }), closing),
  };
}

/** Null without a push key. Every coordinator accepts pings, so each tracks its availability. */
async function openPush(
  { pushSigner: signer, ...common }: Common,
  closing: Closing,
  offer: PushVoterDeps['offer'],
): Promise<PushVoter | null> {
  if (signer === null) return null;
  const listening = await launch(new PingAvailability(common), closing);
  return new PushVoter({ ...common, listening, signer, offer });
}
