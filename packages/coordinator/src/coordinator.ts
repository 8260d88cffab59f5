/** The coordinator, put together: read it from top to bottom as the data flow. */
import { hostname } from 'node:os';
import { openTracing } from '@trustmonitor/tracing';
import type { Logger } from 'pino';
import { AgentRoster } from './fleet/agents.ts';
import { AlertRouter } from './alerts/router.ts';
import { createApi, type Api } from './server/api/app.ts';
import { createClock } from './runtime/clock.ts';
import { Closing } from './runtime/closing.ts';
import type { CoordinatorConfig } from './config.ts';
import { DrainKeeper } from './fleet/drains/keeper.ts';
import type { Decisions } from './loop/decide.ts';
import { openDecisionLoop } from './loop/decision-loop.ts';
import { layFoundations, type Foundations } from './foundations.ts';
import { Duties, type Duty } from './lease/duties.ts';
import { GateStats } from './gate/stats.ts';
import type { LeaseTimes } from './lease/keeper.ts';
import { linksOf } from './alerts/links.ts';
import { DigestSender } from './digest/sender.ts';
import { PageUpdates } from './server/status-page/subscribers/page-updates.ts';
import { listen } from './server/listen.ts';
import { evidenceDuties } from './evidence/duties.ts';
import { MaintenancePlanner, type PlannerParts } from './maintenance/planner.ts';
import { Metrics } from './metrics/metrics.ts';
import { NewestResults } from './metrics/newest-results.ts';
import { openRemoteWrite } from './metrics/remote-write/remote-write.ts';
import { SloGauges } from './metrics/slo-gauges.ts';
import { CauseKeeper, type CauseKeeperParts } from './causes/keeper.ts';
import { Courier } from './alerts/channels/courier.ts';
import { PartitionKeeper } from './history/partition-keeper.ts';
import { LeftOpen } from './monitors/left-open.ts';
import { Listening } from './monitors/heartbeats/listening.ts';
import { PushVoter, type PushVoterParts } from './monitors/heartbeats/voter.ts';
import { Roller } from './history/rollup/roller.ts';
import { RoundTracer } from './metrics/traces/round-tracer.ts';
import { TrustKeeper } from './fleet/trust/keeper.ts';
import { COORDINATOR_VERSION } from './runtime/version.ts';
import { whyIdle, type DecidingParts } from './loop/whether-deciding.ts';
import { DeadMan } from './self-monitoring/dead-man.ts';
import { NoticeWatch, type NoticeWatchParts } from './self-monitoring/notices/watch.ts';
import { SloWatch } from './slo/watch.ts';
import { takeTraffic } from './traffic/intake.ts';
import { TrafficRoller } from './traffic/roller.ts';
import { TrafficWatch } from './traffic/watch.ts';
import { selectAgentStatuses } from './store/agents.ts';
import { openReader } from './store/read-replica.ts';
import { listenTls } from './server/listen-tls.ts';

export interface RunningCoordinator {
  /** Where the API listens. */
  readonly url: string;
  /** Finishes the decision in progress, gives its shards to others, closes everything. */
  stop(): Promise<void>;
}

export interface CoordinatorOptions {
  /** How long a lease lasts and how often it is renewed. */
  readonly leaseTimes?: LeaseTimes;
  /** When a statement is given up. */
  readonly statementTimeoutMs?: number;
}

/** Starts everything or nothing. */
export async function startCoordinator(
  config: CoordinatorConfig,
  log: Logger,
  options: CoordinatorOptions = {},
): Promise<RunningCoordinator> {
  const closing = new Closing();
  try {
    const url = await start(config, log, closing, options);
    return { url, stop: () => closing.close() };
  } catch (error) {
    await closing.close().catch((later: unknown) => log.warn({ err: later }, 'not closed cleanly'));
    throw error;
  }
}

/** The reply to each keepalive says whether the agent is drained. */
async function openRoster(
  { credentials, bus, me }: Foundations,
  common: Pick<
    ConstructorParameters<typeof AgentRoster>[1],
    'database' | 'keyRings' | 'clock' | 'log'
  >,
  closing: Closing,
): Promise<{ readonly roster: AgentRoster; readonly drains: DrainKeeper }> {
  const drains = new DrainKeeper(common);
  await drains.start();
  closing.add(() => drains.stop());
  const parts = { ...common, credentials, drains, coordinator: me.id };
  const roster = new AgentRoster(await selectAgentStatuses(common.database), parts);
  roster.start(bus);
  closing.add(() => roster.stop());
  return { roster, drains };
}

async function start(
  config: CoordinatorConfig,
  log: Logger,
  closing: Closing,
  { leaseTimes, statementTimeoutMs }: CoordinatorOptions,
): Promise<string> {
  const clock = createClock();
  const foundations = await layFoundations(config, clock, log, closing, statementTimeoutMs);
  const { database, keyRings, secretBox, bus } = foundations;
  const common = { database, keyRings, clock, log };

  // Which agents are online or drained.
  const { roster, drains } = await openRoster(foundations, common, closing);

  // What the users' own requests say.
  closing.add(takeTraffic({ ...common, bus, roster, retention: config.retention }));

  // Deliver notifications from the outbox.
  const courier = new Courier({ database, secretBox, log });
  courier.start();
  closing.add(() => courier.stop());

  // Which agents are trusted.
  const onQueued = (): void => courier.wake();
  const trust = new TrustKeeper({ ...common, apiUrl: config.publicUrl, onQueued });
  trust.start();
  closing.add(() => trust.stop());

  // The coordinator's own votes, on jobs that report in.
  const { network, databaseUrl, publicUrl: apiUrl, metrics: shown, retention } = config;
  const push = await openPush(foundations, { clock, log, network }, closing, (batch) =>
    loop.cycle.offer(batch),
  );

  // What exists once among all coordinators: partitions, rollups, the log's heads, alerts, gaps, ...
  const router = new AlertRouter({ ...common, apiUrl, onQueued });
  const isLogged = foundations.transparency !== null;
  const remoteWrite = openRemoteWrite(config, common);
  const duties = new Duties(
    [
      ...historyDutiesOf({ ...common, retention, lagMs: (): number => loop.cycle.lagMs }),
      ...remoteWrite.duties,
      ...evidenceDuties(foundations, config, { clock, log }),
      ...(push === null ? [] : [push]),
      router,
      ...signingDutiesOf(foundations, { clock, log, network, apiUrl }),
      ...watchesOf(foundations, { ...common, apiUrl, onQueued }, config, closing),
    ],
    log,
  );

  const tracer = await openTracer(config, log, closing);
  const newest = new NewestResults(shown.monitors);

  // Schedule, dispatch, intake, decide, record: the loop, over the shards that are held.
  const loop = openDecisionLoop(
    foundations,
    {
      ...{ clock, log, push, duties, drains, roster, network, databaseUrl, leaseTimes },
      links: linksOf(config),
      shards: config.shards,
      onAlert: () => router.wake(),
      onCommitted: watchCommits(newest, common, closing),
      onDecided: (decisions) => tracer.observe(decisions, clock()),
      onSeen: (seen) => trust.observe(seen),
    },
    closing,
  );
  await loop.start();

  // An external service alerts if this coordinator stops deciding.
  startDeadMan(config.deadMan, { loop, bus, database }, log, closing);

  // What it has done and seen, in numbers.
  const { cycle, monitors, quarantine, brake, anomalies } = loop;
  const gateStats = new GateStats();
  const metrics = new Metrics({
    slos: new SloGauges({ ...common, limit: shown.monitors }),
    ...{ ...common, gateStats, courier, roster, monitors, newest, leases: loop, quarantine, brake },
    ...{ anomalies, drains, endings: foundations.endings, stats: cycle.stats, isLogged },
    limit: shown.monitors,
    remoteWrite,
  });
  remoteWrite.start(() => metrics.probes(), closing);

  // The API, last: who asks finds everything there.
  const reader = openReader(config.replicaUrl, common, closing);
  const live = { cycle, leases: loop, roster, metrics, gateStats, anomalies, drains };
  const api = await createApi({ ...foundations, ...live, settings: config, reader, clock, log });
  return serve(api, config, log, closing);
}

function historyDutiesOf(parts: ConstructorParameters<typeof Roller>[0]): Duty[] {
  return [new PartitionKeeper(parts), new Roller(parts), new TrafficRoller(parts)];
}

/** Returns the URL of the plain port. */
async function serve(
  api: Api,
  { httpHost, httpPort, tls }: CoordinatorConfig,
  log: Logger,
  closing: Closing,
): Promise<string> {
  closing.add(() => api.close());
  const url = await listen(api, httpHost, httpPort);
  if (tls) {
    const secure = await listenTls(api.server, tls, log);
    closing.add(() => secure.close());
  }
  log.info({ url }, 'ready');
  return url;
}

/** Subscribers to commits: metrics, and the update of incidents' causes. */
function watchCommits(
  newest: NewestResults,
  common: CauseKeeperParts,
  closing: Closing,
): (written: Decisions) => void {
  const causes = new CauseKeeper(common);
  causes.start();
  closing.add(() => causes.stop());
  return (written) => {
    newest.note(written.results, common.clock());
    causes.observe(written);
  };
}

/** Duties that send notifications other than those of incidents. */
function watchesOf(
  { me: { name }, bus, secretBox, endings }: Foundations,
  common: Omit<NoticeWatchParts, 'name' | 'bus' | 'secretBox'>,
  { subscriberNetworks, timestampUrls }: CoordinatorConfig,
  closing: Closing,
): Duty[] {
  const parts = { ...common, name, bus, secretBox, endings };
  const notices = new NoticeWatch({ ...parts, timestampUrls });
  closing.add(() => notices.close());
  const sending = { ...parts, subscriberNetworks, publicUrl: parts.apiUrl };
  const senders = [new PageUpdates(sending), new DigestSender(sending)];
  return [notices, new SloWatch(parts), new TrafficWatch(parts), ...senders];
}

/** Traces of rounds. */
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

/** Duties that sign outside the loop: upcoming maintenance, and the end of incidents left open. */
function signingDutiesOf(
  foundations: Foundations,
  parts: Pick<PlannerParts, 'clock' | 'log' | 'network'> & { readonly apiUrl: string },
): Duty[] {
  const all = { ...foundations, ...parts, isLogged: foundations.transparency !== null };
  return [new MaintenancePlanner(all), new LeftOpen(all)];
}

/** Does nothing unless the dead man's switch is configured. */
function startDeadMan(
  settings: CoordinatorConfig['deadMan'],
  parts: DecidingParts,
  log: Logger,
  closing: Closing,
): void {
  if (settings === null) return;
  const deadMan = new DeadMan({ ...settings, whyIdle: () => whyIdle(parts), log });
  deadMan.start();
  closing.add(() => deadMan.stop());
}

/** Null where there are no heartbeat monitors. Any coordinator takes pings, so each listens. */
async function openPush(
  { database, pushSigner: signer }: Foundations,
  parts: Pick<PushVoterParts, 'clock' | 'log' | 'network'>,
  closing: Closing,
  offer: PushVoterParts['offer'],
): Promise<PushVoter | null> {
  if (signer === null) return null;
  const listening = new Listening({ database, ...parts });
  await listening.start();
  closing.add(() => listening.stop());
  return new PushVoter({ database, listening, signer, offer, ...parts });
}
