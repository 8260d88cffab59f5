import { describe, expect, test } from 'vitest';
import { judge, type Reading } from '../../../src/fleet/clocks/judge.ts';
import { NetworkTime } from '../../../src/fleet/clocks/network-time.ts';
import { readConfirmedDate } from '../../../src/fleet/clocks/settings.ts';
import { createBrokerSeeds, createNkeySeed, publicNkey, readCredential } from '@trustmonitor/bus';
import { pino } from 'pino';
import { Credentials } from '../../../src/core/agents/credentials.ts';

const HOUR = 3_600_000;
const DAY = 24 * HOUR;
const YEARS = 8 * 365 * DAY;

const right: Reading = { wallMs: 0, steadyMs: 0 };
const stepped: Reading = { wallMs: YEARS, steadyMs: 0 };
const bootedWrong: Reading = { wallMs: YEARS, steadyMs: YEARS };

describe('the network’s time', () => {
  const move = (readings: Reading[], stepMs: number, more = {}) =>
    judge({ readings, stepMs, unconfirmedMs: 0, earliestMs: -Infinity, ...more });

  test('stays when one side steps', () => {
    expect(move([right, right, right], YEARS)).toBeNull();
    expect(move([stepped, right, right], YEARS)).toBeNull();
    expect(move([stepped, stepped, stepped], 0)).toBeNull();
    expect(move([], YEARS)).toBeNull();
    expect(move([bootedWrong], 0)).toBeNull();
  });

  test('follows a step of all after an hour for each day', () => {
    const afterMs = YEARS / 24;
    expect(move([stepped, stepped, right], YEARS)).toEqual({
      byMs: YEARS,
      afterMs,
      isConfirmed: true,
    });
  });

  test('follows agents that could not vote otherwise, unconfirmed', () => {
    const found = move([bootedWrong, bootedWrong, right], 0);
    expect(found).toEqual({ byMs: YEARS, afterMs: 10_000, isConfirmed: false });
  });

  test('returns promptly from an unconfirmed jump, but never to before its keys', () => {
    const back = [{ wallMs: -YEARS, steadyMs: 0 }];
    expect(move(back, -YEARS, { unconfirmedMs: YEARS })).toMatchObject({ afterMs: 10_000 });
    expect(move(back, -YEARS, { earliestMs: -DAY })).toBeNull();
  });
});

describe('after a boot', () => {
  const STOPPED = Date.UTC(2026, 11, 1);
  const resumed = (wallMs: number, confirmedDate: string | null = null): NetworkTime => {
    const time = new NetworkTime({
      wall: () => wallMs,
      monotonic: () => 0,
      uptime: () => 0,
      boot: () => 'new',
    });
    const stored = { stepMs: 0, unconfirmedMs: 0, heldMs: 0 };
    time.resume([{ boot: 'old', uptimeMs: 0, atMs: STOPPED, ...stored }], confirmedDate);
    return time;
  };

  test('a week switched off is settled when agents have agreed for seven hours', () => {
    const time = resumed(STOPPED + 7 * DAY);
    time.hold(7 * HOUR - 1);
    expect([time.clock(), time.settled()]).toEqual([STOPPED + 7 * DAY, STOPPED]);
    time.hold(1);
    expect(time.settled()).toBe(STOPPED + 7 * DAY);
  });

  test('the operator confirms only the day that the clock shows', () => {
    expect(resumed(STOPPED + 7 * DAY, '2026-12-08').settled()).toBe(STOPPED + 7 * DAY);
    expect(resumed(STOPPED + YEARS, '2026-12-08').settled()).toBe(STOPPED);
    expect(() => readConfirmedDate({ TM_CONFIRM_DATE: '2026-02-30' })).toThrow('such as');
  });

  test('a clock that is before the last stop is not believed', () => {
    const time = resumed(0);
    expect([time.clock(), time.stepMs]).toEqual([STOPPED, -STOPPED]);
  });
});

test('credentials last an hour by the broker’s clock, and are replaced when it steps', async () => {
  const broker = { offsetMs: 0 };
  const nowMs = Date.UTC(2026, 11, 1);
  const credentials = new Credentials({
    accountSeed: createBrokerSeeds().account,
    keyRings: { ring: { hasAgent: () => true } } as never,
    clock: () => nowMs,
    broker,
    log: pino({ level: 'silent' }),
  });
  const nkey = publicNkey(createNkeySeed());
  const renewed = (expiresAtMs: number): number | null => {
    const credential = { nkey, expiresAt: new Date(expiresAtMs).toISOString() };
    const text = credentials.forKeepalive({ agent: 'a', region: 'r', credential } as never);
    return text === undefined ? null : readCredential(text).expiresAtMs;
  };
  broker.offsetMs = YEARS;
  await expect.poll(() => renewed(nowMs + HOUR)).toBe(nowMs + YEARS + HOUR);
  broker.offsetMs = 0;
  await expect.poll(() => renewed(nowMs + YEARS + HOUR)).toBe(nowMs + HOUR);
});
