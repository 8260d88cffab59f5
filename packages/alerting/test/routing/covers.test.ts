/** When the outage of a dependency holds a page. The judge in test/sim draws the combinations. */
import { expect, test } from 'vitest';
import type { ChannelFacts } from '../../src/index.ts';
import { reportReceivers } from '../../src/routing/index.ts';
import { Bench, HOUR, MINUTE, SECOND, T0 } from './bench.ts';

const to = (notify: string, afterMs = 0) => ({
  alerts: [{ notify, afterMs, remindEveryMs: null, onResolve: true }],
});
const SHOP = { dependsOn: ['db'] };
const silence = (id: string) => ({
  silences: [
    {
      id: 's',
      match: { monitors: [id] },
      fromMs: T0,
      untilMs: T0 + HOUR,
      reason: 'x',
      createdBy: 'ada',
    },
  ],
});

const start = (config: Partial<Bench['config']> = {}) =>
  new Bench({
    tree: { groupIntervalMs: 0, notify: ['ops'] },
    channels: new Map<string, ChannelFacts>([
      ['ops', { maxItems: 100, isPaging: true, perGroup: 'page' }],
      ['dba', { maxItems: 100, isPaging: true }],
      ['chat', { maxItems: 100 }],
    ]),
    ...config,
  });

test.for([
  ['wakes somebody else', to('dba'), {}, true],
  ['only chats', to('chat'), {}, false],
  ['only chats, and is silenced', to('chat'), silence('db'), true],
  ['wakes somebody only in an hour', to('dba', HOUR), {}, false],
  ['has a failing pager', to('dba'), { failingChannels: ['dba'] }, false],
  ['is unknown', to('dba'), { unknown: new Set(['db']) }, false],
] as const)('a dependency that %s', ([, db, config, isHeld]) => {
  const bench = start(config);
  bench.open('db', db);
  bench.open('shop', SHOP);
  bench.wait(10 * SECOND);
  expect(bench.takeSent().includes('ops opened shop')).toBe(!isHeld);
});

test.for([0, HOUR])(
  'dependents page once and name a silent dependency that failed %i ms before',
  (ms) => {
    const bench = start();
    bench.open('db', { alerts: [] });
    bench.wait(ms);
    for (const id of ['shop', 'api']) bench.open(id, SHOP);
    bench.wait(HOUR);
    expect(bench.delivered).toMatchObject([
      { alert: 'shop', dependency: { id: 'db' }, others: { down: 1 } },
    ]);
  },
);

test('a silent dependency passes on the cover that it has itself', () => {
  const bench = start();
  bench.open('switch', to('dba'));
  bench.open('db', { alerts: [], dependsOn: ['switch'] });
  bench.open('shop', SHOP);
  expect(bench.holdOf('shop')).toMatchObject({ by: 'switch' });
  for (const id of ['switch', 'db', 'shop']) {
    bench.wait(MINUTE);
    bench.resolve(id);
  }
  expect(bench.takeSent()).toEqual(['dba opened switch', 'dba resolved switch']);
});

test('no page waits after an outage that nobody noticed', () => {
  const bench = start();
  bench.open('db', { alerts: [] });
  bench.resolve('db');
  bench.open('shop', SHOP);
  bench.wait(10 * SECOND);
  expect(bench.takeSent()).toEqual(['ops opened shop']);
});

test('monitors that lose their agents and get them back one by one do not page for that', () => {
  const bench = start();
  bench.open('db', to('dba'));
  bench.open('shop', SHOP);
  bench.wait(MINUTE);
  for (const ids of [['db'], ['db', 'shop'], ['db'], []]) {
    bench.set({ unknown: new Set(ids) });
    for (const ms of [0, MINUTE]) bench.wait(ms);
  }
  expect(bench.takeSent()).toEqual(['dba opened db']);
});

test('a hold can be read after the outage has ended during an edit', () => {
  const bench = start(silence('shop'));
  bench.open('shop');
  bench.set({ version: '2' });
  bench.resolve('shop');
  expect(reportReceivers(bench.ended[0])).toMatchObject([
    { hold: { kind: 'silence', who: 'ada' } },
  ]);
});

test('a hold can be read after the page was sent', () => {
  const bench = start(silence('db'));
  bench.open('db', { alerts: [] });
  bench.open('shop', SHOP);
  bench.wait(HOUR);
  expect(reportReceivers(bench.state.alerts.get('shop'))).toMatchObject([
    { hold: null, firstSentAtMs: T0 + HOUR, lastHold: { by: 'db', who: 'ada' } },
  ]);
});

const ESCALATING = { ...SHOP, alerts: [...to('dba').alerts, ...to('ops', 2 * MINUTE).alerts] };

test.for([
  ['nobody answers', 2 * MINUTE],
  ['it is escalated by hand', MINUTE],
  ['it is acknowledged', null],
] as const)('the later step behind a dependency without one, if %s', ([what, afterMs]) => {
  const bench = start();
  bench.open('db', to('dba'));
  for (const id of ['shop', 'api']) bench.open(id, ESCALATING);
  bench.wait(MINUTE);
  expect(bench.takeSent()).toEqual(['dba opened db', 'dba updated db', 'dba updated db']);
  if (what === 'it is acknowledged') bench.emit(['acknowledged', 'db']);
  if (what === 'it is escalated by hand') bench.escalate('shop');
  bench.wait(HOUR);
  expect(bench.delivered.filter(({ alert }) => alert !== 'db')).toMatchObject(
    afterMs === null ? [] : [{ channel: 'ops', step: 'escalated', atMs: T0 + afterMs }],
  );
});

test('a page does not say that an unknown dependency is down', () => {
  const bench = start();
  bench.open('db');
  bench.open('shop', SHOP);
  bench.wait(MINUTE);
  bench.set({ unknown: new Set(['db']) });
  for (const ms of [0, 2 * MINUTE]) bench.wait(ms);
  expect(bench.delivered.at(-1)).toMatchObject({ alert: 'shop', others: { down: 0 } });
  expect(bench.delivered.at(-1)).not.toHaveProperty('dependency');
});

test('the page of a dependent is sent at the moment when the silence of a dependency without channels ends', () => {
  const bench = start(silence('db'));
  bench.open('db', { alerts: [] });
  bench.open('shop', SHOP);
  bench.wait(2 * HOUR);
  expect(bench.delivered).toMatchObject([{ channel: 'ops', alert: 'shop', atMs: T0 + HOUR }]);
});
