import { describe, expect, test } from 'vitest';
import type { DependencyAnswer } from '../../src/index.ts';
import { forecast, listDependencyQuestions } from '../../src/routing/index.ts';
import { Bench, HOUR, SECOND, T0 } from './bench.ts';

const FAILED_AT = T0 - 5 * SECOND;
const shop = { dependsOn: ['gateway'], failedAtMs: FAILED_AT };
const answered = (answer: Partial<DependencyAnswer>) => ({
  answers: new Map([['gateway', { checkedAtMs: Infinity, failing: [], ...answer }]]),
});
const failing = (regions: string[] | null) =>
  answered({ failing: [{ monitor: 'gateway', regions }] });
const newBench = (config: Partial<Bench['config']>) =>
  new Bench({ tree: { notify: ['ops'], groupIntervalMs: 0 }, ...config });

test.for([
  ['passed a check since', answered({ checkedAtMs: FAILED_AT }), 0],
  ['fails only in a region', failing(['eu']), 0],
  ['has no coordinator', {}, 10],
  ['was checked only before', answered({ checkedAtMs: FAILED_AT - 1 }), 60],
  ['fails, and is never confirmed', failing(null), 60],
] as const)('the wait of a page whose dependency %s', ([, config, seconds]) => {
  const bench = newBench(config);
  bench.open('shop', shop);
  bench.wait(HOUR);
  expect(bench.delivered[0]?.atMs).toBe(T0 + seconds * SECOND);
});

test('a thousand dependents ask one question, and wait for a slow confirmation', () => {
  const bench = newBench(failing(null));
  bench.emit(...Array.from({ length: 1_000 }, (_, i) => ['opened', `shop-${i}`, shop] as const));
  expect(listDependencyQuestions(bench.state, bench.config, T0)).toHaveLength(1);
  bench.wait(40 * SECOND);
  bench.open('gateway');
  bench.wait(60 * SECOND);
  expect(bench.takeSent()).toEqual(['ops opened gateway']);
  expect(listDependencyQuestions(bench.state, bench.config, bench.atMs)).toEqual([]);
});

test('a forecast does not wait for a healthy dependency', () => {
  const bench = newBench({});
  bench.open('shop', shop);
  const { facts } = bench.state.alerts.get('shop')!;
  expect(forecast(facts, bench.config, T0).receivers).toMatchObject([{ hold: null }]);
});

describe('a regional failure of a dependency', () => {
  const regional = { kind: 'warning', verdict: null, regionsDown: ['eu', 'us'] };

  test.for([
    ['the same regions', {}, {}, true],
    ['one of its regions', {}, { regionsDown: ['eu'] }, true],
    ['another region too', {}, { regionsDown: ['ap', 'eu'] }, false],
    ['a page, while it is only a warning', { severity: 'warning' }, {}, false],
    ['a warning that is not about regions', {}, { regionsDown: [] }, false],
    ['a cycle', { dependsOn: ['shop'] }, {}, false],
  ] as const)('and %s', ([, gateway, own, isHeld]) => {
    const bench = newBench(answered({}));
    bench.open('gateway', { ...regional, ...gateway });
    bench.open('shop', { ...regional, ...shop, ...own });
    expect(bench.takeSent().includes('ops opened shop')).toBe(!isHeld);
  });

  test('holds a dependent that turns critical first, until that has outlasted it', () => {
    const bench = newBench(failing(['eu', 'us']));
    bench.open('shop', { ...regional, ...shop, severity: 'warning' });
    bench.open('gateway', { ...regional, severity: 'warning' });
    bench.wait(70 * SECOND);
    bench.emit(['updated', 'shop', { ...regional, ...shop }]);
    bench.wait(SECOND);
    bench.emit(['updated', 'gateway', regional]);
    bench.wait(70 * SECOND);
    bench.set({ regionsDown: new Map([['gateway', ['eu']]]) });
    bench.wait(0);
    bench.wait(64 * SECOND);
    expect(bench.takeSent()).toEqual(['ops opened gateway', 'ops updated gateway']);
    bench.wait(SECOND);
    expect(bench.takeSent()).toEqual(['ops opened shop']);
  });
});
