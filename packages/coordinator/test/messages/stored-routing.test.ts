import type { Routing } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { fromStored, toStored } from '../../src/messages/stored-routing.ts';

const ALL = 'people:all';
const ADA = 'person:ada@example.com';
const everywhere = (notify: string[]): Routing => ({
  notify,
  routes: [{ escalate: [{ afterMs: 60_000, notify }] }],
});

test.each([[[ALL]], [[ALL, ADA]], [['ops', ALL, 'chat']], [['ops']], [[]]])(
  '%j is read from its plain form, from ours, and from that of 0.11.0',
  (names: string[]) => {
    const tree = everywhere(names);
    const released = everywhere(names.includes(ALL) ? [...names, ALL, ADA] : names);
    expect([tree, toStored(tree, []), released].map(fromStored)).toEqual([tree, tree, tree]);
  },
);

test('a list that names everybody twice loses no channel', () => {
  const tree = everywhere([ALL, ALL, 'ops']);
  expect([tree, toStored(tree, [])].map(fromStored)).toEqual([tree, tree]);
});

test('everybody is written twice, because 0.11.0 drops the last mention and what follows it', () => {
  expect(toStored(everywhere([ALL, 'ops']), [])).toEqual(everywhere([ALL, 'ops', ALL]));
});

test('a route with hours is stored as it is, and is also read from the form of 0.11.0', () => {
  const day = { hours: [{ from: '08:00', to: '18:00' }], notify: ['chat'] };
  const tree = { timezone: 'UTC', routes: [day] };
  const released = {
    ...tree,
    routes: [{ ...day, continue: true, written: {} }, { isOtherHours: true }],
  };
  expect([toStored(tree, []), fromStored(tree), fromStored(released)]).toEqual([tree, tree, tree]);
});

test('all channels are followed by those of today, and read as written beside everybody', () => {
  const tree = { notify: ['channels:all', ALL, 'rotation:r'] };
  const stored = toStored(tree, ['ops']);
  expect(stored.notify).toEqual([...tree.notify, 'channels:all', 'ops', ALL]);
  expect(fromStored(stored)).toEqual(tree);
});
