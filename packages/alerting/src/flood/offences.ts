/** When a caller of the API is banned. Wrong tokens and passwords are counted in windows; too many in one are an offence. */
import { banAfter, type Ban, type Escalation } from './escalation.ts';

export interface CallerPolicy extends Escalation {
  readonly windowMs: number;
  /** Tokens refused in a window that make an offence. */
  readonly guessesToBan: number;
}

export interface CallerState {
  readonly windowStart: number;
  readonly guesses: number;
  readonly offence: number;
  readonly bannedUntil: number;
}

export function newCaller(at: number): CallerState {
  return { windowStart: at, guesses: 0, offence: 0, bannedUntil: 0 };
}

/** Counts a wrong guess. Only the one that reaches the limit returns a ban. */
export function blame(
  before: CallerState,
  at: number,
  policy: CallerPolicy,
): { readonly state: CallerState; readonly ban: Ban | null } {
  const isOver = at - before.windowStart >= policy.windowMs;
  const current = isOver ? { ...before, windowStart: at, guesses: 0 } : before;
  const state = { ...current, guesses: current.guesses + 1 };
  if (state.guesses < policy.guessesToBan || at < state.bannedUntil) return { state, ban: null };
  const { offence, bannedUntil } = state;
  const last = offence === 0 ? null : { offence, until: bannedUntil };
  const ban = banAfter(last, at, `${state.guesses} tokens that are not valid`, policy);
  return { state: banned(state, ban), ban };
}

/** A ban applies regardless of who imposed it. */
export function banned(state: CallerState, { offence, until }: Ban): CallerState {
  return { ...state, offence, bannedUntil: until, guesses: 0 };
}

/** Resets the offence count after a ban is lifted. */
export function forgiven(state: CallerState): CallerState {
  return { ...state, offence: 0, bannedUntil: 0 };
}
