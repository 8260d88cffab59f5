/** What an open alert does when its settings or destinations change. */
import { describe, expect, test } from 'vitest';
import { type FormerDestination } from '../../src/index.ts';
import { HOUR, MINUTE, T0, type Bench } from './bench.ts';
import {
  ack,
  ackGroup,
  configure,
  given,
  monitorOf,
  notify,
  open,
  play,
  QUIET,
  read,
  resolve,
  SAME,
  saying,
  set,
  shows,
  silence,
  split,
  start,
  to,
  update,
  wait,
  type Scenario,
} from './transcript.ts';

/** Gives a channel another destination. */
const move =
  (channel: string, former: Partial<FormerDestination> = {}) =>
  (bench: Bench) => {
    const { channels, formers = [] } = bench.config;
    const [facts, number] = [channels.get(channel)!, formers.length + 1];
    set({
      channels: new Map(channels).set(channel, { ...facts, receiver: `new ${number}` }),
      formers: [
        ...formers,
        {
          channel,
          number,
          perGroup: facts.perGroup,
          address: `old-${channel}`,
          added: null,
          unheard: [],
          ...former,
        },
      ],
    })(bench);
  };
const ADDS_CY = { address: null, added: ['cy'] };

describe('an edit', () => {
  test.each<Scenario>([
    [
      'that shortens quiet hours sends the page sooner',
      notify('sms', QUIET),
      open('a'),
      notify('sms', { quietHours: { ...QUIET.quietHours, to: '12:01' } }),
      wait(),
      'sms opened a after 60 s',
    ],
    [
      'that shortens quiet hours sends the recovery sooner',
      given(open('a')),
      notify('sms', QUIET),
      resolve('a'),
      notify('sms', { quietHours: { ...QUIET.quietHours, to: '12:01' } }),
      wait(),
      'sms resolved a after 60 s',
    ],
    [
      'within a team keeps the acknowledgement',
      configure('a', { monitor: monitorOf('a', 'shop') }),
      given(open('a'), ack('a')),
      set({}),
      (bench) => expect(read(bench, 'a').movedFrom).toBeUndefined(),
    ],
    [
      'of the team does not repeat a page that nobody has answered',
      configure('a', { monitor: monitorOf('a', 'shop') }),
      given(open('a')),
      configure('a', { monitor: monitorOf('a', 'pay') }),
      (bench) => expect(read(bench, 'a').movedFrom).toEqual([monitorOf('a', 'shop')]),
    ],
    [
      'that deletes a channel drops its waiting message',
      notify('sms', { groupWaitMs: MINUTE }),
      open('a'),
      set({ channels: new Map([['pd', { maxItems: 1, receiver: 'pd' }]]) }),
      wait(),
      resolve('a'),
      wait(),
    ],
    [
      'that copies and renames a channel pages only the copy',
      given(open('a')),
      set({
        tree: { groupIntervalMs: 0 },
        channels: new Map(['one', 'two'].map((id) => [id, { maxItems: 1, receiver: 'sms' }])),
      }),
      'two opened a',
    ],
    [
      'that makes all of Wednesday quiet holds the page until midnight',
      notify('sms', { quietHours: { from: '00:00', to: '00:00', timezone: 'UTC', days: ['wed'] } }),
      open('a'),
      shows('a', { hold: { untilMs: T0 + 12 * HOUR } }),
    ],
    [
      'that deletes a channel takes it off the alert',
      given(open('a')),
      set({ channels: new Map() }),
      (bench) => expect(read(bench, 'a').receivers).toEqual([]),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('a recipient who is added', () => {
  test.each<Scenario>([
    [
      'gets the open alert alone, and the rest with the others',
      notify('sms', { remindEveryMs: MINUTE }),
      given(open('a')),
      move('sms', ADDS_CY),
      'sms updated a',
      saying({ onlyTo: ['cy'] }),
      wait(60),
      'sms reminder a after 60 s',
      saying({ onlyTo: undefined }),
      resolve('a'),
      'sms resolved a',
    ],
    [
      'shares an update that is news to all',
      given(open('a')),
      silence('a'),
      update('a'),
      move('sms', ADDS_CY),
      silence('other'),
      'sms updated a',
      saying({ onlyTo: undefined }),
    ],
    [
      'shares the summary of a group',
      notify('chat'),
      given(open('a', SAME), move('chat', ADDS_CY), wait(1)),
      open('b', SAME),
      wait(60),
      'chat updated a after 60 s',
      saying({ onlyTo: undefined }),
    ],
    [
      'hears of an acknowledged alert before its end',
      given(open('a', { verdict: 'partial' }), ack('a')),
      move('sms', ADDS_CY),
      'sms updated a',
      saying({ onlyTo: ['cy'] }),
    ],
    [
      'and removed again before the router saw it gets nothing',
      given(open('a')),
      set({ formers: [{ channel: 'sms', number: 1, unheard: [], ...ADDS_CY }] }),
    ],
    [
      'is not paged for each member of a group',
      given(open('a b', SAME)),
      silence('a'),
      move('sms', ADDS_CY),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('a former destination', () => {
  test.each<Scenario>([
    [
      'hands an acknowledged alert over, so that a rotated key can close it',
      notify('pd'),
      given(open('a'), ack('a')),
      move('pd'),
      'pd acknowledged a',
      'pd opened a',
      resolve('a'),
      'old-pd resolved a',
      'pd resolved a',
    ],
    [
      'gets the end of its own channel, in its own form',
      notify('pd sms'),
      given(open('a b', SAME), move('pd'), move('sms')),
      wait(1),
      resolve('a'),
      'old-pd resolved a',
      resolve('b'),
      'old-sms resolved a',
      'pd resolved a',
      'sms resolved a',
    ],
    [
      'gets no recovery that its route does not want',
      given(open('a', { alerts: [{ ...to('pd').alerts[0]!, onResolve: false }] }), move('pd')),
      resolve('a'),
    ],
    [
      'is none if the channel has changed back before the router saw it',
      given(open('a')),
      set({
        formers: [{ channel: 'sms', number: 1, address: 'old-sms', added: null, unheard: [] }],
      }),
      resolve('a'),
      'sms resolved a',
    ],
    [
      'is found although a change of another channel overtook it',
      move('pd', { number: 2 }),
      given(open('a')),
      move('sms', { number: 1 }),
      'sms opened a',
    ],
    [
      'is replaced with one message for a group that is acknowledged',
      given(open('a b', SAME), ackGroup('a b')),
      move('sms'),
      'sms updated a',
    ],
    [
      'gets one end, however many edits follow',
      given(open('a')),
      move('sms'),
      'sms opened a',
      set({}),
      resolve('a'),
      'old-sms resolved a',
      'sms resolved a',
    ],
    [
      'that had the end stays on record',
      notify('pd'),
      given(open('a b', SAME), resolve('a'), move('pd')),
      shows('a', { state: { lastAtMs: T0 } }),
    ],
    [
      'gets no end from a member that never paged it',
      given(open('a b', SAME), move('sms'), ack('b'), split('a')),
      resolve('b'),
      'sms resolved b',
    ],
    [
      'is not paged for a member that is split off',
      given(open('a b', SAME), move('sms')),
      split('b'),
      'sms opened b',
    ],
    [
      'that has left a list gets no end from such a member either',
      given(open('a b', SAME), move('sms', { added: [] }), ack('b'), split('a')),
      resolve('b'),
      'sms resolved b',
    ],
    [
      'is replaced with a first message for a member that was only covered',
      given(open('a b', SAME), ackGroup('a b')),
      silence('a'),
      move('sms'),
      'sms opened b',
    ],
    [
      'that returns to an acknowledged alert gets one end',
      given(open('a'), ack('a'), move('sms'), (bench) =>
        set({
          channels: start().config.channels,
          formers: [
            ...bench.config.formers!,
            { channel: 'sms', number: 2, address: 'interim', added: null, unheard: [] },
          ],
        })(bench),
      ),
      resolve('a'),
      'interim resolved a',
      'sms resolved a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
