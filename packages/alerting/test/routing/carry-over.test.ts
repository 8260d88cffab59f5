/** What the router did without the database is neither repeated nor lost when that is back. */
import { describe, expect, test } from 'vitest';
import { FIRST_MEMORY_EVENT } from '../../src/index.ts';
import { announceIncident, carryOver, withStoredEvents } from '../../src/routing/index.ts';
import { SECOND, T0 } from './bench.ts';
import {
  ack,
  escalate,
  forget,
  given,
  later,
  members,
  notify,
  open,
  play,
  read,
  REGIONAL,
  resolve,
  SAME,
  set,
  shows,
  silence,
  split,
  start,
  store,
  to,
  update,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

/** Lets a second router take the actions, and hands its alert `key` over to the stored alert `a`. */
const carry = (key: string, ...actions: Parameters<typeof start>) =>
  store((bench) => {
    const state = read(start(set(bench.config), ...actions), key);
    return [carryOver(read(bench, 'a'), { state, knownAck: 2 })];
  });
const STEPS = notify('sms', later('boss', 100));

describe('an alert that comes back from memory', () => {
  test.each<Scenario>([
    [
      'does not repeat a step',
      STEPS,
      given(open('a')),
      carry('a', open('a'), wait(100)),
      wait(),
      resolve('a'),
      'boss resolved a',
      'sms resolved a',
    ],
    [
      'does not forget a step that the store has taken',
      STEPS,
      given(open('a'), wait(100)),
      carry('a', open('a')),
      wait(),
    ],
    [
      'owes a recovery to a channel that only memory knew',
      given(open('a')),
      carry('a', open('a', to('pd'))),
      resolve('a'),
      'pd resolved a',
      'sms resolved a',
    ],
    [
      'brings its acknowledgement',
      STEPS,
      given(open('a')),
      carry('a', open('a'), ack('a')),
      wait(),
    ],
    [
      'brings the end of an acknowledgement that it knew',
      STEPS,
      given(open('a'), ack('a')),
      carry('a', open('a')),
      wait(),
      'boss escalated a after 100 s',
    ],
    [
      'keeps an acknowledgement that it did not know',
      STEPS,
      given(open('a b'), ack('a b'), wait(1)),
      carry('a', open('a')),
      wait(),
    ],
    [
      'brings its group',
      given(open('a')),
      carry('a', open('a b', SAME)),
      members('a in a: address'),
    ],
    [
      'does not undo a split',
      given(open('a'), split('a')),
      carry('a', open('a b', SAME)),
      members(),
    ],
    [
      'has no second recovery',
      given(open('a')),
      carry('a', open('a'), resolve('a')),
      wait(),
      shows('a', { hold: { ends: 'it fails again' } }),
      resolve('a'),
    ],
    [
      'ignores a recovery that is older than its last page',
      given(open('a'), wait(10), update('a')),
      carry('a', open('a'), resolve('a')),
      update('a'),
      'sms updated a',
    ],
    [
      'still closes the page of an incident that memory did not know',
      given(open('a')),
      carry('a#2', open('a#2'), resolve('a#2')),
      resolve('a'),
      'sms resolved a',
    ],
    [
      'keeps the time of a later page under another key',
      given(open('a')),
      carry('a#2', wait(5), open('a#2')),
      shows('a', { state: { lastAtMs: T0 + 5 * SECOND } }),
    ],
    [
      'is sent again if it is a warning that the store still has',
      given(open('a', WARNING)),
      carry('a', open('a', WARNING), resolve('a')),
      'sms opened a',
    ],
    [
      'covers no peer once it has recovered',
      given(open('a', SAME)),
      carry('a', open('a'), resolve('a')),
      open('b', SAME),
      'sms opened b',
      members(),
    ],
    [
      'has no second recovery where only memory paged, under another key',
      silence('a'),
      open('a'),
      carry('a#2', silence('other'), open('a#2', to('sms pd')), resolve('a#2')),
      resolve('a'),
    ],
    [
      'leaves its group if an incident took it over',
      given(open('b a', REGIONAL, SAME)),
      carry('a', open('a', REGIONAL), open('a#2')),
      members('b in b: address'),
    ],
    [
      'records the page that only memory sent, under another key',
      silence('a'),
      open('a'),
      resolve('a'),
      carry('a#2', silence('other'), open('a#2'), resolve('a#2')),
      shows('a', { firstSentAtMs: T0 }),
    ],
    [
      'still outlasts its fault without the peers that recovered',
      given(open('a b c d', SAME), resolve('a b'), wait(30), resolve('c')),
      forget('a b c'),
      wait(),
      'sms opened d after 35 s',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

test('the later escalation by hand counts, on either side', () => {
  const [early, late] = [1, 2].map((seconds) =>
    read(start(STEPS, open('a'), wait(seconds), escalate('a')), 'a'),
  );
  for (const [stored, state] of [
    [early, late],
    [late, early],
  ])
    expect(carryOver(stored!, { state: state!, knownAck: null }).escalated?.atMs).toBe(
      T0 + 2 * SECOND,
    );
});

test('an alert that has ended on both sides stays as it ended', () => {
  const state = read(start(open('a'), ack('a'), resolve('a')), 'a');
  expect(carryOver(state, { state, knownAck: null })).toEqual(state);
});

test('only the events of memory are replaced by a stored one', () => {
  const alert = read(start(STEPS, open('a'), ack('a'), resolve('a')), 'a');
  expect(withStoredEvents({ ...alert, newest: FIRST_MEMORY_EVENT }, 0)).toMatchObject({
    newest: 0,
    acknowledged: { id: 2 },
    over: { id: 3 },
    receivers: [{ state: { eventId: 0 } }, { state: { status: 'pending' } }],
  });
});

describe('an outage that gets its incident', () => {
  test.each<Scenario>([
    [
      'is announced only to programs',
      notify('sms dm chat hook'),
      given(open('a')),
      store((bench) => [announceIncident(read(bench, 'a'), bench.config)]),
      'hook opened a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
