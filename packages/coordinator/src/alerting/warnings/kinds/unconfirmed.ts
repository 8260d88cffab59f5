/** A region sees a failure, and too few others can answer to decide. It may be an outage, so it is routed as one. */
import { isVetoed } from '@trustmonitor/quorum';
import type { WarningDetails, SeenRound } from '../kind.ts';
import { warningKind } from '../kind.ts';
import { judgeLasting, type Suspects } from '../lasting.ts';
import { describeFailures, failedVotes } from './failures.ts';

export const UNCONFIRMED = warningKind<Suspects>({
  name: 'unconfirmed',
  route: 'outage',
  canPage: true,
  judge: (seen, memory) => {
    const { confirmRounds, confirmAfterMs } = seen.monitor.policy;
    return judgeLasting(seen, memory, look(seen), {
      opensAfterRounds: confirmRounds,
      opensAfterMs: Math.max(confirmAfterMs, seen.limitMs),
    });
  },
});

function look(seen: SeenRound): WarningDetails[] | undefined {
  const { state, round } = seen;
  if (state.incident !== null || isVetoed(round)) return [];
  // Regions are back and are confirming it.
  if (round.verdict === 'down') return undefined;
  if (round.verdict !== 'unknown') return [];
  if (round.votes.some(({ vote }) => vote === 'down')) return [problemOf(seen)];
  // Without a vote nothing is known, least of all that it has recovered.
  return round.votes.some(({ vote }) => vote === 'up') ? [] : undefined;
}

function problemOf({ monitor, round, results }: SeenRound): WarningDetails {
  const cast = round.votes.filter(({ vote }) => vote !== 'abstain');
  const regions = cast
    .filter(({ vote }) => vote === 'down')
    .map(({ region }) => region)
    .toSorted();
  const missing = round.members
    .map(({ region }) => region)
    .filter((region) => !cast.some((vote) => vote.region === region));
  return {
    summary: `${monitor.name} fails from ${regions.join(', ')}; no other region can confirm`,
    reason: describeFailures(failedVotes(results)),
    advice: `Check ${monitor.name} yourself, then find out why there is no vote from ${missing.join(', ')}.`,
    regions,
  };
}
