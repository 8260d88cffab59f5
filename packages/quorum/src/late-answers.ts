/**
 * When an answer is unusually late for its target.
 *
 * The limit follows the target's usual answer time, which falls at once and rises slowly, so that one slow answer
 * does not delay the next page. Requests that lateness causes are wasted if the target turns out to be up, and are
 * then a debt. Each ordinary request repays 0.8 % of one, and a debt beyond a small allowance lengthens the
 * limit until no answer is late. So a healthy target gets at most 0.8 % more requests in the long run, whatever its answer
 * times, and up to about 30 more at first.
 */
import { hasConfirmedState } from './confirmed-state.ts';
import type { MonitorState, OpenRound, Pace } from './types.ts';

/** How long any agent may hold a plain `up` back, to share a batch. Outside a hold (`unchanged.ts`), it must arrive before it looks late. */
export const LONGEST_HOLD_MS = 1_000;

/** Of the 3 s that a page may take beyond its settings, this leaves the rest for lingering and delivery. */
const SHORTEST_LIMIT_MS = 1_750;
const LONGEST_MARGIN_MS = 1_500;

/** Quicker answers are not remembered, so that most states stay as they are from round to round. */
const QUICK_MS = 1_200;
const RISE_MS = 500;

/** The debt for one request, in the unit that an ordinary request repays. */
const REQUEST = 125;
const ALLOWANCE = 8 * REQUEST;
const DEBT_MS = 500 / REQUEST;

/** How long after it was asked for an answer is late. */
export function lateAfterMs({ pace }: MonitorState): number {
  const { usualMs = 0, debt = 0 } = pace ?? {};
  const limitMs = Math.max(SHORTEST_LIMIT_MS, usualMs + Math.min(usualMs / 2, LONGEST_MARGIN_MS));
  return Math.ceil(limitMs + Math.max(0, debt - ALLOWANCE) * DEBT_MS);
}

/** The pace after a round that found the target up. Undefined for a quick target without debt. */
export function paceAfter(state: MonitorState, round: OpenRound): Pace | undefined {
  const { pace } = state;
  const { answeredInMs = 0, hedged = 0, ahead = [], asked, votes } = round;
  const risenMs = hasConfirmedState(state)
    ? Math.max(pace?.usualMs ?? 0, QUICK_MS) + RISE_MS
    : Infinity;
  const usualMs = answeredInMs > QUICK_MS ? Math.min(answeredInMs, risenMs) : 0;
  // After a primary that never answers, the others would have been asked anyway.
  const hasAnswered = votes.some(({ region }) => region === asked[0]);
  const wasted = ahead.reduce((sum, next) => sum + next.asked.length, hasAnswered ? hedged : 0);
  const debt = Math.max(0, (pace?.debt ?? 0) + wasted * REQUEST - (asked.length - hedged));
  return usualMs === 0 && debt === 0 ? undefined : { usualMs, debt };
}
