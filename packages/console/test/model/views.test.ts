/** The models of the everyday views: coverage, budgets, traffic, assertions, bulk edits and the palette. */
import {
  HOUR_MS,
  MINUTE_MS,
  completeMonitor,
  parseDuration,
  pickQualifiers,
  type MonitorInput,
  type SliStatus,
  type StatusPage,
  type Traffic,
  type TrafficFigures,
  type TrafficSource,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { describeCoverage } from '../../src/model/coverage.ts';
import { assertionLists } from '../../src/monitor-page/assertion-lists.ts';
import { splitManaged } from '../../src/model/managed.ts';
import { search } from '../../src/palette/search.ts';
import {
  budgetSeries,
  describeBurn,
  forecast,
  judgeBudget,
  percentLeft,
} from '../../src/slo/budget-series.ts';
import { restoreQuestion } from '../../src/status-pages/page-draft.ts';
import { rankServices } from '../../src/traffic/services.ts';
import { fitTraffic, meanRequestRate, trafficCharts } from '../../src/traffic/traffic-series.ts';

test.each([
  [4_999, 0, []],
  [3 * MINUTE_MS, 0, ['3 min not measured']],
  [5_000, 2 * MINUTE_MS, ['5 s not measured', '2 min corrected']],
])('a month with a gap of %d ms and a correction of %d ms', (gapMs, correctedMs, words) => {
  const figure = { measuredMs: 719 * HOUR_MS, ...pickQualifiers(gapMs, correctedMs) };
  expect(describeCoverage(figure, 720 * HOUR_MS)).toEqual(words);
});

test('the burn rate is the measured one, never the threshold', () => {
  const words = (pair: SliStatus['alert']['pair'], hour: number | null) =>
    describeBurn({
      alert: { pair },
      burn: [
        { pair: '14.4x', longMs: HOUR_MS, longRate: hour },
        { pair: '6x', longMs: 6 * HOUR_MS, longRate: 49.97 },
      ],
    } as SliStatus).join(' ');
  expect(words('14.4x', 299.86)).toBe('300× over 1 h');
  expect(words('6x', 2)).toBe('50× over 6 h');
  expect(words(null, 0.257)).toBe('0.26× over 1 h');
  expect(words('14.4x', null)).toBe('above 14.4× no recent data');
  expect(words(null, null)).toBe('– no recent data');
});

test.each([
  [0.5, 10, 10, '1 d left', 'low'],
  [0.5, 10, 1_000, '21 min left', 'burning'],
  [0.5, 10, 0, 'Holds', 'ample'],
  [0.5, 0.4, 0.4, 'Holds', 'ample'],
  [0.2, 0, 0, 'Holds', 'low'],
  [0.01, 0.9, 0.9, '8 h left', 'burning'],
  [-0.2, 0, 0, 'Spent', 'spent'],
  [1, null, null, '–', 'ample'],
])('a budget of %s at %s and lately %s: %s', (leftRatio, longRate, shortRate, words, state) => {
  const status = { budget: { leftRatio }, alert: { pair: null }, burn: [{ longRate, shortRate }] };
  expect(forecast(status as SliStatus, 720 * HOUR_MS).words).toBe(words);
  expect(judgeBudget(status as SliStatus, 720 * HOUR_MS)).toBe(state);
});

/** Each bucket has 15 requests a second for so many seconds. */
function trafficOf(step: Traffic['step'], fromMs: number, seconds: readonly number[]): Traffic {
  const at = (i: number): string => new Date(fromMs + i * parseDuration(step)).toISOString();
  const stages = (s: number): Traffic['total'] =>
    s === 0
      ? {}
      : {
          stable: { requests: 15 * s, reportedMs: s * 1_000, failureRate: 0.25 } as TrafficFigures,
        };
  const buckets = seconds.map((s, i) => ({ at: at(i), stages: stages(s) }));
  const total = stages(seconds.reduce((sum, s) => sum + s));
  return { service: 'shop', step, from: at(0), to: at(seconds.length), total, buckets };
}

test('traffic has gaps where nothing was reported, and no dip in a bucket that was reported in part', () => {
  const charts = trafficCharts(trafficOf('1h', 0, [120, 3_600, 0, 10]));
  expect(charts.map(({ name, series }) => [name, series.lines[0]?.values])).toEqual([
    ['Requests', [15, 15, null, 15]],
    ['Errors', [25, 25, null, 25]],
  ]);
});

test.each([
  ['an agent starts and dies', '10s', [4, 15, 15, 1], [null, 15, 15, null]],
  ['it comes back', '1m', [15, 13, null, 13, 15], [15, null, null, null, 15]],
  ['users stay away', '10s', [15, 2, 15, 0, 0], [15, 2, 15, 0, 0]],
  ['a burst begins', '10s', [15, 15, 90], [15, 15, 90]],
  ['one step is known', '10s', [4], [4]],
  ['a whole hour is quiet', '1h', [15, 15, 4], [15, 15, 4]],
] as const)('the rate of requests when %s', (_story, step, rates, shown) => {
  const seconds = parseDuration(step) / 1_000;
  const traffic = trafficOf(
    step,
    0,
    rates.map((rate) => (rate === null ? 0 : seconds)),
  );
  for (const [i, rate] of rates.entries())
    if (rate !== null) traffic.buckets[i]!.stages['stable']!.requests = rate * seconds;
  expect(trafficCharts(traffic)[0]?.series.lines[0]?.values).toEqual(shown);
});

test('the figure of the last minute leaves out the step in which the agent started', () => {
  const traffic = trafficOf('10s', 0, [0, 10, 10, 10]);
  traffic.buckets[1]!.stages['stable']!.requests = 7;
  expect(meanRequestRate(traffic)).toBe(15);
});

test('traffic opens on the service whose requests fail', () => {
  const recent = (requests: number, failed: number) => ({
    requests,
    outcomes: { failed, abandoned: 0 },
  });
  const sources = [
    { service: 'archive', recent: null },
    { service: 'auth', recent: recent(900, 0) },
    { service: 'blog', recent: recent(2, 1) },
    { service: 'shop', stage: 'stable', recent: recent(9_000, 0) },
    { service: 'shop', stage: 'canary', recent: recent(300, 90) },
  ];
  expect(rankServices(sources as TrafficSource[])).toEqual(['shop', 'blog', 'auth', 'archive']);
});

test('the axis of traffic fits its data, in fine steps while they are kept', async () => {
  const day = trafficOf('1h', 0, [0, 0, 20, 0]);
  const fit = (seconds: number[]) =>
    fitTraffic(day, ({ from }) => Promise.resolve(trafficOf('10s', Date.parse(from), seconds)));
  expect(await fit([0, 10, 10, 0])).toEqual(trafficOf('10s', 2 * HOUR_MS + 10_000, [10, 10]));
  expect(await fit([0, 0, 10, 0])).toEqual(trafficOf('1h', 2 * HOUR_MS, [20]));
});

test('assertions include the default, warnings and those of steps', () => {
  const url = 'https://shop.example/';
  const lists = (input: MonitorInput) => assertionLists(completeMonitor(input));
  expect(lists({ url, assertions: ['body contains "ok"'], warn: ['latency < 1s'] })).toEqual([
    { name: 'Required', lines: ['status < 400', 'body contains "ok"'] },
    { name: 'Warns unless', lines: ['latency < 1s'] },
  ]);
  const steps = [{ name: 'login', request: { url }, assertions: ['status == 204'] }];
  expect(lists({ name: 'Order', type: 'journey', steps })).toEqual([
    { name: 'login', lines: ['status == 204'] },
  ]);
  expect(lists({ type: 'tcp', host: 'db.example', port: 5432 })).toEqual([]);
});

test('a bulk edit leaves out what a file manages, but not what was imported', () => {
  const [free, imported, filed] = [{ owner: null }, { owner: 'import' }, { owner: 'infra' }];
  const all = [free, imported, filed];
  expect(splitManaged(all, false)).toMatchObject({ changed: [free, imported], owners: ['infra'] });
  expect(splitManaged(all, true)).toMatchObject({ changed: all, includeOwned: true });
  expect(splitManaged([free, filed], false).includeOwned).toBe(false);
});

test.each([
  ['', ['Silence Wiki', 'Silences', 'Settings', 'Shop', 'Payments']],
  ['shop', ['Shop']],
  ['pa', ['Payments', 'Pause Shop']],
  ['pause sh', ['Pause Shop']],
  ['shop disable', ['Pause Shop']],
  ['silence', ['Silence Wiki', 'Silences']],
  ['si', ['Silences', 'Silence Wiki']],
  ['token', ['Settings']],
])('the palette finds "%s"', (text, expected) => {
  const entries = [
    { words: 'Silences' },
    { words: 'Settings', also: 'tokens' },
    { words: 'Shop' },
    { words: 'Pause Shop', verbs: ['pause', 'disable'] },
    { words: 'Payments' },
    { words: 'Silence Wiki', verbs: ['silence'], isHere: true },
  ];
  expect(search(entries, text).map(({ words }) => words)).toEqual(expected);
});

test.each([
  [0.8996, 89.9],
  [0.99999, 99.9],
  [0.29, 29],
])('a budget of %d is the same figure in its row and its chart', (ratio, shown) => {
  const { words } = budgetSeries({ times: [], indicators: [] }, 'availability');
  expect([percentLeft(ratio), words(ratio * 100)]).toEqual([shown, `${shown} %`]);
});

test('the palette acts on the monitor that was named, before one that resembles it', () => {
  const entries = ['Cart', 'Shop API', 'Shop'].map((subject) => ({
    words: `Pause ${subject}`,
    aside: 'Shop',
    verbs: ['pause'],
    subject,
  }));
  const found = search(entries, 'pause shop').map(({ subject }) => subject);
  expect(found).toEqual(['Shop', 'Shop API', 'Cart']);
});

test('restoring a status page asks before it shows visitors more', () => {
  const page = (monitors: string[], more = {}): StatusPage => ({
    id: 'status',
    title: 'Status',
    groups: [{ name: 'All', select: { monitors } }],
    ...more,
  });
  const ask = (stored: StatusPage, version: StatusPage, ...added: string[]) =>
    restoreQuestion(stored, version, {
      shown: added.map((id) => ({ id, name: id, hasPast: true })),
    });
  expect(ask(page(['*']), page(['shop']))).toBeNull();
  expect(ask(page(['shop']), page(['*'], { draft: true }), 'wiki')).toBeNull();
  expect(ask(page(['shop']), page(['*']), 'wiki')).toContain('also shows wiki');
  expect(ask(page(['*'], { draft: true }), page(['*']))).toContain('Publish');
  expect(ask(page(['*'], { access: 'password' }), page(['*']))).toContain('public');
  expect(ask(page(['*']), page(['*'], { evidence: true }))).toContain('evidence');
});

test('the figure of a young monitor says how little it rests on', () => {
  expect(describeCoverage({ measuredMs: 5 * MINUTE_MS }, HOUR_MS)).toEqual(['5 min of data']);
  expect(describeCoverage({ measuredMs: 59 * MINUTE_MS }, HOUR_MS)).toEqual([]);
});
