/** Borrowed places are asked only when a check fails, so one that is gone is easily missed. */
import type { BorrowedPlacesResource } from '../api/second-opinion.ts';
import { warn, type Finding } from './finding.ts';

/** Null: the coordinator is too old to say, or the token may not ask. */
export function borrowedFindings(
  places: Pick<BorrowedPlacesResource, 'globalping' | 'functions'> | null,
): Finding[] {
  if (places === null) return [];
  const { globalping, functions } = places;
  const failed = (name: string, problem: string | null, advice: string): Finding[] =>
    problem === null
      ? []
      : [warn('second opinion', `the last request to ${name} failed: ${problem}`, advice)];
  const relayProblem = globalping.enabled ? globalping.lastProblem : null;
  return [
    ...failed('Globalping', relayProblem, 'test it again with `trustmonitor globalping on`'),
    ...functions.flatMap(({ agent, lastProblem }) =>
      failed(
        agent,
        lastProblem,
        `deploy and connect it again, or run \`trustmonitor agents function disconnect ${agent}\``,
      ),
    ),
  ];
}
