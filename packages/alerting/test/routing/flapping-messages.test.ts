/** What each channel hears while a monitor flaps. */
import { describe, expect, test } from 'vitest';
import { flappingChanges } from '../../src/index.ts';
import { HOUR, MINUTE } from './bench.ts';
import {
  ack,
  ackGroup,
  configure,
  given,
  notify,
  ON_DB,
  open,
  PARTIAL,
  play,
  QUIET,
  read,
  resolve,
  SAME,
  saying,
  silence,
  to,
  update,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const twice = (id: string) =>
  given(open(`${id}#1`), resolve(`${id}#1`), open(`${id}#2`), resolve(`${id}#2`));
/** Its third outage is open. */
const FLAPS = given(twice('a'), open('a#3'));
const SYMPTOM = { ...WARNING, lookbackMs: MINUTE };

describe('flapping', () => {
  test.each<Scenario>([
    [
      'counts only the last hour',
      given(open('a#1'), wait(1), resolve('a#1'), open('a#2'), resolve('a#2')),
      wait(3599),
      open('a#3'),
      'sms opened a#3',
    ],
    ['does not count warnings', twice('a'), open('a#w', WARNING), 'sms opened a#w'],
    [
      'is corrected once in each channel, with the latest event',
      notify('pd sms'),
      FLAPS,
      resolve('a#3'),
      wait(600),
      'pd updated flapping/a after 90 s',
      'sms updated flapping/a after 90 s',
      saying({ verdict: 'up', news: 6 }),
    ],
    [
      'is corrected although a warning of the monitor has ended meanwhile',
      FLAPS,
      given(open('a#w', WARNING), resolve('a#3 a#w')),
      wait(90),
      'sms updated flapping/a after 90 s',
    ],
    [
      'is not repeated because a warning of the monitor ends',
      FLAPS,
      given(open('a#w', WARNING)),
      wait(100),
      resolve('a#w'),
      'sms resolved a#w',
    ],
    [
      'needs no correction after a recovery that was sent',
      FLAPS,
      wait(300),
      'sms opened a#3 after 300 s',
      saying({ verdict: undefined }),
      resolve('a#3'),
      'sms resolved a#3',
      wait(600),
    ],
    ['is not corrected in quiet hours', FLAPS, notify('sms', QUIET), resolve('a#3'), wait(600)],
    [
      'is neither corrected nor acknowledged where it was never sent',
      silence('a'),
      FLAPS,
      ack('a#3', 'bo'),
      resolve('a#3'),
      wait(600),
    ],
    [
      'tells a channel that has left only that the monitor is up',
      FLAPS,
      configure('a', { alerts: [] }),
      ack('a#3', 'bo'),
      resolve('a#3'),
      wait(90),
      'sms updated flapping/a after 90 s',
      open('a#4'),
      wait(90),
    ],
    [
      'passes on no acknowledgement where the monitor was last up',
      FLAPS,
      given(resolve('a#3'), wait(90)),
      open('a#4'),
      ack('a#4', 'bo'),
    ],
    [
      'passes on no acknowledgement of a warning',
      FLAPS,
      given(open('a#w', WARNING, to('pd'))),
      ack('a#w', 'bo'),
      'pd acknowledged a#w',
    ],
    [
      'is not announced again before its end was sent',
      FLAPS,
      notify('sms', QUIET),
      resolve('a#3'),
      wait(1800),
      twice('a'),
      open('a#4'),
      wait(1),
      notify('sms'),
    ],
    [
      'does not put off a reminder',
      notify('sms', { remindEveryMs: MINUTE }),
      FLAPS,
      given(wait(300)),
      update('a#3', PARTIAL),
      wait(60),
      'sms updated a#3 after 60 s',
    ],
    [
      'counts the changes of verdict anew in each incident',
      given(
        open('a#1'),
        update('a#1', PARTIAL),
        update('a#1', { verdict: 'down' }),
        update('a#1', PARTIAL),
        resolve('a#1'),
        open('a#2'),
      ),
      update('a#2', PARTIAL),
      'sms updated a#2',
    ],
    [
      'is announced once, although the verdict changes',
      FLAPS,
      update('a#3', PARTIAL),
      (bench) => expect(read(bench, 'flapping/a').facts.severity).toBe('critical'),
    ],
    ['needs no correction after an outage that was sent', FLAPS, given(wait(300)), wait(600)],
    [
      'is no regional failure that covers a dependent',
      twice('db'),
      given(open('db#3', PARTIAL), resolve('db#3'), wait(90)),
      open('a', ON_DB, PARTIAL),
      'sms opened a',
    ],
    [
      'is the only message when a silence ends',
      silence('a'),
      FLAPS,
      wait(100),
      silence('other'),
      'sms opened flapping/a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('flapping in a group', () => {
  test.each<Scenario>([
    [
      'is one message to a phone, also between outages',
      notify('hook sms'),
      twice('a'),
      twice('b'),
      given(open('a#3', SAME)),
      open('b#3', SAME),
      'hook opened flapping/b',
      resolve('a#3 b#3'),
      wait(1),
    ],
    [
      'is sent to a phone that does not know of the other',
      twice('a'),
      twice('b'),
      given(open('a#3', SAME, to('boss'))),
      open('b#3', SAME),
      'sms opened flapping/b',
    ],
    [
      'is sent if the other does not flap',
      twice('b'),
      given(open('a', SAME)),
      open('b#3', SAME),
      'sms opened flapping/b',
    ],
    [
      'does not hold the page of a member that is calm',
      twice('a'),
      given(open('a#3', SAME)),
      open('b', SAME),
      'sms opened b',
    ],
    [
      'is not what held it during a silence',
      silence('a'),
      FLAPS,
      resolve('a#3'),
      silence('other'),
      open('a#4'),
      'sms opened flapping/a',
    ],
    [
      'sends no page after the group was acknowledged',
      twice('a'),
      given(open('b', SAME, to('pd')), open('a#3', SAME), ackGroup('b a#3')),
      wait(600),
    ],
    [
      'is sent to a phone that still waits for the other',
      twice('a'),
      twice('b'),
      notify('sms', QUIET),
      open('a#3', SAME),
      open('b#3', SAME, to('sms')),
      'sms opened flapping/b',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('a symptom', () => {
  test.each<Scenario>([
    [
      'waits for its window after an outage',
      given(open('a'), open('a#w', SYMPTOM), resolve('a')),
      wait(),
      'sms opened a#w after 60 s',
    ],
    [
      'waits for a long window after a partial outage',
      given(open('a', PARTIAL), open('a#w', WARNING, { lookbackMs: 2 * HOUR }), resolve('a')),
      wait(),
      wait(),
      'sms opened a#w after 3600 s',
    ],
    [
      'waits for its window although the monitor was paused',
      given(open('a'), open('a#w', SYMPTOM), resolve('a')),
      configure('a', { life: 'paused' }),
      wait(),
      'sms opened a#w after 60 s',
    ],
    [
      'waits half an hour longer while its monitor flaps',
      FLAPS,
      open('a#w', SYMPTOM),
      given(resolve('a#3'), wait(1800)),
      wait(),
      'sms opened a#w after 60 s',
    ],
    [
      'does not wait longer if it is a burn',
      FLAPS,
      open('a#w', SYMPTOM, { kind: 'slo' }),
      resolve('a#3'),
      wait(60),
      'sms opened a#w after 60 s',
    ],
    [
      'pages if the incident wakes nobody',
      open('a', { alerts: [] }),
      open('a#w', SYMPTOM),
      'sms opened a#w',
    ],
    [
      "takes the monitor's own routes only if the root asks for it",
      given(open('a')),
      open('a#w', SYMPTOM, to('chat')),
      notify('sms', { sendExplained: true }),
      'chat opened a#w',
    ],
    [
      'waits for the latest outage of its monitors',
      given(open('a b'), resolve('b'), wait(30), resolve('a')),
      open('a#w', SYMPTOM, { about: ['b'] }),
      wait(),
      'sms opened a#w after 60 s',
    ],
    [
      'is not explained by a warning that has ended',
      given(open('a#1', WARNING), resolve('a#1')),
      open('a#w', SYMPTOM),
      'sms opened a#w',
    ],
    [
      'is sent if one of its routes asks for it',
      notify('sms', { routes: [{ continue: true }, { sendExplained: true }] }),
      given(open('a')),
      open('a#w', SYMPTOM),
      'sms opened a#w',
    ],
    [
      'of a composite is explained by the outage of a member',
      configure('site', { rule: { members: ['a'], downWhen: 'all' } }),
      given(open('a')),
      open('site#slo', SYMPTOM, { kind: 'slo', about: ['a'] }),
      wait(),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

test('a replay finds the changes from the third outage on', () => {
  const changes = [1, 2, 3, 4, 5, 6].map((atMs) => ({ atMs, isTurn: true }));
  expect(flappingChanges(changes)).toEqual(changes.slice(4));
});
