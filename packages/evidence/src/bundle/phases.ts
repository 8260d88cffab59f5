/** Divides an incident into the times in which its target was down, or partly down. */
import type { IncidentPredicate } from '@trustmonitor/protocol';
import { MAX_CLOCK_SKEW_MS } from '../record/clock-skew-limit.ts';
import { lengthOf, overlap } from '../uptime/spans.ts';
import type { Unobserved } from '../uptime/unobserved.ts';

export interface Phase {
  readonly verdict: 'down' | 'partial';
  readonly fromMs: number;
  readonly toMs: number;
  /** The part of it that no check saw. Absent if there is none. */
  readonly unobservedMs?: number;
}

/** Records that repeat a verdict continue its phase. An open incident's last phase ends at its newest record. */
export function phasesOf(
  steps: readonly (Pick<IncidentPredicate, 'verdict'> & { readonly sinceMs: number })[],
  endMs: number,
): Phase[] {
  const changes = steps.filter(
    ({ verdict, sinceMs }, i) => verdict !== steps[i - 1]?.verdict && sinceMs <= endMs,
  );
  return changes.flatMap(({ verdict, sinceMs }, i) =>
    verdict === 'down' || verdict === 'partial'
      ? [{ verdict, fromMs: sinceMs, toMs: changes[i + 1]?.sinceMs ?? endMs }]
      : [],
  );
}

/** Only the total is signed, so phases share it by how much of its range they cover. */
export function withUnobserved(phases: readonly Phase[], unobserved: Unobserved | null): Phase[] {
  return phases.map((phase) => {
    const sharedMs = unobserved === null ? 0 : overlap(phase, unobserved);
    if (unobserved === null || sharedMs === 0) return phase;
    return {
      ...phase,
      unobservedMs: Math.round(unobserved.totalMs * (sharedMs / lengthOf(unobserved))),
    };
  });
}

/** Without the time that no check saw. */
export const timeIn = (phases: readonly Phase[], state: Phase['verdict']): number =>
  phases.reduce(
    (sum, { verdict, fromMs, toMs, unobservedMs = 0 }) =>
      sum + (verdict === state ? toMs - fromMs - unobservedMs : 0),
    0,
  );

/** A record lists only some rounds, so a good one long before the confirmation may have been a lull in the outage. */
export const isConfirmedLate = (endedAtMs: number, resolvedAtMs: number): boolean =>
  resolvedAtMs - endedAtMs > MAX_CLOCK_SKEW_MS;
