/**
 * An open incident counts as down whether or not checks run, because only a check can prove a recovery. This finds the
 * time for which that is an assumption: from when a check was due or stayed undecided, until the next decided one.
 */
import type { Span } from '@trustmonitor/evidence';
import type { ClosedRound } from '@trustmonitor/quorum';
import type { ScheduledMonitor } from './scheduler.ts';

/** A check that is a little late, or is repeated at once, leaves no gap. */
const SHORTEST_MS = 5_000;

/** `scheduled` and `lastRoundAtMs` are from before the rounds. The spans may overlap. */
export function listUnobserved(
  { definition: { id, intervalMs }, state }: ScheduledMonitor,
  rounds: readonly ClosedRound[],
  lastRoundAtMs: number | null,
): (Span & { readonly monitor: string })[] {
  if (state.incident === null) return [];
  let dueMs = Math.min(state.unknown?.since ?? Infinity, (lastRoundAtMs ?? Infinity) + intervalMs);
  return rounds.flatMap(({ verdict, openedAt, closedAt }) => {
    const isDecided = verdict !== 'unknown';
    const [fromMs, toMs] = [Math.min(dueMs, openedAt), isDecided ? openedAt : closedAt];
    dueMs = isDecided ? closedAt + intervalMs : fromMs;
    return toMs - fromMs < SHORTEST_MS ? [] : { monitor: id, fromMs, toMs };
  });
}
