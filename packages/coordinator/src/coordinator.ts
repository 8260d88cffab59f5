/** The composition root. `start` follows the data flow from top to bottom. */
import { hostname } from 'node:os';
import type { Keepalive } from '@trustmonitor/protocol';
import { openTracing } from '@trustmonitor/tracing';
import type { Logger } from 'pino';
import { NetworkTime, runAcrossSteps, type Run } from './fleet/clocks/index.ts';
import type { CoordinatorConfig } from './config.ts';
import { answerKeepalives } from './core/agents/keepalives.ts';
import type { DecisionLoop } from './core/loop/decision-loop.ts';
import type { Decisions } from './core/rounds/decisions.ts';
import type { ReceivedBatch } from './core/votes/verify-batch.ts';
import { KeyRingRenewer } from './fleet/regions/renew-key-ring.ts';
import { openAlerting, openDeadMan, type Alerting, type Lasting } from './alerting-wiring.ts';
import { openFleet, openVoters, type Fleet } from './fleet-wiring.ts';
import { wireLoop, type LoopListeners, type WiredLoop } from './loop-wiring.ts';
import { launch } from './foundations.ts';
import { LeaderTasks } from './platform/leases/leader-tasks.ts';
import type { LeaseTimes } from './platform/leases/lease-manager.ts';
import { AgentUpgrader } from './manage/agent-upgrades/upgrader.ts';
import { HistoryThread } from './platform/offload/history-thread.ts';
import { NewestResults } from './publishing/metrics/newest-results.ts';
import { openRemoteWrite } from './publishing/metrics/remote-write/remote-write.ts';
import { keepCitedNotes } from './history/evidence/log/cited-notes.ts';
import { takeCaptures } from './history/screenshots/index.ts';
import { CauseAnalyser } from './alerting/causes/analyser.ts';
import { SentPages } from './notifying/repair/sent-pages.ts';
import { Roller } from './history/rollups/roller.ts';
import { RoundTracer } from './publishing/metrics/traces/round-tracer.ts';
import { COORDINATOR_VERSION } from './platform/runtime/version.ts';
import {
  SELF_CHECK_TIMES,
  type SelfCheckTimes,
} from './notifying/self-monitoring/self-check/self-check.ts';
import type { SelfMonitoring } from './notifying/self-monitoring/self-monitoring.ts';
import { Unstored } from './notifying/in-memory/unstored.ts';
import { takeTraffic } from './alerting/traffic/intake.ts';
import { convertStoredData } from './conversions.ts';
import { openCommon, type Common } from './common.ts';
import { MailQueue } from './recipients/channels/mail/queue.ts';
import { historyTasks, notifyingTasks } from './leader-task-lists.ts';
import { TestRunInbox } from './manage/test-runs/inbox.ts';
import { serve } from './serve.ts';
import { CatchUp } from './alerting/catch-up/catch-up.ts';
import { ApiPorts } from './api/ports.ts';
import type { Calm } from './platform/runtime/calm.ts';

export interface RunningCoordinator {
  /** Where the API listens. */
  readonly url: string;
  /** Finishes the current decision, releases its shards and closes everything. */
  stop(): Promise<void>;
  /** Whether the self-check fails in a way that only a restart can fix. */
  isStuck(): boolean;
  /** The monitors that it decides, as last committed, and the way to check one of them now. */
  loop(): Pick<WiredLoop['loop'], 'monitors' | 'hasten'>;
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
  let started: Started;
  const lasting: Lasting = {
    lastHost: { name: null },
    pings: new Map(),
    citedNotes: [],
    sent: new SentPages(),
    unstored: new Unstored(),
    uncountedMails: new Set(),
    notices: new Map(),
  };
  const ports = new ApiPorts(config, log);
  const begin = async (run: Run): Promise<string> => {
    started = await start(config, log, run, { lasting, ports }, options);
    return started.url;
  };
  const { first: url, stop } = await runAcrossSteps(begin, new NetworkTime(), log);
  return {
    url,
    stop,
    isStuck: () => started.own?.check.isStuck ?? false,
    loop: () => started.loop,
  };
}

interface Started extends Pick<WiredLoop, 'loop'> {
  readonly url: string;
  readonly own: SelfMonitoring | null;
}

async function start(
  config: CoordinatorConfig,
  log: Logger,
  run: Run,
  { lasting, ports }: { readonly lasting: Lasting; readonly ports: ApiPorts },
  { leaseTimes, statementTimeoutMs, selfCheckTimes = SELF_CHECK_TIMES }: CoordinatorOptions,
): Promise<Started> {
  const { closing } = run;
  const common = await openCommon(config, log, run, lasting.lastHost, statementTimeoutMs);
  await convertStoredData(common);
  // What is left cannot wait: it begins with all that the previous parts knew.
  await run.previous?.stopWork();
  closing.defer(await keepCitedNotes(common, lasting.citedNotes));
  const { database, bus, keyRings, retention, calm, clock, settled } = common;
  // The loop is built last, and earlier parts reach it through functions.
  const lagMs = (): number => loop.lagMs;
  const offer = (batch: ReceivedBatch): boolean => loop.offer(batch);

  // Which agents are online or drained, and who else votes.
  const fleet = await openFleet(common, config, run);
  const { roster, drains, clocks, repeaters } = fleet;
  const { push, listening, borrowed } = await openVoters(common, config, closing, offer);

  // What agents report beside their votes: screenshots of failures, and users' requests.
  closing.defer(takeCaptures({ database, bus, log }));
  closing.defer(takeTraffic({ database, bus, keyRings, roster, retention, clock, log }));

  // Route alerts into the outbox, deliver them, and check that this works.
  const watched = { roster, loop: () => loop, selfCheckTimes, lasting };
  const alerting: Alerting = await openAlerting(common, config, closing, watched);
  const { router, direct, onQueued, own, stores, chats } = alerting;

  // Leader tasks run on one coordinator at a time.
  const remoteWrite = openRemoteWrite(config, { database, clock, log });
  const mail = new MailQueue(common);
  const tasks = [
    mail,
    ...historyTasks(common, config, { roster, lagMs, mail, checksItself: selfCheckTimes !== null }),
    ...remoteWrite.leaderTasks,
    ...(push === null ? [] : [push]),
    router,
    chats,
    alerting.chatEditor,
    new AgentUpgrader({ database, bus, keyRings, roster, drains, clock, log }),
    new KeyRingRenewer({ ...common, roster, settings: config }),
    new CatchUp({ ...common, repeaters, lagMs }),
    ...notifyingTasks(common, config, { direct, onQueued, clocks, own, chats, roster }, mail),
  ];

  // Schedule, dispatch, intake, decide, record: the loop over this coordinator's shards.
  const thread = openThread(common, run, statementTimeoutMs, () => loop.monitors.size);
  const newest = new NewestResults(config.metrics.monitors);
  const { loop, anomalies, startLoop }: WiredLoop = wireLoop(common, config, {
    ...fleet,
    push,
    borrowed,
    leaderTasks: new LeaderTasks(tasks, log),
    unstoredWarnings: lasting.unstored.warnings,
    thread,
    leaseTimes,
    listeners: await openListeners(common, config, closing, alerting, newest, () => loop),
  });
  const testRunInbox = listenToAgents(fleet, { loop, stores }, closing);
  await startLoop(closing);
  const rolling = { database, thread, retention, calm, ownedShards: () => loop.ownedShards };
  await launch(new Roller({ ...rolling, lagMs, clock, settled, log }), closing);
  await launch(alerting.dependencies, closing);
  await launch(stores, closing);
  own?.start(closing);
  openDeadMan(common, config, closing, { loop, own }, () => fleet.lastResort.storedSwitch);

  // The API starts last, when everything that it serves is ready.
  const parts = { loop, anomalies, fleet, alerting, borrowed, listening, testRunInbox };
  const running = { ...parts, lasting, ports, newest, remoteWrite };
  return { url: await serve(common, config, run, running), own, loop };
}

/** Answers keepalives, and hands on what they carry. */
function listenToAgents(
  { keepalives }: Fleet,
  { loop, stores }: { loop: DecisionLoop; stores: { takeVotes(keepalive: Keepalive): void } },
  closing: Run['closing'],
): TestRunInbox {
  const testRunInbox = new TestRunInbox(keepalives.keyRings);
  closing.defer(
    answerKeepalives({
      ...keepalives,
      onMissingChecks: (agent, monitors) => loop.resendJobs(agent, monitors),
      onOverdue: (probes) => loop.offerOverdue(probes),
      onUnrecordedVotes: (keepalive) => {
        stores.takeVotes(keepalive);
        testRunInbox.take(keepalive, keepalives.clock());
      },
    }),
  );
  return testRunInbox;
}

/** Who follows the loop's decisions. */
async function openListeners(
  { database, calm, clock, log }: Common,
  config: CoordinatorConfig,
  closing: AsyncDisposableStack,
  { router, dependencies, own, stores, trust }: Alerting,
  newest: NewestResults,
  loop: () => WiredLoop['loop'],
): Promise<LoopListeners> {
  const tracer = await openTracer(config, log, closing);
  const journalIndex = () => loop().monitors.journalIndex;
  const analyser = new CauseAnalyser({ database, journalIndex, calm, clock, log });
  const causes = await launch(analyser, closing);
  return {
    onAlert: () => router.wake(),
    onShardTaken: () => stores.tellShards(),
    onCommitted: (written) => {
      announceChanges(calm, written);
      newest.note(written.results, clock());
      causes.observe(written);
      own?.check.noteCommitted(written);
    },
    onDecided: (decisions) => {
      tracer.observe(decisions, clock());
      dependencies.observe(decisions);
    },
    onObserved: (observations) => trust.observe(observations),
  };
}

/** Triggers also announce alerts and records, but a page must not depend on their notification. */
function announceChanges(
  calm: Calm,
  { verdicts, incidents, regions, monitoring }: Decisions,
): void {
  if (verdicts.length + incidents.length + regions.length + monitoring.length === 0) return;
  calm.noteChange('verdicts');
  calm.noteChange('alerts');
  if (incidents.length > 0) calm.noteChange('log');
}

function openThread(
  { address: { url, urlFile, lastHost } }: Common,
  { time, closing, outdated }: Run,
  statementTimeoutMs: number | undefined,
  countMonitors: () => number,
): HistoryThread {
  const thread = new HistoryThread({
    settings: { url, urlFile, lastHost, statementTimeoutMs },
    time,
    countMonitors,
  });
  closing.defer(() => thread.stop());
  outdated.addEventListener('abort', () => void thread.stop());
  return thread;
}

async function openTracer(
  { tracesUrl: url, network }: CoordinatorConfig,
  log: Logger,
  closing: AsyncDisposableStack,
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
  closing.defer(() => tracing.close());
  return new RoundTracer(tracing);
}
