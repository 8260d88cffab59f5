/**
 * Which results have a latency. Every answer has one, also a wrong or slow one. A timeout is counted separately,
 * because its duration is a setting. A refused connection is neither.
 */
import { FAILURE_CLASSES, type FailureClass, type Result } from '@trustmonitor/protocol';

const TIMEOUTS: readonly FailureClass[] = ['dns_timeout', 'connect_timeout', 'read_timeout'];

const FAILED_ANSWERS = new Set([
  ...Object.entries(FAILURE_CLASSES)
    .filter(([name, { kind }]) => kind === 'application' && name !== 'heartbeat_missed')
    .map(([name]) => name),
  ...(['body_too_large', 'too_many_redirects'] satisfies FailureClass[]),
]);

export const isAnswer = ({ outcome, failure }: Result): boolean =>
  outcome === 'up' || (outcome === 'down' && FAILED_ANSWERS.has(failure?.class ?? ''));

/** SQL: the number of answers in a row of a rollup. Most rows need no sum. */
export const answersIn = (row: string): string =>
  `case when ${row}.down = 0 then ${row}.up
        else (select coalesce(sum(n), 0) from unnest(${row}.counts) as n) end`;

/** SQL: the number of timeouts in a row of a rollup. */
export const timeoutsIn = (row: string): string =>
  `(${TIMEOUTS.map((name) => `coalesce((${row}.failures ->> '${name}')::int, 0)`).join(' + ')})`;

/** The number of timeouts among failures that are counted by class. */
export function countTimeouts(failures: Readonly<Record<string, number>> | null): number {
  return TIMEOUTS.reduce((sum, name) => sum + (failures?.[name] ?? 0), 0);
}
