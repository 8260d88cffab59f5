/** What follows from the record of who was told of which outage. */
import { describe, expect, test } from 'vitest';
import type { RoutingConfig } from '../../src/index.ts';
import { completeEarlierAlerts, listRechecks } from '../../src/routing/index.ts';
import { MINUTE, T0 } from './bench.ts';
import {
  ack,
  ackGroup,
  configure,
  escalate,
  given,
  heirs,
  inherit,
  later,
  members,
  monitorOf,
  notify,
  ON_DB,
  open,
  PARTIAL,
  play,
  resolve,
  SAME,
  saying,
  set,
  silence,
  start,
  store,
  unack,
  update,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const run = (_: string, ...lines: Scenario[1][]) => expect(play(lines)).toEqual(lines);

describe('an outage that grows', () => {
  test.each<Scenario>([
    [
      'is one text to the phone that acknowledged its first monitor, and no call',
      notify('sms call dm'),
      given(open('a', SAME), ackGroup('a'), wait(10), open('b c d', SAME), inherit('b c d')),
      wait(),
      'sms updated a after 60 s',
      saying({ isSummary: true, others: { down: 3 }, ack: 2 }),
    ],
    [
      'is a text to a shared phone, whose author gets no acknowledgement',
      set({ channels: new Map([['sms', { maxItems: 1, isPhone: true, perGroup: 'page' }]]) }),
      given(open('a', SAME), open('b c d', SAME), ackGroup('a b c d')),
      wait(),
      'sms updated a after 60 s',
    ],
    ['by two is no text', given(open('a', SAME), open('b c', SAME)), wait()],
    [
      'is a text again only when it has doubled',
      given(open('a b c d e', SAME)),
      open('f g h i', SAME),
      wait(120),
      open('j', SAME),
      wait(),
      'sms updated a after 60 s',
    ],
    [
      'is no text if a later page has counted it',
      notify('sms', later('sms', 30)),
      given(open('a', SAME), open('b c d', SAME)),
      wait(),
      'sms escalated a after 30 s',
    ],
    [
      'is a text although a call has counted it',
      notify('sms', later('call', 30)),
      given(open('a', SAME), open('b c d', SAME)),
      wait(),
      'call escalated a after 30 s',
      'sms updated a after 60 s',
    ],
    [
      'pages in place of a text when the one that paged has recovered',
      given(open('a', SAME), open('b c d e', SAME), resolve('a')),
      wait(),
      'sms opened b after 65 s',
    ],
    [
      'is no text if an earlier release has counted it',
      given(open('a b c d', SAME)),
      store(({ state }) =>
        completeEarlierAlerts(
          [...state.alerts.values()].map((one) => ({
            ...one,
            receivers: one.receivers.map((track) => ({ ...track, isMentioned: undefined })),
          })),
        ),
      ),
      wait(),
    ],
  ])('%s', run);
});

describe('a dependency', () => {
  const BLOG = given(open('blog', ON_DB, { failedAtMs: T0 }), ackGroup('blog'), wait(180));
  test.each<Scenario>([
    [
      'that worked a minute after its dependent failed is a new outage',
      BLOG,
      open('db', { passedAtMs: T0 + MINUTE }),
      'sms opened db',
      open('shop', ON_DB),
      members('db in db: cause', 'shop in db: dependency'),
      heirs(),
    ],
    ['that did not is the cause', BLOG, open('db', { passedAtMs: T0 + MINUTE - 1 }), heirs('db')],
    [
      'that is acknowledged and paused leaves one page for its dependents',
      given(open('db'), open('a b', ON_DB), ackGroup('db a b'), wait(60)),
      configure('db', { life: 'paused' }),
      resolve('db', { verdict: 'down' }),
      wait(),
      'sms opened a after 65 s',
      'sms resolved db after 65 s',
    ],
  ])('%s', run);
});

describe('an acknowledged outage', () => {
  test.each<Scenario>([
    [
      'with a new reason wakes nobody, and the chat hears who has it',
      notify('sms call boss pd chat'),
      given(open('a'), ack('a')),
      update('a'),
      'chat updated a',
      saying({ ack: 2 }),
    ],
    [
      'rings a pager again when the acknowledgement ends, and only once',
      notify('pd', { remindEveryMs: 10 * MINUTE }),
      given(open('a'), ack('a')),
      unack('a'),
      'pd escalated a',
      saying({ reopens: true, ack: undefined }),
      wait(600),
      'pd reminder a after 600 s',
      saying({ reopens: undefined }),
    ],
    [
      'rings a pager again when it gets worse',
      notify('pd'),
      given(open('a', PARTIAL), ack('a')),
      update('a', { verdict: 'down', severity: 'critical' }),
      'pd updated a',
      saying({ reopens: true }),
    ],
    [
      'closes nothing at a webhook',
      notify('hook'),
      given(open('a'), ack('a')),
      unack('a'),
      'hook escalated a',
      saying({ reopens: undefined }),
    ],
    [
      'drops a call that waits for its group',
      notify('call', { groupWaitMs: 30_000 }),
      open('a'),
      ack('a'),
      wait(),
    ],
  ])('%s', run);
});

describe('a step', () => {
  const onCall = (...two: string[]): RoutingConfig['callees'] =>
    new Map(
      two.map((channel, i) => [
        i === 0 ? 'rotation:r' : 'rotation:r/next',
        {
          onCall: [{ sees: null, channels: [{ channel, afterMs: 0 }] }],
          fallback: [],
          members: [],
        },
      ]),
    );
  const SLOW = given(notify('sms', later('boss', 180)), open('a', { settleMs: 605_000 }));
  const answer = (more: object) =>
    set({ answers: new Map([['recheck a', { checkedAtMs: 0, failing: [], ...more }]]) });
  const RECOVERING = answer({ isRecovering: true });

  test.each<Scenario>([
    [
      'is whole for a person who took over during a silence',
      set({ callees: onCall('dm', 'sms') }),
      notify('rotation:r', later('rotation:r/next', 180)),
      given(open('a'), silence('a'), wait(60), set({ callees: onCall('sms', 'boss') })),
      wait(7200),
      'sms opened a after 3540 s',
      'boss escalated a after 3720 s',
    ],
    ['waits for no check', SLOW, wait(), 'boss escalated a after 180 s'],
    [
      'waits for a recovery, until a check fails again',
      SLOW,
      RECOVERING,
      wait(400),
      answer({}),
      'boss escalated a',
    ],
    [
      'waits no longer than a recovery takes',
      SLOW,
      RECOVERING,
      wait(),
      'boss escalated a after 785 s',
    ],
    ['that a person asks for does not wait', SLOW, RECOVERING, escalate('a'), 'boss escalated a'],
  ])('%s', run);

  test('has a monitor with a long interval checked just before it', () => {
    const { state } = start(SLOW, open('quick'));
    expect(listRechecks(state, T0 + 159_999)).toEqual([]);
    expect(listRechecks(state, T0 + 160_000)).toMatchObject([
      { key: 'recheck a', dependency: 'a', sinceMs: T0 + 160_000, isRecheck: true },
    ]);
  });
});

test.each<Scenario>([
  [
    'the end of a renamed monitor has both names',
    given(open('a', { monitor: { name: 'Shop' } })),
    configure('a', { monitor: { ...monitorOf('a'), name: 'Webstore' } }),
    resolve('a'),
    'sms resolved a',
    saying({ formerName: 'Shop' }),
  ],
  [
    'a burn is sent as soon as the failure that held it ends unconfirmed',
    set({ failing: new Set(['a']), lookbacksMs: new Map() }),
    open('a#slo', WARNING, { kind: 'slo', lookbackMs: MINUTE }),
    wait(5),
    set({ failing: new Set() }),
    'sms opened a#slo',
  ],
])('%s', run);
