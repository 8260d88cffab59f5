/**
 * Grey failure: intermittent failures that never last long enough to be confirmed as `down`, or stay
 * in one place long enough to be `partial`.
 *
 * A score counts transient failures. A round with an unconfirmed `down` vote, or a degraded round,
 * adds 10; a clean round subtracts 1 for each `up` vote. At 35 the monitor is `degraded` until the
 * score is back at 0 (hysteresis). A confirmed `down` or `partial` clears the score. It stays within
 * 0..35: four failures in quick succession fill it, and 35 `up` votes in a row empty it.
 *
 * Any score above 0 also makes the engine cautious: every region is asked, and each recent transient
 * failure requires one more agreeing round, within the same time. Otherwise chance would confirm grey
 * failures: with 30 % of requests failing, one of 3 groups fails twice in a row every few rounds.
 *
 * The weights are those of a sequential test of 30 % against 1 %: a failure is worth
 * ln(0.30 / 0.01) = 3.40, a success ln(0.70 / 0.99) = -0.35, one to ten. At failure rate p the
 * score drifts by 10 p - (1 - p) per vote, which is upwards from p = 9 %. Measured, with
 * majority, confirm 2 within 5 s, interval 30 s:
 *
 *     independent failures of 1 %, 450,000 rounds (156 days):    rotate   all
 *         3 groups, times degraded                                    3     6
 *         5 groups, times degraded                                    5    19
 *     independent failures of 30 %, 1,000 runs of 10 intervals:
 *         3 groups, degraded within them                           72 %  88 %
 *         5 groups, degraded within them                           85 %  93 %
 *
 * (Under `rotate`, 3 % of those runs see no failure in 10 intervals at all. Of the rest, most
 * of those that are not degraded met a confirmed `partial` or `down` by chance.) A threshold of
 * 25 finds up to 4 % more of them, and calls a calm monitor degraded some six times as often.
 */
import type { ClosedRound, Grey } from './types.ts';

const TRANSIENT_FAILURE = 10;

/** See the figures above. */
const THRESHOLD = 35;

export const NO_GREY: Grey = { score: 0, on: false };

/** Replaces a `partial` in which no group fails persistently. */
export const FULL_GREY: Grey = { score: THRESHOLD, on: true };

/** Each recent transient failure requires one more confirming round. */
export function extraRounds({ score }: Grey): number {
  return Math.ceil(score / TRANSIENT_FAILURE);
}

export const MOST_EXTRA_ROUNDS = extraRounds(FULL_GREY);

/** Adds rounds whose failures were transient. */
export function addTransient(grey: Grey, rounds: number): Grey {
  return weigh(grey, rounds * TRANSIENT_FAILURE);
}

/** Adds an `up` or `degraded` round while the confirmed state is `up`. */
export function addHealthy(grey: Grey, round: ClosedRound): Grey {
  if (round.verdict === 'degraded') return addTransient(grey, 1);
  return weigh(grey, -round.votes.filter(({ vote }) => vote === 'up').length);
}

function weigh({ score, on }: Grey, weight: number): Grey {
  const next = Math.min(Math.max(score + weight, 0), THRESHOLD);
  return next === 0 ? NO_GREY : { score: next, on: on || next >= THRESHOLD };
}
