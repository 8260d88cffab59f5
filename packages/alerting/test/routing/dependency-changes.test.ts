/** What a dependency covers when its own alerts or its channels change. */
import { describe, expect, test } from 'vitest';
import {
  ack,
  configure,
  given,
  later,
  notify,
  ON_DB,
  open,
  PARTIAL,
  play,
  REGIONAL,
  set,
  silence,
  to,
  unknown,
  wait,
  type Scenario,
} from './transcript.ts';

const IN_EU = { ...PARTIAL, regionsDown: ['eu'] };

describe('a dependency', () => {
  test.each<Scenario>([
    [
      'covers as soon as the circle that it was in is broken',
      given(
        open('db', IN_EU, to('pd'), { dependsOn: ['b'] }),
        wait(),
        open('b', IN_EU, { alerts: [], dependsOn: ['a'] }),
        wait(),
      ),
      (bench) => bench.emit(['resolved', 'b'], ['opened', 'a', { ...IN_EU, ...ON_DB }]),
    ],
    [
      'covers by its incident, and not by the warning before that',
      given(open('db#w', REGIONAL, to('pd')), ack('db#w'), open('db', IN_EU, to('pd'))),
      open('a', PARTIAL, ON_DB),
      'sms opened a',
    ],
    [
      'that stops covering leaves its dependent the full time to answer',
      notify('sms', later('boss', 100)),
      given(open('db'), open('a', ON_DB), wait(1), unknown('db'), ack('db')),
      wait(65),
      'sms opened a after 65 s',
      wait(),
      'boss escalated a after 100 s',
    ],
    [
      'that wakes nobody does not keep a failing pager from being tried',
      set({ failingChannels: ['pd'] }),
      given(open('db', to('chat'))),
      open('a', ON_DB, to('pd')),
      'pd opened a',
    ],
    [
      'covers at a failing pager that it tries itself',
      set({ failingChannels: ['pd'] }),
      notify('pd'),
      given(open('db')),
      open('a', ON_DB),
      'pd updated db',
      wait(),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

const STEPS = notify('sms', later('boss', 100));
const pagesThen = (channel: string) => ({
  alerts: [...to('pd').alerts, ...to(channel, 100).alerts],
});

describe('a later step of a dependent', () => {
  test.each<Scenario>([
    [
      'is covered if the dependency has paged the same channel',
      STEPS,
      given(open('db', to('boss')), wait()),
      open('a', ON_DB),
      wait(),
    ],
    [
      'is covered if the dependency takes the same step',
      STEPS,
      given(open('db', pagesThen('boss'))),
      open('a', ON_DB),
      wait(),
      'boss escalated db after 100 s',
    ],
    [
      'pages if the dependency escalates to another person',
      STEPS,
      given(open('db', pagesThen('dm'))),
      open('a', ON_DB),
      wait(),
      'boss escalated a after 100 s',
      'dm escalated db after 100 s',
    ],
    [
      'pages if the dependency escalates only to a chat',
      STEPS,
      given(open('db', pagesThen('chat'))),
      open('a', ON_DB),
      wait(),
      'boss escalated a after 100 s',
      'chat escalated db after 100 s',
    ],
    [
      'is covered if it wakes nobody',
      given(open('db')),
      open('a', ON_DB, pagesThen('chat')),
      wait(),
    ],
    [
      'counts from the page of the dependency',
      STEPS,
      silence('a'),
      open('a', ON_DB),
      wait(30),
      given(open('db', to('pd'))),
      silence('other'),
      wait(),
      'boss escalated a after 100 s',
    ],
    [
      'pages although another monitor of its alert is silenced',
      STEPS,
      configure('a', ON_DB),
      configure('b'),
      silence('b'),
      given(open('db', to('pd'))),
      open('slo', { kind: 'slo', about: ['a', 'b'] }),
      wait(600),
      'boss escalated slo after 100 s',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
