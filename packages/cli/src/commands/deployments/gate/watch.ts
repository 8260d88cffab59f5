/**
 * Watches the gate until it decides. Previews are not recorded, so only the answer that ends the watch is signed.
 *
 *     refused ---------------------------> ends at once
 *     allowed ---------------------------> ends once the minimum time and enough requests have been judged, and a warm-up is over
 *     indeterminate, or no answer -------> goes on until the timeout
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RequestBody } from '@trustmonitor/client';
import {
  DEFAULT_MIN_WATCH_MS,
  GateDecision,
  GatePreview,
  MAX_GATE_WINDOW_MS,
  TRAFFIC_STEP_MS,
  isTrustMonitorError,
  type GateOutcome,
} from '@trustmonitor/protocol';
import type { ApiClient } from '@trustmonitor/cli-base/api/client';
import type { Terminal } from '@trustmonitor/cli-base/output/terminal';
import { LiveRules, type Missing, type Waiver } from './live-rules.ts';
import type { WatchTimes } from './options.ts';

export type Question = NonNullable<RequestBody<'/v1/gate/preview', 'post'>>;

export interface Watch extends WatchTimes {
  readonly api: ApiClient;
  readonly terminal: Terminal;
  /** Whether the requests since the start of the watch are judged, instead of a window. */
  readonly isGathering: boolean;
  /** Whether the checks since the start of the watch are judged, even if its requests are not. */
  readonly judgesChecks?: boolean;
  /** `judge` says what is left of an answer after the override. */
  readonly override?:
    | (Waiver & { readonly reason: string; readonly judge: (answer: GatePreview) => GateOutcome })
    | undefined;
  readonly signal?: AbortSignal;
}

const POLL_MS = 2_000;
const ANSWER_MS = 30_000;

/** A write may otherwise wait ten minutes for a server that hangs. */
export function limitWait(signal?: AbortSignal): { signal: AbortSignal } {
  const limit = new AbortController();
  setTimeout(
    () => limit.abort(new Error(`no answer within ${ANSWER_MS / 1_000}s`)),
    ANSWER_MS,
  ).unref();
  return { signal: AbortSignal.any([limit.signal, ...(signal ? [signal] : [])]) };
}

/** Throws when it is aborted, or with the API's error if the timeout or a refusal comes without a signed decision. */
export async function watchGate(question: Question, watch: Watch): Promise<GateDecision> {
  const { api, timeoutMs, override, signal } = watch;
  const live = new LiveRules(watch.terminal, timeoutMs, override);
  const startedAt = performance.now();
  const elapsedMs = (): number => Math.floor(performance.now() - startedAt);
  const ask = (): Question => ({ ...question, ...describePeriod(watch, elapsedMs()) });
  const judge = (answer: GatePreview): GateOutcome => override?.judge(answer) ?? answer.outcome;
  const isFinal = (answer: GatePreview): boolean => {
    const { ms, requests, isWarmingUp } = findMissing(answer, watch, elapsedMs());
    const isComplete = ms === 0 && requests === 0 && !isWarmingUp;
    return judge(answer) === 'refused' || (judge(answer) === 'allowed' && isComplete);
  };
  const showProgress = (answer: GatePreview): void =>
    live.show(answer, elapsedMs(), findMissing(answer, watch, elapsedMs()));
  for (;;) {
    const isLast = elapsedMs() >= timeoutMs;
    let outcome: GateOutcome | undefined;
    try {
      const preview = await api.post('/v1/gate/preview', GatePreview, ask(), limitWait(signal));
      outcome = judge(preview);
      if (isLast || isFinal(preview)) {
        const body = { ...ask(), override: outcome === 'allowed' ? override?.reason : undefined };
        const decision = await api.post('/v1/gate', GateDecision, body, limitWait(signal));
        // The facts may have changed since the preview.
        if (isLast || (isFinal(decision) && judge(decision) === outcome)) {
          live.show(decision, elapsedMs(), null);
          return decision;
        }
      }
      showProgress(preview);
    } catch (error) {
      if (
        !isTrustMonitorError(error) ||
        isLast ||
        outcome === 'refused' ||
        signal?.aborted === true
      )
        throw error;
      live.showError(error, elapsedMs());
    }
    await sleep(Math.max(1, Math.min(POLL_MS, timeoutMs - elapsedMs())), undefined, { signal });
  }
}

function describePeriod(
  { isGathering, judgesChecks, minMs, timeoutMs }: Watch,
  elapsedMs: number,
): Partial<Question> {
  const watchedMs = Math.min(elapsedMs, MAX_GATE_WINDOW_MS);
  const minTimeMs = Math.min(minMs, timeoutMs);
  const least = minTimeMs === DEFAULT_MIN_WATCH_MS ? {} : { minTimeMs };
  if (isGathering) return { watchedMs, ...least };
  return judgesChecks === true ? { checksMs: watchedMs, ...least } : {};
}

function findMissing(
  { facts, isConclusive, missingRequests = 0 }: GatePreview,
  { isGathering, minMs, override }: Watch,
  elapsedMs: number,
): Missing {
  const leastMs = isGathering ? Math.max(minMs, TRAFFIC_STEP_MS) : minMs;
  const judgedMs = isGathering ? (facts.traffic?.windowMs ?? 0) : elapsedMs;
  // A window of fixed length gains nothing by waiting, and a fix does not wait for rare faults.
  const needsMore = isConclusive === false && isGathering && override === undefined;
  return {
    ms: Math.max(0, leastMs - judgedMs),
    requests: needsMore ? missingRequests : 0,
    isWarmingUp: needsMore && missingRequests === 0,
  };
}
