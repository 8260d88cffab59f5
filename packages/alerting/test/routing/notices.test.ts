/** Who hears of a problem of the monitoring itself. */
import { describe, expect, test } from 'vitest';
import { completeEarlierAlerts } from '../../src/routing/index.ts';
import { SECOND, T0 } from './bench.ts';
import {
  configure,
  given,
  later,
  notify,
  open,
  play,
  QUIET,
  read,
  resolve,
  set,
  shows,
  store,
  to,
  update,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const NOTICE = { ...WARNING, kind: 'notice', notice: { channels: ['hook'] } };
const SENT = { notice: { channels: ['hook'], isSent: true } };
const BLIND = { covers: ['a'] };
const NAMED = { match: { monitors: ['n'] }, notify: ['chat'] };

describe('a notice', () => {
  test.each<Scenario>([
    [
      'goes to its own channels, also in quiet hours',
      notify('sms', QUIET),
      open('n', NOTICE),
      'hook opened n',
      resolve('n'),
      'hook resolved n',
    ],
    [
      'takes a route that names it instead',
      notify('sms', { routes: [NAMED] }),
      open('n', NOTICE),
      'chat opened n',
    ],
    [
      'keeps the quiet hours of that route',
      notify('sms', { routes: [NAMED], ...QUIET }),
      open('n', NOTICE),
      wait(),
      'chat opened n after 3600 s',
    ],
    [
      'passes a route that selects only by severity',
      notify('sms', { routes: [{ severity: ['warning'], notify: ['pd'] }, NAMED] }),
      open('n', NOTICE),
      'chat opened n',
    ],
    [
      'finds its name below a severity',
      notify('sms', { routes: [{ severity: ['warning'], routes: [NAMED] }] }),
      open('n', NOTICE),
      'chat opened n',
    ],
    [
      'finds a severity below its name',
      notify('sms', {
        routes: [{ ...NAMED, routes: [{ severity: ['warning'], notify: ['pd'] }] }],
      }),
      open('n', NOTICE),
      'pd opened n',
    ],
    [
      'is not repeated where it was sent directly, but ends there',
      notify('sms', { routes: [NAMED] }),
      open('n', NOTICE, SENT),
      'chat opened n',
      resolve('n'),
      'chat resolved n',
      'hook resolved n',
    ],
    [
      'takes a route that names it and has no branches',
      notify('sms', { routes: [{ ...NAMED, routes: [] }] }),
      open('n', NOTICE),
      'chat opened n',
    ],
    [
      'is not repeated if 0.8.0 opened it without receivers',
      open('n', NOTICE, SENT),
      store((bench) => completeEarlierAlerts([{ ...read(bench, 'n'), receivers: [] }])),
      wait(1),
      set({}),
      shows('n', { state: { lastAtMs: T0 } }),
      resolve('n'),
      'hook resolved n',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});

describe('blindness', () => {
  test.each<Scenario>([
    [
      'pages and escalates as the outages would',
      notify('sms', later('boss', 100)),
      configure('a'),
      configure('b', to('pd')),
      open('n', NOTICE, { covers: ['a', 'b'] }),
      'hook opened n',
      'pd opened n',
      'sms opened n',
      wait(),
      'boss escalated n after 100 s',
    ],
    ['pages nobody for a monitor that is gone', open('n', NOTICE, BLIND), 'hook opened n'],
    [
      'escalates from its beginning, not from that of its notice',
      notify('hook', later('boss', 100)),
      configure('a'),
      given(open('n', NOTICE)),
      wait(),
      update('n', BLIND),
      'hook updated n',
      wait(),
      'boss escalated n after 100 s',
    ],
    [
      'does not put its steps off when it grows',
      notify('sms', later('boss', 100)),
      configure('a'),
      given(open('n', NOTICE, BLIND), wait(30), update('n')),
      wait(),
      'boss escalated n after 70 s',
    ],
    [
      'passes quiet hours as an outage does',
      notify('sms', { quietHours: { ...QUIET.quietHours, minSeverity: 'critical' } }),
      configure('a'),
      open('n', NOTICE, BLIND),
      'hook opened n',
      'sms opened n',
    ],
    [
      "does not bring the quiet hours of an outage to the notice's channel",
      notify('hook', QUIET),
      configure('a'),
      open('n', NOTICE, BLIND),
      'hook opened n',
    ],
    [
      'is not every notice, or every alert of several monitors',
      notify('sms', {
        routes: [NAMED],
        quietHours: { ...QUIET.quietHours, minSeverity: 'critical' },
      }),
      open('n', NOTICE),
      open('w', WARNING, BLIND),
    ],
    [
      "repeats a step for the notice's channel, counted from its beginning",
      notify('hook', later('hook', 100)),
      configure('a'),
      given(open('n', NOTICE), wait(), update('n', BLIND), wait(30), update('n')),
      wait(),
      'hook escalated n after 69.999 s',
    ],
    [
      'follows the monitors that are blind now',
      configure('a'),
      given(open('n', NOTICE)),
      configure('n', BLIND),
      'sms opened n',
      configure('n'),
      update('n'),
      'hook updated n',
      'sms updated n',
    ],
    [
      'times a step that is added from its beginning',
      configure('a'),
      given(open('n', NOTICE, BLIND)),
      wait(30),
      notify('sms', later('sms', 100)),
      wait(),
      'sms escalated n after 70 s',
    ],
    [
      'keeps the times of the steps that the notice had',
      notify('sms', {
        routes: [
          {
            ...NAMED,
            severity: ['warning'],
            escalate: [{ afterMs: 100 * SECOND, notify: ['chat', 'pd'] }],
          },
        ],
      }),
      configure('a'),
      given(open('n', NOTICE), wait(30), update('n', BLIND)),
      wait(),
      'chat escalated n after 70 s',
      'pd escalated n after 70 s',
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
