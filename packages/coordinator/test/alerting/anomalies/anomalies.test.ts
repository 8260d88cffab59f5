/** Anomalies: learning baselines from history, display, notification and recovery. */
import { checkDigest } from '@trustmonitor/evidence';
import {
  anomalyPolicyOf,
  makeUuid7,
  type BaselineResource,
  type LiveEvent,
  type MonitorResource,
  type SilenceResource,
  type StatusResource,
} from '@trustmonitor/protocol';
import { randomBytes } from 'node:crypto';
import { closedPort } from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { AnomalyDetector } from '../../../src/alerting/anomalies/detector.ts';
import { ending } from '../../../src/alerting/anomalies/changes.ts';
import { AnomalyTracker } from '../../../src/alerting/anomalies/tracker.ts';
import { openDatabase, type Database } from '../../../src/platform/store/database.ts';
import { selectMonitor } from '../../../src/platform/store/monitors.ts';
import type { ScheduledMonitor } from '../../../src/core/rounds/scheduler.ts';
import { freezeLeasesOf } from '../../support/freeze-lease.ts';
import {
  HOUR,
  MINUTE,
  NOW,
  REGIONS,
  quietHalfHour,
  rolledUp,
} from '../../support/latency-history.ts';
import { testNetwork, THREE } from '../../support/network.ts';
import { roundOf, scheduledMonitor } from '../../support/scheduled.ts';
import { resultOf } from '../../support/rows.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

/** The shard of all monitors here. The test holds it, so that no real loop watches them. */
const SHARD = 1;
const OWNER = 'the test';
const EPOCH = 1;

const network = await testNetwork();
let database: Database;
beforeAll(async () => {
  database = await openDatabase({ url: network.config.databaseUrl });
  await freezeLeasesOf(network.sql, OWNER);
  await network.sql.rows(
    `update shard set owner = $2, epoch = $3, expires_at = now() + interval '1 day' where id = $1`,
    [SHARD, OWNER, EPOCH],
  );
  await network.start();
  const hook = { id: 'ops', type: 'webhook', url: `http://127.0.0.1:${await closedPort()}/` };
  await network.api.call('PUT', '/v1/channels/ops', { body: hook });
});
afterAll(() => database.close());
beforeEach(() => {
  network.showLogsOnFailure();
  rounds = 0;
  nowMs = NOW;
});

/** Stores a monitor that only the test's tracker follows. */
async function followed(id: string, anomalies: unknown = 'alert') {
  const labels = { team: id };
  await network.api.create(id, {
    enabled: false,
    interval: '30s',
    timeout: '1s',
    anomalies,
    labels,
  });
  await network.sql.rows('update monitor set shard = $2 where id = $1', [id, SHARD]);
  await network.sql.rows(
    `update monitor_revision set definition = jsonb_set(definition, '{enabled}', 'true'),
            created_at = now() - interval '30 days' where monitor = $1`,
    [id],
  );
  const stored = await selectMonitor(database, id);
  if (stored === null) throw new Error('not stored');
  const { definition, checkDigest: digest, shard } = stored;
  const scheduled = { ...scheduledMonitor(id), definition, checkDigest: digest, shard };
  return { id, scheduled, ...coordinatorOf(scheduled) };
}

/** A fresh tracker and detector, as in a newly started coordinator. */
function coordinatorOf(scheduled: ScheduledMonitor, id = OWNER) {
  const list = new Map([[scheduled.definition.id, scheduled]]);
  const tracker = new AnomalyTracker(list);
  const parts = {
    calm: new Calm(),
    scheduler: list,
    database,
    keyRings: { members: THREE },
    me: { id },
    ownership: { owned: new Map([[SHARD, EPOCH]]) },
    clock: () => nowMs,
    lagMs: () => 0,
    links: { apiUrl: 'https://tm.example' },
    log: network.log(),
  };
  return { list, tracker, detector: new AnomalyDetector(parts, tracker) };
}

let nowMs = NOW;
let rounds = 0;
const FORM = { status: 200, headers: {}, redirects: [], bodyBytes: 1_000, bodySha256: null };

/** Closes a round in which every region had this latency. */
function round(
  scheduled: ScheduledMonitor,
  tracker: AnomalyTracker,
  us: number,
  response: object = {},
) {
  const at = NOW + rounds++ * 30_000;
  const id = makeUuid7(at, randomBytes(10));
  const { definition } = scheduled;
  const monitor = definition.id;
  const results = REGIONS.map((region) => {
    const result = resultOf({ monitor, round: id, region, agent: `${region}-1`, outcome: 'up' });
    const check = checkDigest(definition.check);
    const phases = { ...result.phases, totalUs: us };
    const seen = { ...FORM, ...response } as unknown as typeof result.response;
    const all = { ...result, check, phases, response: seen };
    return { result: all, leaf: '', batch: '', index: 0, counted: true };
  });
  const closed = roundOf(Object.fromEntries(REGIONS.map((region) => [region, 'up'])), { id });
  const effect = { type: 'round.closed', round: closed } as const;
  tracker.observe({ results, rounds: [{ scheduled, effect }] });
}

const show = (id: string) => network.api.get<MonitorResource>(`/v1/monitors/${id}`);
/** Waits for `count` notifications about the monitor, and returns their types and summaries. */
const notified = (id: string, count: number) =>
  until(`${count} messages about ${id}`, async () => {
    const rows = await network.sql.rows<{ type: string; summary: string }>(
      `select payload ->> 'type' as type, payload ->> 'summary' as summary from outbox
        where payload -> 'monitor' ->> 'id' = $1 order by number`,
      [id],
    );
    return rows.length < count ? null : rows;
  });

/** A different response shape, with normal latency. */
const LOGIN = { redirects: ['https://x.example/login'], bodyBytes: 90_000 };

/** Waits for the router's state of the monitor's alert. */
const alertOf = (id: string) =>
  until(`an alert of ${id}`, async () => {
    const [alert] = await network.sql.rows<{ held: string | null }>(
      `select state -> 'tracks' -> 0 -> 'held' ->> 'kind' as held from alert where key = $1`,
      [`anomaly/latency/${id}`],
    );
    return alert ?? null;
  });

/** Half an hour of normal latency, then four rounds that are eight times slower. */
async function slowed(id: string, anomalies?: object) {
  const known = await followed(id, anomalies);
  await quietHalfHour(database, id);
  round(known.scheduled, known.tracker, 100_000);
  await known.detector.run();
  for (let i = 0; i < 4; i += 1) round(known.scheduled, known.tracker, 820_000);
  expect(known.tracker.latencyOf(id)?.isAnomalous).toBe(true);
  await known.detector.run();
  return known;
}

test('a latency anomaly is shown and notified, survives a restart, and resolves', async () => {
  const silence = await network.api.call<SilenceResource>('POST', '/v1/silences', {
    body: {
      match: {},
      all: true,
      until: '2999-01-01T00:00:00.000Z',
      reason: 'we know',
    },
  });
  const { id, scheduled } = await slowed('slow');
  expect(await alertOf(id)).toEqual({ held: 'silence' });
  await network.sql.rows(`insert into monitor_state (monitor, state, verdict, last_round_at)
      values ('slow', '{}', 'up', now())`);
  const shown = await show(id);
  expect(shown).toMatchObject({ verdict: 'up', shown: { state: 'degraded', reason: 'anomaly' } });
  expect(shown.openAnomalies).toMatchObject([{ kind: 'latency', regions: REGIONS }]);
  expect(shown.openAnomalies[0]?.summary).toMatch(
    /^820 ms in ap, eu, us; usually \d+ ms \(±\d+\) in the last half hour; \d+ deviations$/,
  );
  const { monitors } = await network.api.get<StatusResource>('/v1/status');
  expect(monitors.anomalous).toBe(1);
  expect(await notified(id, 0)).toEqual([]);
  await network.api.call('DELETE', `/v1/silences/${silence.body.id}`);
  expect(await notified(id, 1)).toMatchObject([{ type: 'monitor.anomalous' }]);

  // After a takeover the anomaly continues without a second notification, then ends.
  const next = coordinatorOf(scheduled);
  round(scheduled, next.tracker, 820_000);
  await next.detector.run();
  for (let i = 0; i < 4; i += 1) round(scheduled, next.tracker, 820_000);
  expect(next.tracker.latencyOf(id)?.isAnomalous).toBe(true);
  await next.detector.run();
  for (let i = 0; i < 8; i += 1) round(scheduled, next.tracker, 100_000);
  await next.detector.run();
  expect((await show(id)).openAnomalies).toEqual([]);
  expect(await notified(id, 2)).toMatchObject([
    { type: 'monitor.anomalous', summary: 'slow is slower than usual, seen from ap, eu, us' },
    { type: 'monitor.normal', summary: 'slow answers as usual again' },
  ]);
  const rows = await network.sql.rows<{ events: LiveEvent[] }>(
    'select events from event order by seq',
  );
  const events = rows.flatMap((row) => row.events).filter((event) => 'summary' in event);
  expect(events.map(({ type }) => type)).toEqual(['monitor.anomalous', 'monitor.normal']);
});

test('a nightly slowdown is not an anomaly, and restored baselines are accurate', async () => {
  const { id, scheduled, tracker, detector } = await followed('calm', { z: 4 });
  expect(anomalyPolicyOf(scheduled.definition)).toMatchObject({ mode: 'show', z: 4, times: 5 });
  await quietHalfHour(database, id);
  const nightly = [...Array<number>(30).fill(100_000), ...Array<number>(15).fill(800_000)];
  for (let day = 1; day <= 7; day += 1) {
    await rolledUp(database, 'hour', id, NOW - 30 * MINUTE - day * 24 * HOUR, nightly);
  }
  round(scheduled, tracker, 100_000);
  await detector.run();
  const known = [...(tracker.latencyOf(id)?.regions.values() ?? [])];
  expect(known.map(({ baseline }) => baseline.hourly.length)).toEqual([1, 1, 1]);
  for (const { baseline } of known) {
    expect(Math.exp(baseline.estimate?.center ?? 0)).toBeGreaterThan(96_000);
    expect(Math.exp(baseline.estimate?.center ?? 0)).toBeLessThan(105_000);
  }
  for (let i = 0; i < 6; i += 1) round(scheduled, tracker, 820_000);
  expect(tracker.latencyOf(id)?.isAnomalous).toBe(false);
  // Another coordinator reads the same rows. The API uses the current hour, which has none.
  const elsewhere = await coordinatorOf(scheduled).detector.usualOf(scheduled.definition);
  expect([...elsewhere.regions.keys()].toSorted()).toEqual(REGIONS);
  const shown = await network.api.get<BaselineResource>(`/v1/monitors/${id}/baseline`);
  expect(shown).toMatchObject({ monitor: id, anomalies: [], regions: [] });
});

test('a shape anomaly notifies if enabled, and survives a restart', async () => {
  const { id, scheduled, tracker, detector } = await followed('form', { shape: 'alert' });
  round(scheduled, tracker, 100_000);
  await detector.run();
  for (let i = 0; i < 130; i += 1) round(scheduled, tracker, 100_000);
  nowMs = NOW + 3_700_000;
  await detector.run();
  // After a takeover the usual shape is loaded from the database.
  const next = coordinatorOf(scheduled);
  round(scheduled, next.tracker, 100_000, LOGIN);
  await next.detector.run();
  for (let i = 0; i < 4; i += 1) round(scheduled, next.tracker, 100_000, LOGIN);
  await next.detector.run();
  // The API's coordinator does not track this monitor, so it reads the database.
  const { form } = await network.api.get<BaselineResource>(`/v1/monitors/${id}/baseline`);
  expect(form).toContainEqual({
    facet: 'status',
    steady: true,
    values: ['200'],
    since: new Date(NOW + 30_000).toISOString(),
  });
  expect((await show(id)).openAnomalies).toMatchObject([
    {
      kind: 'shape',
      regions: REGIONS,
      z: null,
      summary: expect.stringMatching(
        /^it redirects to https:.*login, was none; .* \(ap, eu, us\)$/,
      ),
    },
  ]);
  expect(await notified(id, 1)).toMatchObject([
    { summary: 'form answers in another form than usual, seen from ap, eu, us' },
  ]);
  const last = coordinatorOf(scheduled);
  round(scheduled, last.tracker, 100_000);
  await last.detector.run();
  // After a takeover, every region must report before the anomaly can end.
  for (let i = 0; i < 5; i += 1) round(scheduled, last.tracker, 100_000);
  expect(last.tracker.shapeOf(id)?.isAnomalous).toBe(true);
  round(scheduled, last.tracker, 100_000);
  await last.detector.run();
  expect((await notified(id, 2))[1]).toEqual({
    type: 'monitor.normal',
    summary: 'form answers as usual again',
  });
  expect((await show(id)).openAnomalies).toEqual([]);
});

test('an accepted shape is stored, so a takeover does not notify again', async () => {
  const { id, scheduled, tracker, detector } = await followed('moved', { shape: 'alert' });
  const see = async (by: ReturnType<typeof coordinatorOf>, count: number, response = {}) => {
    for (let i = 0; i < count; i += 1) round(scheduled, by.tracker, 100_000, response);
    await by.detector.run();
  };
  const first = { list: new Map(), tracker, detector };
  await see(first, 1);
  nowMs = NOW + 3_700_000;
  await see(first, 130);
  await see(first, 5, LOGIN);
  expect(await notified(id, 1)).toMatchObject([{ type: 'monitor.anomalous' }]);
  // Skip fifty minutes of rounds; the anomaly still lasts an hour.
  rounds += 100;
  await see(first, 30, LOGIN);
  const accepted = `The anomaly of ${id} ended because what was new has lasted for an hour, and is usual now`;
  expect((await notified(id, 2))[1]).toEqual({ type: 'monitor.normal', summary: accepted });

  const next = coordinatorOf(scheduled);
  await see(next, 1, LOGIN);
  await see(next, 6, LOGIN);
  expect(next.tracker.shapeOf(id)?.isAnomalous).toBe(false);
  expect((await show(id)).openAnomalies).toEqual([]);
});

const setTo = (path: string, value: string) => (id: string) =>
  network.sql.rows(
    `update monitor_revision set definition = jsonb_set(definition, $2, $3) where monitor = $1`,
    [id, path, value],
  );

test('disabling a kind ends its anomaly and keeps shapes, and it can be enabled again', async () => {
  const { id, scheduled, list, tracker, detector } = await slowed('half', {
    mode: 'alert',
    shape: 'show',
  });
  expect(await notified(id, 1)).toMatchObject([{ type: 'monitor.anomalous' }]);
  const forms = tracker.formsOf(scheduled);
  const turn = async (changes: Partial<ReturnType<typeof anomalyPolicyOf>>) => {
    const anomalies = { ...anomalyPolicyOf(scheduled.definition), ...changes };
    list.set(id, { ...scheduled, definition: { ...scheduled.definition, anomalies } });
    await setTo('{anomalies}', JSON.stringify(anomalies))(id);
    nowMs += 6_000;
    await detector.run();
  };
  await turn({ mode: 'off' });
  expect([tracker.latencyOf(id), tracker.shapeOf(id)?.isAnomalous]).toEqual([null, false]);
  expect(await notified(id, 2)).toMatchObject([{}, { type: 'monitor.normal' }]);
  expect((await show(id)).openAnomalies).toEqual([]);
  const { regions } = await detector.usualOf(list.get(id)!.definition);
  expect(regions.size).toBe(0);

  await turn({ mode: 'alert', shape: 'off' });
  expect([tracker.latencyOf(id)?.isAnomalous, tracker.shapeOf(id)]).toEqual([false, null]);
  expect(tracker.formsOf(scheduled)).toEqual(forms);
  // Still slower than the stored baseline, so a new anomaly starts.
  for (let i = 0; i < 4; i += 1) round(list.get(id)!, tracker, 820_000);
  await detector.run();
  expect(tracker.latencyOf(id)?.isAnomalous).toBe(true);
  expect((await show(id)).openAnomalies).toMatchObject([{ kind: 'latency' }]);
  await turn({ mode: 'off', shape: 'off' });
  expect((await show(id)).openAnomalies).toEqual([]);
  expect(tracker.formsOf(scheduled)).toBeNull();
});

test('anomalies of unwatched monitors end even after a takeover', async () => {
  const ways = {
    gone: (id: string) => network.api.call('DELETE', `/v1/monitors/${id}`),
    paused: setTo('{enabled}', 'false'),
    off: setTo('{anomalies,mode}', '"off"'),
  };
  for (const [id, way] of Object.entries(ways)) {
    const { scheduled } = await slowed(id);
    expect(await notified(id, 1)).toMatchObject([{ type: 'monitor.anomalous' }]);
    await way(id);
    // This detector has never tracked the monitor.
    await coordinatorOf(scheduled).detector.run();
    const over = `The anomaly of ${id} ended because the monitor is no longer watched`;
    expect((await notified(id, 2))[1]).toEqual({ type: 'monitor.normal', summary: over });
  }
  expect(await network.sql.count('monitor_anomaly')).toBe(0);
});

test('a changed check ends its anomaly, and nothing is written for shards that are not held', async () => {
  const { id, scheduled, tracker, detector } = await followed('changed');
  const stored = [id, 'latency', 'other', new Date(NOW), 'slow', 9, '{"eu": null}'];
  const insert = 'insert into monitor_anomaly values ($1, $2, $3, $4, $5, $6, $7)';
  await database.query(insert, stored);
  round(scheduled, tracker, 100_000);
  await detector.run();
  expect((await show(id)).openAnomalies).toEqual([]);

  await database.query(insert, stored.with(2, scheduled.checkDigest));
  const lost = coordinatorOf(scheduled, 'not-the-owner');
  lost.tracker.changes.add(ending(scheduled, 'latency', NOW, 'usual'));
  await lost.detector.run();
  expect(lost.tracker.changes.take()).toEqual([]);
  expect((await show(id)).openAnomalies).toHaveLength(1);
});
