/** The canonical order of a bundle's votes: by first reference, oldest record first. */
import type { IncidentStatement, RecordedVote } from '@trustmonitor/protocol';

/** Identifies a result. */
export const voteName = ({ batch, index }: Pick<RecordedVote, 'batch' | 'index'>): string =>
  `${batch}/${index}`;

/** Each result that the records name, once. */
export function votesInOrder(statements: readonly IncidentStatement[]): RecordedVote[] {
  const votes = new Map<string, RecordedVote>();
  for (const vote of statements.flatMap(({ predicate }) => predicate.votes)) {
    if (!votes.has(voteName(vote))) votes.set(voteName(vote), vote);
  }
  return [...votes.values()];
}
