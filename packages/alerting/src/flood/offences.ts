/**
 * When a caller of the API is banned. Requests beyond the rate limit, and invalid tokens, are counted in
 * windows; too many in one are an offence.
 */
import { banAfter, type Ban, type Escalation } from './escalation.ts';

export interface CallerPolicy extends Escalation {
  readonly windowMs: number;
  /** Requests refused in a window that make an offence. */
  readonly refusalsToBan: number;
  /** Tokens refused in a window that make an offence. */
  readonly guessesToBan: number;
}

export interface CallerState {
  readonly windowStart: number;
  readonly refusals: number;
  readonly guesses: number;
  readonly offence: number;
  readonly bannedUntil: number;
}

export type CallerFault = 'refusal' | 'guess';

export function newCaller(at: number): CallerState {
  return { windowStart: at, refusals: 0, guesses: 0, offence: 0, bannedUntil: 0 };
}

/** Counts a fault. Only the fault that reaches the limit returns a ban. */
export function blame(
  before: CallerState,
  at: number,
  fault: CallerFault,
  policy: CallerPolicy,
): { readonly state: CallerState; readonly ban: Ban | null } {
  const isOver = at - before.windowStart >= policy.windowMs;
  const current = isOver ? { ...before, windowStart: at, refusals: 0, guesses: 0 } : before;
  const state = {
    ...current,
    refusals: current.refusals + (fault === 'refusal' ? 1 : 0),
    guesses: current.guesses + (fault === 'guess' ? 1 : 0),
  };
  const reason = reasonOf(state, policy);
  if (reason === null || at < state.bannedUntil) return { state, ban: null };
  const { offence, bannedUntil } = state;
  const last = offence === 0 ? null : { offence, until: bannedUntil };
  const ban = banAfter(last, at, reason, policy);
  return { state: banned(state, ban), ban };
}

function reasonOf({ refusals, guesses }: CallerState, policy: CallerPolicy): string | null {
  if (guesses >= policy.guessesToBan) return `${guesses} tokens that are not valid`;
  return refusals >= policy.refusalsToBan ? `${refusals} requests beyond the limit` : null;
}

/** A ban applies regardless of who imposed it. */
export function banned(state: CallerState, { offence, until }: Ban): CallerState {
  return { ...state, offence, bannedUntil: until, refusals: 0, guesses: 0 };
}

/** Resets the offence count after a ban is lifted. */
export function forgiven(state: CallerState): CallerState {
  return { ...state, offence: 0, bannedUntil: 0 };
}
