/**
 * What a server's refusals have shown of its limit. Pure. A refusal counts here once its check has passed alone.
 *
 *     none     -- a refusal --------------------------------> cautious   twice what the schedule needs
 *     cautious -- a refusal of another monitor -------------> learned    three quarters of that
 *     learned  -- a refusal of another monitor -------------> learned    three quarters again
 *     learned  -- ten minutes later, a round has to wait ---> learned    a third more, which undoes one step
 *     cautious -- ten minutes without a refusal ------------> none
 *     learned  -- a day without a refusal ------------------> none
 *
 * So one blip, or one site that fails now and then, never takes checks away from the others of its server.
 */
import { DAY_MS, MINUTE_MS } from '@trustmonitor/protocol';

/** Requests a second that are no load for a server. */
export const GENTLE_PER_SECOND = 5;
const LOWEST_PER_SECOND = 0.5;
export const STEP = 3 / 4;
const TRY_MORE_AFTER_MS = 10 * MINUTE_MS;

export interface Limit {
  /** Null while it is cautious. */
  readonly perSecond: number | null;
  readonly changedAtMs: number;
  readonly refusedAtMs: number;
  /** The monitor that was refused last. */
  readonly refused: string;
}

export const isForgotten = ({ refusedAtMs }: Limit, nowMs: number): boolean =>
  Math.abs(nowMs - refusedAtMs) > DAY_MS;

/** `need` is what the schedule needs. Both are in requests a second, and Infinity is no limit. */
export function readRate(limit: Limit | undefined, need: number, nowMs: number): number {
  if (limit === undefined || isForgotten(limit, nowMs)) return Infinity;
  if (limit.perSecond !== null) return limit.perSecond;
  return nowMs - limit.refusedAtMs < TRY_MORE_AFTER_MS ? findCautiousRate(need) : Infinity;
}

const findCautiousRate = (need: number): number => Math.max(GENTLE_PER_SECOND, 2 * need);

export interface Refusal {
  readonly monitor: string;
  /** False if requests that no rate held back may have caused it. */
  readonly wasAtRate: boolean;
}

export function slowDown(
  limit: Limit | undefined,
  { monitor, wasAtRate }: Refusal,
  { need, ceiling }: { readonly need: number; readonly ceiling: number },
  nowMs: number,
): Limit {
  const refusal = { changedAtMs: nowMs, refusedAtMs: nowMs, refused: monitor };
  if (limit === undefined || isForgotten(limit, nowMs)) return { ...refusal, perSecond: null };
  if (limit.refused === monitor || !wasAtRate) return { ...limit, ...refusal };
  const before = Math.min(limit.perSecond ?? findCautiousRate(need), ceiling);
  return { ...refusal, perSecond: Math.max(LOWEST_PER_SECOND, before * STEP) };
}

/** Call when a round has had to wait. */
export function tryMore(limit: Limit, nowMs: number): Limit {
  const { perSecond, changedAtMs } = limit;
  if (perSecond === null || Math.abs(nowMs - changedAtMs) < TRY_MORE_AFTER_MS) return limit;
  return { ...limit, perSecond: perSecond / STEP, changedAtMs: nowMs };
}
