/** Which incidents form a group, and what each channel gets for it. The simulator draws whole nights. */
import { expect, test } from 'vitest';
import { relate, type RoutingConfig } from '../../src/index.ts';
import { mergeInto, reportReceivers, splitOff, type AlertState } from '../../src/routing/index.ts';
import { Bench, HOUR, MINUTE, SECOND, T0 } from './bench.ts';

const at = (place: string, failure = '502') => ({
  signs: [{ reason: 'address', place, failure } as const],
});
const SAME = at('192.0.2.7');
const ALL = { ack: { by: 'ada', isForGroup: true } };

function start(tree: RoutingConfig['tree'] = {}, ...open: string[]): Bench {
  const bench = new Bench({
    tree: { groupIntervalMs: 0, notify: ['ada'], ...tree },
    channels: new Map([
      ['ada', { maxItems: 100, perGroup: 'page', isPhone: true, owner: 'ada' }],
      ['bo', { maxItems: 100, perGroup: 'page', isPhone: true, owner: 'bo' }],
      ['chat', { maxItems: 100, perGroup: 'summary' }],
    ]),
  });
  for (const key of open) {
    bench.open(key, SAME);
    bench.wait(5 * SECOND);
  }
  bench.takeSent();
  return bench;
}

const listMembers = ({ state }: Bench) =>
  [...state.alerts].flatMap(([key, { member }]) =>
    member ? `${key} in ${member.group}: ${member.reason}` : [],
  );

function store(bench: Bench, alerts: readonly AlertState[]): void {
  bench.state = { ...bench.state, alerts: new Map(alerts.map((one) => [one.facts.key, one])) };
  bench.wait(0);
}

test('a member needs the same failure, the same place, and to be close to the first outage', () => {
  const bench = start({}, 'a');
  bench.open('elsewhere', at('192.0.2.8'));
  bench.open('otherwise', at('192.0.2.7', '404'));
  bench.open('signless');
  for (const key of ['b', 'late']) {
    bench.wait(4 * MINUTE);
    bench.open(key, SAME);
  }
  expect(listMembers(bench)).toEqual(['a in a: address', 'b in a: address']);
  expect(bench.takeSent()).toHaveLength(4);
});

test('a late cause gathers its dependents, but a dependent does not join two causes', () => {
  const bench = start();
  bench.open('db');
  for (const key of ['a', 'b']) bench.open(key, { dependsOn: ['gateway'] });
  bench.open('gateway');
  bench.open('both', { dependsOn: ['db', 'gateway'] });
  expect(listMembers(bench)).toEqual([
    'db in db: cause',
    'a in a: dependency',
    'b in a: dependency',
    'gateway in a: cause',
    'both in db: dependency',
  ]);
});

test('a chat gets one summary and one recovery, which count only what is routed to it', () => {
  const routes = [{ match: { monitors: ['theirs'] }, notify: ['bo'] }];
  const bench = start({ notify: ['chat'], routes }, 'a', 'b', 'c', 'theirs');
  bench.wait(HOUR);
  for (const key of ['a', 'b', 'c']) bench.resolve(key);
  expect(bench.delivered).toMatchObject([
    { step: 'updated', isSummary: true, others: { down: 2, monitors: [{ id: 'b' }, { id: 'c' }] } },
    { step: 'resolved', alert: 'a', others: { down: 0, recovered: 2 } },
  ]);
  bench.resolve('theirs');
  expect(bench.state.alerts.size).toBe(0);
});

test('when the member that paged recovers first, those that it never mentioned page and escalate', () => {
  const escalate = [{ afterMs: 3 * MINUTE, notify: ['bo'] }];
  const bench = start({ escalate, remindEveryMs: 10 * MINUTE }, 'a', 'b', 'c');
  bench.resolve('a');
  bench.wait(21 * MINUTE);
  expect(bench.takeSent()).toEqual([
    'ada opened b',
    'bo escalated b',
    'ada reminder b',
    'bo reminder b',
  ]);
});

test('members that outlast the fault page once together, although the group was acknowledged', () => {
  const keys = ['a', 'b', 'c', 'd', 'e'];
  const bench = start({}, ...keys);
  for (const key of keys) bench.emit(['acknowledged', key, ALL]);
  for (const key of ['a', 'b', 'c']) bench.resolve(key);
  bench.wait(MINUTE);
  expect(bench.takeSent()).toEqual([]);
  bench.wait(HOUR);
  expect(bench.takeSent()).toEqual(['ada resolved a', 'ada opened d']);
  expect(bench.inheritedAcks).toEqual([]);
});

test('a colleague hears of one acknowledgement, and its end pages each once', () => {
  const keys = ['a', 'b', 'c'];
  const bench = start({ notify: ['ada', 'bo'] }, ...keys);
  for (const key of keys.toReversed()) bench.emit(['acknowledged', key, ALL]);
  bench.set({ ackEndsMs: new Map(keys.map((key) => [key, bench.atMs + MINUTE])) });
  bench.wait(HOUR);
  expect(bench.takeSent().toSorted()).toEqual([
    'ada escalated a',
    'bo acknowledged a',
    'bo escalated a',
  ]);
});

test.each<[string, (bench: Bench) => void]>([
  ['acknowledged by itself', (bench) => bench.emit(['acknowledged', 'a'])],
  [
    'less severe',
    (bench) =>
      bench.emit(
        ['updated', 'a', { severity: 'error', verdict: 'partial' }],
        ['acknowledged', 'a', ALL],
      ),
  ],
  [
    'silenced',
    (bench) =>
      bench.set({
        silences: [
          { id: 's', match: { monitors: ['a'] }, fromMs: 0, untilMs: Infinity, reason: '' },
        ],
      }),
  ],
])('a member that is %s stands for no other', (_, change) => {
  const bench = start({}, 'a');
  change(bench);
  bench.open('b', SAME);
  expect(listMembers(bench)).toHaveLength(2);
  expect(bench.takeSent()).toContain('ada opened b');
  expect(bench.inheritedAcks).toEqual([]);
});

test.each([
  ['a', 'b'],
  ['c', 'c'],
])('when %s is split off, %s pages', (key, paged) => {
  const bench = start({}, 'a', 'b', 'c');
  const rest = [...bench.state.alerts.values()].filter(({ facts }) => facts.key !== key);
  store(bench, splitOff(bench.state.alerts.get(key)!, rest, bench.atMs));
  expect(bench.takeSent()).toEqual([`ada opened ${paged}`]);
});

test('a dependent that is split off pages while its dependency is down', () => {
  const bench = start({}, 'gateway');
  bench.open('a', { dependsOn: ['gateway'] });
  expect(bench.takeSent()).toEqual([]);
  const { alerts } = bench.state;
  store(bench, splitOff(alerts.get('a')!, [alerts.get('gateway')!], bench.atMs));
  expect(bench.takeSent()).toEqual(['ada opened a']);
});

test('merged incidents escalate once, and recover once', () => {
  const bench = start({ escalate: [{ afterMs: 3 * MINUTE, notify: ['bo'] }] }, 'a');
  bench.open('b');
  store(
    bench,
    mergeInto(
      'g',
      [...bench.state.alerts.values()].map((alert) => ({ alert, reason: 'merged', place: null })),
    ),
  );
  bench.wait(HOUR);
  expect(bench.takeSent()).toEqual(['ada opened b', 'bo escalated a']);
  for (const key of ['a', 'b']) bench.resolve(key);
  expect(bench.takeSent().toSorted()).toEqual(['ada resolved b', 'bo resolved a']);
});

test('one that joins an acknowledged group inherits that, and sends no overdue reminder', () => {
  const bench = start({ remindEveryMs: MINUTE }, 'a');
  bench.emit(['acknowledged', 'a', ALL]);
  bench.wait(3 * MINUTE);
  bench.open('b', SAME);
  expect([bench.takeSent(), bench.inheritedAcks]).toEqual([[], [{ key: 'b', from: 'a' }]]);
});

test('a member outlasts a fault whose other members are forgotten', () => {
  const bench = start({}, 'a', 'b');
  bench.resolve('a');
  store(bench, [bench.state.alerts.get('b')!]);
  bench.wait(HOUR);
  expect(bench.takeSent()).toEqual(['ada opened b']);
});

test('a fault that flaps tells each person once, and pages once if it lasts', () => {
  const bench = start({ routes: [{ match: { monitors: ['theirs'] }, notify: ['bo'] }] });
  const ids = ['a', 'b', 'c', 'theirs'];
  const fail = (nth: number, forMs: number) => {
    for (const id of ids) bench.open(`${id}${nth}`, { ...SAME, monitor: { id } });
    bench.wait(forMs);
    for (const id of ids) bench.resolve(`${id}${nth}`, { monitor: { id } });
    bench.wait(3 * MINUTE);
    return bench.takeSent();
  };
  for (const nth of [1, 2]) fail(nth, MINUTE);
  expect(fail(3, MINUTE)).toEqual([
    'ada opened flapping/a',
    'bo opened flapping/theirs',
    'ada updated flapping/a',
    'bo updated flapping/theirs',
  ]);
  expect(fail(4, 10 * MINUTE).filter((sent) => sent.includes('opened'))).toEqual([
    'ada opened a4',
    'bo opened theirs4',
  ]);
  bench.wait(HOUR);
  expect(bench.takeSent()).toEqual(['ada resolved flapping/a', 'bo resolved flapping/theirs']);
  expect(bench.state.alerts.size).toBe(0);
});

test.each([
  ['the same failure', {}, true],
  ['another failure at the same place', at('192.0.2.7', '404'), false],
  ['a check passed just within a minute', { passedAtMs: T0 + MINUTE - 1 }, true],
  ['a check passed after a minute', { passedAtMs: T0 + MINUTE }, false],
  ['that, and a dependency', { passedAtMs: T0 + MINUTE, dependsOn: ['a'] }, true],
])('whether an outage with %s belongs to the fault', (_, more, belongs) => {
  const monitor = { id: 'a', group: null, labels: {} };
  const first = {
    ...SAME,
    monitor,
    dependsOn: [],
    settleMs: 0,
    failedAtMs: T0,
    openedAtMs: T0 + 9 * SECOND,
  };
  const later = {
    ...first,
    monitor: { ...monitor, id: 'b' },
    failedAtMs: T0 + 2 * MINUTE,
    ...more,
  };
  expect(relate(later, first) !== null).toBe(belongs);
});

test('a member of another team inherits no acknowledgement', () => {
  const bench = start({}, 'a');
  bench.emit(['acknowledged', 'a', ALL]);
  bench.open('b', { ...SAME, monitor: { teams: ['pay'] } });
  expect([bench.takeSent(), bench.inheritedAcks]).toEqual([['ada opened b'], []]);
});

test('an inherited acknowledgement ends with the outage that its author knew', () => {
  const bench = start({}, 'a');
  bench.emit(['acknowledged', 'a', ALL]);
  for (const key of ['b', 'c']) bench.open(key, SAME);
  const ack = { ...ALL.ack, isInherited: true } as const;
  for (const { key } of bench.inheritedAcks) bench.emit(['acknowledged', key, { ack }]);
  bench.wait(HOUR);
  bench.resolve('a');
  bench.wait(64 * SECOND);
  expect(bench.takeSent()).toEqual([]);
  bench.wait(HOUR);
  expect([bench.takeSent(), bench.inheritedAcks]).toEqual([['ada opened b'], []]);
});

test('a move to another team ends an acknowledgement', () => {
  const bench = start();
  bench.open('a', { monitor: { teams: ['shop'] } });
  bench.emit(['acknowledged', 'a', ALL]);
  const monitor = { id: 'a', group: null, labels: {}, teams: ['pay'] };
  bench.set({
    subjects: new Map([
      [
        'a',
        { revision: '2', life: 'watched', monitor, dependsOn: [], settleMs: null, alerts: null },
      ],
    ]),
  });
  bench.wait(0);
  expect(bench.takeSent()).toEqual(['ada opened a', 'ada escalated a']);
});

test('a split ends an acknowledgement that is not routed yet, but no later one', () => {
  const bench = start({}, 'a', 'b');
  const { alerts } = bench.state;
  store(bench, splitOff(alerts.get('b')!, [alerts.get('a')!], bench.atMs, 3));
  bench.emit(['acknowledged', 'b', ALL]);
  expect(bench.state.alerts.get('b')?.acknowledged).toBeNull();
  bench.emit(['acknowledged', 'b', ALL]);
  expect(bench.state.alerts.get('b')?.acknowledged).not.toBeNull();
});

test('a covered page is not reported as notified, and keeps its reason', () => {
  const bench = start({}, 'a', 'b');
  for (const key of ['b', 'a']) bench.resolve(key);
  expect(reportReceivers(bench.ended.find(({ facts }) => facts.key === 'b'))).toMatchObject([
    { firstSentAtMs: null, state: { status: 'pending' }, hold: { kind: 'inhibition', by: 'a' } },
  ]);
});

test('a member that is acknowledged after the fault has ended stays so', () => {
  const bench = start({}, 'a', 'b');
  bench.resolve('b');
  bench.wait(SECOND);
  bench.emit(['acknowledged', 'a', ALL]);
  bench.wait(HOUR);
  expect(bench.takeSent()).toEqual([]);
});
