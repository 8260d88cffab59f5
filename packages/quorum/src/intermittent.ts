/**
 * A sequential test of whether many requests fail although the target is not down.
 *
 *     none       -- a failure passes ----------> suspected   every region looks, every `lookMs`
 *     suspected  -- the score reaches FULL ----> on          every region looks, on schedule
 *     either     -- the score is back at 0 ----> none
 *
 * A failure passes when its region next gets an answer, by a retry or in the next round. So an outage counts once,
 * however long it lasts, and a region that always fails does not count at all. A round counts once however many
 * failures pass in it, because requests at one instant are not independent.
 *
 * A passed failure weighs ln(0.30 / 0.005) = 4.1 and a success ln(0.70 / 0.995) = -0.35, about twelve to one.
 * `test/sim/intermittent.test.ts` holds the figures. `grey-failure.ts` differs: it judges verdicts, to delay confirmation.
 */
import { change, type Draft } from './draft.ts';
import { wasTurnedAway } from './turned-away.ts';
import type { ClosedRound, Intermittent, MonitorState } from './types.ts';

const TRANSIENT_FAILURE = 12;
const FULL = 46;

/** Whether several failures have passed lately. One may have been an outage. */
export const failsByTurns = ({ intermittent }: MonitorState): boolean =>
  (intermittent?.score ?? 0) > TRANSIENT_FAILURE;

/** Call after the round has been applied. */
export function weighFailures(draft: Draft, round: ClosedRound): void {
  const { config, intermittent: before, wantsRoundAt } = draft.state;
  if (config.lookMs === undefined) {
    if (before !== undefined) change(draft, { intermittent: undefined });
    return;
  }
  if (before === undefined && round.votes.every(({ vote, retried }) => vote !== 'down' && !retried))
    return;
  const after = weigh(before ?? { score: 0, on: false, failing: [] }, round);
  const isOver = after.score === 0 && after.failing.length === 0;
  // Only answers lower the score, so looking without them would never end.
  const isAnswering = round.votes.some(({ vote }) => vote === 'up') && !wasTurnedAway(round);
  const looks = after.score > 0 && !after.on && isAnswering;
  // More requests would add to the load that a 503 sheds.
  const asked = round.votes.map(({ unavailableMs = 0 }) => round.closedAt + unavailableMs);
  const quietUntil = Math.max(before?.quietUntil ?? 0, ...asked);
  const isQuiet = quietUntil > round.closedAt;
  change(draft, {
    intermittent: isOver ? undefined : { ...after, ...(isQuiet && { quietUntil }) },
    wantsRoundAt: wantsRoundAt ?? (looks && !isQuiet ? round.closedAt + config.lookMs : null),
  });
}

function weigh({ score, on, failing }: Intermittent, { votes }: ClosedRound): Intermittent {
  const ups = votes.filter(({ vote }) => vote === 'up');
  const hasPassed = ups.some(({ region, retried }) => retried === true || failing.includes(region));
  const next = Math.min(Math.max(score + (hasPassed ? TRANSIENT_FAILURE : -ups.length), 0), FULL);
  return {
    score: next,
    on: next === FULL || (on && next > 0),
    failing: votes.filter(({ vote }) => vote === 'down').map(({ region }) => region),
  };
}
