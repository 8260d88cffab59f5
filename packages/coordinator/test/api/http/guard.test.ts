/** When API callers are banned, and which addresses count as one caller. */
import {
  blame,
  doubling,
  newCaller,
  type Ban,
  type CallerState,
  type CallerPolicy,
} from '@trustmonitor/alerting';
import { describe, expect, test } from 'vitest';
import { subjectOf } from '../../../src/api/http/caller.ts';
import { POLICY } from '../../../src/api/http/defence/bans.ts';

const SMALL: CallerPolicy = {
  ...POLICY,
  windowMs: 1_000,
  guessesToBan: 10,
  banLengthsMs: doubling(1_000, 8_000),
  forgiveMs: 60_000,
};

/** `count` guesses at one time. */
function blamed(state: CallerState, at: number, count: number) {
  const bans: Ban[] = [];
  let now = state;
  for (let i = 0; i < count; i += 1) {
    const { state: next, ban } = blame(now, at, SMALL);
    now = next;
    if (ban !== null) bans.push(ban);
  }
  return { state: now, bans };
}

describe('a caller', () => {
  test('is banned for twice as long with each offence, up to a limit, and forgiven', () => {
    let [state, at] = [newCaller(0), 0];
    const lengths: number[] = [];
    for (let i = 0; i < 6; i += 1) {
      const { state: next, bans } = blamed(state, at, 25);
      expect(bans).toHaveLength(1);
      state = next;
      lengths.push(bans[0]!.until - at);
      at = bans[0]!.until + 1;
    }
    expect(lengths).toEqual([1_000, 2_000, 4_000, 8_000, 8_000, 8_000]);
    const later = blamed(state, at + SMALL.forgiveMs + 10_000, 10);
    expect(later.bans[0]).toMatchObject({ offence: 1 });
  });

  test('that guesses tokens is banned once', () => {
    expect(blamed(newCaller(0), 5, 19).bans).toEqual([
      { offence: 1, until: 1_005, reason: '10 tokens that are not valid' },
    ]);
  });

  test('with few guesses in each window is left alone', () => {
    let state = newCaller(0);
    for (let window = 0; window < 50; window += 1) {
      const { state: next, bans } = blamed(state, window * SMALL.windowMs, 9);
      expect(bans).toEqual([]);
      state = next;
    }
  });
});

test.each([
  ['203.0.113.7', '203.0.113.7'],
  ['::ffff:203.0.113.7', '203.0.113.7'],
  ['64:ff9b::cb00:7107', '203.0.113.7'],
  ['2001:db8::7', '2001:db8:0:0::/64'],
  ['2001:db8:0:0:ffff:ffff:ffff:ffff', '2001:db8:0:0::/64'],
  ['2001:DB8:1:2:3:4:5:6', '2001:db8:1:2::/64'],
  ['2001:db8::1:0:0:0:1', '2001:db8:0:1::/64'],
  ['fe80::1%eth0', 'fe80:0:0:0::/64'],
  ['::', '0:0:0:0::/64'],
])('%s is counted as %s', (address, subject) => {
  expect(subjectOf(address)).toBe(`address:${subject}`);
});
