/**
 * What a server's refusals have shown of its limit. Pure. A refusal counts here once its check has passed alone.
 *
 *     none     -- a refusal --------------------------------> cautious   twice what the schedule needs
 *     cautious -- a refusal of another monitor -------------> learned    three quarters of that
 *     learned  -- a refusal of another monitor -------------> learned    three quarters again
 *     learned  -- a refusal, although slowing should help --> as before these steps, and a third more
 *     learned  -- ten minutes later, a round has to wait ---> learned    a third more, which undoes one step
 *     cautious -- ten minutes without a refusal ------------> none
 *     learned  -- a day without a refusal ------------------> none
 *
 * A refusal after a hundred passes lowers no rate. Behind a limit, each step lets more checks pass before the next refusal. Failures at random do not become rarer.
 * So they, one blip, or one site that fails now and then, take no checks away from a server for long.
 */
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';

/** Requests a second that are no load for a server. */
export const GENTLE_PER_SECOND = 5;
const LOWEST_PER_SECOND = 0.5;
export const STEP = 3 / 4;
/** How long a server's refusals and failures are taken together. */
export const MEMORY_MS = 10 * MINUTE_MS;
/** Fewer passes in a row say nothing, because a limit's burst allows them at any rate. */
const TELLING_RUN = 10;
/** A refusal after so many passes costs less than a lower rate would. */
const BEARABLE_RUN = 100;

export interface Limit {
  /** Null while it is cautious. */
  readonly perSecond: number | null;
  readonly changedAtMs: number;
  readonly refusedAtMs: number;
  /** The monitor that was refused last. */
  readonly refused: string;
  /** The steps down since the rate last rose or rested: the rate before them, and the most passes between two of them. */
  readonly steps?: { readonly from: number | null; readonly longestRun: number } | undefined;
}

export const isForgotten = ({ refusedAtMs }: Limit, nowMs: number): boolean =>
  Math.abs(nowMs - refusedAtMs) > DAY_MS;

const isRecent = ({ changedAtMs }: Limit, nowMs: number): boolean =>
  Math.abs(nowMs - changedAtMs) < MEMORY_MS;

/** `need` is what the schedule needs. Both are in requests a second, and Infinity is no limit. */
export function readRate(limit: Limit | undefined, need: number, nowMs: number): number {
  if (limit === undefined || isForgotten(limit, nowMs)) return Infinity;
  if (limit.perSecond !== null) return limit.perSecond;
  return nowMs - limit.refusedAtMs < MEMORY_MS ? findCautiousRate(need) : Infinity;
}

const findCautiousRate = (need: number): number => Math.max(GENTLE_PER_SECOND, 2 * need);

export interface Refusal {
  readonly monitor: string;
  /** False if requests that no rate held back may have caused it. */
  readonly wasAtRate: boolean;
  /** Checks of the server that passed since the refusal before. Null if failures came between, whose confirmations add requests. */
  readonly run: number | null;
}

export function slowDown(
  limit: Limit | undefined,
  { monitor, wasAtRate, run }: Refusal,
  { need, ceiling }: { readonly need: number; readonly ceiling: number },
  nowMs: number,
): Limit {
  const refusal = { changedAtMs: nowMs, refusedAtMs: nowMs, refused: monitor };
  if (limit === undefined || isForgotten(limit, nowMs)) return { ...refusal, perSecond: null };
  const steps = isRecent(limit, nowMs) ? limit.steps : undefined;
  if (limit.refused === monitor || !wasAtRate) return { ...limit, ...refusal, steps };
  const { from, longestRun } = steps ?? { from: limit.perSecond, longestRun: 0 };
  if (run !== null && longestRun >= TELLING_RUN && run < longestRun / 2)
    return { ...refusal, perSecond: from === null ? null : from / STEP };
  if (run !== null && run >= BEARABLE_RUN) {
    const seen = steps && { from, longestRun: Math.max(longestRun, run) };
    return { ...limit, refusedAtMs: nowMs, refused: monitor, steps: seen };
  }
  const before = Math.min(limit.perSecond ?? findCautiousRate(need), ceiling);
  return {
    ...refusal,
    perSecond: Math.max(LOWEST_PER_SECOND, before * STEP),
    // A run before the first step may be from before there was a limit.
    steps: { from, longestRun: steps === undefined ? 0 : Math.max(longestRun, run ?? 0) },
  };
}

/** The latest refusals have turned out to be failures. */
export function undoSteps(limit: Limit, nowMs: number): Limit {
  const { steps, ...rest } = limit;
  if (steps === undefined || !isRecent(limit, nowMs)) return limit;
  return { ...rest, perSecond: steps.from, changedAtMs: nowMs };
}

/** Call when a round has had to wait. */
export function tryMore(limit: Limit, nowMs: number): Limit {
  const { perSecond } = limit;
  if (perSecond === null || isRecent(limit, nowMs)) return limit;
  return { ...limit, perSecond: perSecond / STEP, changedAtMs: nowMs, steps: undefined };
}
