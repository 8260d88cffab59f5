/** Indexes only propose candidates: their order decides which outage is the closest, and the exact rules still apply. */
import { expect, test } from 'vitest';
import { Causes } from '../../src/routing/holds/causes.ts';
import { isPartOf } from '../../src/routing/grouping/incident-groups.ts';
import { OutageIndex } from '../../src/routing/grouping/outage-index.ts';
import { Bench } from './bench.ts';

const sign = (reason: 'dependency' | 'address') => [{ reason, place: 'there', failure: '' }];

function openAll(all: Record<string, Parameters<Bench['open']>[1]>) {
  const bench = new Bench();
  for (const [key, facts] of Object.entries(all)) bench.open(key, facts);
  const { alerts } = bench.state;
  return { index: new OutageIndex(alerts.values()), read: (key: string) => alerts.get(key)!.facts };
}

test('dependents by id come before those by selector', () => {
  const { index, read } = openAll({
    selecting: { dependsOn: [{ monitors: ['db'] }] },
    naming: { dependsOn: ['db'] },
    db: {},
  });
  expect([...index.listDependents(read('db'))]).toEqual(['naming', 'selecting']);
});

test('a selector also proposes those that share a failed dependency, and no other sign', () => {
  const { index, read } = openAll({
    sibling: { signs: sign('dependency') },
    neighbour: { signs: sign('address') },
    db: {},
    shop: {},
  });
  const signs = [...sign('dependency'), ...sign('address')];
  const shop = { ...read('shop'), dependsOn: [{ monitors: ['db'] }], signs };
  expect([...index.listDependencies(shop)]).toEqual(['sibling', 'db']);
});

test('a dependency by id is no monitor of that name', () => {
  const causes = new Causes();
  causes.down({ monitor: { id: 'other', name: 'db', group: null, labels: {} }, dependsOn: [] });
  const shop = { monitor: { id: 'shop', group: null, labels: {} }, dependsOn: ['db'] };
  expect([...causes.listDown(shop)]).toEqual([]);
});

test('an alert without a monitor is part of no composite', () => {
  const monitor = { id: 'site', group: null, labels: {} };
  const settings = { revision: '1', life: 'watched', settleMs: null, alerts: null } as const;
  const site = { ...settings, monitor, dependsOn: [], rule: { members: {}, downWhen: 'all' } };
  const { config } = new Bench({ subjects: new Map([['site', site]]) });
  expect(isPartOf({ monitor: null }, site, config)).toBe(false);
});
