/** Compares opened rounds with their scheduled ticks to find late and missed rounds. */
import { MINUTE_MS, type Monitor } from '@trustmonitor/protocol';
import { nextTick, type Scheduled } from './schedule.ts';

export interface Punctuality {
  readonly rounds: number;
  /** Ticks without a round. */
  readonly missed: number;
  /** Delay between ticks and their rounds; null if there are no rounds. */
  readonly lateness: { readonly medianMs: number; readonly maxMs: number } | null;
}

/**
 * A round may be late by one interval, but at most by `lateMs`, or by the `timeouts` that a slow round takes if those are
 * longer. After the grace period on top of that, its monitor is overdue.
 */
export const OVERDUE = { lateMs: MINUTE_MS, timeouts: 3, graceMs: 30_000 } as const;

/** `quietSinceMs` is the latest of the last round, the last edit, and the end of a pause that the target asked for. */
export function isOverdue(
  { enabled, intervalMs, check }: Pick<Monitor, 'enabled' | 'intervalMs' | 'check'>,
  quietSinceMs: number,
  nowMs: number,
): boolean {
  const lateMs = Math.min(intervalMs, Math.max(OVERDUE.lateMs, OVERDUE.timeouts * check.timeoutMs));
  return enabled && nowMs - quietSinceMs > intervalMs + lateMs + OVERDUE.graceMs;
}

/**
 * `openedAt` (milliseconds, ascending) lists all the monitor's rounds between `fromMs` and `toMs`.
 * The first round after a tick belongs to it; the engine requested any others. A tick is not missed
 * until its interval has ended.
 */
export function measurePunctuality(
  monitor: Scheduled,
  openedAt: readonly number[],
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): Punctuality {
  const { id, intervalMs } = monitor;
  const findTick = (at: number): number => nextTick(id, intervalMs, at) - intervalMs;
  const first = new Map<number, number>();
  for (const at of openedAt) if (!first.has(findTick(at))) first.set(findTick(at), at);
  const wanted = Math.max(0, (findTick(toMs) - findTick(fromMs - 1)) / intervalMs - 1);
  const inTime = [...first.keys()].filter((tick) => tick >= fromMs && tick < findTick(toMs));
  const lateness = [...first.values()].map((at) => at - findTick(at)).toSorted((a, b) => a - b);
  return {
    rounds: openedAt.length,
    missed: wanted - inTime.length,
    lateness:
      lateness.length === 0
        ? null
        : {
            medianMs: lateness[Math.floor((lateness.length - 1) / 2)] ?? 0,
            maxMs: lateness.at(-1) ?? 0,
          },
  };
}
