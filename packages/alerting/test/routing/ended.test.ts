/** An alert that has ended is kept while its recovery waits, and must have no other effect meanwhile. */
import { describe, expect, test } from 'vitest';
import { MINUTE } from './bench.ts';
import {
  ack,
  configure,
  given,
  heirs,
  monitorOf,
  notify,
  open,
  play,
  QUIET,
  read,
  REGIONAL,
  resolve,
  SAME,
  shows,
  start,
  to,
  unack,
  unknown,
  wait,
  WARNING,
  type Scenario,
} from './transcript.ts';

const HOLD_RECOVERIES = notify('sms', QUIET);

test.each([
  ['its acknowledgement expires', unack('a')],
  ['its monitor becomes unknown', unknown('a')],
  ['its monitor moves to another team', configure('a', { monitor: monitorOf('a', 'pay') })],
])('its record stays when %s', (_, action) => {
  const bench = start(
    configure('a', { monitor: monitorOf('a', 'shop') }),
    open('a'),
    ack('a'),
    HOLD_RECOVERIES,
    resolve('a'),
    action,
  );
  const { acknowledged, sight } = read(bench, 'a');
  expect([acknowledged?.by, sight]).toEqual(['ada', undefined]);
});

describe('an alert that has ended', () => {
  test.each<Scenario>([
    [
      'inherits no acknowledgement from its warning',
      given(open('a#w', REGIONAL), ack('a#w'), open('a')),
      heirs('a'),
      HOLD_RECOVERIES,
      resolve('a'),
      heirs(),
    ],
    [
      'explains a symptom no longer for being resolved twice',
      given(open('a')),
      HOLD_RECOVERIES,
      resolve('a'),
      wait(60),
      resolve('a'),
      open('a#w', WARNING, to('chat'), { lookbackMs: MINUTE }),
      'chat opened a#w',
    ],
    [
      'keeps the reason why it was never sent, through an edit',
      notify('sms', { routes: [{ continue: true }, { notify: ['pd'], ...QUIET }] }),
      given(open('a b', SAME)),
      resolve('a'),
      notify('sms pd'),
      'pd opened b',
      shows('a', { hold: { kind: 'quiet_hours' } }, 'pd'),
    ],
  ])('%s', (_, ...lines) => expect(play(lines)).toEqual(lines));
});
