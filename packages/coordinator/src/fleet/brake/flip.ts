/**
 * Detects when so many monitors fail at once that the monitoring is the likelier cause. Pure.
 *
 *     free -- fleet-wide flip with pending incidents --> held   incidents need one more round, before
 *                                                               which agents recheck their canaries
 *     held -- the flip is over ------------------------> free
 *
 * A monitor counts as flipped from its first failing round until it is up again, or a minute after
 * its incident opened. During a hold, a monitor with a pending incident counts indefinitely, since
 * its regions abstain or are silent.
 *
 * Everything is derived from the monitors' states, so it survives restarts and handovers. Each
 * coordinator counts its own monitors.
 */
import { hasConfirmedState, wouldOpen, type MonitorState } from '@trustmonitor/quorum';

const WINDOW_MS = 60_000;
/** The share of settled monitors to exceed. */
const SHARE = 0.3;
/** A few simultaneous failures more likely share a real cause. */
const MIN_FLIPPED = 10;

export interface Flip {
  /** Monitors that failed within the window, whether or not their incident is open. */
  readonly flipped: number;
  /** Of these, the ones whose incident would open next. */
  readonly waiting: number;
  /** Monitors that have had a confirmed verdict. */
  readonly settled: number;
}

/** `isBraking`: whether pending incidents count regardless of their age. */
export function countFlip(states: Iterable<MonitorState>, nowMs: number, isBraking: boolean): Flip {
  const flip = { flipped: 0, waiting: 0, settled: 0 };
  const since = nowMs - WINDOW_MS;
  for (const state of states) {
    if (!hasConfirmedState(state)) continue;
    flip.settled += 1;
    const isWaiting = wouldOpen(state) && (isBraking || (state.streak?.firstAt ?? 0) >= since);
    if (isWaiting) flip.waiting += 1;
    if (isWaiting || (state.incident?.openedAt ?? -Infinity) >= since) flip.flipped += 1;
  }
  return flip;
}

/** The start of the hold after this evaluation; null if there is none. */
export function nextHold(heldSince: number | null, flip: Flip, nowMs: number): number | null {
  if (!isFleetWide(flip)) return null;
  return heldSince ?? (flip.waiting > 0 ? nowMs : null);
}

export function isFleetWide({ flipped, settled }: Omit<Flip, 'waiting'>): boolean {
  return flipped >= MIN_FLIPPED && flipped > settled * SHARE;
}
