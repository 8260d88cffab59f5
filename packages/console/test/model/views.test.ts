/** The models of the everyday views: coverage, budgets, traffic, assertions, bulk edits and the palette. */
import {
  HOUR_MS,
  MINUTE_MS,
  completeMonitor,
  type MonitorInput,
  type SliStatus,
  type StatusPage,
  type TrafficFigures,
} from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { describeCoverage, lowCoverage } from '../../src/model/coverage.ts';
import { assertionLists } from '../../src/monitor-page/assertion-lists.ts';
import { splitManaged } from '../../src/overview/managed.ts';
import { search } from '../../src/palette/search.ts';
import { burnWords } from '../../src/slo/budget-series.ts';
import { restoreQuestion } from '../../src/status-pages/page-draft.ts';
import { trafficCharts } from '../../src/traffic/traffic-series.ts';

test.each([
  [0, 0, null],
  [1, 4, null],
  [1_400, 1_440, null],
  [720, 1_440, '50 % measured'],
  [0, 60, '0 % measured'],
])('coverage of %d in %d minutes', (measured, expected, words) => {
  expect(lowCoverage(measured * MINUTE_MS, expected * MINUTE_MS)).toBe(words);
});

test('the burn rate is the measured one, never the threshold', () => {
  const words = (pair: SliStatus['alert']['pair'], hour: number | null) =>
    burnWords({
      alert: { pair },
      burn: [
        { pair: '14.4x', longMs: HOUR_MS, longRate: hour },
        { pair: '6x', longMs: 6 * HOUR_MS, longRate: 49.97 },
      ],
    } as SliStatus);
  expect(words('14.4x', 299.86)).toBe('Burn rate 300× over 1 h');
  expect(words('6x', 2)).toBe('Burn rate 50× over 6 h');
  expect(words(null, 0.257)).toBe('Burn rate 0.26× over 1 h');
  expect(words('14.4x', null)).toBe('Burn rate above 14.4×');
  expect(words(null, null)).toBeNull();
});

test('traffic has gaps where nothing was reported, and no dip in the unfinished bucket', () => {
  const figures = (requests: number) =>
    ({ requests, errorRate: 0.25, latency: null, saturation: null }) as TrafficFigures;
  const at = (hour: number): string => new Date(hour * HOUR_MS).toISOString();
  const buckets = [{ stable: figures(7_200) }, {}, { stable: figures(1_800) }].map((stages, i) => ({
    at: at(i),
    stages,
  }));
  const total = { stable: figures(9_000) };
  const charts = trafficCharts(
    { service: 'shop', step: '1h', from: at(0), to: at(3), total, buckets },
    2.25 * HOUR_MS,
  );
  expect(charts.map(({ name, series }) => [name, series.lines[0]?.values])).toEqual([
    ['Requests', [2, null, 2]],
    ['Errors', [25, null, 25]],
  ]);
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
  const monitors = ['shop', 'wiki'].map((id) => ({
    monitor: id,
    name: id,
    group: null,
    labels: {},
    state: 'up' as const,
  }));
  const ask = (stored: StatusPage, version: StatusPage) =>
    restoreQuestion(stored, version, monitors);
  expect(ask(page(['*']), page(['shop']))).toBeNull();
  expect(ask(page(['shop']), page(['*'], { draft: true }))).toBeNull();
  expect(ask(page(['shop']), page(['*']))).toContain('also shows wiki');
  expect(ask(page(['*'], { draft: true }), page(['*']))).toContain('Publish');
  expect(ask(page(['*'], { access: 'password' }), page(['*']))).toContain('public');
  expect(ask(page(['*']), page(['*'], { evidence: true }))).toContain('evidence');
});

test('the figure of a young monitor says how little it rests on', () => {
  expect(describeCoverage(5 * MINUTE_MS, 5 * MINUTE_MS, 60 * MINUTE_MS)).toBe('5 min of data');
  expect(describeCoverage(59 * MINUTE_MS, 59 * MINUTE_MS, 60 * MINUTE_MS)).toBeNull();
});
