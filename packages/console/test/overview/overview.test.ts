/** The models of the overview and monitor pages: filters, routes and formatting. */
import type { CheckEvent, MonitorUptime, ShownState } from '@trustmonitor/protocol';
import { describe, expect, test } from 'vitest';
import { CONSOLE_PATHS } from '../../../coordinator/src/api/routes/console/routes.ts';
import { NOT_STARTED, advance } from '../../src/model/check-run.ts';
import { coverRows, readListQuery, toParameters } from '../../src/model/list-query.ts';
import { groupsOf } from '../../src/model/monitor-filter-and-sort.ts';
import { headlineOf } from '../../src/overview/headline.ts';
import { layOut } from '../../src/overview/list-items.ts';
import { withVotes, spread, stateOfRegion, type Votes } from '../../src/model/region-votes.ts';
import { newestRing, stateOfKey } from '../../src/diagnostics/key-ring.ts';
import {
  measuredIn,
  measurementSeries,
  newestFigures,
  showValue,
} from '../../src/monitor-page/measurement-series.ts';
import { duration, latency, percent, roughly } from '../../src/model/words.ts';
import { paths, routeOf, titleOf } from '../../src/routes.ts';

const NOW = Date.UTC(2026, 10, 21, 12, 30, 20);

describe('the list', () => {
  const monitor = (more: Partial<MonitorUptime> = {}) =>
    ({
      monitor: 'shop',
      name: 'Shop',
      group: 'Web',
      labels: { team: 'pay' },
      state: 'up',
      ...more,
    }) as MonitorUptime;
  const ask = (query: string) => toParameters(readListQuery(new URLSearchParams(query)));

  test.each([
    ['', {}],
    ['q=+shop+pay', { search: 'shop pay' }],
    ['state=up,down', { shown: ['down', 'up'] }],
    ['state=nonsense&is=constructor&sort=never', {}],
    ['group=Web&is=silenced', { group: 'Web', is: 'silenced' }],
    ['group=', { ungrouped: true }],
    ['sort=-latency', { sort: '-latency' }],
  ])('%j', (query, expected) => {
    expect(ask(query)).toEqual({ sort: 'group', ...expected });
  });

  test('loads the whole pages of the rows on the screen', () => {
    expect(coverRows([])).toEqual([{ offset: 0, limit: 100 }]);
    expect(coverRows([98, 99, 100, 5_020])).toEqual([
      { offset: 0, limit: 200 },
      { offset: 5_000, limit: 100 },
    ]);
  });

  const all = [
    monitor({ monitor: 'b', name: 'Host 10' }),
    monitor({ monitor: 'a', name: 'Host 9' }),
    monitor({ monitor: 'p', state: 'paused' }),
    monitor({ monitor: 'o', group: null }),
    monitor({ monitor: 'd', state: 'down', name: 'Z' }),
    monitor({ monitor: 'c', group: 'Data' }),
  ];

  test('has the worst of each group first, and those without a group last', () => {
    const groups = groupsOf(all).map(({ name, monitors }) => [
      name,
      monitors.map((m) => m.monitor),
    ]);
    expect(groups).toEqual([
      ['Data', ['c']],
      ['Web', ['d', 'a', 'b', 'p']],
      [null, ['o']],
    ]);
  });

  test('collapses groups, and omits headers without groups', () => {
    const listLines = (...args: Parameters<typeof layOut>) => {
      const { count, itemAt } = layOut(...args);
      const items = Array.from({ length: count }, (_, line) => itemAt(line));
      return items.map((item) => (item.is === 'group' ? item.name : item.offset));
    };
    const groups = [
      { name: 'Data', states: { up: 1 } },
      { name: 'Web', states: { down: 1, up: 3 } },
      { name: null, states: { up: 2 } },
    ];
    const folded = new Set(['Web']);
    expect(listLines(7, groups, folded)).toEqual(['Data', 0, 'Web', 'Other monitors', 5, 6]);
    expect(listLines(2, groups.slice(2), folded)).toEqual([0, 1]);
    expect(listLines(2, undefined, folded)).toEqual([0, 1]);
  });
});

test.each<[Partial<Record<ShownState, number>>, ShownState, string]>([
  [{}, 'pending', 'Waiting for the first results'],
  [{ pending: 2, paused: 1 }, 'pending', 'Waiting for the first results'],
  [{ paused: 2 }, 'paused', 'All monitors paused'],
  [{ up: 2, paused: 1 }, 'up', 'All monitors up'],
  [{ up: 2, pending: 1 }, 'up', 'All up, 1 monitor pending'],
  [{ unknown: 1, up: 2 }, 'unknown', '1 monitor unknown'],
  [{ partial: 1, degraded: 1, unknown: 1 }, 'partial', '2 monitors degraded'],
  [{ down: 1, partial: 1, up: 9 }, 'down', '1 monitor down'],
])('the headline of %j', (counts, tone, words) => {
  const known = new Map(Object.entries(counts) as [ShownState, number][]);
  expect(headlineOf(known)).toEqual({ tone, words });
});

describe('paths', () => {
  test('resolve to pages and are served by the coordinator', () => {
    const served = CONSOLE_PATHS.map((path) => new RegExp(`^${path.replace('*', '.+')}$`));
    for (const make of Object.values(paths)) {
      const path = typeof make === 'string' ? make : make('a:b c');
      expect([path, routeOf(path.split('?')[0]!).page]).not.toEqual([path, 'nowhere']);
      expect([path, served.some((one) => one.test(path.split('?')[0]!))]).toEqual([path, true]);
    }
    expect(routeOf(paths.monitor('a:b c'))).toEqual({ page: 'monitor', id: 'a:b c' });
    for (const path of [
      '/nowhere',
      '/monitors',
      '/monitors/a/b',
      '/incidents/a/evidence/b',
      '/slos/%zz/x',
    ]) {
      expect([path, routeOf(path).page]).toEqual([path, 'nowhere']);
    }
    const all = Object.values(paths).map((path) => (typeof path === 'string' ? path : path('a')));
    const titles = all.map((path) => titleOf(routeOf(path.split('?')[0]!)));
    // A query opens a form, and keeps the title of its page.
    expect(new Set(titles).size).toBe(new Set(all.map((path) => path.split('?')[0])).size);
    expect(titleOf(routeOf('/incidents/01a1fb9d-1356-7795-9f3c-7659368e2423/evidence'))).toBe(
      'Evidence',
    );
  });
});

test("a one-off check shows each region's result or silence", () => {
  const events = [
    {
      type: 'check.started',
      members: [
        { region: 'us', group: 'g' },
        { region: 'eu', group: 'h' },
      ],
    },
    { type: 'check.result', region: 'eu', vote: null, result: {} },
    { type: 'check.result', region: 'eu', vote: 'down', result: {} },
    { type: 'check.silent', region: 'us' },
    { type: 'check.verdict', verdict: 'unknown' },
  ] as unknown as CheckEvent[];
  const run = events.reduce(advance, NOT_STARTED);
  expect(
    run.regions.map(({ region: name, state, attempts }) => [name, state, attempts.length]),
  ).toEqual([
    ['eu', 'down', 2],
    ['us', 'silent', 0],
  ]);
  expect(run.verdict?.verdict).toBe('unknown');
});

describe('the map', () => {
  const vote = (votes: Votes, monitor: string, state: 'up' | 'down' | 'unknown', atMs: number) =>
    withVotes(votes, [['eu', monitor, { state, atMs }]]);
  const all = new Set(['shop', 'mail']);
  const toneOf = (votes: Votes) => stateOfRegion(votes, 'eu', all).tone;

  test("summarises a region's latest votes as one state", () => {
    const none: Votes = new Map();
    const up = vote(none, 'shop', 'up', 2);
    expect([toneOf(none), toneOf(up)]).toEqual(['pending', 'up']);
    expect(vote(up, 'shop', 'down', 1)).toBe(up);
    const mixed = vote(up, 'mail', 'down', 3);
    expect(stateOfRegion(mixed, 'eu', all)).toEqual({
      tone: 'partial',
      up: 1,
      voted: 2,
      lastMs: 3,
    });
    expect(toneOf(vote(mixed, 'shop', 'down', 4))).toBe('down');
    // An abstention does not affect the rest.
    expect(toneOf(vote(mixed, 'shop', 'unknown', 4))).toBe('down');
    expect(toneOf(vote(none, 'shop', 'unknown', 1))).toBe('unknown');
    expect(stateOfRegion(mixed, 'eu', new Set(['shop'])).tone).toBe('up');
  });

  test('moves only overlapping markers', () => {
    const points = [...Array.from({ length: 6 }, () => ({ x: 50, y: 50 })), { x: 200, y: 50 }];
    const apart = spread(points, 18);
    expect([apart[0], apart.at(-1)]).toEqual([points[0], points.at(-1)]);
    for (const [i, a] of apart.entries()) {
      for (const b of apart.slice(i + 1)) {
        expect(Math.hypot(a.x - b.x, a.y - b.y)).toBeGreaterThan(17.9);
      }
    }
  });
});

test('a key is valid within its period unless revoked', () => {
  const day = (n: number) => new Date(NOW + n * 86_400_000).toISOString();
  const key = (start: number, end: number | null, revokedAtLogSize: number | null = null) =>
    ({
      validFor: { start: day(start), end: end === null ? null : day(end) },
      revokedAtLogSize,
    }) as Parameters<typeof stateOfKey>[0];
  const cases = [key(-1, null), key(1, null), key(-2, -1), key(-1, null, 7)];
  expect(cases.map((one) => stateOfKey(one, NOW))).toEqual([
    'in force',
    'not yet',
    'expired',
    'revoked',
  ]);
  const payload = Buffer.from('{"version":2}').toString('base64');
  const envelope = { payloadType: '', payload, signatures: [] };
  expect(newestRing([envelope])?.version).toBe(2);
  expect(newestRing([])).toBeNull();
});

test.each([
  [duration(84), '84 ms'],
  [duration(5_580), '5.58 s'],
  [duration(61_000), '1 min 1 s'],
  [duration(7_500_000), '2 h 5 min'],
  [duration(360_000_000), '4 d 4 h'],
  [duration(-90_000), '-1 min 30 s'],
  [roughly(59_999), '59 s'],
  [roughly(7_199_999), '1 h'],
  [roughly(-1_500), '0 s'],
  [latency(420), '0.42 ms'],
  [latency(null), '–'],
  [percent(1), '100 %'],
  [percent(0.999999), '99.9999 %'],
  [percent(0.29), '29.00 %'],
  [percent(1 - 1e-13), '99.9999 %'],
  [percent(0.995), '99.500 %'],
  [percent(null), '–'],
])('%s', (words, expected) => {
  expect(words).toBe(expected);
});

test('plugin measurements are charted by region, with their latest values', () => {
  const figure = (mean: number, unit: string) => ({ unit, mean, min: mean, max: mean });
  const region = (measurements: Record<string, ReturnType<typeof figure>>) => ({
    up: 1,
    down: 0,
    abstain: 0,
    slow: 0,
    failures: {},
    uptime: 1,
    unknownShare: 0,
    latency: null,
    measurements,
  });
  const at = (minute: number) => `2026-01-01T00:0${minute}:00.000Z`;
  const history = {
    monitor: 'db',
    step: '1m' as const,
    from: at(0),
    to: at(2),
    regions: ['eu', 'us'],
    buckets: [
      { at: at(0), quorum: null, regions: { eu: region({ size: figure(2.2e9, 'B') }), us: null } },
      { at: at(1), quorum: null, regions: { eu: region({ age: figure(0.25, 's') }), us: null } },
    ],
  };
  const [age, size] = measuredIn(history);
  expect([age, size]).toEqual([
    { name: 'age', unit: 's' },
    { name: 'size', unit: 'B' },
  ]);
  const { lines, words } = measurementSeries(history, size!, true);
  expect(lines.map(({ values }) => values)).toEqual([
    [2.2e9, null],
    [null, null],
  ]);
  expect(words(950)).toBe('950 B');
  expect(newestFigures(history, size!)).toEqual([{ region: 'eu', words: '2.2 GB' }]);
  expect(newestFigures(history, age!)).toEqual([{ region: 'eu', words: '250 ms' }]);
});

test.each([
  ['bytes', '41800000000', '41.8 GB', 'below 41.8 GB'],
  ['seconds', '0.25', '250 ms', 'below 250 ms'],
  ['€', '1234.56', '1234.56', 'below 1234.56 €'],
])('the table of values writes %s as the chart scales them', (unit, digits, reading, limit) => {
  const value = { name: 'disk', from: 'json($.disk)', unit, below: Number(digits) };
  const result = { v: 2, measurements: [{ name: 'disk', value: digits, unit: '' }] };
  expect(showValue([result as never], value)).toEqual({ readings: [reading], limits: [limit] });
});

test.each([
  [['41800000000', '41800000000'], ['41.8 GB', '41.8 GB'], 'below 50 GB'],
  [['41800000000', '41800000001'], ['41800000000 B', '41800000001 B'], 'below 50000000000 B'],
  [['50000000001'], ['50000000001 B'], 'below 50000000000 B'],
])('rounding hides no difference among %j and their limit', (digits, readings, limit) => {
  const value = { name: 'disk', from: 'json($.disk)', unit: 'B', below: 50e9 };
  const results = digits.map((one) => ({
    v: 2,
    measurements: [{ name: 'disk', value: one, unit: '' }],
  }));
  expect(showValue(results as never, value)).toEqual({ readings, limits: [limit] });
});
