/**
 * The coordinator's clock: wall time advanced by the monotonic clock, so it never goes back.
 *
 * A step of the system clock (NTP at boot, an operator) must not expire a round early or stretch a
 * confirmation. The clock must not stay wrong either, because agents' timestamps are compared with
 * it. Small differences are therefore slewed, 10% faster or at half speed, which still lets rounds
 * end in time. Only a large forward step, such as after a suspend, applies immediately: open rounds
 * are then stale and expire.
 */
export type Clock = () => number;

const MAX_GAIN = 0.1;
const MAX_LOSS = 0.5;
const STEP_AHEAD_MS = 60_000;

/** Milliseconds since the Unix epoch, never going backwards. */
export function createClock(
  wallMs: () => number = () => Date.now(),
  monotonicMs: () => number = () => performance.now(),
): Clock {
  let at = wallMs();
  let seen = monotonicMs();
  return () => {
    const now = monotonicMs();
    const passed = now - seen;
    seen = now;
    const behind = wallMs() - (at + passed);
    at += passed + (behind > STEP_AHEAD_MS ? behind : slewed(behind, passed));
    return Math.floor(at);
  };
}

/** Clamps the correction to the slew allowed in `passed` milliseconds. */
function slewed(behind: number, passed: number): number {
  return Math.min(Math.max(behind, -passed * MAX_LOSS), passed * MAX_GAIN);
}
