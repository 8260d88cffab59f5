/** Opens a running coordinator to the outside: its metrics and its API. */
import type { AgentRoster } from './core/agents/roster.ts';
import { createApi } from './api/app.ts';
import type { BorrowedPlaces } from './fleet/second-opinions/index.ts';
import type { Closing } from './platform/runtime/closing.ts';
import type { CoordinatorConfig } from './config.ts';
import type { DrainPoller } from './fleet/drains/poller.ts';
import type { openDecisionLoop } from './decision-loop.ts';
import { launch } from './foundations.ts';
import { GateStats } from './publishing/deploy-gate/stats.ts';
import { listen } from './api/listen.ts';
import { Metrics } from './publishing/metrics/metrics.ts';
import type { NewestResults } from './publishing/metrics/newest-results.ts';
import type { openRemoteWrite } from './publishing/metrics/remote-write/remote-write.ts';
import type { OutboxSender } from './alerting/delivery/outbox-sender.ts';
import { LastResortAssigner } from './alerting/self-monitoring/last-resort.ts';
import type { SelfMonitoring } from './alerting/self-monitoring/self-monitoring.ts';
import { openReader } from './platform/store/read-replica.ts';
import { listenTls } from './api/http/listen-tls.ts';
import type { Common } from './common.ts';

interface Running extends Common {
  readonly selfCheck: SelfMonitoring['check'] | null;
  readonly outbox: OutboxSender;
  readonly borrowed: BorrowedPlaces;
  readonly roster: AgentRoster;
  readonly drains: DrainPoller;
  readonly newest: NewestResults;
  readonly remoteWrite: ReturnType<typeof openRemoteWrite>;
}

/** Returns the URL of the plain port. */
export async function serve(
  running: Running,
  loop: ReturnType<typeof openDecisionLoop>,
  config: CoordinatorConfig,
  closing: Closing,
): Promise<string> {
  const { log, remoteWrite } = running;
  const { cycle, monitors, quarantine, brake, anomalies } = loop;
  const { httpHost, httpPort, tls } = config;
  const limit = config.metrics.monitors;
  const parts = { ...running, limit, leases: loop, anomalies, gateStats: new GateStats() };
  const metrics = new Metrics({ ...parts, monitors, quarantine, brake, stats: cycle.stats });
  remoteWrite.start(() => metrics.probes(), closing);

  const lastResort = await launch(new LastResortAssigner(running), closing);
  running.roster.lastResortOrders = (agent, report) => lastResort.answer(agent, report);

  const databases = openForApi(running, config, closing);
  const served = { ...parts, ...databases, cycle, metrics, lastResort, settings: config };
  const api = await createApi(served);
  closing.add(() => api.close());
  const url = await listen(api, httpHost, httpPort);
  if (tls) {
    const secure = await listenTls(api.server, tls, log);
    closing.add(() => secure.close());
  }
  log.info({ url }, 'ready');
  return url;
}

function openForApi(common: Common, { replicaUrl }: CoordinatorConfig, closing: Closing) {
  const { pool } = common;
  const [requests, writes] = [pool.inLane('requests'), pool.inLane('writes')];
  return {
    database: { ...writes, query: requests.query.bind(requests) },
    reader: openReader(replicaUrl, { ...common, database: pool.inLane('history') }, closing),
    urgentDatabase: pool.inLane('receiving'),
    backgroundDatabase: common.database,
    countWaiting: pool.countWaiting,
  };
}
