/**
 * A region that the target has denied access since its first check, as by a geo-block, has had no outage.
 *
 * Its votes count as ever, so a round is `partial` and is stored as that. But if nothing else fails, the monitor
 * takes the round for what the other regions saw. A region that has reached the target once is never excused.
 */
import { decideRound } from './decide-round.ts';
import { change, type Draft } from './draft.ts';
import type { ClosedRound, CountedVote, MonitorState, OpenRound } from './types.ts';

export const hasNeverReached = ({ reached }: MonitorState, region: string): boolean =>
  reached?.includes(region) === false;

export const isRefusal = (state: MonitorState, { denied, region }: CountedVote): boolean =>
  denied === true && hasNeverReached(state, region);

/** Where the first checks are not known, as after an upgrade, all members are taken to have reached the target. */
export function noteReached(
  draft: Draft,
  { members, votes }: Pick<OpenRound, 'members' | 'votes'>,
): void {
  let reached = draft.state.reached ?? members.map(({ region }) => region);
  for (const { region, vote } of votes) {
    if (vote === 'up' && !reached.includes(region)) reached = reached.concat(region);
  }
  if (reached !== draft.state.reached) change(draft, { reached });
}

/** A `partial` round without its refusals, if they are all that fails. An open incident needs rounds as they were signed. */
export function excuseRefusals(
  state: MonitorState,
  round: Pick<OpenRound, 'members' | 'votes'>,
): Pick<ClosedRound, 'verdict' | 'votes'> | undefined {
  const votes = round.votes.filter((vote) => !isRefusal(state, vote));
  if (state.incident !== null || votes.length === round.votes.length) return undefined;
  const verdict = decideRound(round.members, votes, 1, { final: true });
  return verdict === 'up' || verdict === 'degraded' ? { verdict, votes } : undefined;
}
