import { describe, expect, test } from 'vitest';
import { createNetworkClock } from '../../src/vitals/clock.ts';

describe('the network clock', () => {
  test('the offset is the median of recent exchanges, whatever the wall clock does', () => {
    const local = { now: 1_000, wallNow: 5_000_000 };
    const clock = createNetworkClock({ monotonic: () => local.now, wall: () => local.wallNow });
    expect(clock.coordinatorNow()).toBeNull();
    expect(clock.skewMs()).toBeNull();

    clock.measured(990, 1_010, 2_001_000);
    expect(clock.coordinatorNow()).toBe(2_001_000);
    clock.measured(990, 1_010, 2_001_002);
    clock.measured(900, 1_000, 9_999_999);
    expect(clock.coordinatorNow()).toBe(2_001_002);
    clock.measured(990, 1_010, Number.NaN);
    expect(clock.coordinatorNow()).toBe(2_001_002);

    local.wallNow -= 3_600_000;
    local.now += 500;
    expect(clock.coordinatorNow()).toBe(2_001_502);
    expect(clock.skewMs()).toBe(5_000_000 - 3_600_000 - 2_001_502);

    for (let i = 0; i < 8; i += 1) clock.measured(1_490, 1_510, 3_000_000);
    expect(clock.coordinatorNow()).toBe(3_000_000);
  });

  test('each coordinator has a separate offset', () => {
    const clock = createNetworkClock({ monotonic: () => 1_000, wall: () => 2_000_500 });
    for (let i = 0; i < 8; i += 1) clock.measured(1_000, 1_000, 2_000_000, 'one');
    clock.measured(1_000, 1_000, 2_600_000, 'two');
    expect([clock.coordinatorNow('one'), clock.coordinatorNow('two')]).toEqual([
      2_000_000, 2_600_000,
    ]);
    expect(clock.coordinatorNow('three')).toBeNull();
    expect(clock.skewMs()).toBe(-599_500);
    for (let i = 0; i < 20; i += 1) clock.measured(1_000, 1_000, 2_000_000, `gone-${i}`);
    expect(clock.coordinatorNow('one')).toBeNull();
  });
});
