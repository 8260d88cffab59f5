import type { CheckDefinition, JourneyCheck, Result, ResultV2 } from '@trustmonitor/protocol';
import { mayGiveUpEarly } from './type-rules.ts';

const TIMEOUTS: ReadonlySet<string> = new Set(['dns_timeout', 'connect_timeout', 'read_timeout']);
/** Timers and phases are read at slightly different moments. */
const SLACK_MS = 100;
/** Agents that sign format 1 end each probe at its job's deadline, and jobs take a little to arrive. */
const SLACK_V1_MS = 500;

/**
 * Whether a `down` rests on a shorter timeout than the check allows. A late agent is not the target's fault: agents
 * abstain, the coordinator ignores such votes, and verifiers reject them.
 *
 * Both the reported timeout and the measured time must be the full timeout, though `ping` may give up earlier. Format
 * 1 reports no timeout.
 */
export function isCutShort(
  result: Result,
  check: Pick<CheckDefinition, 'type' | 'timeoutMs'> & Partial<Pick<JourneyCheck, 'journey'>>,
): boolean {
  const { type, timeoutMs, journey } = check;
  if (result.v === 1 || result.outcome !== 'down') return false;
  const isTimeout = TIMEOUTS.has(result.failure?.class ?? '');
  const spentMs = result.phases.totalUs / 1_000;
  if (result.timeoutMs < timeoutMs) return isTimeout || spentMs >= result.timeoutMs;
  if (isTimeout && journey !== undefined) return isStepCutShort(result, journey);
  return isTimeout && !mayGiveUpEarly(type) && spentMs < timeoutMs - SLACK_MS;
}

/** False if the failed step used its full timeout, or the journey its full budget. */
function isStepCutShort(
  { phases, steps = [] }: ResultV2,
  { budgetMs, steps: defined }: JourneyCheck['journey'],
): boolean {
  const hadMs = (time: { readonly totalUs: number }, wholeMs: number): boolean =>
    time.totalUs / 1_000 >= wholeMs - SLACK_MS;
  const failed = steps.find(({ outcome }) => outcome === 'down');
  const own = defined.find(({ name }) => name === failed?.name);
  const hadOwn = failed !== undefined && own !== undefined && hadMs(failed.phases, own.timeoutMs);
  return !hadOwn && !hadMs(phases, budgetMs);
}

/**
 * `isCutShort` for format 1, judged by phases alone. Older coordinators counted such votes, so verifiers accept them.
 * DNS timeouts are exempt, because those agents always end look-ups early.
 */
export function isCutShortInV1(
  result: Result,
  { type, timeoutMs }: Pick<CheckDefinition, 'type' | 'timeoutMs'>,
): boolean {
  const { v, attempt, outcome, failure, phases } = result;
  const isTimeout = failure?.class === 'connect_timeout' || failure?.class === 'read_timeout';
  if (v !== 1 || attempt > 1 || outcome !== 'down' || !isTimeout || mayGiveUpEarly(type))
    return false;
  return phases.totalUs / 1_000 < timeoutMs - SLACK_V1_MS;
}
