/** SLOs that count users' requests, against figures worked out by hand. */
import { bucketOf } from '@trustmonitor/alerting';
import { completeSlo, formatTimestamp, writtenSlo } from '@trustmonitor/protocol';
import { pino } from 'pino';
import { expect, test } from 'vitest';
import { budgetHistory } from '../../../src/alerting/slo/budget-history.ts';
import { loadObjectives } from '../../../src/alerting/slo/objectives.ts';
import { readOpenBurns } from '../../../src/alerting/slo/open-burns.ts';
import { selectRequestSlices } from '../../../src/alerting/slo/requests-table.ts';
import { upsertSlo } from '../../../src/alerting/slo/slos-table.ts';
import { budgetSpending } from '../../../src/alerting/slo/spending.ts';
import { statusesOf } from '../../../src/alerting/slo/status.ts';
import { SloWatch } from '../../../src/alerting/slo/watch.ts';
import { rollUpTraffic } from '../../../src/alerting/traffic/roller.ts';
import { insertReport } from '../../../src/alerting/traffic/traffic-table.ts';
import { insertMonitor, newId } from '../../support/rows.ts';
import { testStore } from '../../support/database.ts';
import { monitorOf } from '../../support/scheduled.ts';
import { Calm } from '../../../src/platform/runtime/calm.ts';

const { database } = await testStore();
const MINUTE = 60_000;
const T0 = Date.UTC(2026, 2, 10);
const at = (minute: number): number => T0 + minute * MINUTE;
const NOW = at(601);

/** In each step of these minutes. One request in ten is slow. */
function report(stage: string, [from, to]: [number, number], requests: number, errors: number) {
  const sums = Array.from({ length: (to - from) * 6 }, (_, i) => ({
    service: 'shop',
    stage,
    at: formatTimestamp(at(from) + i * 10_000),
    requests,
    errors,
    clientErrors: 0,
    unread: 0,
    totalUs: 0,
    saturationPpm: null,
    buckets: [bucketOf(80_000), bucketOf(900_000)],
    counts: [requests * 0.9, requests * 0.1],
  }));
  return insertReport(
    database,
    { v: 1, network: 'n', agent: 'a', id: newId(T0), seq: 1, sums },
    new Date(0),
  );
}

const input = {
  id: 'shop',
  name: 'Shop',
  selector: {},
  target: 99,
  source: 'traffic',
  latency: { threshold: '500ms', target: 80 },
} as const;
for (const id of ['web', 'api']) await insertMonitor(database, id, { labels: { service: 'shop' } });
await insertMonitor(database, 'unlabelled');
await database.query('update monitor set created_at = $1', [new Date(T0)]);
await upsertSlo(database, { definition: completeSlo(input), owner: null });
// 80 minutes were read: 12,000 + 1,200 + 30,000 good requests, and 30,000 that failed.
await report('stable', [0, 20], 100, 0);
await report('canary', [0, 20], 10, 0);
await report('stable', [540, 590], 100, 0);
await report('stable', [590, 600], 500, 500);
const SPENT_MS = Math.round((30_000 / 73_200) * 80 * MINUTE);
const objectives = await loadObjectives(database, {});

test('a short window says how much of it was measured, if that is only a part', async () => {
  const [status] = await statusesOf(database, objectives, NOW);
  const measured = status?.indicators[0]?.burn.map(({ shortMeasuredMs }) => shortMeasuredMs);
  expect(measured).toEqual([undefined, undefined, 60 * MINUTE, 60 * MINUTE]);
});

test('a service counts once, by request, before and after the rollup', async () => {
  const [before] = await statusesOf(database, objectives, NOW);
  expect(before?.indicators).toMatchObject([
    {
      requests: { all: 73_200, bad: 30_000 },
      ratio: 43_200 / 73_200,
      measuredMs: 80 * MINUTE,
      unknownMs: 520 * MINUTE,
      budget: { totalMs: 432 * MINUTE, spentMs: SPENT_MS },
    },
    { requests: { all: 73_200, bad: 7_320 }, ratio: 0.9 },
  ]);
  await rollUpTraffic(database, NOW);
  expect(await statusesOf(database, objectives, NOW)).toEqual([before]);
});

test('the budget over time starts with the monitors, falls with the failures, and ends at the status', async () => {
  const { times, indicators } = await budgetHistory(database, objectives[0]!, NOW);
  const [status] = await statusesOf(database, objectives, NOW);
  expect([times[0], times.at(-1)]).toEqual([formatTimestamp(T0), formatTimestamp(at(600))]);
  // Equal numbers of requests fail in each of the last ten minutes.
  const spentBy = (time: string) =>
    (Math.max(0, Date.parse(time) - at(590)) / (10 * MINUTE)) * SPENT_MS;
  expect(indicators[0]?.leftRatios).toEqual(
    times.map((time) => expect.closeTo(1 - spentBy(time) / (432 * MINUTE), 9) as number),
  );
  expect(indicators.map(({ leftRatios }) => leftRatios.at(-1))).toEqual(
    status?.indicators.map(({ budget }) => budget.leftRatio),
  );
});

test('maintenance is cut out of an hour to the minute', async () => {
  const grid = { startsMs: [T0], hoursFromMs: T0, minutesFromMs: at(120), toMs: at(240) };
  const excluded = [{ fromMs: at(5), toMs: at(18) }];
  const slices = await selectRequestSlices(
    database,
    { service: 'shop', bucket: null, excluded },
    grid,
  );
  expect(slices.map(({ fromMs, requests }) => [fromMs, requests])).toEqual(
    [0, 1, 2, 3, 4, 18, 19].map((minute) => [at(minute), 660]),
  );
});

test('the budget burns although no check has failed', async () => {
  await new SloWatch({
    calm: new Calm(),
    database,
    clock: () => NOW,
    apiUrl: 'https://tm.example',
    log: pino({ level: 'silent' }),
  }).run();
  const { rows } = await database.query(`select key, message -> 'burn' as burn from alert_event`);
  expect(rows).toMatchObject([
    { key: 'slo/shop/availability', burn: { pair: '14.4x', longRate: expect.closeTo(50, 5) } },
  ]);
});

test('only an incident of a monitor of the service accounts for its burn', async () => {
  const explainersWith = async (monitor: string) => {
    await database.query(
      `insert into incident (id, monitor, kind, verdict, summary, opened_at)
       values (uuid7(), $1, 'down', 'down', '{}', $2)`,
      [monitor, new Date(at(590))],
    );
    const log = pino({ level: 'silent' });
    await new SloWatch({
      calm: new Calm(),
      database,
      clock: () => NOW,
      apiUrl: 'https://tm.example',
      log,
    }).run();
    await database.query('delete from incident');
    return (await readOpenBurns(database)).burnCauses.get('slo/shop/availability')?.explainers;
  };
  expect(await explainersWith('unlabelled')).toEqual([]);
  expect(await explainersWith('api')).toEqual(['api']);
});

test('an incident is charged with the requests that failed during it', async () => {
  await database.query(
    `insert into incident (id, monitor, kind, verdict, summary, opened_at)
     values (uuid7(), 'api', 'down', 'down', '{"reason": "500"}', $1)`,
    [new Date(at(590))],
  );
  const retention = { minuteDays: 7, hourDays: 180 };
  const spending = await budgetSpending(database, objectives[0]!, {
    nowMs: NOW,
    fromMs: T0,
    totalMs: 1,
    retention,
  });
  expect(spending).toMatchObject({
    incidents: [{ monitor: 'api', spentMs: SPENT_MS }],
    besideMs: 0,
  });
});

test('it is exported as written, and needs a service', () => {
  expect(writtenSlo(completeSlo(input))).toEqual(input);
  expect(() => monitorOf('x', { slo: { target: 99, source: 'traffic' } })).toThrow(
    'label `service`',
  );
  expect(() => completeSlo({ ...input, degraded: 'bad' })).toThrow('applies to checks only');
});

test('abandoned requests spend a budget only by a judgement, and those without a status prove nothing', async () => {
  const count = async (service: string, details: object, strict = {}) => {
    await insertMonitor(database, service, {
      labels: { service },
      slo: { target: 99, source: 'traffic' },
      strict,
    });
    await database.query('update monitor set created_at = $1', [new Date(T0)]);
    const counts = { requests: 100, errors: 0, clientErrors: 0, unread: 0, totalUs: 0 };
    const sums = [
      {
        service,
        stage: 'stable',
        at: formatTimestamp(T0),
        ...counts,
        saturationPpm: null,
        buckets: [],
        counts: [],
      },
    ];
    await insertReport(
      database,
      { v: 1, network: 'n', agent: 'a', id: newId(T0), seq: 1, sums },
      new Date(0),
      { sums: [details] },
    );
    await rollUpTraffic(database, NOW);
    const [status] = await statusesOf(
      database,
      await loadObjectives(database, { id: `monitor:${service}` }),
      NOW,
    );
    return status?.indicators[0]?.ratio;
  };
  const [hung, off] = [{ abandoned: 20, internal: 20 }, { requestOutcomes: false }];
  expect(await count('new', hung)).toBe(0.75);
  expect(await count('stored', hung, off)).toBe(1);
  expect(await count('mute', { unknown: 100 }, off)).toBeNull();
});
