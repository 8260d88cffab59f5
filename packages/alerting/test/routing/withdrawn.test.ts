/** A page that is taken out of its batch, and when it is owed again. */
import { describe, expect, test } from 'vitest';
import { HOUR, MINUTE } from './bench.ts';
import {
  ack,
  given,
  later,
  notify,
  open,
  PARTIAL,
  play,
  read,
  resolve,
  SAME,
  saying,
  set,
  silence,
  store,
  unack,
  update,
  wait,
  type Scenario,
} from './transcript.ts';

const FLAPS = given(open('a#1'), resolve('a#1'), open('a#2'), resolve('a#2'), open('a#3'));
const UNSILENCED = silence('other');
/** A recovery that is not recorded, and its end. */
const recover = (key: string) =>
  store((bench) => [{ ...read(bench, key), recoveredAtMs: bench.atMs }]);
const refute = (key: string) =>
  store((bench) => [{ ...read(bench, key), recoveredAtMs: undefined }]);

describe('a page that waits for its batch', () => {
  const WAITS = notify('chat pd sms', { groupWaitMs: 2 * MINUTE });
  const FIRST = given(WAITS, open('a'), wait(40));
  test.each<Scenario>([
    [
      'is not sent after the recovery, but the chat gets what happened',
      FIRST,
      resolve('a'),
      wait(),
      'chat opened a after 80 s',
      'chat resolved a after 80 s',
    ],
    [
      'is not sent after an acknowledgement, but when that ends',
      FIRST,
      ack('a', 'cy'),
      wait(600),
      'chat acknowledged a after 80 s',
      'chat opened a after 80 s',
      unack('a'),
      'pd opened a',
      'sms opened a',
      wait(),
      'chat escalated a after 120 s',
    ],
    [
      'waits only for the rest of its time after a recovery that did not last',
      FIRST,
      recover('a'),
      wait(20),
      refute('a'),
      wait(),
      'chat opened a after 60 s',
      'pd opened a after 60 s',
      'sms opened a after 60 s',
    ],
    [
      'does not wait again after a silence',
      FIRST,
      silence('a'),
      wait(600),
      'chat opened a after 80 s',
      UNSILENCED,
      'pd opened a',
      'sms opened a',
    ],
    [
      'is not sent during a silence, nor its recovery',
      FIRST,
      silence('a'),
      wait(600),
      'chat opened a after 80 s',
      resolve('a'),
      wait(),
      'chat resolved a after 120 s',
    ],
    [
      'is not sent to a channel that has left the route',
      given(notify('sms', { groupWaitMs: 2 * MINUTE }), open('a'), update('a')),
      notify('boss'),
      'boss opened a',
      wait(),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('a later page that is withdrawn from its batch', () => {
  const WAIT = { groupWaitMs: 2 * MINUTE };
  const PAGED = given(notify('pd sms', WAIT), open('a'), wait(600));
  const AGAIN = given(PAGED, ack('a', 'cy'), wait(600), unack('a'), wait(40));
  const BLIP = given(recover('a'), wait(20), refute('a'));
  test.each<Scenario>([
    [
      'is sent once and in time after a recovery that did not last',
      AGAIN,
      recover('a'),
      wait(20),
      refute('a'),
      wait(10),
      recover('a'),
      refute('a'),
      wait(),
      'pd escalated a after 50 s',
      'sms escalated a after 50 s',
    ],
    [
      'still makes a pager ring again',
      given(notify('pd', WAIT), open('a'), wait(600), ack('a'), wait(600), unack('a')),
      recover('a'),
      wait(600),
      refute('a'),
      'pd escalated a',
      saying({ reopens: true }),
      wait(),
    ],
    [
      'is not sent if the recovery lasts',
      AGAIN,
      recover('a'),
      wait(600),
      resolve('a'),
      wait(),
      'pd resolved a after 120 s',
      'sms resolved a after 120 s',
    ],
    [
      'is one with the step that is repeated after a silence',
      AGAIN,
      silence('a'),
      wait(20),
      UNSILENCED,
      wait(),
      'pd escalated a after 60 s',
      'sms escalated a after 60 s',
    ],
    [
      'is sent after a silence, also if it is the turn of the next step',
      given(notify('sms', { ...WAIT, ...later('boss', 30) }), open('a'), wait(600)),
      given(ack('a'), wait(600), unack('a'), wait(40)),
      silence('a'),
      wait(20),
      UNSILENCED,
      wait(),
      'sms escalated a after 60 s',
      'boss escalated a after 90 s',
    ],
    [
      'is sent if it was an update',
      given(notify('sms', WAIT), open('a', PARTIAL), wait(600)),
      update('a', { verdict: 'down', severity: 'critical' }),
      wait(40),
      recover('a'),
      wait(20),
      refute('a'),
      wait(),
      'sms updated a after 60 s',
    ],
    [
      'is sent if it was a reminder',
      given(notify('sms', { ...WAIT, remindEveryMs: HOUR }), open('a'), wait(3_640)),
      BLIP,
      wait(600),
      'sms escalated a after 60 s',
    ],
    [
      'is sent in the next outage of a flapping monitor',
      given(notify('sms', { groupIntervalMs: MINUTE }), FLAPS, wait(120)),
      given(ack('a#3', 'cy'), unack('a#3'), wait(10)),
      resolve('a#3'),
      wait(20),
      open('a#4'),
      wait(60),
      'sms escalated flapping/a after 30 s',
    ],
    [
      'is not sent again if a peer has taken it over',
      given(notify('sms', { ...WAIT, remindEveryMs: HOUR }), open('a b', SAME), wait(3_640)),
      BLIP,
      wait(600),
      'sms reminder b after 60 s',
    ],
    [
      'is not sent after an acknowledgement',
      given(notify('sms', WAIT), open('a'), wait(600), ack('a'), wait(600), unack('a')),
      recover('a'),
      set({ ackEndsMs: new Map() }),
      ack('a'),
      refute('a'),
      wait(),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
