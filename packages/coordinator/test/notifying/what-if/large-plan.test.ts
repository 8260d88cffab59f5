/** A plan that edits every monitor, some of which have a stored past: how much longer its replay takes, and what it leaves out. */
// @module-tag timed
import { checkDigest } from '@trustmonitor/evidence';
import {
  completeMonitor,
  DAY_MS,
  formatTimestamp,
  HOUR_MS,
  MINUTE_MS,
  type MonitorInput,
  type PlanResult,
  type Replay,
  type Tuning,
} from '@trustmonitor/protocol';
import { until } from '@trustmonitor/testkit/until';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { promisedMs } from '../../../../../test/faults/support/scale.ts';
import { isLongRun } from '../../../../../test/support/long-run.ts';
import { openDatabase } from '../../../src/platform/store/database.ts';
import { hasDirtyMinutes } from '../../../src/platform/store/rollups/index.ts';
import { insertResults, insertRounds } from '../../../src/platform/store/rounds/index.ts';
import { insertChanges } from '../../../src/platform/store/timeline.ts';
import { testNetwork } from '../../support/network.ts';
import { startReceiver } from '../../support/receiver.ts';
import { newId } from '../../support/rows.ts';
import { drawHistory, live, startDraws, type Life } from '../../support/twins.ts';

const network = await testNetwork();
await network.start();
const { api, sql } = network;
const receiver = await startReceiver();
const database = await openDatabase({ url: network.config.databaseUrl });
afterAll(() => Promise.all([receiver.close(), database.close()]));

const [MONITORS, NOISY] = isLongRun ? [1_000, 30] : [10, 2];
const inputOf = (n: number, more: object = {}) =>
  ({
    id: `m${n}`,
    name: `M${n}`,
    url: `https://m${n}.example/`,
    assertions: ['status < 400'],
    ...(n < NOISY && { alerts: [{ notify: `m${n}` }] }),
    ...more,
  }) as MonitorInput;
/** A simulated monitor has one phone, whatever it is called. */
const monitorOf = (n: number, more: object = {}) => ({
  ...completeMonitor(inputOf(n, more)),
  alerts: null,
});
const listInputs = (more: object, from = 0, to = MONITORS) =>
  Array.from({ length: to - from }, (_, n) => inputOf(from + n, more));

/** Writes what the loop and the router would have. */
async function store({ monitor, rounds, alerts, sent, history }: Life): Promise<void> {
  const [{ id }, check] = [monitor, checkDigest(monitor.check)];
  const named = rounds.map((round) => ({ ...round, id: newId(round.openedAt) }));
  await insertRounds(
    database,
    named.map(({ id: round, openedAt, closedAt, verdict, members, results }) => {
      const votes = results.map(({ result: { region, agent, outcome } }) => ({
        region,
        agent,
        vote: outcome,
        slow: false,
      }));
      return {
        id: round,
        monitor: id,
        revision: 1,
        openedAtMs: openedAt,
        closedAtMs: closedAt,
        verdict,
        required: 2,
        members,
        votes,
      };
    }),
  );
  const rows = named.flatMap(({ id: round, closedAt, results }) =>
    results.map(({ result: given, askedAt, tookMs }) => {
      const result = { ...given, monitor: id, check, round, startedAt: formatTimestamp(askedAt) };
      return {
        result,
        leaf: JSON.stringify(result),
        batch: check,
        index: 0,
        counted: askedAt + tookMs <= closedAt,
      };
    }),
  );
  await insertResults(database, rows);
  const changes = rounds.flatMap(({ openedAt: atMs, verdict: state }, i) =>
    state === rounds[i - 1]?.verdict ? [] : { monitor: id, atMs, state },
  );
  await insertChanges(database, [
    ...changes,
    { monitor: id, atMs: history.untilMs, state: 'unwatched' },
  ]);
  const ids = new Map(alerts.map(({ id: key, openedAt }) => [key, newId(openedAt)]));
  for (const { step, facts: given, atMs } of alerts.flatMap(({ events }) => events)) {
    const facts = { ...given, key: ids.get(given.key) };
    await sql.rows(
      'insert into alert_event (key, step, facts, message, at, routed_at) values ($1, $2, $3, $4, $5, $5)',
      [facts.key, step, facts, { incident: facts.key }, new Date(atMs)],
    );
  }
  for (const { id: key } of sent) {
    await sql.rows('insert into outbox (channel, payload, delivered_at) values ($1, $2, now())', [
      id,
      { type: 'incident.opened', incident: ids.get(key) },
    ]);
  }
}

const lives = Array.from({ length: NOISY }, (_, n) => {
  const startMs = Date.now() - 9 * HOUR_MS - Math.round((n / NOISY) * 12 * DAY_MS);
  return live(drawHistory(startDraws(n + 1), startMs), monitorOf(n));
});

/** A job stops this target for 12 minutes each night. */
const NIGHTLY = { id: 'nightly', url: 'https://nightly.example/', interval: '10m' };
function liveNightly(): Life {
  const startMs = Date.now() - (Date.now() % DAY_MS) - 5 * DAY_MS;
  const faults = [0, 1, 2, 3].map((day) => {
    const fromMs = startMs + day * DAY_MS + 3 * HOUR_MS;
    return { fromMs, toMs: fromMs + 12 * MINUTE_MS, regions: ['ap', 'eu', 'us'] };
  });
  return live({ faults, startMs, untilMs: startMs + 4 * DAY_MS }, completeMonitor(NIGHTLY));
}

beforeAll(async () => {
  const all = [...lives, liveNightly()];
  const nightly = { ...NIGHTLY, alerts: [{ notify: 'nightly' }], enabled: false };
  const channels = all.map(({ monitor: { id } }) => ({
    id,
    type: 'ntfy',
    topic: id,
    url: receiver.url,
  }));
  const applied = await api.call('POST', '/v1/apply', {
    body: { channels, monitors: [...listInputs({ enabled: false }), nightly] },
  });
  expect(applied.status, applied.text).toBe(200);
  await sql.rows("update monitor set created_at = now() - interval '30 days'");
  for (const life of all) await store(life);
  await until('the rollups', async () => !(await hasDirtyMinutes(database, new Date())));
}, 600_000);

async function plan(
  monitors: MonitorInput[],
  query = '',
): Promise<{ replay: Replay | undefined; tookMs: number }> {
  const startedAt = performance.now();
  const { body } = await api.call<PlanResult>('POST', `/v1/plan${query}`, { body: { monitors } });
  return { replay: body.replay, tookMs: Math.round(performance.now() - startedAt) };
}

const PATIENT = { confirm: { after: '90s' } };
const STRICT = { assertions: ['status < 400', 'latency < 400ms'] };

test.each([
  ['healthy monitors', listInputs(PATIENT, NOISY)],
  ['a longer wait', listInputs(PATIENT)],
  ['a stricter limit', listInputs(STRICT)],
])('a plan of %s takes at most two seconds longer', async (name, monitors) => {
  for (let run = 0; run < (isLongRun ? 3 : 1); run += 1) {
    const [plain, { replay, tookMs }] = [
      await plan(monitors, '?replay=false'),
      await plan(monitors),
    ];
    if (isLongRun)
      process.stdout.write(
        `${name}: ${plain.tookMs} ms, with the replay ${tookMs} ms. ${replay?.summary} ${replay?.leftOut.join(' ')}\n`,
      );
    expect.soft(tookMs - plain.tookMs).toBeLessThan(promisedMs(2_000));
    const isWhole = replay?.summary.startsWith('In the last 14 days') === true;
    expect(
      isWhole || `${replay?.summary} ${replay?.leftOut.join()}`.includes('too much to replay'),
    ).toBe(true);
  }
});

test('a stricter limit finds its hours in the rollups', async () => {
  const life = lives.find(({ history }) =>
    history.faults.some(
      ({ tookMs = Infinity, fromMs, toMs }) => tookMs < 10_000 && toMs - fromMs > 90_000,
    ),
  )!;
  const n = lives.indexOf(life);
  const { body } = await api.call<{ replay: Replay }>('POST', '/v1/replay', {
    body: { monitor: inputOf(n, STRICT) },
  });
  const truth = live(life.history, monitorOf(n, STRICT)).pages.length;
  expect(body.replay.pages?.before).toBe(life.pages.length);
  expect(body.replay.pages?.least).toBeLessThanOrEqual(truth);
  expect(body.replay.pages?.most).toBeGreaterThanOrEqual(truth);
  expect(
    body.replay.outages.some(({ incident, outcome }) => incident === null && outcome === 'added'),
  ).toBe(true);
});

test('outages that keep a schedule get a maintenance window', async () => {
  const { maintenance, afterMs } = await api.get<Tuning>('/v1/monitors/nightly/tuning');
  expect(afterMs).toBeNull();
  expect(maintenance?.summary).toMatch(/^All 4 outages began between 03:0\d and 03:\d\d UTC\.$/);
  expect(maintenance?.yaml).toContain(`  - cron: '${maintenance?.window.cron}'`);
  const body = { ...maintenance?.window, id: 'nightly', selector: { monitors: ['nightly'] } };
  expect((await api.call('POST', '/v1/maintenance', { body })).status).toBe(201);
});
