/**
 * Estimates each coordinator's time; their clocks may differ.
 *
 * Job deadlines use the coordinator's clock, and the local one may be minutes off or be adjusted.
 * So the offset is measured against the monotonic clock; the wall clock is read only to report
 * skew.
 */
import { clocksAgree, machineClocks, type MachineClocks } from '@trustmonitor/timeouts';

export type LocalClocks = Pick<MachineClocks, 'monotonic' | 'wall'>;

export const systemClocks: LocalClocks = machineClocks;

export type NetworkClock = ReturnType<typeof createNetworkClock>;

/** 16 s of keepalives: three bad exchanges in a row do not move the median. */
const EXCHANGES_KEPT = 8;

/** More than ever run at once; the least recently seen is evicted. */
const COORDINATORS_KEPT = 16;
const NAMELESS = '';

export function createNetworkClock(clocks: LocalClocks = systemClocks) {
  /** Offsets by coordinator, most recently seen last. */
  const known = new Map<string, number[]>();
  let last = NAMELESS;

  /** That coordinator's time now, since the epoch; null before the first exchange with it. */
  const coordinatorNow = (coordinator = NAMELESS): number | null => {
    const offsets = known.get(coordinator);
    return offsets === undefined ? null : clocks.monotonic() + median(offsets);
  };

  return {
    /** Records one round trip: monotonic times, and the coordinator's. Unnamed coordinators count as one. */
    measured(sentAt: number, receivedAt: number, coordinatorMs: number, coordinator = NAMELESS) {
      if (!Number.isFinite(coordinatorMs)) return;
      // NTP (RFC 5905 section 8) with one remote reading, assuming symmetric delay.
      const offset = coordinatorMs - (sentAt + receivedAt) / 2;
      const before = known.get(coordinator) ?? [];
      // Two exchanges in a row prove a step or a suspend, which the earlier ones would outvote.
      const isRepeated = clocksAgree(before.at(-1) ?? Number.NaN, offset);
      const offsets = isRepeated ? before.filter((one) => clocksAgree(one, offset)) : before;
      offsets.push(offset);
      if (offsets.length > EXCHANGES_KEPT) offsets.shift();
      known.delete(coordinator);
      known.set(coordinator, offsets);
      const [oldest] = known.keys();
      if (known.size > COORDINATORS_KEPT && oldest !== undefined) known.delete(oldest);
      last = coordinator;
    },
    coordinatorNow,
    /** Our wall clock minus that of the coordinator that answered last; null before the first. */
    skewMs(): number | null {
      const now = coordinatorNow(last);
      return now === null ? null : Math.round(clocks.wall() - now);
    },
  };
}

/** Converts the local times in access logs to the coordinator's clock. */
export interface TrafficClock {
  now(): number;
  at(localMs: number): number;
}

/** Correcting less would move requests back and forth between steps. */
const SMALL_SKEW_MS = 2_000;

export function trafficClock(clock: NetworkClock): TrafficClock {
  const at = (localMs: number): number => {
    const skewMs = clock.skewMs() ?? 0;
    return Math.abs(skewMs) < SMALL_SKEW_MS ? localMs : localMs - skewMs;
  };
  return { at, now: () => at(Date.now()) };
}

function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2;
}
