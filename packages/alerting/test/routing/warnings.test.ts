/** Who is notified of a warning. */
import type { Routing } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import type { Subject } from '../../src/index.ts';
import { Bench, HOUR, T0 } from './bench.ts';

const channels = new Map([
  ['chat', { maxItems: 100 }],
  ['mail', { maxItems: 100 }],
  ['pager', { maxItems: 100, isPaging: true }],
]);
const WARNING = {
  kind: 'warning',
  severity: 'warning',
  verdict: null,
  pagesBy: 'warning-route',
} as const;
const own = (...names: string[]) =>
  names.map((notify) => ({ notify, afterMs: 0, remindEveryMs: null, onResolve: true }));
const benchOf = (tree: Routing) => new Bench({ channels, tree: { groupIntervalMs: 0, ...tree } });

test.each<[string, Routing, Parameters<Bench['open']>[1], string[]]>([
  ['without routes', {}, {}, ['chat', 'mail']],
  ['a route for everything', { notify: ['chat', 'pager'] }, {}, ['chat']],
  [
    'an escalation',
    { notify: ['chat'], escalate: [{ afterMs: 1, notify: ['pager'] }] },
    {},
    ['chat'],
  ],
  [
    'a route for warnings',
    { routes: [{ severity: ['warning'], notify: ['pager'] }] },
    {},
    ['pager'],
  ],
  [
    'a route that inherits the pager',
    { notify: ['chat', 'pager'], routes: [{ severity: ['warning'] }] },
    {},
    ['chat'],
  ],
  ['a tree that only pages', { notify: ['pager'] }, {}, ['chat', 'mail']],
  ["the monitor's channels", {}, { alerts: own('mail', 'pager') }, ['mail']],
  ['a monitor that only pages', { notify: ['chat'] }, { alerts: own('pager') }, ['chat']],
  ['a monitor without channels', {}, { alerts: [] }, []],
  ['an anomaly without routes', {}, { pagesBy: 'any-route' }, ['chat', 'mail']],
  [
    'an anomaly that names the pager',
    {},
    { pagesBy: 'any-route', alerts: own('pager') },
    ['pager'],
  ],
])('%s', (_, tree, facts, notified) => {
  const bench = benchOf(tree);
  bench.open('w', { ...WARNING, ...facts });
  bench.wait(HOUR);
  expect(bench.takeSent()).toEqual(notified.map((channel) => `${channel} opened w`));
});

test('one that takes the route of an outage pages', () => {
  const bench = benchOf({ routes: [{ severity: ['critical'], notify: ['pager'] }] });
  bench.open('w', { kind: 'warning', verdict: null });
  expect(bench.takeSent()).toEqual(['pager opened w']);
});

test('an acknowledgement stops reminders until the warning gets worse', () => {
  const bench = benchOf({ notify: ['chat'], remindEveryMs: HOUR });
  bench.emit(['opened', 'w', WARNING], ['acknowledged', 'w', WARNING]);
  bench.wait(5 * HOUR);
  expect(bench.takeSent()).toEqual(['chat opened w', 'chat acknowledged w']);
  bench.emit(['updated', 'w', WARNING]);
  bench.wait(HOUR);
  expect(bench.takeSent()).toEqual(['chat updated w', 'chat reminder w']);
});

test('a shared one reaches the channels of each monitor once, unless all are silenced', () => {
  const none = { revision: '1', life: 'watched', dependsOn: [], settleMs: 0 } as const;
  const monitor = (id: string, ...names: string[]): [string, Subject] => [
    id,
    { ...none, monitor: { id, group: null, labels: {} }, alerts: own(...names) },
  ];
  const seenBy = (...about: string[]) =>
    new Map([
      monitor('a', 'chat'),
      monitor('b', 'chat', 'mail'),
      ['warning/w', { ...none, revision: about.join(), monitor: null, alerts: null, about }],
    ]);
  const bench = benchOf({});
  const silence = {
    id: 's',
    match: { monitors: ['a'] },
    fromMs: T0,
    untilMs: T0 + HOUR,
    reason: '',
  };
  bench.set({ subjects: seenBy('a'), silences: [silence] });
  bench.open('w', { ...WARNING, monitor: { id: 'a' }, subject: 'warning/w', about: ['a'] });
  expect(bench.takeSent()).toEqual([]);
  bench.set({ subjects: seenBy('a', 'b') });
  bench.wait(1);
  expect(bench.takeSent()).toEqual(['chat opened w', 'mail opened w']);
});
