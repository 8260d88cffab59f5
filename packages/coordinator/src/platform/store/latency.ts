/**
 * Which results have a latency. Every answer has one, also a wrong or slow one. A timeout is counted separately,
 * because its duration is a setting. A refused connection is neither, and nor is the silence that `expect: down` asks for.
 */
import {
  FAILURE_CLASSES,
  isPush,
  longestLatencyUsOf,
  type FailureClass,
  type Result,
} from '@trustmonitor/protocol';

export const TIMEOUTS: readonly FailureClass[] = ['dns_timeout', 'connect_timeout', 'read_timeout'];

const FAILED_ANSWERS = new Set([
  ...Object.entries(FAILURE_CLASSES)
    .filter(([name, { kind }]) => kind === 'application' && name !== 'heartbeat_missed')
    .map(([name]) => name),
  ...(['body_too_large', 'too_many_redirects'] satisfies FailureClass[]),
]);

export function hasLatency(result: Result): boolean {
  if (result.outcome === 'up') return isPush(result) || longestLatencyUsOf(result) > 0;
  return result.outcome === 'down' && FAILED_ANSWERS.has(result.failure?.class ?? '');
}

/** Rollups of 0.11.0 also count under this class the answers of a busy agent, and have no time for those. */
const UNTIMED: FailureClass = 'agent_overloaded';

interface Counts {
  readonly down: number;
  readonly abstain: number;
  readonly failures: Readonly<Record<string, number>> | null;
}

/** A rollup's failures as users see them: without the `up` results that only lack a time. */
export function countFailures({ down, abstain, failures }: Counts): Record<string, number> {
  const { [UNTIMED]: stored = 0, ...others } = failures ?? {};
  const otherCount = Object.values(others).reduce((sum, count) => sum + count, 0);
  const failed = Math.min(stored, down + abstain - otherCount);
  return failed > 0 ? { ...others, [UNTIMED]: failed } : others;
}

/** The number of timeouts among failures that are counted by class. */
export function countTimeouts(failures: Readonly<Record<string, number>> | null): number {
  return TIMEOUTS.reduce((sum, name) => sum + (failures?.[name] ?? 0), 0);
}
