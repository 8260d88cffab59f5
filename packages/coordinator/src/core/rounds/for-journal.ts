/**
 * Which of a turn's rounds are steady: the monitor was up, still is, and no result has anything to report. They go to
 * the journal. All others are rows.
 */
import { uuid7Time, warningsOf, type Uuid7 } from '@trustmonitor/protocol';
import { LONGEST_STEADY_MS, type ResultRow } from '../../platform/store/rounds/index.ts';
import type { Decisions } from './decisions.ts';
import { isSteady } from './scheduler.ts';

/** Each with its counted results. A round is stored whole, so all its votes must have come in this turn. */
export function findSteadyRounds(decisions: Decisions): Map<Uuid7, readonly ResultRow[]> {
  const counted = decisions.results.filter((row) => row.counted);
  const resultsOf = Map.groupBy(counted, ({ result }) => result.round);
  const changed = new Set(decisions.incidents.map(({ scheduled }) => scheduled.definition.id));
  const steady = new Map<Uuid7, readonly ResultRow[]>();
  for (const {
    scheduled,
    effect: { round },
  } of decisions.rounds) {
    const results = resultsOf.get(round.id) ?? [];
    const staysUp =
      round.verdict === 'up' &&
      isSteady(scheduled.state) &&
      isSteady(decisions.read(scheduled).state) &&
      scheduled.state.regional === decisions.read(scheduled).state.regional &&
      !changed.has(scheduled.definition.id);
    const isWhole = results.length === round.votes.length;
    const isQuick = round.closedAt - uuid7Time(round.id) <= LONGEST_STEADY_MS;
    if (staysUp && isWhole && isQuick && results.every(isPlainUp)) steady.set(round.id, results);
  }
  return steady;
}

const isPlainUp = ({ result }: ResultRow): boolean =>
  result.outcome === 'up' && warningsOf(result).length === 0;
