/** Opens a running coordinator to the outside: its metrics and its API. */
import { createApi } from './api/app.ts';
import type { BorrowedPlaces } from './fleet/second-opinions/index.ts';
import type { Closing } from './platform/runtime/closing.ts';
import type { CoordinatorConfig } from './config.ts';
import type { AnomalyDetector } from './alerting/anomalies/detector.ts';
import type { DecisionLoop } from './core/loop/decision-loop.ts';
import { GateStats } from './publishing/deploy-gate/stats.ts';
import { listen } from './api/listen.ts';
import { Metrics } from './publishing/metrics/metrics.ts';
import type { NewestResults } from './publishing/metrics/newest-results.ts';
import type { openRemoteWrite } from './publishing/metrics/remote-write/remote-write.ts';
import { openReader } from './platform/store/read-replica.ts';
import { trackRequests } from './api/http/last-requests.ts';
import { listenTls } from './api/http/listen-tls.ts';
import type { Alerting, Lasting } from './alerting-wiring.ts';
import type { Fleet } from './fleet-wiring.ts';
import { launch } from './foundations.ts';
import type { PingAvailability } from './fleet/heartbeats/ping-availability.ts';
import { PingIntake } from './fleet/heartbeats/ping-intake.ts';
import type { Common } from './common.ts';

interface Running {
  readonly loop: DecisionLoop;
  readonly anomalies: AnomalyDetector;
  readonly fleet: Fleet;
  readonly alerting: Alerting;
  readonly borrowed: BorrowedPlaces;
  readonly listening: PingAvailability | null;
  readonly lasting: Lasting;
  readonly newest: NewestResults;
  readonly remoteWrite: ReturnType<typeof openRemoteWrite>;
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
  const { loop, anomalies, borrowed, remoteWrite } = running;
  const { roster, drains, lastResort } = running.fleet;
  const gateStats = new GateStats();
  const metrics = createMetrics(common, config, running, gateStats);
  remoteWrite.start(() => metrics.probes(), closing);

  const [requests, writes] = [pool.inLane('requests'), pool.inLane('writes')];
  const urgentDatabase = pool.inLane('receiving');
  const intake = new PingIntake({
    database: urgentDatabase,
    bus,
    loop,
    held: running.lasting.pings,
    clock,
    log,
  });
  const api = await createApi({
    database: { ...writes, query: requests.query.bind(requests) },
    reader: openReader(config.replicaUrl, { ...common, database: pool.inLane('history') }, closing),
    urgentDatabase,
    backgroundDatabase: database,
    countWaiting: pool.countWaiting,
    findConnectionFault: pool.findConnectionFault,
    bus,
    me,
    keyRings,
    reportKey,
    secretBox,
    transparency,
    pings,
    pingIntake: await launch(intake, closing),
    enrolment,
    credentials,
    expiries,
    loop,
    anomalies,
    roster,
    drains,
    borrowed,
    lastResort,
    selfCheck: running.alerting.own?.check ?? null,
    alertsInMemory: running.alerting.stores?.alerts ?? null,
    metrics,
    gateStats,
    settings: config,
    clock,
    settled,
    time: common.time,
    calm: common.calm,
    log,
  });
  closing.add(() => api.close());
  const awaitLastRequests = trackRequests(api.server);
  const url = await listen(api, config.httpHost, config.httpPort);
  if (config.tls) {
    const secure = await listenTls(api.server, config.tls, log);
    closing.add(() => secure.close());
  }
  closing.add(awaitLastRequests);
  if (running.listening !== null) await launch(running.listening, closing);
  log.info({ url }, 'ready');
  return url;
}

function createMetrics(
  { database, keyRings, expiries, isLogged, clock, log }: Common,
  config: CoordinatorConfig,
  { loop, anomalies, fleet, alerting, newest, remoteWrite }: Running,
  gateStats: GateStats,
): Metrics {
  const { roster, drains } = fleet;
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
    outbox: alerting.outbox,
    newest,
    remoteWrite,
    gateStats,
    limit: config.metrics.monitors,
    clock,
    log,
  });
}
