/** Repeats a step of a journey until it passes. */
import { setTimeout as sleep } from 'node:timers/promises';
import { excerpt, MAX_DETAIL, ProbeFailure, toFailure } from '../failure.ts';
import type { Attempt, ProbeContext } from '../probe.ts';
import { TIMEOUTS } from '../run.ts';
import { stalledMs } from '../stalls.ts';
import { boundsOf, hasUsedTimeout, timesWithin } from '../timing.ts';

/** A try with less time than this is skipped. */
const MIN_TRY_MS = 50;

/** The last try that had an answer, with the time of all tries and waits. */
export async function repeatUntilUp(
  { everyMs, timeoutMs }: { readonly everyMs: number; readonly timeoutMs: number },
  { deadlineAt, signal }: ProbeContext,
  tryOnce: (timeoutMs: number) => Promise<Attempt>,
): Promise<Attempt> {
  const startedAt = performance.now();
  const usedMs = (): number =>
    performance.now() - startedAt - stalledMs(startedAt, performance.now());
  let last = await tryOnce(timeoutMs);
  if (last.outcome !== 'down' || isTimeout(last)) return last;
  let tries = 1;
  while (last.outcome === 'down' && timeoutMs - usedMs() - everyMs >= MIN_TRY_MS) {
    if (performance.now() + everyMs + MIN_TRY_MS > deadlineAt) {
      const late = new ProbeFailure('job_late', 'the job ended before the step had its full time');
      return { ...last, outcome: 'abstain', failure: toFailure(late) };
    }
    // Once the agent stops, the next try abstains.
    await sleep(everyMs, null, { signal }).catch(() => null);
    const next = await tryOnce(Math.max(MIN_TRY_MS, Math.floor(timeoutMs - usedMs())));
    tries += 1;
    // It had only the rest of the time, so the earlier answer counts.
    if (next.outcome !== 'down' || !isTimeout(next)) last = next;
  }
  const { failure } = last;
  const { least, most } = boundsOf(last);
  const mostUs = Math.round((performance.now() - startedAt) * 1_000);
  const doubtUs = Math.max(most.totalUs - least.totalUs, mostUs - Math.round(usedMs() * 1_000));
  const detail = `${failure?.detail ?? ''} (tried ${tries === 1 ? 'once' : `${tries} times`})`;
  return {
    ...last,
    timeoutMs,
    ...timesWithin({
      least: { ...least, totalUs: Math.max(0, mostUs - doubtUs) },
      most: { ...most, totalUs: mostUs },
    }),
    failure: failure && { ...failure, detail: excerpt(detail, MAX_DETAIL) },
  };
}

const isTimeout = (attempt: Attempt): boolean =>
  TIMEOUTS.has(attempt.failure?.class ?? '') || hasUsedTimeout(attempt);
