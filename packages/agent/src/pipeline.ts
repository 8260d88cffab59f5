/**
 * The agent's stages: job -> probe -> results -> batch -> spool -> report. Each stage is a folder,
 * and the stages are wired together only here.
 */
import { machineId, onUpgradeRequest } from '@trustmonitor/bus';
import { whyNoPing } from '@trustmonitor/probes';
import {
  SELF_CHECK_HOST,
  type Keepalive,
  type CheckType,
  type Result,
} from '@trustmonitor/protocol';
import type { Tracing } from '@trustmonitor/tracing';
import type { Logger } from 'pino';
import { finishesWithin } from '@trustmonitor/timeouts';
import { Attest } from './attest/attest.ts';
import { heldUntil } from './attest/gather.ts';
import { openBrowser } from './browser.ts';
import type { AgentConfig } from './config.ts';
import type { RecentWarnings } from './diagnostics/recent-warnings.ts';
import { DiagnosticsReporter } from './diagnostics/reporter.ts';
import type { AgentKeys } from './identity.ts';
import { wasHeldUp, type AdmittedJob, type OwnJob } from './jobs/admit.ts';
import type { Installation } from './installation.ts';
import { Drained } from './jobs/drained.ts';
import { takeJobs } from './jobs/jobs.ts';
import { OverdueProbes } from './jobs/overdue.ts';
import { createQueue } from './jobs/queue.ts';
import type { LastResort } from './last-resort/last-resort.ts';
import type { Link } from './broker-events.ts';
import type { Credential } from './membership/credential.ts';
import type { followMoves } from './membership/move.ts';
import type { AgentMetrics, AgentState } from './metrics/metrics.ts';
import type { ProbeGuard } from './membership/probe-guard.ts';
import { findPlugins, listPlugins } from './plugins.ts';
import { captureSender } from './report/captures.ts';
import { collectUnrecorded } from './report/unrecorded.ts';
import { Report } from './report/report.ts';
import { logResults, namesOf } from './run/log.ts';
import { abstention } from './run/results.ts';
import { Investigations } from './run/investigations.ts';
import { createRunner, type CheckRunner, type RunnerOptions } from './run/run.ts';
import type { Spool } from './spool/spool.ts';
import type { Sources } from './traffic/settings.ts';
import { Traffic } from './traffic/traffic.ts';
import type { OwnClock } from './vitals/own-clock.ts';
import { createNetworkClock, trafficClock, type NetworkClock } from './vitals/clock.ts';
import { startKeepalives, type Keepalives } from './keepalive.ts';
import { watchLoopDelay, type LoopDelay } from './vitals/loop-delay.ts';
import { BusyShare } from './vitals/busy-share.ts';
import { Controls } from './vitals/controls/controls.ts';
import { Memory } from './vitals/controls/memory.ts';
import { watchShortages } from './vitals/shortages.ts';
import { createVitals } from './vitals/vitals.ts';
import { logLeafHashOf } from './witness/leaf.ts';
import { startWitness, type RunningWitness } from './witness/start.ts';
import { Repeats } from './jobs/repeats.ts';

/** How long running probes may take at shutdown before they are abandoned. */
const PROBE_GRACE_MS = 3_000;
/** How long to wait for the last receipts. */
const DRAIN_MS = 2_000;
/** The rest is for live results after the return. */
const REPEATS_SPOOL_SHARE = 0.75;

interface Deps {
  readonly runCheck: CheckRunner;
  readonly keepaliveMs: number;
  readonly onMove: ReturnType<typeof followMoves>;
  readonly config: AgentConfig;
  readonly keys: AgentKeys;
  readonly spool: Spool;
  readonly credential: Credential;
  readonly guard: ProbeGuard;
  readonly link: Link;
  readonly lastResort: LastResort;
  readonly tracing: Tracing;
  readonly log: Logger;
  readonly warnings: RecentWarnings;
  readonly installation?: Installation | null;
  readonly sources: Sources;
  readonly ownClock: OwnClock;
}

/** Wires and starts the stages. The returned function stops them in data-flow order. */
export async function startPipeline(deps: Deps): Promise<() => Promise<void>> {
  const { config, credential, link, log } = deps;
  const { bus } = link;
  const clock = createNetworkClock();
  const loopDelay = watchLoopDelay();

  const witness = await assembleWitness(deps);
  const { attest, report } = assembleReporting(deps, witness);
  const load = (): Pick<Keepalive, 'queued' | 'spooledBatches' | 'loopDelayUs'> => ({
    queued: queue.waiting,
    spooledBatches: report.waiting,
    loopDelayUs: loopDelay.worstUs(),
  });
  const metrics = await openMetrics(deps, () => ({
    ...load(),
    probing: queue.running,
    spoolBytes: deps.spool.bytes,
    receiptLagMs: report.lagMs,
    witnessSize: witness === null ? null : (witness.seen.newest?.size ?? 0),
  }));
  const repeats = assembleRepeats(deps, attest, report, (job) => jobs.run(job));
  const onResults = resultsTo(metrics, attest, repeats, log, (all) => keepalives.sendVotes(all));
  const pluginHost = await findPlugins(config, log);
  const { browsers, noBrowser } = await openBrowser(config, log);
  const sinks = { onResults, onFound: attest.add.bind(attest), keepalives: () => keepalives };
  const controls = await openControls(deps);
  const probing = assembleProbing(deps, sinks, { loopDelay, controls }, { pluginHost, browsers });
  const { start, queue, runner, investigations } = probing;
  const shortages = watchShortages(config.dataDirectory, attest, probing.reporters);
  const drained = new Drained(log);
  const keepalives = startKeepalives({
    ...deps,
    bus,
    intervalMs: deps.keepaliveMs,
    unsupported: await findUnsupported(log),
    plugins: listPlugins(pluginHost, config),
    noBrowser,
    diagnostics: assembleDiagnostics(deps, controls),
    clock,
    state: () => ({ ...load(), ...shortages.state() }),
    drained,
    repeats,
    onCoordinatorBack: () => report.resend(),
  });
  takeUpgradeRequests(deps, keepalives);
  credential.onRenewed = () => void link.renew();
  // Without the coordinator's time the first jobs would be judged by a clock that may be off.
  await keepalives.first;
  const traffic = await assembleTraffic(deps, clock);
  const intake = { ...config, bus, clock, start, repeats, attest, drained, log };
  const jobs = takeJobs({ ...intake, ...keepalives, canReport: () => !attest.blocked });
  // Wait until the broker has the subscriptions. If it is down, reconnecting restores them.
  await bus.flush().catch(() => undefined);

  return async () => {
    await jobs.stop();
    queue.close();
    await finishesWithin(PROBE_GRACE_MS, queue.idle());
    runner.abandon();
    await queue.idle();
    browsers?.close();
    await Promise.all([investigations.close(), controls.close()]);
    await attest.close();
    await traffic?.stop();
    await report.drained(DRAIN_MS);
    for (const part of [keepalives, report, shortages]) part.stop();
    await witness?.stop();
    await metrics?.close();
    loopDelay.stop();
    await bus.close();
    await deps.tracing.close();
    log.info({ spooledBatches: report.waiting }, 'agent stopped');
  };
}

async function openControls({ config, guard, log }: Deps): Promise<Controls> {
  const memory = await Memory.open(config.dataDirectory);
  const isPrivate = (): boolean => guard.isPrivate === true;
  const controls = new Controls({ canaries: config.canaries, memory, guard, isPrivate });
  void controls.testChosenCanaries(log);
  return controls;
}

function assembleDiagnostics(
  { warnings, installation }: Deps,
  controls: Controls,
): DiagnosticsReporter {
  return new DiagnosticsReporter(() => ({
    selfTests: controls.listResults(),
    warnings: warnings.list(),
    ...(installation && { installation: installation.describe() }),
  }));
}

function takeUpgradeRequests(
  { config, link, installation, log }: Deps,
  { startedAt }: Keepalives,
): void {
  if (!installation) return;
  onUpgradeRequest(
    link.bus,
    config.agent,
    (request) => request.startedAt === startedAt && installation.upgrade(request, log),
    (_subject, err) => log.warn({ err }, 'the request to upgrade is malformed'),
  );
}

/** Check types that other regions must run instead. */
async function findUnsupported(log: Logger): Promise<readonly CheckType[]> {
  const reason = await whyNoPing();
  if (reason === null) return [];
  log.warn(
    { reason },
    'icmp checks cannot be run here, and other regions are asked for them: see docs/runbooks/monitoring.unknown.md#if-icmp-checks-do-not-run',
  );
  return ['icmp'];
}

/** Null without an address: the process's own metrics wake it a hundred times a second. */
async function openMetrics(
  { config, log }: Deps,
  state: () => AgentState,
): Promise<AgentMetrics | null> {
  if (config.metricsAddress === null) return null;
  const metrics = new (await import('./metrics/metrics.ts')).AgentMetrics(state);
  await metrics.serve(config.metricsAddress, log);
  return metrics;
}

/** access logs, metrics -> sums -> coordinator; null if no source is configured. */
function assembleTraffic(
  { config, keys, link, warnings, sources }: Deps,
  clock: NetworkClock,
): Promise<Traffic | null> {
  const signer = keys.voteSigner;
  return Traffic.start({
    ...config,
    sources,
    signer,
    bus: link.bus,
    clock: trafficClock(clock),
    log: warnings.localLog,
  });
}

/** checkpoint -> judgement -> cosignature; null if the network has no log. */
async function assembleWitness(deps: Deps): Promise<RunningWitness | null> {
  const { config, keys, link, log, ownClock } = deps;
  const { logKey } = config;
  if (logKey === null) return null;
  return startWitness({
    ...config,
    logKey,
    bus: link.bus,
    signer: keys.witnessSigner,
    now: ownClock.now,
    log,
  });
}

/** results -> batch -> spool -> report */
function assembleReporting(
  { config, keys, spool, link, log, ownClock }: Deps,
  witness: RunningWitness | null,
) {
  const { network, agent } = config;
  const report = new Report({
    bus: link.bus,
    agent,
    spool,
    onCommitted:
      witness === null
        ? null
        : (batch, message) =>
            witness.witness.owe(batch.digest, logLeafHashOf(message, keys.voteSigner.publicKey)),
    log,
  });
  link.onBack(() => report.resend());
  if (witness !== null) witness.witness.reporter = report;
  const attest = new Attest({
    network,
    agent,
    signer: keys.voteSigner,
    now: ownClock.now,
    spool,
    seen: () => witness?.seen.before(ownClock.now()) ?? null,
    inBacklog: (shard) => report.inBacklog(shard),
    isWindowFull: (shard) => report.isWindowFull(shard),
    onKept: (batches) => report.add(batches),
    log,
  });
  return { report, attest };
}

/** standing job -> job, while no coordinator is heard */
function assembleRepeats(
  { config, ownClock, spool, lastResort, log }: Deps,
  attest: Attest,
  report: Report,
  run: (job: OwnJob) => void,
): Repeats {
  const hasRoom = (): boolean => !spool.isCrowded(REPEATS_SPOOL_SHARE);
  const hasUndelivered = (): boolean => attest.hasRepeated || report.hasRepeated;
  const repeats = new Repeats({
    config,
    now: ownClock.now,
    isTimeDoubtful: () => ownClock.stepMs > 0,
    run,
    hasRoom,
    hasUndelivered,
    log,
  });
  lastResort.listFailing = () => repeats.listFailing();
  return repeats;
}

type OnResults = (job: AdmittedJob, results: readonly Result[]) => void;

/** Findings-only results are signed, but not counted or logged as attempts. */
function resultsTo(
  metrics: AgentMetrics | null,
  attest: Attest,
  repeats: Repeats,
  log: Logger,
  sendVotes: Keepalives['sendVotes'],
): OnResults {
  const addUnrecorded = collectUnrecorded(sendVotes);
  return (job, results) => {
    const attempts = results.filter(({ final, failure }) => final || failure !== null);
    const { definition } = job.check;
    // The self-check's failure is staged, and must not look like trouble.
    if (!('host' in definition && definition.host === SELF_CHECK_HOST)) metrics?.count(attempts);
    logResults(log, job, attempts);
    if (job.isRepeated === true) repeats.noteResults(job, results);
    if (job.unrecorded === true) addUnrecorded(attempts);
    else attest.add(job, results, heldUntil(job, results, performance.now()));
  };
}

/** job -> queue -> probe -> results, followed by the investigation of failures */
function assembleProbing(
  { config, link, tracing, log, runCheck, ownClock, guard }: Deps,
  sinks: {
    readonly onResults: OnResults;
    readonly onFound: OnResults;
    readonly keepalives: () => Pick<Keepalives, 'reportOverdue'>;
  },
  { loopDelay, controls }: { readonly loopDelay: LoopDelay; readonly controls: Controls },
  programs: Pick<RunnerOptions, 'pluginHost' | 'browsers'>,
) {
  const { network, agent, region, concurrency } = config;
  const reporter = { network, agent, region, machine: machineId() };
  const busyShare = new BusyShare();
  const overdue = new OverdueProbes((probes) => sinks.keepalives().reportOverdue(probes));
  const onResults: OnResults = (job, results) => {
    for (const result of results) if (result.final) busyShare.count(result);
    overdue.noteDone(job);
    sinks.onResults(job, ownClock.correct(results));
  };
  const onFound: OnResults = (job, results) => sinks.onFound(job, ownClock.correct(results));
  const investigations = new Investigations({ guard, reporter, onFound, log });
  const vitals = createVitals({
    controls,
    loopDelay,
    loopDelayLimitMs: config.loopDelayLimitMs,
    queued: () => queue.waiting,
  });
  const runner = createRunner({
    runCheck,
    guard,
    containerSockets: config.containerSockets,
    ...programs,
    onCapture: captureSender(link.bus, agent, log),
    vitals,
    resolverWatch: controls.resolver,
    helloWatch: controls.hellos,
    isWayOpen: (...failed) => controls.isWayOpen(...failed),
    startMeter: loopDelay.startMeter,
    reporter,
    tracing,
    investigations,
  });
  const queue = createQueue<AdmittedJob>(
    { concurrency, capacity: concurrency },
    async (job) => onResults(job, await loopDelay.during(() => runner.run(job))),
    (job, error) => log.error({ err: error, ...namesOf(job) }, 'job failed with an internal error'),
  );
  const abstain = (job: AdmittedJob, why: string): void =>
    onResults(job, [abstention(job, vitals.overloaded(why), reporter)]);
  const start = (job: AdmittedJob): void => {
    const [now, stalledMs] = [performance.now(), Math.round(loopDelay.worstUs() / 1_000)];
    if (wasHeldUp(job, now, stalledMs)) abstain(job, `the agent stalled for ${stalledMs} ms`);
    else if (queue.offer(job, { isUrgent: job.routine !== true })) overdue.watch(job, now);
    else abstain(job, `${queue.waiting} jobs are already queued`);
  };
  return { start, queue, runner, investigations, reporters: [controls, busyShare] };
}
