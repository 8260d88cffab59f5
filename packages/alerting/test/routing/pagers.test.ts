/** What a pager opens, it closes, and a group is one incident there. */
import { describe, expect, test } from 'vitest';
import { asFiring } from '../../src/routing/model/receiver.ts';
import {
  ack,
  ackGroup,
  given,
  later,
  notify,
  ON_DB,
  open,
  PARTIAL,
  play,
  QUIET,
  read,
  REGIONAL,
  resolve,
  SAME,
  saying,
  set,
  split,
  store,
  unack,
  update,
  wait,
  type Scenario,
} from './transcript.ts';

const THREE = given(notify('pd'), open('a b c', SAME));
const naming = (...ids: string[]) => saying({ others: { monitors: ids.map((id) => ({ id })) } });

describe('an incident group', () => {
  test.each<Scenario>([
    [
      'is one incident, which names its members as they join, while a webhook gets each',
      notify('hook pd'),
      open('a', SAME),
      'hook opened a',
      'pd opened a',
      open('b', SAME),
      'hook opened b',
      'pd updated a',
      saying({ isSummary: true }),
      naming('b'),
      resolve('a'),
      'hook resolved a',
      wait(20),
      resolve('b'),
      'hook resolved b',
      'pd resolved a',
      wait(),
    ],
    [
      'names the dependents of its cause',
      notify('pd'),
      given(open('db')),
      open('a b', ON_DB),
      'pd updated db',
      naming('a', 'b'),
    ],
    ['is acknowledged once', THREE, ackGroup('a b c'), 'pd acknowledged a', wait()],
    [
      'rings again once',
      THREE,
      given(ackGroup('a b c')),
      set({ ackEndsMs: new Map(['a', 'b', 'c'].map((key) => [key, 0])) }),
      'pd escalated a',
      saying({ reopens: true }),
      wait(),
    ],
    [
      'passes its incident on to a member that lasts',
      THREE,
      resolve('a'),
      wait(),
      'pd updated b after 65 s',
      saying({ knownAs: 'a', isSummary: true }),
      resolve('c b'),
      'pd resolved b',
      saying({ knownAs: 'a' }),
    ],
    [
      'is acknowledged at once after its first member has recovered',
      THREE,
      resolve('a'),
      ackGroup('b c'),
      'pd acknowledged b',
      saying({ knownAs: 'a' }),
    ],
    [
      'rings again after its first member has recovered',
      THREE,
      given(ackGroup('a b c'), resolve('a')),
      unack('c'),
      'pd opened c',
      saying({ knownAs: 'a', reopens: true }),
    ],
    [
      'takes a new member after its first has recovered',
      THREE,
      resolve('a'),
      open('d', SAME),
      wait(65),
      'pd updated b after 65 s',
      naming('c', 'd'),
    ],
    [
      'opens another for the rest if only its first member is acknowledged',
      THREE,
      ack('a'),
      'pd acknowledged a',
      'pd opened b',
      resolve('a b c'),
      'pd resolved a',
      'pd resolved b',
    ],
    [
      'opens another for a member that gets worse',
      notify('pd'),
      given(open('a b', SAME, PARTIAL)),
      update('b', { verdict: 'down', severity: 'critical' }),
      'pd updated b',
      resolve('a'),
      'pd resolved a',
      resolve('b'),
      'pd resolved b',
    ],
    ['opens another for a member that is split off', THREE, split('b'), 'pd opened b'],
    [
      'opens none for a first member that recovers while its page waits',
      notify('pd', { groupWaitMs: 30_000 }),
      open('a b c', SAME),
      resolve('a'),
      wait(30),
      'pd opened b after 30 s',
      saying({ knownAs: undefined }),
      resolve('b c'),
      wait(30),
      'pd resolved b after 30 s',
    ],
    [
      'keeps the key of a regional outage that becomes an incident',
      notify('pd'),
      given(open('a#w b#w', SAME, REGIONAL), open('a b', SAME)),
      resolve('b a'),
      'pd resolved a',
      saying({ knownAs: 'a#w' }),
      resolve('a#w b#w'),
      wait(),
    ],
    [
      'closes each incident that an earlier release has opened for it',
      THREE,
      store((bench) =>
        ['b', 'c'].map((key) => {
          const alert = read(bench, key);
          const receivers = alert.receivers.map((one) => asFiring(one, alert.newest, bench.atMs));
          return { ...alert, receivers };
        }),
      ),
      resolve('a'),
      'pd resolved a',
      resolve('b c'),
      'pd resolved b',
      'pd resolved c',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

const TWO_OUTAGES = given(open('a#1'), resolve('a#1'), open('a#2'), resolve('a#2'));
const LASTED = given(notify('pd'), TWO_OUTAGES, open('a#3'), wait(400), resolve('a#3'));

describe('a pager', () => {
  test.each<Scenario>([
    [
      'closes the alert about flapping after an outage that had its own',
      LASTED,
      wait(600),
      'pd updated flapping/a after 90 s',
      saying({ verdict: 'up' }),
    ],
    [
      'hears of an acknowledgement while that alert is still open',
      LASTED,
      wait(20),
      open('a#4'),
      ack('a#4'),
      'pd acknowledged flapping/a',
    ],
    [
      'closes its incident in quiet hours',
      given(notify('pd'), open('a'), notify('pd', QUIET)),
      resolve('a'),
      'pd resolved a',
    ],
    [
      'has the whole time of its step, although its page about flapping waits behind a recovery',
      TWO_OUTAGES,
      notify('pd', { groupIntervalMs: 40_000, ...later('boss', 60) }),
      given(open('other'), ack('other')),
      open('a#3'),
      wait(120),
      'pd acknowledged other after 40 s',
      'pd opened flapping/a after 40 s',
      'boss escalated flapping/a after 100 s',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
