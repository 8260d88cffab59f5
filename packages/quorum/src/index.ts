export { decideRound, mayBeDown, requiredOf } from './decide-round.ts';
export { failsByTurns } from './intermittent.ts';
export { isMajority } from './majority.ts';
export { MOST_EXTRA_ROUNDS } from './grey-failure.ts';
export { confirmedStateOf, hasConfirmedState } from './confirmed-state.ts';
export { wouldOpen } from './confirm-change.ts';
export { initialState, nextWake, step, suspend } from './step.ts';
export { OPENS_WITHIN_MS, roundOf, spareIdAt } from './overlap-timeouts.ts';
export { LONGEST_HOLD_MS } from './late-answers.ts';
export { isHolding } from './unchanged.ts';
export { confirmsChange } from './urgency.ts';
export { regionsOutside } from './lan.ts';
export { isVetoed } from './second-opinion.ts';
export { isRegionalOutage, listAffected, listRegionsIn, listUnobserved } from './affected.ts';
export { hasNeverReached } from './refusals.ts';
export { describeCrowding } from './turned-away.ts';
export { rotates } from './whom-to-ask.ts';
export { replay } from './replay.ts';
export type {
  Effect,
  EngineEvent,
  Excluded,
  IncidentStep,
  RefusalReason,
  Stepped,
} from './events.ts';
export type { ReplayClaim, ReplayRound, Replayed } from './replay.ts';
export type {
  Borrowed,
  ClosedRound,
  CountedVote,
  EngineConfig,
  Grey,
  MonitorState,
  OpenIncident,
  OpenRound,
  Opinion,
  SecondOpinion,
  Phase,
  Regional,
  RegionChange,
  ConfirmedState,
  Streak,
  UnknownEpisode,
} from './types.ts';
export type { Answer, PastCheck, PastRound } from './what-if/answers.ts';
export { EngineRun } from './what-if/engine-run.ts';
export { listEpisodes, type Episode } from './what-if/episodes.ts';
export { listIncidents, replayEdit, replayPresent } from './what-if/replay-past.ts';
export type {
  EditReplay,
  IncidentTimes,
  PastSetup,
  PresentReplay,
  ReplayedIncident,
} from './what-if/replay-past.ts';
