/** Every kind of alert about a monitor links to its dashboard, its logs, and a trace that shows the problem. */
import { formatTimestamp, traceIdOf, type Monitor, type ResultV1 } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { insertAlertEvents } from '../../../src/messages/alerts-table.ts';
import { burnFacts, incidentFacts } from '../../../src/messages/facts.ts';
import { anomalyMessageOf } from '../../../src/messages/kinds/anomaly.ts';
import { writeBurn } from '../../../src/messages/kinds/slo.ts';
import { buildStories, type Message } from '../../../src/messages/story.ts';
import { notifyOfTraffic } from '../../../src/alerting/traffic/alerts.ts';
import { reportAnomaly } from '../../../src/alerting/warnings/anomaly.ts';
import { reportProblems } from '../../../src/alerting/warnings/report.ts';
import { insertResults, insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { testStore } from '../../support/database.ts';
import { incidentMessage } from '../../support/messages.ts';
import { routerOver } from '../../support/routers.ts';
import { batchOf, insertMonitor, newId, resultOf, roundRow } from '../../support/rows.ts';
import { monitorOf } from '../../support/scheduled.ts';

const { database } = await testStore();
const apiUrl = 'https://tm.example';
const atMs = Date.now();
const links = {
  dashboardUrlTemplate: 'https://graphs.example/{monitor}?from={from}',
  logsUrlTemplate: 'https://logs.example/?q={app="{service}"} {traceId}&from={fromIso}',
  traceUrlTemplate: 'https://traces.example/{traceId}',
};
const TRACES = {
  own: 'c0ffee00'.repeat(4),
  failedRequest: 'f'.repeat(32),
  slowRequest: '5'.repeat(32),
};
const kept = (traceId: string, durationUs: number) => ({ traceId, status: 200, durationUs });
for (const [agoMs, exemplars] of [
  [30_000, { failed: [kept('a'.repeat(32), 1)], slow: [kept(TRACES.slowRequest, 1_000)] }],
  [20_000, { failed: [kept(TRACES.failedRequest, 1)], slow: [] }],
  [10_000, { failed: [], slow: [kept('b'.repeat(32), 900)] }],
] as const) {
  await database.query(
    `insert into traffic_step (service, at, stage, report, agent, requests, errors, client_errors, unread, total_us, buckets, counts, exemplars)
     values ('shop', $1, 'stable', uuid7(), 'a', 9, 1, 0, 0, 0, '{}', '{}', $2)`,
    [new Date(atMs - agoMs), exemplars],
  );
}

async function check(
  monitor: string,
  agoMs: number,
  outcome: ResultV1['outcome'],
  totalUs: number,
) {
  const closedAtMs = atMs - agoMs;
  const round = newId(closedAtMs);
  await insertRounds(database, [
    roundRow({ id: round, monitor, openedAtMs: closedAtMs, closedAtMs }),
  ]);
  const phases = { ...resultOf().phases, totalUs };
  await insertResults(database, batchOf(resultOf({ monitor, round, outcome, phases })).rows);
  return traceIdOf(round);
}

type Raise = (monitor: Monitor) => Promise<unknown>;

const outage: Raise = (monitor) => {
  const id = newId();
  const message = incidentMessage({
    incident: id,
    since: formatTimestamp(atMs),
    monitor: { ...monitor, target: '' },
  });
  const facts = incidentFacts(monitor, { id, verdict: 'down', regionsDown: [] });
  return insertAlertEvents(database, [{ step: 'opened', facts, message }]);
};
const warning =
  (name: string): Raise =>
  (monitor) =>
    database.transaction((tx) =>
      reportProblems(
        tx,
        { kind: { name }, monitor, atMs, problems: [{ summary: 's', reason: 'r' }] },
        apiUrl,
      ),
    );
const anomaly: Raise = (definition) => {
  const news = {
    end: null,
    kind: 'latency',
    atMs,
    sinceMs: atMs,
    reason: 'r',
    regions: [],
  } as const;
  const message = anomalyMessageOf({ ...news, definition }, apiUrl);
  return database.transaction((tx) => reportAnomaly(tx, definition, message, apiUrl));
};
const traffic =
  (problem: string): Raise =>
  (monitor) =>
    notifyOfTraffic({ kind: 'traffic', monitor, problem }, { database, apiUrl, nowMs: atMs });
const burn =
  (sli: 'latency' | 'availability', countsRequests = false): Raise =>
  (monitor) => {
    const { id, alerts } = monitor;
    const budget = { totalMs: 2, spentMs: 1, leftMs: 1, leftRatio: 0.5 };
    const level = { target: 99, windowMs: 200, budget, countsRequests };
    const about = { slo: `monitor:${id}`, sli };
    const news = { ...about, name: id, monitor: id, level, atMs, sinceMs: atMs };
    const message = writeBurn({ ...news, type: 'burning', pair: '14.4x' }, [], apiUrl);
    const facts = burnFacts({
      ...about,
      severity: 'critical',
      monitor,
      about: [id],
      settleMs: 0,
      alerts,
    });
    return insertAlertEvents(database, [{ step: 'opened', facts, message }]);
  };

test.each([
  ['outage', 'own', outage],
  ['slow', 'slowest', warning('slow')],
  ['intermittent', 'failed', warning('intermittent')],
  ['certificate', 'latest', warning('certificate')],
  ['anomaly', 'slowest', anomaly],
  ['latency-burn', 'slowest', burn('latency')],
  ['availability-burn', 'failed', burn('availability')],
  ['traffic-burn', 'failedRequest', burn('availability', true)],
  ['traffic-errors', 'failedRequest', traffic('traffic.errorRate < 1%, but it is 9%')],
  ['traffic-latency', 'slowRequest', traffic('traffic.p99 < 1s, but it is 2s')],
] as const)('%s links to the trace: %s', async (id, which, raise) => {
  const settings = { labels: { service: 'shop' }, slo: { target: 99 }, alerts: [{ notify: id }] };
  await database.query('insert into channel (id, definition) values ($1, $2)', [
    id,
    { id, type: 'webhook' },
  ]);
  await insertMonitor(database, id, settings);
  const traceId = {
    ...TRACES,
    slowest: await check(id, 30_000, 'up', 900_000),
    failed: await check(id, 20_000, 'down', 5_000_000),
    latest: await check(id, 10_000, 'up', 20_000),
  }[which];
  await raise(monitorOf(id, settings));
  for (const laterMs of [0, 120_000]) {
    const clock = (): number => atMs + laterMs;
    await routerOver('PostgreSQL', {
      database,
      apiUrl,
      links,
      clock,
      log: pino({ enabled: false }),
      onQueued: () => undefined,
    }).look();
  }
  const { rows } = await database.query<{ payload: Message }>(
    'select payload from outbox where channel = $1',
    [id],
  );
  const fromMs = atMs - 900_000;
  const from = encodeURIComponent(formatTimestamp(fromMs));
  expect(buildStories(rows[0]!.payload)[0]?.links.slice(2)).toEqual([
    { label: 'Dashboard', url: `https://graphs.example/${id}?from=${fromMs}` },
    { label: 'Logs', url: `https://logs.example/?q={app="shop"}%20${traceId}&from=${from}` },
    { label: 'Trace', url: `https://traces.example/${traceId}` },
  ]);
});
