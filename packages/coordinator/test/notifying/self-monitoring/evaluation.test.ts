import { expect, test } from 'vitest';
import { evaluate, type Notice } from '../../../src/notifying/self-monitoring/notices/notices.ts';
import { unknownNotices as unknown } from '../../../src/notifying/self-monitoring/notices/unknown-monitors.ts';

const BROKER: Notice = {
  topic: 'broker.away',
  subject: '',
  detail: '',
  blinds: true,
  isConfirmed: true,
};

/** What each check notifies (+) and ends (-), with `stepMs` between checks. */
function run(stepMs: number, ...checks: Notice[][]): string[] {
  let state = evaluate([], { pending: [], failing: [] }, 0);
  return checks.map((troubles, i) => {
    state = evaluate(troubles, state, i * stepMs);
    const started = state.notify.map(({ topic }) => `+${topic}`);
    return [...started, ...state.ended.map(({ topic }) => `-${topic}`)].join(' ');
  });
}

test.each([
  ['nothing while all are known', 0, 0, ''],
  ['a notification when some turn unknown', 0, 3, '+monitoring.unknown'],
  ['no repeat while others follow', 3, 70, ''],
  ['nothing when some recover', 2, 1, ''],
  ['a recovery when the last recovers', 2, 0, '-monitoring.unknown'],
])('unknown monitors: %s', (_name, before, after, expected) => {
  expect(run(300_000, unknown(before), unknown(after))[1]).toBe(expected);
});

test('a cause inhibits unknown monitors until one check after it ends', () => {
  expect(run(5_000, [BROKER, ...unknown(3)], unknown(3), unknown(3))).toEqual([
    '+broker.away',
    '-broker.away',
    '+monitoring.unknown',
  ]);
});

test('one monitor that stays unknown does not hide a later outage of the broker', () => {
  expect(run(300_000, unknown(1), [BROKER, ...unknown(50, { isRenewed: true })])).toEqual([
    '+monitoring.unknown',
    '+monitoring.unknown',
  ]);
});
