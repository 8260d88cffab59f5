/**
 * Regions outside a private target's network, where the server has an agent of its own.
 *
 * A region that says so leaves the round, and k is that of the others. It is no member of later rounds either, so that
 * its silence decides nothing. While all is well, or nothing can be decided, it is asked again from time to time. `lan.ts` says
 * which votes show that a region is outside.
 */
import { OWN_REGION, type Member } from '@trustmonitor/protocol';
import { hasConfirmedState } from './confirmed-state.ts';
import { change, type Draft } from './draft.ts';
import { isOnTrial, learn, showsOutside } from './lan.ts';
import { roundOf } from './overlap-timeouts.ts';
import { requiredOf } from './decide-round.ts';
import type { EngineEvent } from './events.ts';
import type { ClosedRound, CountedVote, MonitorState, OpenRound } from './types.ts';

type RoundDue = Extract<EngineEvent, { type: 'round.due' }>;

const ASK_AGAIN_MS = 600_000;
/** A region that left by silence or by abstaining may only have been starting, or busy. */
const IN_DOUBT = { firstMs: 5_000, factor: 4 };

const hasOwn = (members: readonly Member[]): boolean =>
  members.some(({ region }) => region === OWN_REGION);

/** The members of a round that opens. With `asksAll`, some of them are on trial. */
export function membersInside(
  draft: Draft,
  { members, quarantined = [], drained = [] }: RoundDue,
): { readonly members: readonly Member[]; readonly asksAll: boolean } {
  const { outside, lan, clock, verdict, streak, unknown } = draft.state;
  if ((outside ?? lan) === undefined || !hasOwn(members)) return { members, asksAll: false };
  const hasNewcomer = members.some(
    ({ region }) =>
      isOnTrial(lan, region) &&
      ![outside?.regions ?? [], quarantined, drained].flat().includes(region),
  );
  if (outside === undefined) return { members, asksAll: hasNewcomer };
  const isHealthy = verdict === 'up' && unknown === null;
  const isStuck = verdict === 'unknown' && outside.waitMs === undefined;
  const asksAll = (isHealthy || isStuck) && streak === null && clock >= outside.askAt;
  if (asksAll) {
    const waitMs = (outside.waitMs ?? ASK_AGAIN_MS) * IN_DOUBT.factor;
    const next =
      waitMs < ASK_AGAIN_MS ? { askAt: clock + waitMs, waitMs } : { askAt: clock + ASK_AGAIN_MS };
    change(draft, { outside: { regions: outside.regions, ...next } });
  }
  const isLeftOut = ({ region }: Member): boolean =>
    outside.regions.includes(region) &&
    (!asksAll || quarantined.includes(region) || drained.includes(region));
  return {
    members: members.filter((member) => !isLeftOut(member)),
    asksAll: asksAll || hasNewcomer,
  };
}

/** Notes what the votes say about the target's network. True if the open round has counted a vote from outside. */
export function learnFrom(draft: Draft, id: string, votes: readonly CountedVote[]): boolean {
  const { lan: before, round: open, outside } = draft.state;
  const { votes: earlier = [], members = [] } = roundOf(draft.state, id) ?? {};
  const reached = (): string[] => {
    // Regions that have long decided the monitor, as before an upgrade, are no strangers.
    if (hasConfirmedState(draft.state) && outside === undefined)
      return members.map(({ region }) => region);
    return [...earlier, ...votes].flatMap(({ vote, region }) => (vote === 'up' ? [region] : []));
  };
  const lan = votes.reduce((known, vote) => learn(known, vote, reached), before);
  if (lan === before) return false;
  // A public target has no outside.
  change(draft, lan === undefined ? { lan, outside: undefined } : { lan });
  return open?.votes.some((vote) => showsOutside(lan, vote)) === true;
}

/** Strangers that leave a round undecided by their silence are left out of the next. */
export function leaveOutSilent(draft: Draft, { verdict, members, votes }: ClosedRound): void {
  const { lan } = draft.state;
  if (verdict !== 'unknown' || !hasOwn(members)) return;
  const silent = members
    .map(({ region }) => region)
    .filter((region) => isOnTrial(lan, region) && votes.every((vote) => vote.region !== region));
  if (silent.length === 0) return;
  change(draft, { outside: withRegions(draft.state, silent, { isInDoubt: true }) });
}

function withRegions(
  { outside, clock }: MonitorState,
  leaving: readonly string[],
  { isInDoubt }: { readonly isInDoubt: boolean },
): MonitorState['outside'] {
  const before = outside?.regions ?? [];
  const regions = [...new Set([...before, ...leaving])];
  const { firstMs: waitMs } = IN_DOUBT;
  if (isInDoubt && regions.length > before.length)
    return { regions, askAt: clock + waitMs, waitMs };
  return { askAt: clock + ASK_AGAIN_MS, ...outside, regions };
}

/** Whether the vote's region has left the round. The vote is then not counted. */
export function leaves(draft: Draft, id: string, vote: CountedVote): boolean {
  const { round: open, outside, lan, config } = draft.state;
  const isOutside = showsOutside(lan, vote);
  if (outside === undefined && !isOutside) return false;
  const round = roundOf(draft.state, id);
  const { region } = vote;
  if (open === null || round === undefined || region === OWN_REGION) return false;
  const isAwaited = round.asked.includes(region) && round.votes.every((v) => v.region !== region);
  if (!isAwaited || !hasOwn(round.members)) return false;
  if (!isOutside) {
    if (outside === undefined || vote.vote === 'abstain') return false;
    const regions = outside.regions.filter((one) => one !== region);
    change(draft, { outside: regions.length === 0 ? undefined : { ...outside, regions } });
    return false;
  }
  const isInDoubt = vote.vote === 'abstain' && vote.outside !== true;
  const members = round.members.filter((member) => member.region !== region);
  const rest: OpenRound = {
    ...round,
    members,
    required: requiredOf(config.policy.quorum, members),
    asked: round.asked.filter((one) => one !== region),
  };
  const ahead = open.ahead?.map((next) => (next === round ? rest : next)) ?? [];
  change(draft, {
    round: round === open ? rest : { ...open, ahead },
    outside: withRegions(draft.state, [region], { isInDoubt }),
  });
  return true;
}
