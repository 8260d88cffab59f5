/** What an open alert does at each event, and when its steps change. */
import { describe, expect, test } from 'vitest';
import { hasNextStep, route } from '../../src/routing/index.ts';
import { HOUR, MINUTE, SECOND, T0 } from './bench.ts';
import {
  ack,
  configure,
  escalate,
  given,
  later,
  notify,
  open,
  PARTIAL,
  play,
  QUIET,
  read,
  resolve,
  saying,
  set,
  shows,
  silence,
  start,
  to,
  unack,
  update,
  wait,
  type Scenario,
} from './transcript.ts';

const STEPS = notify('sms', later('boss', 100));
const TWICE = notify('sms', later('sms', 100));

describe('an escalation', () => {
  test.each<Scenario>([
    [
      'skips its first delay after an acknowledgement, for those who had the page',
      given(open('a', to('sms', 60)), wait(), ack('a')),
      unack('a'),
      'sms escalated a',
    ],
    [
      'keeps that delay for those who had none',
      open('a', to('sms', 60)),
      ack('a'),
      wait(),
      unack('a'),
      wait(),
      'sms escalated a after 60 s',
    ],
    [
      'reminds between two steps of one channel',
      notify('sms', { ...later('sms', 100), remindEveryMs: MINUTE }),
      given(open('a')),
      wait(100),
      'sms reminder a after 60 s',
      'sms escalated a after 100 s',
    ],
    [
      'that starts again reminds nobody before their step',
      notify('sms', { ...later('boss', 100), remindEveryMs: HOUR }),
      given(open('a'), wait(100), ack('a'), wait()),
      unack('a'),
      'sms escalated a',
      wait(100),
      'boss escalated a after 100 s',
    ],
    [
      'follows a step that is moved',
      TWICE,
      given(open('a')),
      notify('sms', later('sms', 200)),
      wait(),
      'sms escalated a after 200 s',
    ],
    [
      'goes on after a silence, through an edit, with the step whose turn it was',
      TWICE,
      given(open('a')),
      silence('a'),
      wait(200),
      TWICE,
      wait(),
      'sms escalated a after 3400 s',
      'sms escalated a after 3500 s',
    ],
    [
      'times a new step from the first page',
      given(open('a')),
      wait(30),
      STEPS,
      wait(),
      'boss escalated a after 70 s',
    ],
    [
      'starts again for other people',
      STEPS,
      given(open('a')),
      wait(30),
      notify('pd', later('hook', 200)),
      'pd opened a',
      wait(),
      'hook escalated a after 200 s',
    ],
    [
      'starts again under another rule',
      STEPS,
      given(open('a')),
      wait(30),
      notify('sms', { routes: [{ match: { monitors: ['a'] }, ...later('pd', 100) }] }),
      wait(),
      'pd escalated a after 100 s',
    ],
    [
      'by hand in a silence goes on with that step',
      notify('sms', { escalate: [...later('sms', 10).escalate, ...later('boss', 100).escalate] }),
      given(open('a')),
      silence('a'),
      wait(10),
      escalate('a'),
      silence('other'),
      'boss escalated a',
    ],
    [
      'by hand still reaches a step that it passed in a silence',
      notify('sms', { escalate: [...later('pd', 10).escalate, ...later('boss', 100).escalate] }),
      given(open('a')),
      silence('a'),
      escalate('a'),
      escalate('a'),
      silence('other'),
      'boss escalated a',
      'pd escalated a',
    ],
    [
      'keeps the time of a step whose channel is replaced',
      open('a', to('sms', 100)),
      wait(30),
      configure('a', to('boss', 100)),
      wait(),
      'boss escalated a after 70 s',
    ],
    [
      'gives a new channel the full delay of a step that is over',
      given(open('a', to('sms', 100)), wait(200)),
      configure('a', { alerts: [...to('sms', 100).alerts, ...to('boss', 100).alerts] }),
      wait(),
      'boss escalated a after 100 s',
    ],
    [
      'gives a new step its full delay if there is no first page',
      open('a', to('sms', 100)),
      wait(30),
      configure('a', to('boss', 200)),
      wait(),
      'boss escalated a after 200 s',
    ],
    [
      'keeps a step that is due at the moment of an edit',
      TWICE,
      given(open('a')),
      (bench) => (bench.atMs += 100 * SECOND),
      notify('sms', later('sms', 200)),
      'sms escalated a',
    ],
    [
      'by hand does not hurry a channel that is added to an earlier step',
      STEPS,
      given(open('a'), escalate('a')),
      wait(1),
      notify('sms', { escalate: [...later('pd', 50).escalate, ...later('boss', 100).escalate] }),
      wait(),
      'pd escalated a after 50 s',
    ],
    [
      'is not recorded as a hold, and nor is a silenced update',
      open('a', to('sms', 60)),
      given(wait(60)),
      silence('a'),
      update('a'),
      shows('a', { lastHold: undefined }),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

test('anybody may pass the first step on, and a later step passes itself on', () => {
  const bench = start(
    notify('sms', { escalate: [...later('pd', 10).escalate, ...later('boss', 100).escalate] }),
    open('a'),
  );
  for (const channel of ['chat', 'pd']) {
    expect(hasNextStep(read(bench, 'a'), T0)).toBe(true);
    expect(bench.escalate('a', { channel }).outcome).toBe('escalated');
  }
  expect(hasNextStep(read(bench, 'a'), T0)).toBe(false);
  expect(hasNextStep(read(start(STEPS, open('a'), resolve('a')), 'a'), T0)).toBe(false);
});

describe('events', () => {
  test.each<Scenario>([
    [
      'each have their own message',
      notify('chat'),
      given(open('a')),
      ack('a', 'bo'),
      'chat acknowledged a',
      saying({ news: 2 }),
      update('a'),
      'chat updated a',
      saying({ news: 3 }),
      resolve('a'),
      'chat resolved a',
      saying({ news: 4 }),
    ],
    [
      'keep a silenced update through an acknowledgement',
      notify('chat'),
      given(open('a')),
      silence('a'),
      update('a'),
      ack('a', 'bo'),
      'chat acknowledged a',
      wait(),
      'chat updated a after 3600 s',
    ],
    [
      'do not ring a phone when an acknowledged outage shrinks',
      given(open('a'), ack('a')),
      wait(1),
      update('a', PARTIAL),
      shows('a', { state: { lastAtMs: T0, eventId: 3 } }),
    ],
    [
      'announce a second acknowledgement if it expires',
      given(open('a'), ack('a')),
      set({ ackEndsMs: new Map([['a', T0 + HOUR]]) }),
      ack('a', 'bo'),
      'sms acknowledged a',
    ],
    ['open nothing by a late acknowledgement', given(open('a'), resolve('a')), ack('a')],
    [
      'open nothing by a late update',
      given(open('a')),
      notify('sms', QUIET),
      resolve('a'),
      update('a'),
      wait(),
      'sms resolved a after 3600 s',
    ],
    [
      'open an alert again for those who have its end',
      notify('sms boss'),
      given(open('a')),
      notify('sms', { routes: [{ continue: true }, { notify: ['boss'], ...QUIET }] }),
      resolve('a'),
      'sms resolved a',
      open('a'),
      'sms opened a',
      wait(),
      'boss updated a after 3600 s',
    ],
    [
      'end an alert that was never stored only at its first step',
      STEPS,
      (bench) => bench.resolve('a'),
      'sms resolved a',
    ],
    [
      'need no monitor',
      (bench) =>
        expect(
          route(
            bench.state,
            {
              atMs: T0,
              news: [
                {
                  id: 1,
                  step: 'opened',
                  facts: { ...read(start(open('a')), 'a').facts, monitor: null },
                },
              ],
            },
            bench.config,
          ),
        ).toMatchObject({ sends: [{ channel: 'sms' }], nextAtMs: null }),
    ],
    [
      'let an acknowledgement after the end pass',
      given(open('a')),
      notify('sms', QUIET),
      resolve('a'),
      ack('a'),
      (bench) => expect(read(bench, 'a').acknowledged).toBeNull(),
    ],
    [
      'of a partial outage without regions are sent',
      open('a', PARTIAL, { regionsDown: [] }),
      'sms opened a',
    ],
    [
      'show no hold where nothing is due',
      given(open('a')),
      silence('a'),
      shows('a', { hold: null }),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
