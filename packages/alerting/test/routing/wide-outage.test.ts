/** A wide outage compares no alert with all others. */
import type { CompositeRule, Dependency } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import type { AlertChange, Subject } from '../../src/index.ts';
import { NO_ALERTS, route } from '../../src/routing/index.ts';
import { Bench, T0 } from './bench.ts';

/** How often selectors and lists of members are read while all services fail, and in the turn after that. */
function countComparisons(services: number): number {
  let count = 0;
  const counted = <T extends object>(target: T): T =>
    new Proxy(target, { get: (...read): unknown => ((count += 1), Reflect.get(...read)) });
  const subjects = new Map<string, Subject>();
  const news: AlertChange[] = [];
  const fail = (id: string, labels = {}, dependsOn: Dependency[] = [], rule?: CompositeRule) => {
    const monitor = { id, group: null, labels };
    const common = { monitor, dependsOn, alerts: null, settleMs: 65_000 };
    subjects.set(id, { ...common, revision: '1', life: 'watched', rule: rule ?? null });
    const outage = { kind: 'incident', severity: 'critical', verdict: 'down' } as const;
    const facts = { ...common, ...outage, key: id, regionsDown: ['eu'] };
    news.push({ id: news.length + 1, step: 'opened', facts });
    return monitor;
  };
  const composites = Array.from({ length: services }, (_, i) => {
    const [needed, members] = [counted({ labels: { db: `db${i}` } }), [`a${i}`, `b${i}`]];
    fail(`early${i}`, {}, [needed]);
    fail(`db${i}`, { db: `db${i}` });
    fail(`late${i}`, {}, [needed]);
    for (const id of members) fail(id, { pool: `pool${i}` });
    const named = counted(i % 2 ? members : { labels: { pool: `pool${i}` } });
    const monitor = fail(`site${i}`, {}, [needed], { members: named, downWhen: 'all' });
    return { monitor, alerts: null, members: new Set(members), failingChannels: [] };
  });
  const { config } = new Bench({ subjects, composites });
  const { state } = route(NO_ALERTS, { atMs: T0, news }, config);
  expect(state.alerts.get('a1')?.member?.group).toBe(state.alerts.get('site1')?.member?.group);
  expect(state.alerts.get('late1')?.member?.reason).toBe('dependency');
  route(state, { atMs: T0 + 1_000, news: [] }, config);
  return count;
}

test('ten times as many services cost ten times as many comparisons', () => {
  expect(countComparisons(100)).toBeLessThan(10.5 * countComparisons(10));
});
