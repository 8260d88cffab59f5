/** The composition root. `start` follows the data flow from top to bottom. */
import { hostname } from 'node:os';
import { openTracing } from '@trustmonitor/tracing';
import type { Logger } from 'pino';
import { AlertRouter } from './alerting/routing/router.ts';
import { NetworkTime, runAcrossSteps, type Run } from './fleet/clocks/index.ts';
import type { Closing } from './platform/runtime/closing.ts';
import type { CoordinatorConfig } from './config.ts';
import { openFleet, openVoters } from './fleet-wiring.ts';
import { wireLoop, type WiredLoop } from './loop-wiring.ts';
import type { DecisionLoop } from './core/loop/decision-loop.ts';
import { launch } from './foundations.ts';
import { LeaderTasks } from './platform/leases/leader-tasks.ts';
import type { LeaseTimes } from './platform/leases/lease-manager.ts';
import { HistoryThread } from './platform/offload/history-thread.ts';
import { NewestResults } from './publishing/metrics/newest-results.ts';
import { openRemoteWrite } from './publishing/metrics/remote-write/remote-write.ts';
import { takeCaptures } from './history/screenshots/index.ts';
import { CauseAnalyser } from './alerting/causes/analyser.ts';
import { escalateAlert as escalate } from './alerting/routing/escalate.ts';
import { OutboxSender } from './alerting/delivery/outbox-sender.ts';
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
import {
  SelfMonitoring,
  type SelfMonitoringDeps,
} from './alerting/self-monitoring/self-monitoring.ts';
import { takeTraffic } from './alerting/traffic/intake.ts';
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
  const { database, bus, keyRings, retention, isOnTrial, apiUrl, clock, settled } = common;
  // The loop is built last, and earlier parts reach it through functions.
  const lagMs = (): number => loop.lagMs;

  // Which agents are online or drained, and whose clocks are wrong.
  const { drains, roster, clocks, lastResort } = await openFleet(common, config, run, {
    onMissingChecks: (agent, monitors) => loop.resendJobs(agent, monitors),
    onUnrecordedVotes: (agent, votes) => own?.takeUnrecordedVotes(agent, votes),
  });
  const { push, borrowed } = await openVoters(common, config, closing, (batch) =>
    loop.offer(batch),
  );

  // What agents report beside their votes: screenshots of failures, and users' requests.
  closing.add(takeCaptures({ database, bus, log }));
  closing.add(takeTraffic({ database, bus, keyRings, roster, retention, clock, log }));

  // Route alerts into the outbox, and deliver from there.
  const { router, outbox, direct, onQueued } = await openNotifications(common, config, closing);

  // Whether an outage would be notified, and which agents are trusted.
  const own: SelfMonitoring | null =
    selfCheckTimes &&
    createSelfMonitoring(common, config, selfCheckTimes, {
      roster,
      drains,
      direct,
      onQueued,
      loop: () => loop,
    });
  const trust = await launch(
    new TrustScorer({ database, keyRings, apiUrl, onQueued, clock, log }),
    closing,
  );

  // Leader tasks run on one coordinator at a time.
  const remoteWrite = openRemoteWrite(config, { database, clock, log });
  const leaderTasks = new LeaderTasks(
    [
      ...historyTasks(common, config, { roster, lagMs }),
      ...remoteWrite.leaderTasks,
      ...(push === null ? [] : [push]),
      router,
      ...conversionTasks(common, lagMs),
      ...notifyingTasks(common, config, { direct, onQueued, clocks, own }),
    ],
    log,
  );

  // Schedule, dispatch, intake, decide, record: the loop over this coordinator's shards.
  const thread = openThread(config, run, statementTimeoutMs, () => loop.monitors.size);
  const tracer = await openTracer(config, log, closing);
  const newest = new NewestResults(config.metrics.monitors);
  const causes = await launch(new CauseAnalyser({ database, clock, log }), closing);
  const { loop, anomalies, startLoop }: WiredLoop = wireLoop(common, config, {
    drains,
    roster,
    push,
    borrowed,
    leaderTasks,
    thread,
    leaseTimes,
    onAlert: () => router.wake(),
    onCommitted: (written) => {
      newest.note(written.results, clock());
      causes.observe(written);
      own?.check.noteCommitted(written);
    },
    onDecided: (decisions) => tracer.observe(decisions, clock()),
    onObserved: (observations) => trust.observe(observations),
  });
  await launch(roster, closing);
  await startLoop(closing);
  const ownedShards = (): readonly number[] => loop.ownedShards;
  await launch(
    new Roller({ database, thread, retention, ownedShards, lagMs, isOnTrial, clock, settled, log }),
    closing,
  );
  own?.start(closing);
  openDeadMan(common, config, closing, { loop, own });

  // The API starts last, when everything that it serves is ready.
  const selfCheck = own?.check ?? null;
  const url = await serve(common, config, closing, {
    loop,
    anomalies,
    roster,
    drains,
    borrowed,
    lastResort,
    outbox,
    newest,
    remoteWrite,
    selfCheck,
  });
  return { url, own };
}

/** The way from a vote to a person has connections that no other work can take. */
async function openNotifications(
  { pool, secretBox, apiUrl, clock, log }: Common,
  { stateFile }: CoordinatorConfig,
  closing: Closing,
) {
  const database = pool.inLane('notifying');
  const outbox = await launch(
    new OutboxSender({ database, secretBox, escalate, apiUrl, clock, log }),
    closing,
  );
  const direct = await launch(new DirectNotices({ database, log }, stateFile), closing);
  const onQueued = (): void => outbox.wake();
  const router = new AlertRouter({ database, apiUrl, onQueued, clock, log });
  return { router, outbox, direct, onQueued };
}

function createSelfMonitoring(
  { pool, bus, keyRings, reportKey, secretBox, network, me, apiUrl, clock, log }: Common,
  { watchedDisk }: CoordinatorConfig,
  times: SelfCheckTimes,
  {
    roster,
    drains,
    direct,
    onQueued,
    loop,
  }: Pick<SelfMonitoringDeps, 'roster' | 'drains' | 'direct' | 'onQueued' | 'loop'>,
): SelfMonitoring {
  const deps = {
    database: pool.inLane('notifying'),
    bus,
    keyRings,
    reportKey,
    secretBox,
    roster,
    drains,
    direct,
    onQueued,
    loop,
    network,
    me,
    name: me.name,
    apiUrl,
    clock,
    log,
  };
  return new SelfMonitoring(deps, times, watchedDisk);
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
  { pool, bus, log }: Common,
  { deadMan: settings }: CoordinatorConfig,
  closing: Closing,
  { loop, own }: { readonly loop: DecisionLoop; readonly own: SelfMonitoring | null },
): void {
  if (settings === null) return;
  const { url, authorization, intervalMs } = settings;
  const database = pool.inLane('notifying');
  const idle = async () => own?.failing ?? whyIdle({ database, bus, loop });
  const deadMan = new DeadMan({ url, authorization, intervalMs, whyIdle: idle, log });
  closing.add(() => deadMan.stop());
  if (own === null) deadMan.start();
  else own.check.onFirstPass = () => deadMan.start();
}

async function openTracer(
  { tracesUrl: url, network }: CoordinatorConfig,
  log: Logger,
  closing: Closing,
): Promise<RoundTracer> {
  const attributes = { 'trustmonitor.network': network, 'service.instance.id': hostname() };
  const service = 'trustmonitor-coordinator';
  const tracing = await openTracing({
    url,
    service,
    version: COORDINATOR_VERSION,
    attributes,
    log,
  });
  closing.add(() => tracing.close());
  return new RoundTracer(tracing);
}
