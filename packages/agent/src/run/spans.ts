/** A job's results -> its spans: the probe, and below it the steps and phases of each attempt. */
import {
  isOneOff,
  listShownSteps,
  longestDurationMsOf,
  longestPhasesOf,
  parseTimestamp,
  traceIdOf,
  wasAgentBusy,
  type Job,
  type Phases,
  type Result,
} from '@trustmonitor/protocol';
import { jobSpanId, spanIdOf, type Span } from '@trustmonitor/tracing';

const PHASES = [
  ['resolve', 'resolveUs'],
  ['connect', 'connectUs'],
  ['tls', 'tlsUs'],
  ['processing', 'processingUs'],
  ['transfer', 'transferUs'],
] as const;

/** `spanId`: the id sent to the target in `traceparent`. */
export function spansOfProbe(
  job: Pick<Job, 'round' | 'monitor' | 'region'>,
  spanId: string,
  results: readonly Result[],
): Span[] {
  const [first] = results;
  const last = results.at(-1);
  if (first === undefined || last === undefined) return [];
  const { agent, outcome, failure, response } = last;
  const probe: Span = {
    traceId: traceIdOf(job.round),
    spanId,
    // A one-off check has no round, and so no coordinator span.
    parentSpanId: isOneOff(job) ? null : jobSpanId(job.round, job.region),
    name: 'probe',
    kind: 'client',
    startMs: parseTimestamp(first.startedAt),
    endMs: parseTimestamp(last.startedAt) + longestDurationMsOf(last),
    attributes: {
      'trustmonitor.monitor': job.monitor,
      'trustmonitor.region': job.region,
      'trustmonitor.agent': agent,
      'trustmonitor.vote': outcome,
      'trustmonitor.attempts': results.length,
      ...(wasAgentBusy(last) && { 'trustmonitor.mistimed': true }),
      ...(failure === null ? {} : { 'error.type': failure.class }),
      ...(typeof response?.address === 'string' && { 'network.peer.address': response.address }),
      ...(typeof response?.status === 'number' && { 'http.response.status_code': response.status }),
    },
    events: results.flatMap(({ failure: why, final, startedAt, durationMs, attempt }) => {
      if (why === null || final) return [];
      return {
        name: 'attempt failed',
        atMs: parseTimestamp(startedAt) + durationMs,
        attributes: { 'trustmonitor.attempt': attempt, 'error.type': why.class },
      };
    }),
    error: describeFailure(failure),
  };
  return [probe, ...results.flatMap((result) => traceAttempt(result, probe))];
}

/** A result has no start times of steps, so each begins where the one before it ended. */
function traceAttempt(result: Result, probe: Span): Span[] {
  const { attempt } = result;
  let atMs = parseTimestamp(result.startedAt);
  const steps = listShownSteps(result);
  if (steps.length === 0) return tracePhases(longestPhasesOf(result), probe, atMs, attempt);
  return steps.flatMap(({ name, outcome, phases, status, failure }, i) => {
    const startMs = atMs;
    atMs += phases.totalUs / 1_000;
    const step: Span = {
      traceId: probe.traceId,
      spanId: spanIdOf(probe.spanId, `${attempt}`, `step ${i}`),
      parentSpanId: probe.spanId,
      name: `step ${name}`,
      kind: 'internal',
      startMs,
      endMs: atMs,
      attributes: {
        'trustmonitor.attempt': attempt,
        'trustmonitor.step': name,
        'trustmonitor.step.position': i + 1,
        'trustmonitor.vote': outcome,
        ...(failure !== null && { 'error.type': failure.class }),
        ...(status !== null && { 'http.response.status_code': status }),
      },
      events: [],
      error: describeFailure(failure),
    };
    return [step, ...tracePhases(phases, step, startMs, attempt)];
  });
}

const describeFailure = (failure: Result['failure']): string | null =>
  failure === null ? null : `${failure.class}: ${failure.detail}`;

/** Each begins where the one before it ended. */
function tracePhases(
  phases: Phases,
  { traceId, spanId }: Span,
  fromMs: number,
  attempt: number,
): Span[] {
  let atMs = fromMs;
  return PHASES.flatMap(([name, key]): Span[] => {
    const us = phases[key];
    if (us === null) return [];
    const startMs = atMs;
    atMs += us / 1_000;
    return [
      {
        traceId,
        spanId: spanIdOf(spanId, `${attempt}`, name),
        parentSpanId: spanId,
        name,
        kind: 'internal',
        startMs,
        endMs: atMs,
        attributes: { 'trustmonitor.attempt': attempt },
        events: [],
        error: null,
      },
    ];
  });
}
