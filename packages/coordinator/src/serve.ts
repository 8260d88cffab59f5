/** Opens a running coordinator to the outside: its metrics and its API. */
import type { AgentRoster } from './core/agents/roster.ts';
import { createApi } from './api/app.ts';
import type { BorrowedPlaces } from './fleet/second-opinions/index.ts';
import type { Closing } from './platform/runtime/closing.ts';
import type { CoordinatorConfig } from './config.ts';
import type { DrainPoller } from './fleet/drains/poller.ts';
import type { AnomalyDetector } from './alerting/anomalies/detector.ts';
import type { DecisionLoop } from './core/loop/decision-loop.ts';
import { GateStats } from './publishing/deploy-gate/stats.ts';
import { listen } from './api/listen.ts';
import { Metrics } from './publishing/metrics/metrics.ts';
import type { NewestResults } from './publishing/metrics/newest-results.ts';
import type { openRemoteWrite } from './publishing/metrics/remote-write/remote-write.ts';
import type { OutboxSender } from './alerting/delivery/outbox-sender.ts';
import type { LastResortAssigner } from './alerting/self-monitoring/last-resort.ts';
import type { SelfMonitoring } from './alerting/self-monitoring/self-monitoring.ts';
import { openReader } from './platform/store/read-replica.ts';
import { listenTls } from './api/http/listen-tls.ts';
import type { Common } from './common.ts';

interface Running {
  readonly loop: DecisionLoop;
  readonly anomalies: AnomalyDetector;
  readonly roster: AgentRoster;
  readonly drains: DrainPoller;
  readonly borrowed: BorrowedPlaces;
  readonly lastResort: LastResortAssigner;
  readonly outbox: OutboxSender;
  readonly newest: NewestResults;
  readonly remoteWrite: ReturnType<typeof openRemoteWrite>;
  readonly selfCheck: SelfMonitoring['check'] | null;
}

/** Returns the URL of the plain port. */
export async function serve(
  common: Common,
  config: CoordinatorConfig,
  closing: Closing,
  running: Running,
): Promise<string> {
  const { database, pool, bus, me, keyRings, reportKey, secretBox, transparency } = common;
  const { pings, enrolment, credentials, expiries, clock, settled, log } = common;
  const { loop, anomalies, roster, drains, borrowed, lastResort, remoteWrite, selfCheck } = running;
  const gateStats = new GateStats();
  const metrics = createMetrics(common, config, running, gateStats);
  remoteWrite.start(() => metrics.probes(), closing);

  const [requests, writes] = [pool.inLane('requests'), pool.inLane('writes')];
  const api = await createApi({
    database: { ...writes, query: requests.query.bind(requests) },
    reader: openReader(
      config.replicaUrl,
      { database: pool.inLane('history'), clock, log },
      closing,
    ),
    urgentDatabase: pool.inLane('receiving'),
    backgroundDatabase: database,
    countWaiting: pool.countWaiting,
    bus,
    me,
    keyRings,
    reportKey,
    secretBox,
    transparency,
    pings,
    enrolment,
    credentials,
    expiries,
    loop,
    anomalies,
    roster,
    drains,
    borrowed,
    lastResort,
    selfCheck,
    metrics,
    gateStats,
    settings: config,
    clock,
    settled,
    log,
  });
  closing.add(() => api.close());
  const url = await listen(api, config.httpHost, config.httpPort);
  if (config.tls) {
    const secure = await listenTls(api.server, config.tls, log);
    closing.add(() => secure.close());
  }
  log.info({ url }, 'ready');
  return url;
}

function createMetrics(
  { database, keyRings, expiries, isLogged, clock, log }: Common,
  config: CoordinatorConfig,
  { loop, anomalies, roster, drains, outbox, newest, remoteWrite }: Running,
  gateStats: GateStats,
): Metrics {
  const { stats, monitors, quarantine, brake } = loop;
  return new Metrics({
    database,
    keyRings,
    expiries,
    isLogged,
    leases: loop,
    stats,
    monitors,
    quarantine,
    brake,
    anomalies,
    roster,
    drains,
    outbox,
    newest,
    remoteWrite,
    gateStats,
    limit: config.metrics.monitors,
    clock,
    log,
  });
}
