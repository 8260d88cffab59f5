/** Turns a final result into the engine's vote. */
import { isFresh, isSlow } from '@trustmonitor/evidence';
import {
  PUSH,
  failedStepOf,
  failureKindOf,
  isPartlyUp,
  isTargetsAnswer,
  parseTimestamp,
  uuid7Time,
  type CheckDefinition,
  type Result,
} from '@trustmonitor/protocol';
import { OPENS_WITHIN_MS, type CountedVote, type MonitorState } from '@trustmonitor/quorum';
import { isFromOutside, readFinding } from '../rounds/private-targets.ts';
import { readRefusal } from './turned-away.ts';

/** Forbidden, and Unavailable For Legal Reasons: what geo-blocks answer. */
const DENIALS: ReadonlySet<number | null | undefined> = new Set([403, 451]);

export function readVote(result: Result, check: CheckDefinition): CountedVote {
  const { agent, region, outcome, failure, attempt } = result;
  return {
    agent,
    region,
    vote: outcome,
    slow: outcome === 'up' && isSlow(result, check),
    partly: isPartlyUp(result, check),
    retried: outcome === 'up' && attempt > 1,
    ...(outcome === 'down' && failure !== null && { failure: failureKindOf(failure.class) }),
    ...(outcome === 'down' && DENIALS.has(result.response?.status) && { denied: true }),
    ...(outcome === 'abstain' && agent === PUSH.agent && failure === null && { waits: true }),
    ...(isFromOutside(result, check) && { outside: true }),
    ...(outcome === 'down' && isTargetsAnswer(result) && { certified: true }),
    ...readFinding(result, check),
    ...failedStepOf(result, check),
    ...readRefusal(result),
  };
}

/** Whether a verifier will accept the agent's clock. It measures from the round's opening. */
export function isTimely(
  result: Result,
  sealedAt: string,
  arrivedAtMs: number,
  { round: open }: MonitorState,
): boolean {
  const latestAt = uuid7Time(result.round) + (open?.ahead === undefined ? 0 : OPENS_WITHIN_MS);
  const openedAt = open?.id === result.round ? open.openedAt : latestAt;
  return [result.startedAt, sealedAt].every((at) =>
    isFresh(parseTimestamp(at), openedAt, arrivedAtMs),
  );
}
