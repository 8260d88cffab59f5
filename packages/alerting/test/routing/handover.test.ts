/** Who hears of an open alert when a rotation changes hands. */
import { describe, expect, test } from 'vitest';
import { type Callee } from '../../src/index.ts';
import {
  ack,
  given,
  later,
  notify,
  open,
  PARTIAL,
  play,
  set,
  silence,
  update,
  wait,
  type Scenario,
} from './transcript.ts';

const person = (channel: string) => ({ sees: null, channels: [{ channel, afterMs: 0 }] });
const NOBODY: Callee = { onCall: [], fallback: [], members: [] };
const on = (channel: string): Callee => ({ ...NOBODY, onCall: [person(channel)] });
const callees = (all: Record<string, Callee>) => set({ callees: new Map(Object.entries(all)) });
const onDuty = (channel: string) => callees({ 'rotation:ops': on(channel) });

describe('a handover', () => {
  test.each<Scenario>([
    [
      'tells the next person of an acknowledged alert, once',
      onDuty('sms'),
      notify('rotation:ops'),
      given(open('a'), ack('a')),
      onDuty('boss'),
      'boss reminder a',
      onDuty('boss'),
      wait(),
    ],
    [
      'tells them after a silence that began while the message waited',
      onDuty('sms'),
      notify('rotation:ops', { groupWaitMs: 120_000 }),
      given(open('a'), wait(600), ack('a'), wait(600)),
      onDuty('boss'),
      silence('a'),
      wait(20),
      silence('other'),
      wait(),
      'boss reminder a after 100 s',
    ],
    [
      'tells a person who returns',
      onDuty('sms'),
      notify('rotation:ops'),
      given(open('a'), ack('a'), onDuty('boss')),
      onDuty('sms'),
      'sms reminder a',
    ],
    [
      'opens an alert that nobody has answered',
      onDuty('sms'),
      notify('rotation:ops'),
      given(open('a')),
      onDuty('boss'),
      'boss opened a',
    ],
    [
      'tells a later step that was reached',
      onDuty('boss'),
      notify('sms', later('rotation:ops', 60)),
      given(open('a'), wait(60), ack('a')),
      onDuty('dm'),
      'dm reminder a',
    ],
    [
      'spares a later step that was not reached',
      onDuty('boss'),
      notify('sms', later('rotation:ops', 60)),
      given(open('a'), ack('a')),
      onDuty('dm'),
      wait(),
    ],
    [
      'waits for a silence, through an edit',
      onDuty('sms'),
      notify('rotation:ops'),
      given(open('a'), ack('a')),
      silence('a'),
      onDuty('boss'),
      onDuty('boss'),
      wait(),
      'boss reminder a after 3600 s',
    ],
    [
      'is also the naming of a rotation',
      given(open('a'), ack('a')),
      onDuty('boss'),
      notify('sms rotation:ops'),
      'boss reminder a',
    ],
    [
      'is not the naming of a person or a channel',
      given(open('a'), ack('a')),
      callees({ 'person:bo': on('boss') }),
      notify('sms person:bo pd'),
      wait(),
    ],
    [
      'tells a person who had the alert from a later step',
      onDuty('sms'),
      notify('rotation:ops', later('boss', 60)),
      given(open('a'), wait(), ack('a')),
      onDuty('boss'),
      'boss reminder a',
    ],
    [
      "is not a change of the rotation's delay",
      onDuty('boss'),
      notify('sms', later('rotation:ops', 60)),
      given(open('a'), wait(60), ack('a')),
      notify('sms', later('rotation:ops', 90)),
    ],
    [
      "is not a rotation that replaces the same person's channel",
      given(open('a'), ack('a')),
      onDuty('sms'),
      notify('rotation:ops'),
    ],
    [
      'waits for a silence, through an acknowledgement',
      onDuty('sms'),
      notify('rotation:ops'),
      given(open('a'), onDuty('boss'), silence('a'), onDuty('sms'), ack('a')),
      wait(),
      'sms reminder a after 3600 s',
    ],
    [
      'tells a person who returns what has changed',
      onDuty('sms'),
      notify('rotation:ops'),
      given(open('a'), ack('a'), onDuty('boss'), update('a', PARTIAL)),
      onDuty('sms'),
      'sms updated a',
    ],
    [
      'of an acknowledged alert is no escalation',
      onDuty('sms'),
      notify('rotation:ops', {
        escalate: [...later('boss', 60).escalate, ...later('boss', 120).escalate],
      }),
      given(open('a'), wait(60), ack('a')),
      set({}),
      wait(),
      onDuty('boss'),
      'boss reminder a',
    ],
    [
      'is not left to an earlier channel of the person before',
      onDuty('boss'),
      notify('rotation:ops'),
      given(open('a'), ack('a'), notify('sms')),
      onDuty('dm'),
      notify('sms', later('rotation:ops', 60)),
      'dm reminder a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
