/** Whom people, rotations and volunteers stand for, and what a forecast says of them. */
import { describe, expect, test } from 'vitest';
import { findAckTimeoutMs, isMuted, ruleOf, type Callee } from '../../src/index.ts';
import { findReceivers, forecast, wouldInhibit } from '../../src/routing/index.ts';
import { HOUR, MINUTE, T0 } from './bench.ts';
import {
  configure,
  given,
  later,
  monitorOf,
  notify,
  open,
  play,
  read,
  set,
  silence,
  start,
  to,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const person = (channel: string) => ({ sees: null, channels: [{ channel, afterMs: 0 }] });
const NOBODY: Callee = { onCall: [], fallback: [], members: [] };
const OFF: Callee = { ...NOBODY, isOffHours: true };
const on = (channel: string): Callee => ({ ...NOBODY, onCall: [person(channel)] });
const callees = (all: Record<string, Callee>) => set({ callees: new Map(Object.entries(all)) });
const WANTS_ALL = set({ volunteers: { all: [person('dm')], unrouted: [] } });
const KEEPS_PAGES = set({
  tree: { groupIntervalMs: 0 },
  channels: new Map(
    [...start().config.channels].filter(([id]) => ['chat', 'pay', 'dm'].includes(id)),
  ),
  volunteers: { all: [], unrouted: [person('dm')] },
});

describe('a volunteer', () => {
  test.each<Scenario>([
    ['joins the first step of an outage', WANTS_ALL, open('a'), 'dm opened a', 'sms opened a'],
    ['does not hear of a monitor that notifies nobody', WANTS_ALL, open('a', { alerts: [] })],
    [
      'gets no warning',
      WANTS_ALL,
      open('a', WARNING),
      'sms opened a',
      open('b', { pagesBy: 'any-route' }),
      'sms opened b',
    ],
    [
      'gets no alert of a source or an SLO',
      WANTS_ALL,
      open('a', { source: 'grafana' }),
      'sms opened a',
      open('b', { kind: 'slo' }),
      'sms opened b',
    ],
    [
      'keeps their pages beside a shared channel',
      KEEPS_PAGES,
      open('a'),
      'chat opened a',
      'dm opened a',
    ],
    [
      "leaves a team's monitors to its channel",
      KEEPS_PAGES,
      open('pay1'),
      'chat opened pay1',
      'pay opened pay1',
    ],
    [
      'keeps an alert of which the team sees only a part',
      KEEPS_PAGES,
      configure('a'),
      open('pay1', { kind: 'slo', about: ['a'] }),
      'chat opened pay1',
      'dm opened pay1',
      'pay opened pay1',
    ],
    [
      'in a rotation keeps its urgent pages, in place of the admins',
      KEEPS_PAGES,
      set({ volunteers: { all: [], unrouted: [] } }),
      callees({ 'rotation:ops': { ...NOBODY, members: [{ ...person('dm'), keepsPages: true }] } }),
      notify('rotation:ops'),
      open('a'),
      'chat opened a',
      'dm opened a',
      open('b', WARNING),
      'chat opened b',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('a rotation outside its hours', () => {
  test.each<Scenario>([
    [
      'leaves the alert to the person beside it',
      callees({ 'rotation:ops': { ...OFF, fallback: ['pd'] }, 'person:ada': on('dm') }),
      notify('rotation:ops person:ada'),
      open('a'),
      'dm opened a',
    ],
    [
      'notifies its fallback beside a channel',
      callees({ 'rotation:ops': { ...OFF, fallback: ['pd'] } }),
      notify('rotation:ops chat'),
      open('a'),
      'chat opened a',
      'pd opened a',
    ],
    [
      'needs no stand-in beside a channel',
      callees({ 'rotation:ops': OFF }),
      notify('rotation:ops chat'),
      open('a'),
      'chat opened a',
    ],
    [
      'falls back to the shared channels and the volunteers if it is alone',
      KEEPS_PAGES,
      callees({ 'rotation:ops': OFF }),
      notify('rotation:ops'),
      open('a'),
      'chat opened a',
      'dm opened a',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

const { facts } = read(start(open('a')), 'a');

test.each<[string, Callee, string[], boolean, boolean]>([
  ['has somebody on call', on('dm'), [], true, false],
  ['has a failing channel', on('dm'), ['dm'], false, false],
  ["leads to another team's channel", on('pay'), [], false, false],
  ['is outside its hours', OFF, [], false, true],
  ['has a fallback for those', { ...OFF, fallback: ['pd'] }, [], false, false],
])('the forecast for a rotation that %s', (_, callee, failing, isReached, isOutOfHours) => {
  const { config } = start(callees({ 'rotation:ops': callee }), notify('rotation:ops chat'));
  expect(forecast(facts, config, T0, { failing })).toMatchObject({
    callees: [{ name: 'rotation:ops', isReached }],
    isOutOfHours,
  });
});

test("the forecast follows a monitor's own routes, which have no hours", () => {
  const { config } = start(callees({ 'rotation:ops': OFF }), notify('rotation:ops'));
  expect(forecast({ ...facts, ...to('pd') }, config, T0)).toMatchObject({
    reached: ['pd'],
    callees: [],
    isOutOfHours: false,
  });
});

test.each([
  ['pd', true],
  ['chat', false],
])('a dependency that notifies %s would cover a page: %s', (channel, isCovered) => {
  expect(wouldInhibit({ ...facts, ...to(channel) }, facts, start().config, T0)).toBe(isCovered);
});

test.each([
  ['its route', {}, MINUTE],
  ['the root, if it has its own routes', to('pd'), HOUR],
  ['the route that names it, if it is a notice', { alerts: [], notice: { channels: [] } }, MINUTE],
])('an acknowledgement has the timeout of %s', (_, more, timeoutMs) => {
  const tree = {
    ackTimeoutMs: HOUR,
    routes: [{ match: { monitors: ['a'] }, ackTimeoutMs: MINUTE }],
  };
  expect(findAckTimeoutMs({ ...facts, ...more }, tree)).toBe(timeoutMs);
  expect(findAckTimeoutMs({ ...facts, ...more }, {})).toBeNull();
});

describe('a route', () => {
  test.each<Scenario>([
    [
      "needs no stand-in for another team's channel beside a person",
      callees({ 'person:ada': on('dm') }),
      notify('pay person:ada'),
      open('a'),
      'dm opened a',
      'pay opened a',
    ],
    [
      'needs none beside a shared channel',
      notify('pay sms'),
      open('a'),
      'pay opened a',
      'sms opened a',
      open('b', to('pay sms')),
      'pay opened b',
      'sms opened b',
    ],
    [
      'needs one if the other channel comes later',
      KEEPS_PAGES,
      notify('pay', later('dm', 60)),
      open('a'),
      'chat opened a',
      'pay opened a',
      open('b', { alerts: [...to('pay').alerts, ...to('dm', 60).alerts] }),
      'chat opened b',
      'pay opened b',
    ],
    [
      'gives a personal channel a warning, but no information',
      notify('chat dm'),
      open('a', WARNING, { pagesBy: 'warning-route' }),
      'chat opened a',
      'dm opened a',
      open('b', WARNING, { pagesBy: 'warning-route', severity: 'info' }),
      'chat opened b',
    ],
    [
      'that names no severity neither pages nor escalates a warning',
      notify('sms', {
        routes: [{ match: { monitors: ['a'] }, notify: ['chat', 'pd'], ...later('hook', 60) }],
      }),
      open('a', WARNING, { pagesBy: 'warning-route' }),
      'chat opened a',
      wait(),
    ],
    [
      'for warnings escalates them',
      notify('chat', { routes: [{ severity: ['warning'], ...later('pd', 60) }] }),
      given(open('a', WARNING)),
      wait(),
      'pd escalated a after 60 s',
    ],
    [
      'that names nobody pages for an outage',
      set({ tree: {} }),
      open('a'),
      'boss opened a',
      'call opened a',
      'chat opened a',
      'hook opened a',
      'pd opened a',
      'sms opened a',
    ],
    [
      'that names a pager only later pages then for a burn',
      set({ tree: later('pd', 60) }),
      open('a', { kind: 'slo', pagesBy: 'any-route' }),
      'chat opened a',
      'hook opened a',
      wait(),
      'pd escalated a after 60 s',
    ],
    [
      'of each monitor gets a shared warning',
      configure('a'),
      configure('b', to('chat')),
      open('a#w', WARNING, { about: ['a', 'b', 'gone'] }),
      'chat opened a#w',
      'sms opened a#w',
    ],
    [
      'gets no shared alert whose monitors are silenced or paused',
      configure('a'),
      configure('b', { life: 'paused' }),
      silence('a'),
      open('slo', { kind: 'slo', about: ['a', 'b'] }),
    ],
    [
      'spares the fallback while somebody is on call',
      callees({ 'rotation:ops': { ...on('dm'), fallback: ['pd'] } }),
      notify('rotation:ops'),
      open('a'),
      'dm opened a',
    ],
    [
      'that matches ends the search',
      notify('sms', { routes: [{ notify: ['chat'] }, { notify: ['pd'] }] }),
      open('a'),
      'chat opened a',
    ],
    [
      'gives a team an alert that is only about its own monitor',
      notify('pay'),
      open('pay1', { kind: 'slo', about: ['pay1'] }),
      'pay opened pay1',
    ],
    [
      'does not count on a team for a monitor that is not known',
      KEEPS_PAGES,
      notify('pay'),
      open('pay1', { kind: 'slo', about: ['gone'] }),
      'chat opened pay1',
      'pay opened pay1',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

test("a receiver names its rule, unless it is the monitor's own", () => {
  const { config } = start();
  expect(
    [facts, { ...facts, ...to('pd') }].flatMap((one) => findReceivers(one, config)).map(ruleOf),
  ).toEqual(['', null]);
});

test('only a silenced monitor is muted', () => {
  const { config } = start(silence('a'));
  expect(['a', 'b'].map((id) => isMuted(monitorOf(id), config, T0))).toEqual([true, false]);
});
