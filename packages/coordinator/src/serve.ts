/** Opens a running coordinator to the outside: its metrics and its API. */
import { createApi } from './api/app.ts';
import type { TestRunInbox } from './manage/test-runs/inbox.ts';
import type { BorrowedPlaces } from './fleet/second-opinions/index.ts';
import type { Run } from './fleet/clocks/index.ts';
import type { CoordinatorConfig } from './config.ts';
import type { AnomalyDetector } from './alerting/anomalies/detector.ts';
import type { DecisionLoop } from './core/loop/decision-loop.ts';
import { GateStats } from './publishing/deploy-gate/stats.ts';
import type { ApiPorts } from './api/ports.ts';
import { Metrics } from './publishing/metrics/metrics.ts';
import type { NewestResults } from './publishing/metrics/newest-results.ts';
import type { openRemoteWrite } from './publishing/metrics/remote-write/remote-write.ts';
import { openReader } from './platform/store/read-replica.ts';
import type { Database } from './platform/store/database.ts';
import type { Lane } from './platform/store/lanes.ts';
import { whileAnswering } from './platform/store/while-answering.ts';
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
  readonly testRunInbox: TestRunInbox;
  readonly listening: PingAvailability | null;
  readonly lasting: Lasting;
  readonly ports: ApiPorts;
  readonly newest: NewestResults;
  readonly remoteWrite: ReturnType<typeof openRemoteWrite>;
}

/** Returns the URL of the plain port. */
export async function serve(
  common: Common,
  config: CoordinatorConfig,
  run: Run,
  running: Running,
): Promise<string> {
  const { closing, serving } = run;
  const { database, pool, bus, me, keyRings, reportKey, secretBox, transparency } = common;
  const { pings, enrolment, credentials, expiries, clock, settled, log } = common;
  const { loop, anomalies, borrowed, remoteWrite } = running;
  const { roster, drains, lastResort } = running.fleet;
  const gateStats = new GateStats();
  const metrics = createMetrics(common, config, running, gateStats);
  remoteWrite.start(() => metrics.probes(), closing);

  const urgentDatabase = pool.inLane('receiving');
  const intake = new PingIntake({
    database: urgentDatabase,
    bus,
    loop,
    held: running.lasting.pings,
    clock,
    log,
  });
  let isBeingReplaced = false;
  closing.defer(() => void (isBeingReplaced = true));
  const api = await createApi({
    ...openForRequests(common, config, run, loop),
    urgentDatabase,
    backgroundDatabase: database,
    countWaiting: pool.countWaiting,
    findConnectionFault: pool.findConnectionFault,
    bus,
    brokerLink: common.brokerLink,
    isBeingReplaced: () => isBeingReplaced,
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
    testRunInbox: running.testRunInbox,
    lastResort,
    selfCheck: running.alerting.own?.check ?? null,
    alertsInMemory: running.alerting.stores.alerts,
    metrics,
    gateStats,
    settings: config,
    clock,
    settled,
    time: common.time,
    calm: common.calm,
    log,
  });
  serving.defer(() => running.ports.retire(api));
  const url = await running.ports.leadTo(api);
  if (running.listening !== null) await launch(running.listening, serving);
  await run.previous?.stopServing();
  // The previous API has held pings until now.
  intake.wake();
  log.info({ url }, 'ready');
  return url;
}

function openForRequests(
  common: Common,
  { replicaUrl }: CoordinatorConfig,
  { serving }: Run,
  loop: DecisionLoop,
): { database: Database; reader: Database } {
  const inLane = (lane: Lane): Database => whileAnswering(common.pool.inLane(lane), loop);
  const requests = inLane('requests');
  return {
    database: { ...inLane('writes'), query: requests.query.bind(requests) },
    reader: openReader(replicaUrl, { ...common, database: inLane('history') }, serving),
  };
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
