/**
 * Borrowed places: functions and relays that are asked only to verify a failure or a recovery.
 *
 *     decided   -- the own regions would change the state -----> borrowing   ask the borrowed places
 *     borrowing -- they agree ---------------------------------> closed      `confirmed`
 *     borrowing -- none of them votes, or the deadline --------> closed      `unconfirmed`; the own verdict stands
 *     borrowing -- they disagree ------------------------------> closed      `overruled`; nothing changes
 *     borrowing -- nothing outside can be reached -------------> closed      `own_link`; nothing changes
 *     decided   -- the same was overruled a moment ago --------> closed      `overruled`, without asking
 *
 * A function signs its vote, so it becomes a member of the round, and is asked in every round that a record may list.
 * A relay signs nothing. It is asked only in the round that decides, and its votes can veto a change but never
 * cause one: every incident follows from signed votes alone, as verifiers demand.
 * A function that always disagrees would then block every change, so one that is outvoted is left out of the next look.
 */
import type { Member, Verdict } from '@trustmonitor/protocol';
import { change, type Draft } from './draft.ts';
import { noteDecided, applyRound, setVerdict } from './confirm-change.ts';
import { confirmedStateOf, stateOf } from './confirmed-state.ts';
import { decideRound, requiredOf } from './decide-round.ts';
import type {
  Borrowing,
  ClosedRound,
  CountedVote,
  MonitorState,
  Opinion,
  Overruled,
  SecondOpinion,
} from './types.ts';

/** An overruled change is verified again after as long as it has lasted, within these limits. */
const SHORTEST_PAUSE_MS = 30_000;
const LONGEST_PAUSE_MS = 240_000;
/** An opinion that cannot be renewed holds an outage back no longer. It leaves time to ask again after the longest pause. */
const OPINION_VALID_MS = 300_000;
/** A target may block borrowed places permanently, and its incident must still end. */
const LONGEST_RECOVERY_VETO_MS = 300_000;

export const NO_ANSWER: Opinion = { relayed: [], why: 'no external probe responded in time' };

/** What to do with a round that the own regions have decided: ask these places, or close it like this. */
export function planFor(
  draft: Draft,
  round: ClosedRound,
  { members, relays }: Omit<Borrowing, 'own'>,
): Borrowing | ClosedRound {
  const { streak, clock, config } = draft.state;
  if (!isChange(draft.state, round.verdict)) return round;
  // One failing group would open an incident, so the failure of several must not be vetoed.
  if (round.verdict === 'down' && config.policy.partialOpens && !hasOneGroup(round)) return round;
  const overruled = overruledLike(draft.state, round);
  if (overruled !== undefined) {
    if (round.verdict !== 'down' && clock - overruled.since >= LONGEST_RECOVERY_VETO_MS) {
      const why = 'external probes still saw it fail';
      return { ...round, second: { outcome: 'unconfirmed', own: 'up', relayed: [], why } };
    }
    if (streak === null) {
      if (clock < overruled.askAt) return vetoed(draft.state, round, overruled.second);
      const leavesOut = relays && overruled.second.outvotesFunctions === true;
      return { own: round.verdict, members: leavesOut ? [] : members, relays };
    }
  }
  // A change of members restarts a streak, so a function that drops out of one stays out.
  const last = streak?.rounds.at(-1);
  const signers = members.filter(
    ({ region }) => last?.members.some((member) => member.region === region) ?? true,
  );
  const asksRelays = relays && wouldDecide(draft, withMembers(round, signers));
  if (signers.length > 0 || asksRelays) {
    return { own: round.verdict, members: signers, relays: asksRelays };
  }
  return last?.second?.outcome === 'unconfirmed'
    ? { ...round, second: { ...last.second, relayed: [] } }
    : round;
}

/** The round as it closes, with the votes of the functions in `own.votes`. */
export function weighOpinion(
  state: MonitorState,
  own: ClosedRound,
  asked: readonly Member[],
  opinion: Opinion,
): ClosedRound {
  const signers = asked.filter(({ region }) => own.votes.some((vote) => vote.region === region));
  const { members, votes } = withMembers(own, signers);
  // Verifiers refuse a relayed vote in a member's name.
  const relayed = opinion.relayed.filter(({ region, group }) =>
    members.every((member) => member.region !== region && member.group !== group),
  );
  const cast = relayed.filter(({ vote }) => vote !== 'abstain');
  const reported = { own: sideOf(own), relayed, why: opinion.why };
  if (signers.length + cast.length === 0) return withoutVotes(state, own, { ...opinion, relayed });

  const rule = state.config.policy.quorum;
  const decide = (among: readonly Member[], all: readonly CountedVote[]): Verdict | 'pending' =>
    decideRound(among, all, requiredOf(rule, among), { final: true });
  const signed = decide(members, votes);
  const overall = decide(
    [...members, ...cast],
    [...votes, ...cast.map(({ region, vote }) => ({ agent: region, region, vote, slow: false }))],
  );
  const round = { ...own, members, required: requiredOf(rule, members) };
  if (own.verdict === 'down' && signed === 'down' && overall === 'down') {
    return { ...round, second: { ...reported, outcome: 'confirmed' } };
  }
  if (own.verdict !== 'down' && (signed === 'up' || signed === 'degraded') && overall !== 'down') {
    return { ...round, verdict: signed, second: { ...reported, outcome: 'confirmed' } };
  }
  const isOutvoted = own.verdict === 'down' && overall === 'down';
  return vetoed(state, round, {
    ...reported,
    outcome: 'overruled',
    ...(isOutvoted && { outvotesFunctions: true as const }),
  });
}

function withoutVotes(state: MonitorState, own: ClosedRound, opinion: Opinion): ClosedRound {
  const overruled = overruledLike(state, own);
  const { relayed, why, isOwnLink = false } = opinion;
  const reported = { own: sideOf(own), relayed, why };
  // What showed that the link works during this failure need not show it again in each confirming round.
  const hasWorked = state.streak?.rounds.some(({ second }) => second !== undefined) === true;
  // Several groups have several links.
  if (isOwnLink && !hasWorked && hasOneGroup(own) && own.verdict === 'down') {
    return vetoed(state, own, { ...reported, outcome: 'own_link' });
  }
  if (
    state.streak === null &&
    overruled?.second.outcome === 'overruled' &&
    overruled.second.outvotesFunctions !== true &&
    state.clock - overruled.heardAt < OPINION_VALID_MS
  ) {
    return vetoed(state, own, overruled.second);
  }
  return { ...own, second: { ...reported, outcome: 'unconfirmed' } };
}

/** Whether the second opinion kept the round from changing anything. */
export function isVetoed({ second }: Pick<ClosedRound, 'second'>): boolean {
  return second?.outcome === 'overruled' || second?.outcome === 'own_link';
}

/** Applies a round that `isVetoed`. It joins no streak, so no record ever lists it. */
export function applyVeto(draft: Draft, round: ClosedRound, second: SecondOpinion): void {
  const { overruled: before, clock } = draft.state;
  const isNew = before?.second !== second;
  const since = before?.second.own === second.own ? before.since : clock;
  // Testing our own link uses no borrowed place's quota, and an outage that the quorum has seen must not wait. So neither pauses.
  const pauseMs =
    second.outcome === 'own_link' || second.outvotesFunctions === true
      ? 0
      : Math.min(Math.max(clock - since, SHORTEST_PAUSE_MS), LONGEST_PAUSE_MS);
  // A look that brought no new opinion is repeated soon, because the old one is about to end.
  const heardAt = isNew ? clock : before.heardAt;
  const retryAt = Math.min(clock + SHORTEST_PAUSE_MS, heardAt + OPINION_VALID_MS);
  const overruled: Overruled = {
    second,
    since,
    heardAt,
    askAt: isNew ? clock + pauseMs : clock >= before.askAt ? retryAt : before.askAt,
  };
  noteDecided(draft, round);
  change(draft, { overruled, streak: null, wantsRoundAt: null });
  setVerdict(draft, round.verdict, round);
}

/** Call for every other round. An undecided one says nothing about what was overruled. */
export function forgetOverruled(draft: Draft, { verdict }: ClosedRound): void {
  const { overruled, incident } = draft.state;
  if (overruled === undefined || verdict === 'unknown') return;
  // The limit runs from the first refusal, or a place that agrees now and then could veto a recovery permanently.
  const isRecovery = overruled.second.own === 'up' && stateOf(verdict) === 'up';
  if (incident !== null && isRecovery) return;
  change(draft, { overruled: undefined });
}

function vetoed(
  { incident }: MonitorState,
  round: ClosedRound,
  second: SecondOpinion,
): ClosedRound {
  const verdict = incident?.kind ?? (second.outcome === 'own_link' ? 'unknown' : 'partial');
  return { ...round, verdict, second };
}

const hasOneGroup = ({ members }: ClosedRound): boolean =>
  new Set(members.map(({ group }) => group)).size === 1;

const sideOf = ({ verdict }: ClosedRound): 'up' | 'down' => (verdict === 'down' ? 'down' : 'up');

function overruledLike({ overruled }: MonitorState, round: ClosedRound): Overruled | undefined {
  return overruled?.second.own === sideOf(round) ? overruled : undefined;
}

function isChange(state: MonitorState, verdict: Verdict): boolean {
  if (verdict === 'down') return confirmedStateOf(state) !== 'down';
  return (verdict === 'up' || verdict === 'degraded') && state.incident !== null;
}

function wouldDecide({ state, brakedSince }: Draft, round: ClosedRound): boolean {
  const trial: Draft = { state, brakedSince, effects: [] };
  applyRound(trial, round);
  return trial.effects.some(({ type }) => type === 'incident');
}

function withMembers(round: ClosedRound, signers: readonly Member[]): ClosedRound {
  const members = [...round.members, ...signers].toSorted((a, b) => (a.region < b.region ? -1 : 1));
  return { ...round, members };
}
