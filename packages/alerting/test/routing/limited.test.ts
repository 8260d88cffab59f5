/** What a channel with `only` gets. `test/sim/clients.test.ts` shows that nobody else notices it. */
import { expect, test } from 'vitest';
import type { ChannelFacts, RoutingConfig } from '../../src/index.ts';
import { Bench, HOUR, MINUTE, T0 } from './bench.ts';

const CHANNELS = new Map<string, ChannelFacts>([
  ['ops', { maxItems: 100, isPaging: true }],
  ['client', { maxItems: 100, isPaging: true, only: { groups: ['Bakery'] } }],
]);
const OWN = { monitor: { group: 'Bakery' } };
const SIGNS = [{ reason: 'address', place: '192.0.2.7', failure: 'refused' }] as const;

const start = (tree: RoutingConfig['tree'] = {}, more: Partial<RoutingConfig> = {}): Bench =>
  new Bench({ channels: CHANNELS, tree: { groupIntervalMs: 0, ...tree }, ...more });
const takeTheirs = (bench: Bench): string[] =>
  bench.takeSent().filter((one) => one.startsWith('client'));

test('an outage and its end, without the reminders, steps and acknowledgement between them', () => {
  const bench = start({
    remindEveryMs: MINUTE,
    escalate: [{ afterMs: MINUTE, notify: ['client'] }],
  });
  bench.open('shop', OWN);
  bench.wait(5 * MINUTE);
  bench.emit(['acknowledged', 'shop', OWN]);
  bench.resolve('shop', OWN);
  expect(takeTheirs(bench)).toEqual(['client opened shop', 'client resolved shop']);
});

test.each([
  ['the outage of another group', { monitor: { group: 'Law' } }, []],
  ['a warning', { ...OWN, kind: 'warning', regionsDown: [] }, []],
  ['a burning budget', { ...OWN, kind: 'slo' }, []],
  ['the alert of a source', { ...OWN, kind: 'warning', source: 'prometheus' }, []],
  ['a notice', { ...OWN, kind: 'notice', notice: { channels: ['client'] } }, []],
  ['an outage in some regions', { ...OWN, kind: 'warning' }, ['client opened shop']],
  ['an outage that notifies nobody', { ...OWN, alerts: [] }, ['client opened shop']],
])('%s', (_name, facts, sent) => {
  const bench = start();
  bench.open('shop', facts);
  expect(takeTheirs(bench)).toEqual(sent);
});

test('a dependency holds the page, but not the message to the client', () => {
  const bench = start();
  bench.open('db');
  bench.open('shop', { ...OWN, dependsOn: ['db'] });
  expect(bench.takeSent()).toEqual(['ops opened db', 'ops updated db', 'client opened shop']);
});

test('a dependency that only the client hears of covers no page', () => {
  const bench = start();
  bench.open('db', { ...OWN, alerts: [] });
  bench.open('shop', { dependsOn: ['db'] });
  bench.wait(MINUTE);
  expect(bench.takeSent()).toEqual(['client opened db', 'ops opened shop']);
});

test('a silence holds it', () => {
  const silence = {
    id: 's',
    match: { groups: ['Bakery'] },
    reason: '',
    fromMs: T0,
    untilMs: T0 + HOUR,
  };
  const bench = start({}, { silences: [silence] });
  bench.open('shop', OWN);
  expect(bench.takeSent()).toEqual([]);
  bench.wait(HOUR);
  expect(takeTheirs(bench)).toEqual(['client opened shop']);
});

/** Three monitors of the client fail together. Its chat has read of all, in the messages of `shop`. */
function failTogether() {
  const client = { maxItems: 100, perGroup: 'summary', only: { groups: ['Bakery'] } } as const;
  const bench = start({}, { channels: new Map([...CHANNELS, ['client', client]]) });
  const ids = ['shop', 'site', 'blog'];
  for (const id of ids) bench.open(id, { ...OWN, signs: SIGNS });
  bench.wait(2 * MINUTE);
  expect(takeTheirs(bench)).toEqual(['client opened shop', 'client updated shop']);
  const move = (id: string): void => {
    const monitor = { id, group: 'Infra', labels: {} };
    const subject = {
      revision: '2',
      life: 'watched',
      monitor,
      dependsOn: [],
      settleMs: null,
      alerts: null,
    } as const;
    bench.set({ subjects: new Map([[id, subject]]) });
    bench.wait(1_000);
  };
  const recover = (...some: string[]): void => {
    for (const id of some) bench.resolve(id, OWN);
    bench.wait(1_000);
  };
  const takeEnds = () =>
    bench.delivered
      .splice(0)
      .filter(({ channel }) => channel === 'client')
      .map(({ step, alert, others }) => `${step} ${alert} +${others?.recovered}`);
  return { bench, move, recover, takeEnds };
}

test('the monitors that stay have their recovery when the one that spoke for them has left', () => {
  const { move, recover, takeEnds } = failTogether();
  move('shop');
  recover('site', 'blog');
  expect(takeEnds()).toEqual([expect.stringMatching(/^resolved (site|blog) \+1$/)]);
  recover('shop');
  expect(takeEnds()).toEqual([expect.stringContaining('resolved shop')]);
});

test('and when it recovers first', () => {
  const { move, recover, takeEnds } = failTogether();
  move('shop');
  recover('shop', 'site', 'blog');
  expect(takeEnds()).toEqual([
    expect.stringContaining('resolved shop'),
    expect.stringMatching(/^resolved (site|blog) \+1$/),
  ]);
});

test('and, once, when they had recovered before it left', () => {
  const { bench, move, recover, takeEnds } = failTogether();
  recover('site', 'blog');
  expect(takeEnds()).toEqual([]);
  move('shop');
  bench.wait(HOUR);
  expect(takeEnds()).toEqual([expect.stringMatching(/^resolved (site|blog) \+1$/)]);
});

test('a monitor that was named and has left is not counted in a recovery, and ends by itself', () => {
  const { move, recover, takeEnds } = failTogether();
  move('site');
  recover('shop', 'blog');
  expect(takeEnds()).toEqual(['resolved shop +1']);
  recover('site');
  expect(takeEnds()).toEqual([expect.stringContaining('resolved site')]);
});
