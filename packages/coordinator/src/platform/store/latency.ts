/**
 * Which results have a latency. Every answer has one, also a wrong or slow one. A timeout is counted separately,
 * because its duration is a setting. A refused connection is neither.
 */
import { countOf, type Histogram } from '@trustmonitor/alerting';
import { FAILURE_CLASSES, type FailureClass, type Result } from '@trustmonitor/protocol';

export const TIMEOUTS: readonly FailureClass[] = ['dns_timeout', 'connect_timeout', 'read_timeout'];

const FAILED_ANSWERS = new Set([
  ...Object.entries(FAILURE_CLASSES)
    .filter(([name, { kind }]) => kind === 'application' && name !== 'heartbeat_missed')
    .map(([name]) => name),
  ...(['body_too_large', 'too_many_redirects'] satisfies FailureClass[]),
]);

export const isAnswer = ({ outcome, failure }: Result): boolean =>
  outcome === 'up' || (outcome === 'down' && FAILED_ANSWERS.has(failure?.class ?? ''));

/** The number of answers in a row of a rollup. */
export const countAnswers = (row: { up: number; down: number } & Histogram): number =>
  row.down === 0 ? row.up : countOf(row);

/** The number of timeouts among failures that are counted by class. */
export function countTimeouts(failures: Readonly<Record<string, number>> | null): number {
  return TIMEOUTS.reduce((sum, name) => sum + (failures?.[name] ?? 0), 0);
}
