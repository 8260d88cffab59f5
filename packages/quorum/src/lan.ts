/**
 * Names that may work only in the network of the server's own agent, whatever their domain.
 *
 * The own agent shows this by finding the target at a private address. A region that has never reached such a target
 * is a stranger: its failure says that it is outside, and nothing about the target. A region that has reached it stays a
 * member, because a name may also have a public address, whose outage users notice.
 *
 * After a redirect to another host, a result has only that host's addresses. A stranger is then outside only if it
 * cannot resolve the name.
 */
import { OWN_REGION } from '@trustmonitor/protocol';
import { hasConfirmedState } from './confirmed-state.ts';
import type { CountedVote, Lan, MonitorState, OpenRound } from './types.ts';

/** What is known after this vote. `reached`: the regions that are known to reach the target so far. */
export function learn(
  lan: Lan | undefined,
  { region, vote, finds }: CountedVote,
  reached: () => readonly string[],
): Lan | undefined {
  if (region !== OWN_REGION) {
    const hasReached = vote === 'up' || finds === 'private';
    const isNew = lan !== undefined && hasReached && !lan.reached.includes(region);
    return isNew ? { ...lan, reached: [...lan.reached, region] } : lan;
  }
  if (finds === undefined || finds === lan?.finds) return lan;
  if (finds === 'public') return undefined;
  return { finds, reached: lan?.reached ?? reached().filter((one) => one !== region) };
}

/** Whether only an `up` can keep the region in the quorum. */
export const isOnTrial = (lan: Lan | undefined, region: string): boolean =>
  lan?.finds === 'private' && isStranger(lan, region);

const isStranger = ({ reached }: Lan, region: string): boolean =>
  region !== OWN_REGION && !reached.includes(region);

/** Whether the vote says only that its region is outside the target's network. */
export function showsOutside(lan: Lan | undefined, cast: CountedVote): boolean {
  const { region, vote, failure, outside } = cast;
  if (outside === true) return region !== OWN_REGION;
  if (lan === undefined || vote === 'up' || !isStranger(lan, region)) return false;
  return lan.finds === 'private' || failure === 'dns';
}

/** Whether others do not reach a new monitor, and the own agent has yet to say where it finds the target. */
export function awaitsOwn(state: MonitorState, { asked, votes }: OpenRound): boolean {
  if (state.lan !== undefined || hasConfirmedState(state) || !asked.includes(OWN_REGION))
    return false;
  const hasVoted = votes.some(({ region }) => region === OWN_REGION);
  return !hasVoted && votes.some(({ vote }) => vote !== 'up');
}

/** For a single check, which has no past. Failures count if another region is up, or the own agent fails too. */
export function regionsOutside(votes: readonly CountedVote[]): string[] {
  const own = votes.find(({ region }) => region === OWN_REGION);
  if (own === undefined) return [];
  const isReached = votes.some((one) => one !== own && one.vote === 'up');
  const lan = isReached || own.vote === 'down' ? undefined : learn(undefined, own, () => []);
  return votes.flatMap((one) => (showsOutside(lan, one) ? [one.region] : []));
}
