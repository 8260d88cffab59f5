/** Runs a check with its retry policy, under one deadline. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  checkKindOf,
  failureClassV1,
  retryAfterMs,
  type CheckDefinition,
  type Failure,
  type FailureClassV1,
} from '@trustmonitor/protocol';
import { checkInTurn, choosesAddress } from './each-address/in-turn.ts';
import { checkEachAddress } from './each-address/survey.ts';
import type { Attempt, ProbeContext } from './probe.ts';
import { probeOf } from './registry.ts';
import { MAX_WARNINGS } from './run.ts';

/** The source of jitter, replaceable in tests. */
export type Random = () => number;

/** A retry with less time than this is skipped. */
const MIN_ATTEMPT_MS = 20;

/** The server responded, so a retry waits for the full backoff. */
const ERROR_RESPONSES: ReadonlySet<FailureClassV1> = new Set(['server_error', 'client_error']);

/**
 * Runs the check until it is up, or out of retries or time. The last attempt is final.
 *
 * Only the policy's failure classes are retried, never internal errors. Backoff is exponential with
 * full jitter, except after an error response (4xx, 5xx): then it is the full backoff, or
 * `Retry-After` if that is longer. The check's timeout covers all attempts. An attempt that has sent
 * a request that is not idempotent is final: the target may have acted on it.
 */
export function runCheck(
  check: CheckDefinition,
  context: ProbeContext,
  random: Random = Math.random,
): Promise<Attempt[]> {
  const runOne = (one: CheckDefinition, scoped: ProbeContext): Promise<Attempt[]> =>
    runPolicy(one, scoped, random);
  if (check.addresses === 'all')
    return checkEachAddress(check, context, runOne).then((combined) => [combined]);
  const { turns } = context;
  return turns !== undefined && choosesAddress(check)
    ? checkInTurn(check, context, turns, runOne)
    : runOne(check, context);
}

async function runPolicy(
  check: CheckDefinition,
  given: ProbeContext,
  random: Random,
): Promise<Attempt[]> {
  const retries = { areForbidden: false };
  // V8 makes a new hidden class each time that fields are added after a spread.
  const context: ProbeContext = Object.assign({}, given, {
    drawn: new Map<string, string | number>(),
    forbidRetry() {
      retries.areForbidden = true;
      given.forbidRetry?.();
    },
  });
  const probe = probeOf(check);
  const beganAt = context.beganAt ?? performance.now();
  const endsAt = Math.min(context.deadlineAt, beganAt + check.timeoutMs);
  let last = await probe(check, context);
  const attempts = [last];
  for (;;) {
    const waitMs = retries.areForbidden ? null : waitBeforeRetry(check, attempts, random);
    if (waitMs === null) return attempts;
    const timeLeftMs = endsAt - performance.now() - waitMs;
    if (timeLeftMs < MIN_ATTEMPT_MS) return attempts;
    const isAborted = await sleep(waitMs, false, { signal: context.signal }).catch(() => true);
    if (isAborted) return attempts;
    const { beganAt: _first, ...later } = context;
    const retry = await probe(check, { ...later, deadlineAt: endsAt });
    if (retry.failure !== null && isCutShort(check, retry.failure)) {
      // A retry that was cut short proves nothing, so the earlier failure counts.
      const warning = { code: 'retry_cut_short', detail: `tried again: ${retry.failure.detail}` };
      const warnings = [...last.warnings.slice(0, MAX_WARNINGS - 1), warning];
      return attempts.with(-1, { ...last, warnings });
    }
    attempts.push(retry);
    last = retry;
  }
}

const isCutShort = (check: CheckDefinition, { class: name }: Failure): boolean =>
  name === 'job_late' || checkKindOf(check).whenHurried?.includes(name) === true;

/** Null if there is to be no retry. */
function waitBeforeRetry(
  check: CheckDefinition,
  attempts: readonly Attempt[],
  random: Random,
): number | null {
  const last = attempts.at(-1);
  const { count, classes, backoffMs } = check.retries;
  if (!last?.failure || attempts.length > count) return null;
  const failure = failureClassV1(last.failure.class);
  if (last.outcome === 'abstain' || !classes.includes(failure)) return null;
  const fullMs = backoffMs * 2 ** (attempts.length - 1);
  if (!ERROR_RESPONSES.has(failure)) return Math.round(random() * fullMs);
  return Math.max(fullMs, last.response === null ? 0 : retryAfterMs(last.response, Date.now()));
}
