/** From rounds to burn rate notifications, with a real database and a fake clock. */
import { checkDigest } from '@trustmonitor/evidence';
import type { Verdict } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { closedPort } from '@trustmonitor/testkit/targets';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { rollUp } from '../../../src/history/rollups/roll-up.ts';
import { loadObjectives, type SloSelection } from '../../../src/alerting/slo/objectives.ts';
import { budgetSpending } from '../../../src/alerting/slo/spending.ts';
import { statusesOf } from '../../../src/alerting/slo/status.ts';
import { SloWatch } from '../../../src/alerting/slo/watch.ts';
import { buildStory } from '../../../src/messages/story.ts';
import type { SloMessage } from '../../../src/messages/kinds/slo.ts';
import { markMonitorsDeleted } from '../../../src/platform/store/monitors.ts';
import { insertRevisions } from '../../../src/platform/store/revisions.ts';
import { ensurePartitionsBetween } from '../../../src/platform/store/partitions.ts';
import { insertResults } from '../../../src/platform/store/rounds/index.ts';
import { insertSilence } from '../../../src/notifying/routing/silences-table.ts';
import { insertTimedRounds } from '../../support/timeline.ts';
import { upsertSlo } from '../../../src/alerting/slo/slos-table.ts';
import { loadToldAlerts } from '../../../src/notifying/delivery/told-alerts.ts';
import {
  selectWarningPage,
  type WarningFilter,
} from '../../../src/alerting/warnings/warnings-table.ts';
import { Reach } from '../../../src/platform/teams/index.ts';
import { Sql, testStore } from '../../support/database.ts';
import { routerOverBoth } from '../../support/routers.ts';
import { insertMaintenance, newId, resultOf, roundRow } from '../../support/rows.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { storedAlerts } from '../../../src/notifying/routing/stored-alerts.ts';
import { describeAlert } from '../../../src/notifying/alerts/kinds.ts';
import { acknowledgeMessage } from '../../../src/notifying/delivery/ack-link.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const CLOSED_PORT = await closedPort();

const testing = await testStore();
const { database } = testing;
const sql = new Sql(testing.url);
afterAll(() => sql.close());

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
const T0 = Date.UTC(2026, 2, 10);
const KEEP = { rawDays: 14, minuteDays: 7 };
const INTERVAL = 30_000;

let now = T0;
const watch = (on = database): SloWatch =>
  new SloWatch({
    calm: new Calm(),
    database: on,
    clock: () => now,
    apiUrl: 'https://tm.example',
    log: pino({ level: 'silent' }),
  });
const router = routerOverBoth({
  database,
  clock: () => now,
  apiUrl: 'https://tm.example',
  onQueued: () => undefined,
  log: pino({ level: 'silent' }),
});

beforeAll(async () => {
  await ensurePartitionsBetween(database, T0 / DAY - 1, T0 / DAY + 2);
  await database.query(`insert into channel (id, definition) values ('ops', $1), ('web', $2)`, [
    JSON.stringify({ id: 'ops', type: 'webhook', url: `http://127.0.0.1:${CLOSED_PORT}/` }),
    JSON.stringify({ id: 'web', type: 'webhook', url: `http://127.0.0.1:${CLOSED_PORT}/` }),
  ]);
  const latency = { threshold: '300ms', target: 90 };
  const alerts = [{ notify: 'ops' }];
  for (const [id, more] of [
    ['shop', { slo: { target: 99.5 }, alerts, group: 'web' }],
    ['cart', { slo: { target: 99, latency }, alerts, group: 'web' }],
    ['quiet', { slo: { target: 99.9 } }],
  ] as const) {
    const definition = monitorOf(id, more);
    await insertRevisions(database, [
      { definition, revision: 1, checkDigest: checkDigest(definition.check), sealedSecrets: {} },
    ]);
  }
  await sql.rows('update monitor set created_at = $1', [new Date(T0)]);
  await sql.rows(`insert into routing (definition) values ('{"groupIntervalMs": 0}')`);
  const level = { target: 99.9, windowMs: 7 * DAY, degraded: 'good', partial: 'good' } as const;
  await upsertSlo(database, {
    definition: {
      id: 'web',
      name: 'The web',
      selector: { groups: ['web'] },
      level: { ...level, latency: null },
      alerts: [{ notify: 'web', onResolve: true }],
    },
    owner: null,
  });
});

/** Stores and rolls up rounds of all monitors until `untilMs`. */
async function advanceTo(untilMs: number, verdicts: Record<string, Verdict> = {}, slowMs = 100) {
  for (const monitor of ['shop', 'cart', 'quiet']) {
    const rounds = [];
    for (let at = now; at < untilMs; at += INTERVAL) {
      const verdict = verdicts[monitor] ?? 'up';
      rounds.push(roundRow({ id: newId(at), monitor, verdict, votes: [], openedAtMs: at }));
    }
    await insertTimedRounds(database, rounds);
    if (monitor !== 'cart') continue;
    await insertResults(
      database,
      rounds.map(({ id }) => {
        const result = resultOf({ monitor, round: id, outcome: 'up', failure: null });
        const phases = { ...result.phases, totalUs: slowMs * 1_000 };
        return {
          result: { ...result, phases },
          leaf: JSON.stringify({ ...result, phases }),
          batch: 'ab',
          index: 0,
          counted: true,
        };
      }),
    );
  }
  now = untilMs;
  await rollUp(database, KEEP, now);
}

const statusesFor = async (selection: SloSelection) =>
  statusesOf(database, await loadObjectives(database, selection), now);

/** What was written to channels since the last call: channel, type, objective, indicator, pair. */
async function notified(): Promise<string[]> {
  return (await messages()).map(({ channel, payload: { type, slo, sli, burn } }) =>
    [channel, type, slo, sli, burn.pair].join(' '),
  );
}

async function messages(): Promise<{ channel: string; payload: SloMessage }[]> {
  while (await router.look()) continue;
  return sql.rows<{ channel: string; payload: SloMessage }>(
    `with gone as (delete from outbox returning number, channel, payload)
     select channel, payload from gone order by channel, payload->>'slo', number`,
  );
}

/** Advances minute by minute, evaluating after each. */
async function minutes(by: SloWatch, count: number, verdicts?: Record<string, Verdict>) {
  for (let i = 0; i < count; i += 1) {
    await advanceTo(now + MINUTE, verdicts);
    await by.run();
  }
}

test('a burning budget is notified once, with the arithmetic, and so is its recovery', async () => {
  await advanceTo(T0 + 3 * HOUR);
  const first = watch();
  await first.run();
  expect(await notified()).toEqual([]);
  // 14.4 x 0.5 % of an hour is 259 s. Longer windows count their full length, measured or not.
  await minutes(first, 8, { shop: 'down' });
  const began = (await messages()).filter(({ channel }) => channel === 'ops');
  expect(began.map(({ payload }) => payload.burn.pair)).toEqual(['14.4x']);
  const paged = began.at(-1);
  expect(paged?.payload).toMatchObject({
    type: 'slo.burning',
    slo: 'monitor:shop',
    monitor: 'shop',
    severity: 'critical',
    objective: { target: 99.5, window: '30d' },
    burn: { pair: '14.4x', long: '1h', short: '5m' },
    budget: { totalMs: 216 * MINUTE },
    links: {
      slo: 'https://tm.example/slos/monitor%3Ashop',
      runbook: 'https://tm.example/runbooks/slo.burning.md',
    },
  });
  expect(paged?.payload.summary).toMatch(
    /^The shop burns its error budget of availability: at 200x the 216 minutes of the 30-day budget last 3\.6 hours; 208 minutes are left, enough for 3\.5 hours$/,
  );
  const story = buildStory(paged!.payload);
  expect([story.alert, story.severity, story.keys]).toEqual([
    'open',
    'critical',
    ['slo/monitor:shop/availability'],
  ]);

  // It is open for those who see all of its monitors, and its message acknowledges it.
  const listOpen = async (filter: WarningFilter) =>
    (await selectWarningPage(database, { state: 'open', ...filter }, 9))
      .map(({ slo }) => slo!)
      .toSorted();
  expect(await listOpen({ monitor: 'shop' })).toEqual(['monitor:shop', 'web']);
  expect(await listOpen({ among: ['shop'] })).toEqual(['monitor:shop']);
  const stored = storedAlerts(database);
  const loadTold = () => loadToldAlerts({ database, stored }, paged!, Reach.ALL);
  const actor = { name: 'ada', address: null, requestId: null };
  await acknowledgeMessage(stored, await loadTold(), { actor, atMs: now });
  expect((await messages()).map(({ payload }) => buildStory(payload))).toMatchObject([
    { alert: 'acknowledge', keys: story.keys },
  ]);

  // Another coordinator does not repeat the alert, and two at once send one recovery.
  const both = [watch(), watch(await testing.open())];
  await both[0]!.run();
  expect(await notified()).toEqual([]);
  for (let i = 0; i < 40; i += 1) {
    await advanceTo(now + MINUTE);
    await Promise.all(both.map((one) => one.run()));
  }
  const end = await messages();
  // Its figures are those of the last evaluation, and not of its page.
  expect((await loadTold()).map(describeAlert)).toMatchObject([
    { title: expect.stringMatching(/^The shop has used \d+ % of its error budget$/) as string },
  ]);
  expect((await loadTold())[0]!.message).not.toMatchObject({ burn: paged!.payload.burn });
  expect(await loadTold()).toMatchObject([
    { resolvedAtMs: expect.any(Number) as number, ack: { by: 'ada' } },
  ]);
  const shop = end.filter(({ payload }) => payload.slo === 'monitor:shop');
  expect(shop.map(({ payload }) => payload.type)).toEqual(['slo.recovered']);
  expect(buildStory(shop[0]!.payload)).toMatchObject({
    alert: 'close',
    keys: ['slo/monitor:shop/availability'],
  });
  expect(shop[0]!.payload.summary).toMatch(
    /any more; 20\d minutes of the 216 minutes of the 30-day/,
  );
  expect(end.filter(({ payload }) => payload.slo === 'web')).toHaveLength(1);
});

test('the status reports measured, remaining and unknown time', async () => {
  const [shop, ...rest] = await statusesFor({ id: 'monitor:shop' });
  expect(rest).toEqual([]);
  const [status] = shop!.indicators;
  const { measuredMs, unknownMs, budget, ratio, alert } = status!;
  expect(budget.spentMs).toBe(8 * MINUTE);
  expect(ratio).toBeCloseTo(1 - (8 * MINUTE) / measuredMs, 12);
  expect(measuredMs + unknownMs).toBe(Date.parse(status!.to) - T0);
  expect(alert).toEqual({ state: 'quiet', pair: null, severity: null, since: null });
  const both = await statusesFor({ monitor: 'cart' });
  expect(both.map(({ id, monitors }) => [id, monitors])).toEqual([
    ['monitor:cart', 1],
    ['web', 2],
  ]);
  const web = both[1]!.indicators[0]!.budget;
  expect([web.spentMs, web.totalMs]).toEqual([8 * MINUTE, Math.round(0.001 * 7 * DAY * 2)]);
});

test('downtime in maintenance is excluded, unless the window counts it', async () => {
  const monitors = ['shop', 'quiet'];
  const span = { fromMs: now, toMs: now + 30 * MINUTE };
  await insertMaintenance(database, { monitors: ['quiet'], ...span, uptime: 'excluded' });
  await insertMaintenance(database, { monitors: ['shop'], ...span, uptime: 'counted' });
  await insertSilence(database, {
    claim: null,
    match: { groups: ['w*'] },
    startsAt: new Date(now),
    endsAt: new Date(now + HOUR),
    reason: 'we know',
    createdBy: 'a test',
  });
  const before = await Promise.all(monitors.map(spentOf));
  const one = watch();
  await minutes(one, 10, { quiet: 'down', shop: 'down' });
  await minutes(one, 2);
  const after = await Promise.all(monitors.map(spentOf));
  expect(after.map((spent, i) => spent.spentMs - before[i]!.spentMs)).toEqual([10 * MINUTE, 0]);
  expect(after.map((spent, i) => spent.besideMs - before[i]!.besideMs)).toEqual([10 * MINUTE, 0]);
  const knownMs = after.map((spent, i) => spent.knownMs - before[i]!.knownMs);
  expect(knownMs).toEqual([12 * MINUTE, 0]);
  // The budgets burn, but neither the monitor's SLO nor the shared one notifies.
  expect(await notified()).toEqual([]);
  const held = await sql.rows(
    `select key, state -> 'tracks' -> 0 -> 'held' ->> 'kind' as held from alert
      where ended_at is null order by key`,
  );
  expect(held).toEqual([
    { key: 'slo/monitor:shop/availability', held: 'maintenance' },
    // Muted like the monitors that spent the budget.
    { key: 'slo/web/availability', held: 'maintenance' },
  ]);
  await advanceTo(now + 3 * HOUR);
  await one.run();
  expect(await notified()).toEqual([]);
});

/** The status of the monitor's SLO. `knownMs` covers its window, measured or not. */
async function spentOf(monitor: string) {
  const [objective] = await loadObjectives(database, { id: `monitor:${monitor}` });
  const [status] = (await statusesOf(database, [objective!], now))[0]!.indicators;
  const { budget, measuredMs, unknownMs, from } = status!;
  const { besideMs } = await budgetSpending(database, objective!, {
    nowMs: now,
    fromMs: Date.parse(from),
    totalMs: budget.totalMs,
    retention: { minuteDays: 7, hourDays: 400 },
  });
  return { spentMs: budget.spentMs, besideMs, knownMs: measuredMs + unknownMs };
}

test('slow responses spend a separate budget, and deleting or pausing ends the alert', async () => {
  await notified();
  const one = watch();
  // 6 x 10 % of six hours are 216 minutes; of the seven that the window may begin before, 252.
  for (let i = 0; i < 30; i += 1) {
    await advanceTo(now + 10 * MINUTE, {}, 900);
    await one.run();
  }
  const burning = (await notified()).filter((line) => line.includes('cart'));
  expect(burning[0]).toMatch(/^ops slo.burning monitor:cart latency /);
  const [cart] = await statusesFor({ id: 'monitor:cart' });
  const [available, latency] = cart!.indicators;
  expect(available!.budget.spentMs).toBe(0);
  expect(latency!.answers!.slow).toBe(598);
  expect(latency!.budget.spentMs).toBeGreaterThan(290 * MINUTE);
  await markMonitorsDeleted(database, ['cart']);
  await one.run();
  const [gone] = await messages();
  expect(gone!.payload).toMatchObject({ type: 'slo.recovered', slo: 'monitor:cart', budget: null });
  expect(gone!.payload.summary).toContain('is no longer tracked');
  expect(await sql.count('slo_alert', "slo = 'monitor:cart'")).toBe(0);
});

test('the alert of a budget is routed by the name and labels that its monitor has now', async () => {
  const routes = [
    { match: { labels: { team: 'web' } }, notify: ['web'] },
    { match: { monitors: ['The quiet'] }, notify: ['ops'] },
  ];
  await sql.rows('update routing set definition = $1', [
    { groupIntervalMs: 0, notify: [], routes },
  ]);
  await minutes(watch(), 5, { quiet: 'down' });
  expect(await notified()).toEqual([expect.stringMatching(/^ops slo.burning monitor:quiet /)]);
  const definition = monitorOf('quiet', { slo: { target: 99.9 }, labels: { team: 'web' } });
  await insertRevisions(database, [
    { definition, revision: 2, checkDigest: checkDigest(definition.check), sealedSecrets: {} },
  ]);
  now += MINUTE;
  expect(await notified()).toEqual([expect.stringMatching(/^web slo.burning monitor:quiet /)]);
});
