/** When the steps of an escalation page, after their channels or the alert's urgency have changed. */
import { describe, expect, test } from 'vitest';
import { MINUTE, SECOND, T0 } from './bench.ts';
import {
  ack,
  configure,
  escalate,
  given,
  jump,
  later,
  notify,
  open,
  play,
  QUIET,
  read,
  resolve,
  set,
  shows,
  silence,
  start,
  store,
  to,
  unack,
  update,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const TWICE = notify('sms', later('sms', 100));
const CRITICAL = { severity: 'critical' } as const;
/** Ada gets a direct message, and an SMS after 100 s. */
const ADA = set({
  callees: new Map([
    [
      'person:ada',
      {
        fallback: [],
        members: [],
        onCall: [
          {
            sees: null,
            channels: [
              { channel: 'dm', afterMs: 0 },
              { channel: 'sms', afterMs: 100 * SECOND },
            ],
          },
        ],
      },
    ],
  ]),
});
const dmFails = (isFailing: boolean) =>
  set({
    channels: new Map(start().config.channels).set('dm', {
      maxItems: 1,
      isPersonal: true,
      isFailing,
    }),
  });

describe('a step', () => {
  test.each<Scenario>([
    [
      'that is added at the moment when it is due pages',
      given(open('a')),
      wait(100),
      TWICE,
      'sms escalated a',
    ],
    [
      'whose channel is replaced at that moment pages',
      open('a', to('sms', 100)),
      jump(100),
      configure('a', to('boss', 100)),
      'boss escalated a',
    ],
    [
      'counts from the end of an acknowledgement, also if its route was away then',
      TWICE,
      given(open('a'), ack('a')),
      configure('a', { alerts: [] }),
      wait(),
      unack('a'),
      wait(30),
      configure('a'),
      wait(),
      'sms escalated a after 70 s',
    ],
    [
      'that an earlier release planned outlasts an edit',
      given(open('a')),
      store((bench) => [
        {
          ...read(bench, 'a'),
          receivers: read(bench, 'a').receivers.map((one) => ({
            ...one,
            nextPageAtMs: T0 + MINUTE,
          })),
        },
      ]),
      set({}),
      wait(),
      'sms escalated a after 60 s',
    ],
    [
      'that is added gets its full delay while the new first step is held',
      given(open('a')),
      silence('a'),
      notify('pd'),
      wait(30),
      notify('pd', later('boss', 100)),
      silence('other'),
      'pd opened a',
      wait(),
      'boss escalated a after 100 s',
    ],
    [
      'has no time until the first page is sent',
      notify('sms', { ...later('boss', 100), ...QUIET }),
      open('a'),
      shows('a', { hold: { kind: 'escalation', untilMs: null } }, 'boss'),
    ],
    [
      'keeps its time if a warning becomes urgent before it',
      open('a', WARNING, to('sms', 100)),
      wait(30),
      update('a', CRITICAL),
      wait(),
      'sms escalated a after 70 s',
    ],
    [
      'counts from when a warning becomes urgent, for a channel that had the warning',
      given(
        open('a', WARNING, { alerts: [...to('sms', 60).alerts, ...to('sms', 200).alerts] }),
        wait(),
        update('a', CRITICAL),
        wait(100),
      ),
      wait(),
      'sms escalated a after 100 s',
    ],
    [
      'keeps its time if the alert returns before anybody heard of its end',
      given(open('a')),
      notify('sms', { ...later('boss', 100), ...QUIET }),
      wait(30),
      resolve('a'),
      open('a'),
      notify('sms', later('boss', 100)),
      'sms updated a',
      wait(),
      'boss escalated a after 70 s',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe("a person's later channel", () => {
  test.each<Scenario>([
    [
      'is not paged again if it came early, while the first was failing',
      ADA,
      notify('person:ada'),
      dmFails(true),
      open('a'),
      'dm opened a',
      'sms opened a',
      dmFails(false),
      wait(),
    ],
    [
      'counts from their first page if it is added afterwards',
      ADA,
      notify('dm'),
      given(open('a')),
      wait(30),
      notify('person:ada'),
      wait(),
      'sms escalated a after 70 s',
    ],
    [
      'counts from when a warning becomes urgent',
      ADA,
      notify('person:ada'),
      given(open('a', WARNING), wait(30), update('a', CRITICAL)),
      wait(),
      'sms escalated a after 100 s',
    ],
    [
      'is spared when they pass the alert on',
      ADA,
      notify('person:ada', later('boss', 600)),
      given(open('a'), escalate('a')),
      wait(),
      shows('a', { hold: { why: 'it was passed on to the next step' } }, 'sms'),
    ],
    [
      'is paged by hand if it is also the next step',
      ADA,
      notify('person:ada', later('sms', 100)),
      given(open('a')),
      escalate('a'),
      'sms escalated a',
      wait(),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

test('an escalation names a channel once, although two routes lead to it', () => {
  const bench = start(
    notify('sms', { ...later('sms', 100), routes: [{ continue: true }, {}] }),
    open('a'),
  );
  expect(bench.escalate('a')).toMatchObject({ channels: ['sms'] });
});
