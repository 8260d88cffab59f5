/** How late the event loop may have been during a probe whose vote still counts. Pure. */
import type { Attempt } from '@trustmonitor/probes';
import { failureClassV1, type CheckDefinition } from '@trustmonitor/protocol';

/**
 * A request needs several event-loop turns, so stalls can use up a short timeout, and explain no long one. The limit
 * is for this timeout, and is in proportion for others, up to `MOST_TIMES` itself.
 */
const LIMIT_TIMEOUT_MS = 2_500;
const MOST_TIMES = 4;
/** The share of the limit that is left for a vote that rests on a time alone. */
const TIMED_SHARE = 0.2;
/** A probe leaves out the delay at the end of each phase. Allow for this many more within its phases. */
const HIDDEN_DELAYS = 2;

interface Probed {
  readonly check: Pick<CheckDefinition, 'degradedAfterMs'>;
  readonly last: Attempt | undefined;
  /** The timeout, if the probe hit it. */
  readonly timeoutMs: number | null;
  /** How long it took, stalls included. */
  readonly elapsedMs: number;
}

export function tolerableDelayMs(
  { check, last, timeoutMs, elapsedMs }: Probed,
  limitMs: number,
): number {
  if (timeoutMs !== null) return limitMs * Math.min(MOST_TIMES, timeoutMs / LIMIT_TIMEOUT_MS);
  if (last === undefined) return limitMs;
  const excessMs = findExcessMs(last, check);
  if (excessMs > 0)
    return Math.min(limitMs, Math.max(limitMs * TIMED_SHARE, excessMs / HIDDEN_DELAYS));
  // The vote rests on the least time, although the target may have been slow meanwhile.
  const mayBeSlow = last.outcome === 'up' && elapsedMs > (check.degradedAfterMs ?? Infinity);
  return isBeyondStalls(last) && !mayBeSlow ? Infinity : limitMs;
}

/** By how much the attempt was too slow. A failed assertion does not tell, so half of its time stands for that. */
function findExcessMs({ outcome, failure, durationMs }: Attempt, check: Probed['check']): number {
  if (failure?.class === 'latency_exceeded') return Math.max(1, durationMs / 2);
  return outcome === 'up' ? durationMs - (check.degradedAfterMs ?? Infinity) : 0;
}

/** A stall can make a request late, and its server hang up. It cannot make it succeed, or get these answers. */
function isBeyondStalls({ failure, response, steps = [] }: Attempt): boolean {
  if (failure === null) return steps.every(({ outcome }) => outcome === 'up');
  if (failure.class === 'assertion_failed') return typeof response?.status === 'number';
  return ['server_error', 'connect_refused'].includes(failureClassV1(failure.class));
}
