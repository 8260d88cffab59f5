/** Finds a time of day at which outages recur, as those of a nightly job do. */
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';

export interface DailySchedule {
  /** How many of the outages keep it. */
  readonly count: number;
  /** From midnight, when the earliest and the latest of them began. The second may pass the next midnight. */
  readonly firstMs: number;
  readonly lastMs: number;
  /** The window that covers them, with a margin. It also starts from midnight. */
  readonly startMs: number;
  readonly durationMs: number;
}

const SPREAD_MS = 20 * MINUTE_MS;
const STEP_MS = 5 * MINUTE_MS;
const LEAST_DAYS = 4;
const LEAST_SHARE = 2 / 3;

/** Null unless two thirds of the outages began within twenty minutes of the day, on at least four days. The times are those of one zone's wall clock. */
export function findDailySchedule(
  outages: readonly { readonly beganAtMs: number; readonly durationMs: number }[],
): DailySchedule | null {
  const listFrom = (firstMs: number) =>
    outages
      .map((one) => ({ ...one, afterMs: (one.beganAtMs - firstMs) % DAY_MS }))
      .filter(({ afterMs }) => afterMs <= SPREAD_MS);
  const [best] = outages
    .map(({ beganAtMs }) => ({ firstMs: beganAtMs % DAY_MS, kept: listFrom(beganAtMs % DAY_MS) }))
    .toSorted((a, b) => b.kept.length - a.kept.length);
  if (best === undefined) return null;
  const { firstMs, kept } = best;
  const days = new Set(kept.map(({ beganAtMs, afterMs }) => beganAtMs - afterMs));
  if (days.size < LEAST_DAYS || kept.length < outages.length * LEAST_SHARE) return null;
  const fromMs = Math.floor((firstMs - MINUTE_MS) / STEP_MS) * STEP_MS;
  const endMs = firstMs + Math.max(...kept.map((one) => one.afterMs + one.durationMs));
  return {
    count: kept.length,
    firstMs,
    lastMs: firstMs + Math.max(...kept.map(({ afterMs }) => afterMs)),
    startMs: (fromMs + DAY_MS) % DAY_MS,
    durationMs: Math.ceil((endMs + MINUTE_MS - fromMs) / STEP_MS) * STEP_MS,
  };
}
