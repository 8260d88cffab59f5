/** Error budgets. */
import { allowedShareOf } from './burn.ts';

export interface Objective {
  /** Per cent: above 0 and below 100. */
  readonly targetPercent: number;
  readonly windowMs: number;
  /** The budget of an SLO over several monitors is the sum of theirs. */
  readonly monitors: number;
}

/** `leftMs` is negative if the budget is overspent. */
export interface Budget {
  readonly totalMs: number;
  readonly spentMs: number;
  readonly leftMs: number;
  /** The share left: 1 is untouched, 0 spent, below 0 overspent. */
  readonly leftRatio: number;
}

export function budgetOf(objective: Objective, spentMs: number): Budget {
  const { windowMs, monitors, targetPercent } = objective;
  const totalMs = Math.round(allowedShareOf(targetPercent) * windowMs * monitors);
  const spent = Math.round(spentMs);
  return {
    totalMs,
    spentMs: spent,
    leftMs: totalMs - spent,
    leftRatio: totalMs === 0 ? 1 : 1 - spent / totalMs,
  };
}

/**
 * How long a part of the budget lasts while it burns at this rate, in milliseconds: the whole of it
 * lasts the window at a rate of 1. Infinite at a rate of 0.
 */
export function lastsMs(
  partMs: number,
  { totalMs }: Budget,
  windowMs: number,
  rate: number,
): number {
  return (windowMs * partMs) / totalMs / rate;
}
