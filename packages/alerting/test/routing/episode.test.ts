/** One escalation and one acknowledgement for an episode, through flaps, silences and composites. */
import { describe, expect, test } from 'vitest';
import { isResponder } from '../../src/routing/index.ts';
import { HOUR, MINUTE, SECOND, T0 } from './bench.ts';
import { SITE, watching } from './site.ts';
import {
  ack,
  configure,
  escalate,
  given,
  heirs,
  inherit,
  later,
  notify,
  ON_DB,
  open,
  PARTIAL,
  play,
  read,
  resolve,
  saying,
  set,
  silence,
  store,
  to,
  unack,
  wait,
  type Scenario,
} from './transcript.ts';

const TWICE = given(open('a#1'), resolve('a#1'), open('a#2'), resolve('a#2'));
/** Its third outage is open. */
const FLAPS = given(TWICE, open('a#3'));
const STEP = notify('sms', later('boss', 120));
const STEPS = notify('sms', {
  escalate: [...later('boss', 120).escalate, ...later('pd', 180).escalate],
});
const UNSILENCED = silence('other');
const planned = (isOn: boolean) =>
  set({
    mutesOf: () => (isOn ? [{ kind: 'maintenance', by: 'w', why: '', untilMs: T0 + HOUR }] : []),
  });

describe('a flapping monitor', () => {
  test.each<Scenario>([
    [
      'escalates after as much downtime as one outage would',
      STEP,
      FLAPS,
      wait(80),
      resolve('a#3'),
      wait(40),
      open('a#4'),
      wait(60),
      'boss escalated flapping/a after 40 s',
    ],
    [
      'wakes nobody while it is up',
      notify('sms', { ...later('boss', 60), remindEveryMs: MINUTE }),
      FLAPS,
      resolve('a#3'),
      wait(80),
      open('a#4'),
      'sms reminder flapping/a',
    ],
    [
      'waits for a route that has only a later step',
      configure('a', to('sms', 100)),
      FLAPS,
      wait(60),
      resolve('a#3'),
      open('a#4'),
      wait(60),
      'sms escalated flapping/a after 40 s',
    ],
    [
      'goes on with the same clock in an outage that lasts, and repeats no call',
      notify('call sms', later('boss', 400)),
      FLAPS,
      wait(600),
      'sms opened a#3 after 300 s',
      'boss escalated a#3 after 400 s',
      resolve('a#3'),
      'boss resolved a#3',
      'call resolved a#3',
      'sms resolved a#3',
    ],
    [
      'gets its steps if an earlier release has opened its alert',
      STEP,
      FLAPS,
      store((bench) => {
        const { receivers, settings, ...alert } = read(bench, 'flapping/a');
        const first = receivers.filter((one) => isResponder(one) && one.afterMs === 0);
        return [{ ...alert, receivers: first, settings: settings!.replace('+steps', '') }];
      }),
      wait(120),
      'boss escalated flapping/a after 120 s',
    ],
    [
      'is escalated by hand at once, and from that step in its next outage',
      STEPS,
      FLAPS,
      escalate('a#3'),
      'boss escalated flapping/a',
      resolve('a#3'),
      open('a#4'),
      escalate('a#4'),
      'pd escalated flapping/a',
    ],
    [
      'needs one acknowledgement, which the store records for each outage',
      notify('chat sms', { ...later('boss', 120), remindEveryMs: MINUTE }),
      FLAPS,
      ack('a#3'),
      'chat acknowledged flapping/a',
      resolve('a#3'),
      open('a#4'),
      heirs('a#4'),
      inherit('a#4'),
      heirs(),
      wait(600),
      resolve('a#4'),
      'chat resolved a#4',
      'sms resolved a#4',
    ],
    [
      'pages again when that ends, although it was made for an earlier outage',
      STEP,
      FLAPS,
      given(ack('a#3'), resolve('a#3')),
      unack('a#3'),
      wait(60),
      open('a#4'),
      'sms escalated flapping/a',
      wait(120),
      'boss escalated flapping/a after 120 s',
    ],
    [
      'pages again for an outage that is worse than what was acknowledged',
      notify('pd'),
      given(TWICE, open('a#3', PARTIAL), ack('a#3'), resolve('a#3')),
      open('a#4'),
      'pd escalated flapping/a',
      saying({ reopens: true }),
    ],
    [
      'tells a channel that has heard nothing only when it is down',
      FLAPS,
      given(resolve('a#3'), wait(90)),
      notify('boss'),
      open('a#4'),
      'boss opened flapping/a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('what was announced', () => {
  test.each<Scenario>([
    [
      'does not count towards flapping, even if it overruns',
      given(planned(true), TWICE, open('a#3'), planned(false), resolve('a#3')),
      open('a#4'),
      'sms opened a#4',
    ],
    [
      'counts if it began before the maintenance',
      given(
        open('a#1'),
        planned(true),
        resolve('a#1'),
        planned(false),
        open('a#2'),
        resolve('a#2'),
      ),
      open('a#3'),
      'sms opened flapping/a',
    ],
    [
      'does not count once it is marked as a false alarm',
      TWICE,
      set({ excused: new Set(['a#1']) }),
      open('a#3'),
      'sms opened a#3',
    ],
    [
      'ends the flapping that it helped to cause',
      FLAPS,
      set({ excused: new Set(['a#1']) }),
      'sms opened a#3',
      'sms resolved flapping/a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('after a silence or maintenance', () => {
  test.each<Scenario>([
    [
      'the first person is paged again, and each step keeps its distance',
      STEPS,
      given(open('a'), wait(30)),
      planned(true),
      wait(240),
      planned(false),
      'sms escalated a',
      wait(),
      'boss escalated a after 120 s',
      'pd escalated a after 180 s',
    ],
    [
      'a step gets its whole time again only once',
      STEP,
      given(open('a'), wait(50), planned(true), planned(false), wait(50), planned(true), wait(600)),
      planned(false),
      'sms escalated a',
      wait(),
      'boss escalated a after 70 s',
    ],
    [
      'it goes on with the second person, if it was their turn',
      STEPS,
      given(open('a'), wait(150)),
      silence('a'),
      wait(600),
      UNSILENCED,
      'boss escalated a',
      wait(),
      'pd escalated a after 60 s',
    ],
    [
      'an acknowledged alert stays quiet',
      STEPS,
      given(open('a'), ack('a')),
      silence('a'),
      UNSILENCED,
      wait(),
    ],
    [
      'a warning is not repeated',
      given(open('a', { kind: 'warning', severity: 'warning' })),
      silence('a'),
      UNSILENCED,
      wait(),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('a cover', () => {
  test.each<Scenario>([
    [
      'that is a composite takes the later steps of its members',
      given(SITE, STEP, watching(to('dm').alerts)),
      given(open('a b'), open('site', to('dm'))),
      wait(),
      'boss escalated site after 120 s',
    ],
    [
      'that is a composite takes no step of a member while it is up',
      given(SITE, STEP, watching(to('dm').alerts)),
      given(open('a')),
      wait(),
    ],
    [
      'that is a dependency leaves each pass of a later step, at its time',
      notify('sms', { ...later('boss', 100), repeat: { times: 1, afterMs: 50 * SECOND } }),
      given(open('db', to('dm'))),
      open('a', ON_DB),
      wait(),
      'boss escalated a after 100 s',
      'boss escalated a after 250 s',
    ],
    [
      'that was acknowledged leaves its dependent a whole escalation',
      STEP,
      given(open('db'), open('a', ON_DB), ack('db'), wait(600), resolve('db')),
      wait(200),
      'sms opened a after 65 s',
      'sms resolved db after 65 s',
      'boss escalated a after 185 s',
    ],
    [
      'that is acknowledged tells the chat of a dependent that fails much later, which only then counts as acknowledged',
      notify('chat sms'),
      given(open('db'), ack('db'), wait()),
      open('a', ON_DB),
      heirs(),
      wait(60),
      'chat updated db after 60 s',
      saying({ others: { down: 1 } }),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
