/** A composite takes a member's page only while it can page itself. */
import { expect, test } from 'vitest';
import type { ChannelFacts, RoutingConfig, Subject, WatchingComposite } from '../../src/index.ts';
import { reportReceivers } from '../../src/routing/index.ts';
import { Bench, HOUR, MINUTE, T0 } from './bench.ts';

const SITE: WatchingComposite = {
  monitor: { id: 'site', group: null, labels: {} },
  alerts: null,
  members: new Set(['web-1', 'web-2']),
  failingChannels: [],
};
const to = (notify: string) => [{ notify, afterMs: 0, remindEveryMs: null, onResolve: true }];
const withSite = (changes: Partial<WatchingComposite>) => ({
  composites: [{ ...SITE, ...changes }],
});

const TREE = {
  groupIntervalMs: 0,
  notify: ['chat', 'pager'],
  escalate: [{ afterMs: 10 * MINUTE, notify: ['boss'] }],
};
const SUBJECT: Subject = {
  revision: '1',
  life: 'watched',
  monitor: SITE.monitor,
  dependsOn: [],
  settleMs: null,
  alerts: null,
  rule: { members: [...SITE.members], downWhen: 'all' },
};
const silence = (id: string) => ({
  silences: [{ id, match: { monitors: [id] }, fromMs: T0, untilMs: T0 + 9 * HOUR, reason: '' }],
});

const benchOf = (config: Partial<RoutingConfig> = {}) =>
  new Bench({
    channels: new Map<string, ChannelFacts>([
      ['chat', { maxItems: 100, perGroup: 'page' }],
      ['pager', { maxItems: 100, isPaging: true }],
      ['boss', { maxItems: 100, isPaging: true }],
    ]),
    tree: TREE,
    subjects: new Map([['site', SUBJECT]]),
    composites: [SITE],
    ...config,
  });

test('members warn, and the composite pages', () => {
  const bench = benchOf();
  bench.open('web-1');
  bench.wait(HOUR);
  bench.open('web-2');
  bench.open('site');
  expect(bench.takeSent()).toEqual([
    'chat opened web-1',
    'chat opened web-2',
    'chat opened site',
    'pager opened site',
  ]);
});

test.each<[string, Partial<RoutingConfig>]>([
  ['is not seen by the router', { composites: [] }],
  ['reaches nobody', withSite({ alerts: [] })],
  ['wakes nobody', withSite({ alerts: to('chat') })],
  ['has a failing pager', withSite({ alerts: to('boss'), failingChannels: ['boss'] })],
  [
    'is in quiet hours',
    {
      version: '2',
      tree: {
        ...TREE,
        routes: [
          {
            match: { monitors: ['site'] },
            quietHours: { from: '12:00', to: '20:00', timezone: 'UTC' },
          },
        ],
      },
    },
  ],
  ['is of another team', withSite({ monitor: { ...SITE.monitor, teams: ['other'] } })],
  [
    'is silenced',
    {
      silences: [
        { id: 's', match: { monitors: ['site'] }, fromMs: T0, untilMs: T0 + 9 * HOUR, reason: '' },
      ],
    },
  ],
  [
    'is in maintenance',
    {
      mutesOf: ({ id }) =>
        id === 'site' ? [{ kind: 'maintenance', by: 'w', untilMs: T0 + 9 * HOUR, why: '' }] : [],
    },
  ],
])('a member that has warned pages and escalates once its composite %s', (_, config) => {
  const bench = benchOf();
  bench.open('web-1');
  bench.wait(HOUR);
  bench.takeSent();
  bench.set(config);
  bench.wait(0);
  expect(bench.takeSent()).toEqual(['chat escalated web-1', 'pager opened web-1']);
  bench.wait(10 * MINUTE);
  expect(bench.takeSent()).toEqual(['boss escalated web-1']);
});

test('a member with its own alerts pages', () => {
  const bench = benchOf();
  bench.open('web-1', { alerts: to('pager') });
  expect(bench.takeSent()).toEqual(['pager opened web-1']);
});

test('a spare holds the warning of a dependent, but not its page', () => {
  const bench = benchOf();
  bench.open('web-1');
  bench.open('web-2', { dependsOn: ['web-1'] });
  expect(bench.takeSent()).toEqual(['chat opened web-1']);
  bench.open('shop', { dependsOn: ['web-2'] });
  bench.wait(MINUTE);
  expect(bench.takeSent()).toEqual(['chat opened shop', 'pager opened shop']);
});

test('a silenced member does not cover its composite, which depends on it', () => {
  const bench = benchOf({
    ...silence('web-1'),
    subjects: new Map([['site', { ...SUBJECT, dependsOn: ['web-1'] }]]),
  });
  for (const id of ['web-1', 'web-2', 'site']) bench.open(id);
  bench.wait(MINUTE);
  expect(bench.takeSent()).toContain('pager opened site');
});

test('a member pages while a silenced dependency would hold its composite', () => {
  const bench = benchOf({
    ...silence('db'),
    subjects: new Map([['site', { ...SUBJECT, dependsOn: ['db'] }]]),
  });
  for (const id of ['db', 'web-1']) bench.open(id);
  expect(bench.takeSent()).toContain('pager opened web-1');
});

test("a spare's pagers are reported as held, also afterwards", () => {
  const bench = benchOf();
  bench.open('web-1');
  bench.resolve('web-1');
  expect(reportReceivers(bench.ended[0]).map(({ channel, hold }) => [channel, hold?.by])).toEqual([
    ['chat', undefined],
    ['pager', 'site'],
    ['boss', 'site'],
  ]);
});

test('a composite that notifies nobody passes no acknowledgement on to a later failure', () => {
  const bench = benchOf({
    ...withSite({ alerts: [] }),
    subjects: new Map([['site', { ...SUBJECT, alerts: [] }]]),
  });
  for (const id of ['web-1', 'site']) bench.open(id);
  for (const id of ['web-1', 'site'])
    bench.emit(['acknowledged', id, { ack: { by: 'ann', isForGroup: true } }]);
  bench.wait(HOUR);
  bench.takeSent();
  bench.open('web-2');
  expect([bench.takeSent(), bench.inheritedAcks]).toEqual([
    ['chat opened web-2', 'pager opened web-2'],
    [],
  ]);
});

test("a member's warning does not stand for the page of an outage in its incident group", () => {
  const bench = benchOf();
  const signs = [{ reason: 'address', place: '192.0.2.1', failure: 'timeout' }] as const;
  bench.open('web-1', { signs });
  bench.open('shop', { signs });
  expect(bench.state.alerts.get('shop')?.member).toMatchObject({ group: 'web-1' });
  expect(bench.takeSent()).toEqual(['chat opened web-1', 'chat opened shop', 'pager opened shop']);
});

test.each([
  ['a warning', [SITE], true],
  ['a page', [], false],
])('when the page returns after %s was acknowledged', (_, composites, pages) => {
  const bench = benchOf({ composites });
  bench.open('web-1');
  bench.emit(['acknowledged', 'web-1']);
  bench.set({ composites: [SITE] });
  bench.wait(HOUR);
  bench.takeSent();
  bench.set({ composites: [] });
  bench.wait(0);
  expect(bench.takeSent().includes('pager opened web-1')).toBe(pages);
  expect(bench.state.alerts.get('web-1')?.acknowledged === null).toBe(pages);
});

test.each([
  ['site', true],
  ['web-2', false],
])("a member's acknowledgement in a group with %s lasts: %s", (peer, lasts) => {
  const bench = benchOf();
  const signs = [{ reason: 'address', place: '192.0.2.1', failure: 'timeout' }] as const;
  const ack = { by: 'ann', isForGroup: true };
  for (const id of ['web-1', peer]) bench.open(id, { signs });
  bench.emit(['acknowledged', 'web-1', { ack }], ['acknowledged', peer, { ack }]);
  bench.set({ composites: [] });
  bench.wait(0);
  expect(bench.state.alerts.get('web-1')?.acknowledged !== null).toBe(lasts);
});

test.each([
  ['chat', 'hook'],
  ['hook', 'chat'],
])('if the pager is a webhook and the composite notifies %s, a member notifies %s', (ours, its) => {
  const bench = benchOf({
    channels: new Map(['chat', 'hook'].map((id) => [id, { maxItems: 100 }])),
    tree: { notify: ['chat'], routes: [{ severity: ['critical'], notify: ['hook'] }] },
    ...withSite({ alerts: to(ours) }),
  });
  bench.open('web-1');
  expect(bench.takeSent()).toEqual([`${its} opened web-1`]);
});

test.each(['silenced', 'serviced', 'unrouted'])(
  'a dependent that is %s makes no spare page',
  (id) => {
    const untilMs = T0 + HOUR;
    const bench = benchOf({
      silences: [{ id: 's', match: { monitors: ['silenced'] }, fromMs: T0, untilMs, reason: '' }],
      mutesOf: (one) =>
        one.id === 'serviced' ? [{ kind: 'maintenance', by: 'w', untilMs, why: '' }] : [],
    });
    bench.open('web-1');
    bench.open(id, { dependsOn: ['web-1'], alerts: id === 'unrouted' ? [] : null });
    expect(bench.takeSent()).toEqual(['chat opened web-1']);
    bench.open('shop', { dependsOn: [id] });
    bench.wait(MINUTE);
    expect(bench.takeSent().filter((one) => one.startsWith('pager'))).toEqual(
      id === 'unrouted' ? ['pager opened shop'] : [],
    );
  },
);

test("a spare's acknowledgement answers for another spare, but not for an outage in its group", () => {
  const bench = benchOf({
    channels: new Map([['chat', { maxItems: 100 }]]),
    tree: { notify: ['chat'] },
  });
  const signs = [{ reason: 'address', place: '192.0.2.1', failure: 'timeout' }] as const;
  bench.open('web-1', { signs });
  bench.emit(['acknowledged', 'web-1', { ack: { by: 'ann', isForGroup: true } }]);
  for (const id of ['web-2', 'site']) bench.open(id, { signs });
  expect([...new Set(bench.inheritedAcks.map(({ key }) => key))]).toEqual(['web-2']);
});

test('a dependent counts a spare once, and its recovery does not wait for it', () => {
  const bench = benchOf();
  bench.open('web-1');
  bench.open('shop', { dependsOn: ['web-1'] });
  bench.wait(MINUTE);
  expect(bench.delivered[1]).toMatchObject({ dependency: { id: 'web-1' }, others: { down: 0 } });
  bench.takeSent();
  bench.resolve('shop');
  expect(bench.takeSent()).toEqual(['chat resolved shop', 'pager resolved shop']);
  bench.wait(HOUR);
  bench.resolve('web-1');
  expect(bench.takeSent()).toEqual(['chat resolved web-1']);
});

test('a spare keeps its acknowledgement until it is seen again without its composite', () => {
  const bench = benchOf();
  const blind = { kind: 'notice', notice: { channels: [] } };
  bench.open('web-1');
  bench.emit(['acknowledged', 'web-1']);
  bench.open('monitoring.unknown', blind);
  bench.set({ composites: [] });
  bench.wait(MINUTE);
  bench.set({ unknown: new Set(['web-1']) });
  bench.resolve('monitoring.unknown', blind);
  bench.wait(HOUR);
  bench.set({ unknown: new Set() });
  for (const ms of [0, MINUTE]) bench.wait(ms);
  expect(bench.state.alerts.get('web-1')?.acknowledged).not.toBeNull();
  bench.wait(MINUTE);
  expect(bench.takeSent()).toContain('pager opened web-1');
});

test('a page that was spared says so after it is sent', () => {
  const bench = benchOf();
  bench.open('web-1');
  bench.set({ composites: [] });
  bench.wait(MINUTE);
  expect(reportReceivers(bench.state.alerts.get('web-1'))[1]).toMatchObject({
    channel: 'pager',
    lastHold: { by: 'site', endedAtMs: T0 + MINUTE },
  });
});
