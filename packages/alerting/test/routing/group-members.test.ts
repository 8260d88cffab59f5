/** Which outages join an incident group, and how they escalate in it. */
import { describe, expect, test } from 'vitest';
import { relate } from '../../src/index.ts';
import { route } from '../../src/routing/index.ts';
import { HOUR, MINUTE, T0 } from './bench.ts';
import {
  ack,
  ackGroup,
  given,
  later,
  members,
  merge,
  monitorOf,
  notify,
  ON_DB,
  open,
  play,
  read,
  REGIONAL,
  resolve,
  SAME,
  split,
  start,
  to,
  update,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const ON_HOSTS = { dependsOn: [{ monitors: ['host*'] }] };

describe('joining', () => {
  test.each<Scenario>([
    [
      'an outage joins for five minutes',
      given(open('a', SAME)),
      wait(300),
      open('b', SAME),
      wait(1),
      open('c', SAME),
      'sms opened c',
    ],
    ['two outages of one monitor are no group', given(open('a#1 a#2', SAME)), members()],
    [
      'a mere warning joins no group',
      given(
        open('a', SAME),
        open('b', SAME, REGIONAL, { severity: 'warning' }),
        open('c', SAME, REGIONAL, { regionsDown: [] }),
      ),
      members(),
    ],
    ['a mere warning founds no group', given(open('a', SAME, WARNING), open('b', SAME)), members()],
    [
      'an incident does not join by an update',
      given(open('a', SAME), open('b'), update('b', SAME)),
      members(),
    ],
    [
      'a regional outage does not join by an acknowledgement',
      given(open('a', REGIONAL, SAME), open('b'), update('b', SAME), ack('a')),
      members(),
    ],
    [
      'nothing joins a fault that has ended',
      given(open('a b', SAME)),
      resolve('a'),
      open('c', SAME),
      'sms opened c',
      members('a in a: address', 'b in a: address'),
    ],
    [
      'nothing joins those that have outlasted their fault',
      given(open('a b', SAME), resolve('a'), wait(65)),
      open('c', SAME),
      'sms opened c',
    ],
    [
      'nothing joins an outage that was split off',
      given(open('a', SAME), split('a')),
      open('b', SAME),
      'sms opened b',
    ],
    [
      'a regional outage that was split off stays apart',
      given(open('a b', SAME, REGIONAL), split('b'), update('b')),
      members('a in a: address'),
    ],
    [
      'a regional outage that has passed a check since is new',
      given(open('a', SAME, REGIONAL)),
      wait(125),
      open('b', SAME, REGIONAL, { passedAtMs: T0 + MINUTE }),
      'sms opened b',
    ],
    [
      'an older fault that is confirmed late is another one',
      given(open('a', SAME, { passedAtMs: T0 })),
      open('b', SAME, { failedAtMs: T0 - MINUTE }),
      'sms opened b',
    ],
    [
      'dependents of a silent dependency belong together although one passed a check since',
      open('db', { alerts: [] }),
      wait(),
      open('a', ON_DB),
      'sms opened a',
      wait(120),
      open('b', ON_DB, { passedAtMs: T0 + HOUR + MINUTE }),
      members('a in a: dependency', 'b in a: dependency'),
    ],
    [
      'a person can merge an incident before it is routed',
      (bench) => {
        const { facts } = read(start(open('a')), 'a');
        bench.state = route(
          bench.state,
          { atMs: T0, news: [{ id: 1, step: 'opened', facts, mergedInto: 'g' }] },
          bench.config,
        ).state;
      },
      members('a in g: merged'),
    ],
    [
      'nothing joins a warning that an incident has taken over',
      given(open('a#w', REGIONAL, SAME), open('a'), open('b', SAME)),
      members(),
    ],
    [
      'nothing joins a fault that has ended in the same step',
      given(open('a b', SAME)),
      given((bench) =>
        bench.emit(
          ['opened', 'c', SAME],
          ['resolved', 'b'],
          ['resolved', 'c'],
          ['opened', 'd', SAME],
        ),
      ),
      (bench) => expect(read(bench, 'd').member).toBeUndefined(),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('causes', () => {
  test.each<Scenario>([
    [
      'a selector finds the cause',
      given(open('other host'), open('a', ON_HOSTS)),
      members('host in host: cause', 'a in host: dependency'),
    ],
    [
      'a late cause finds those that select it',
      given(open('a', ON_HOSTS), open('other host')),
      members('a in a: dependency', 'host in a: cause'),
    ],
    [
      'a selector does not reach into another team',
      given(open('host', { monitor: { teams: ['pay'] } })),
      open('a', ON_HOSTS, { monitor: { teams: ['shop'] } }),
      members(),
      wait(),
      'sms opened a after 10 s',
    ],
    [
      'a dependency counts before a shared address',
      given(open('other', SAME), open('host'), open('a', ON_HOSTS, SAME)),
      members('host in host: cause', 'a in host: dependency'),
    ],
    [
      'sharing an address with a dependent makes no cause',
      given(open('a', ON_HOSTS, SAME), open('b', SAME)),
      members('a in a: address', 'b in a: address'),
    ],
    [
      'a member becomes the cause when its dependent fails',
      given(open('a db', SAME), open('b', ON_DB)),
      members('a in a: address', 'db in a: cause', 'b in a: dependency'),
    ],
    [
      'a cause stays one when another joins it',
      given(open('db', SAME), open('a', ON_DB), open('b', SAME)),
      members('db in db: cause', 'a in db: dependency', 'b in db: address'),
    ],
    [
      'a chain has one cause',
      given(open('host'), open('db', ON_HOSTS), open('a', ON_DB)),
      members('host in host: cause', 'db in host: dependency', 'a in host: dependency'),
    ],
    [
      'the middle of a chain brings both ends together, with their peers',
      given(open('host'), open('a', ON_DB, SAME), open('b', SAME), open('db', ON_HOSTS)),
      members(
        'host in host: cause',
        'a in host: dependency',
        'b in host: address',
        'db in host: dependency',
      ),
    ],
    [
      'a late cause is one also in the group of its address',
      given(open('a', SAME), open('b', ON_DB), open('db', SAME)),
      members('a in a: address', 'b in a: dependency', 'db in a: cause'),
    ],
    [
      'a second cause takes no dependent away',
      given(open('host1'), open('a', ON_HOSTS), open('host2')),
      members('host1 in host1: cause', 'a in host1: dependency'),
    ],
    [
      'a cause does not undo a merge',
      given(open('a', ON_DB), merge('a'), open('db')),
      members('a in merged: merged'),
    ],
    [
      'a dependent that paged first has woken the phone for its cause too',
      given(open('a', ON_DB)),
      open('db'),
      wait(),
    ],
    [
      'a cause that notifies nobody ends the fault too',
      open('db', { alerts: [] }),
      given(open('a b', ON_DB), ackGroup('a b')),
      resolve('db'),
      wait(),
      'sms escalated a after 65 s',
    ],
    [
      'a monitor that is named after its address is no cause',
      given(open('192.0.2.7 b', SAME)),
      members('192.0.2.7 in 192.0.2.7: address', 'b in 192.0.2.7: address'),
    ],
    [
      'of two dependencies, the first that is named is the cause',
      given(open('host db'), open('a', { dependsOn: ['db', 'host'] })),
      members('db in db: cause', 'a in db: dependency'),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('escalation', () => {
  test.each<Scenario>([
    [
      'a member takes the steps at the times of its group',
      notify('sms', later('boss', 100)),
      given(open('a', SAME)),
      wait(30),
      open('b', SAME),
      ack('a'),
      wait(),
      'boss escalated b after 70 s',
    ],
    [
      'a member with other steps keeps its own times',
      notify('sms', later('boss', 100)),
      given(open('a', SAME, to('sms'))),
      wait(30),
      open('b', SAME),
      wait(),
      'boss escalated b after 100 s',
    ],
    [
      'a member does not join an escalation that was stopped',
      notify('sms', later('boss', 100)),
      given(open('a', SAME), ack('a'), wait(30), open('b', SAME)),
      wait(),
      'boss escalated b after 100 s',
    ],
    [
      'a dependent escalates from the page of its dependency',
      notify('sms', later('boss', 100)),
      given(open('db')),
      open('a', ON_DB),
      resolve('db'),
      wait(),
      'sms opened a after 65 s',
      'sms resolved db after 65 s',
      'boss escalated a after 100 s',
    ],
    [
      'members that notify nobody form a group too',
      open('a b', SAME, { alerts: [] }),
      members('a in a: address', 'b in a: address'),
    ],
    [
      'a member does not join the escalation of one that has recovered',
      notify('sms', later('boss', 100)),
      given(open('a', SAME), open('b c', SAME, to('pd')), resolve('a'), wait(30), open('d', SAME)),
      wait(),
      'boss escalated d after 100 s',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

test.each([{ place: '192.0.2.8' }, { failure: '404' }, { reason: 'zone' }] as const)(
  'outages whose signs differ in %o stay apart',
  (other) => {
    const first = { ...SAME, monitor: monitorOf('a'), dependsOn: [], settleMs: 0, openedAtMs: T0 };
    expect(
      relate({ ...first, monitor: monitorOf('b'), signs: [{ ...SAME.signs[0], ...other }] }, first),
    ).toBeNull();
  },
);
