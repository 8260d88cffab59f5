/** What each region saw of an incident, by its signed results. */
import {
  describeHttpError,
  isPush,
  longestDurationMsOf,
  warningsOf,
  type IncidentPredicate,
  type Result,
  type Vote,
} from '@trustmonitor/protocol';

export interface Witnessing {
  readonly region: string;
  readonly group: string;
  /** Those that voted for it. */
  readonly agents: readonly string[];
  readonly votes: readonly { readonly atMs: number; readonly vote: Vote }[];
  /** Its result in the confirming round; null if it did not respond. */
  readonly seen: string | null;
  /** Its first failure, or else its first answer during the outage. */
  readonly beginning: Sighting | null;
  /** Its first good result of the recovery, or else its first answer then. */
  readonly end: Sighting | null;
}

/** A signed result, by its agent's clock. */
export interface Sighting {
  readonly at: string;
  readonly vote: Vote;
  readonly seen: string;
}

export interface Answer {
  readonly region: string;
  readonly vote: Vote | null;
  readonly seen: string | null;
}

export function answersOf(
  { rounds, members }: IncidentPredicate,
  results: readonly Result[],
): Answer[] {
  const last = rounds.at(-1)?.round;
  if (last === undefined) return [];
  const cast = results.filter(({ round }) => round === last);
  return members
    .map(({ region }) => {
      const result = cast.find((one) => one.region === region);
      return { region, vote: result?.outcome ?? null, seen: result ? seenBy(result) : null };
    })
    .toSorted((a, b) => (a.region < b.region ? -1 : 1));
}

export function regionsOf(
  steps: readonly IncidentPredicate[],
  first: IncidentPredicate,
  results: readonly Result[],
): Witnessing[] {
  const rounds = new Map(
    steps.flatMap((step) =>
      step.rounds.map(({ round, openedAt }) => [round, Date.parse(openedAt)]),
    ),
  );
  const votes = steps.flatMap((step) => step.votes);
  const members = new Map(
    steps.flatMap((step) => step.members.map(({ region, group }) => [region, group])),
  );
  const seen = new Map(answersOf(first, results).map((one) => [one.region, one.seen]));
  const during = resultsIn(
    steps.filter(({ step }) => step !== 'resolve'),
    results,
  );
  const after = resultsIn(
    steps.filter(({ step }) => step === 'resolve'),
    results,
  );
  return [...members]
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([region, group]) => ({
      region,
      group,
      agents: [...new Set(votes.flatMap((one) => (one.region === region ? [one.agent] : [])))],
      votes: votes
        .filter((one) => one.region === region)
        .map(({ round, vote }) => ({ atMs: rounds.get(round) ?? 0, vote })),
      seen: seen.get(region) ?? null,
      beginning: findSighting(during, region, 'down'),
      end: findSighting(after, region, 'up'),
    }));
}

/** Oldest first. */
function resultsIn(steps: readonly IncidentPredicate[], results: readonly Result[]): Result[] {
  const rounds = new Set(steps.flatMap((step) => step.rounds.map(({ round }) => round)));
  return results
    .filter(({ round }) => rounds.has(round))
    .toSorted((a, b) => Date.parse(a.startedAt) - Date.parse(b.startedAt));
}

function findSighting(results: readonly Result[], region: string, vote: Vote): Sighting | null {
  const own = results.filter((result) => result.region === region);
  const found = own.find(({ outcome }) => outcome === vote) ?? own[0];
  return found === undefined
    ? null
    : { at: found.startedAt, vote: found.outcome, seen: seenBy(found) };
}

function seenBy(result: Result): string {
  const { failure, response } = result;
  if (failure !== null) return describeHttpError(result) ?? failure.detail;
  if (isPush(result)) return warningsOf(result)[0]?.detail ?? 'up';
  const status = response?.status ?? null;
  const answered = status === null ? 'answered' : `answered ${status}`;
  return `${answered} in ${longestDurationMsOf(result)} ms`;
}
