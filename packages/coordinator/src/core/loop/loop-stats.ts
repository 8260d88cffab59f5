/** The loop's counters since startup. */
import { wasAgentBusy, type Verdict, type Vote } from '@trustmonitor/protocol';
import type { Decisions } from '../rounds/decisions.ts';
import { Lateness } from './lateness.ts';

export interface LoopStats {
  /** Delay between each tick and the opening of its round. */
  readonly lateness: Lateness;
  /** Closed rounds by verdict, and counted votes by outcome. */
  readonly rounds: Record<Verdict, number>;
  readonly votes: Record<Vote, number>;
  turns: number;
  batches: number;
  results: number;
  /** Final results of which much time may be the agent's own. */
  busyResults: number;
  refusedBatches: number;
  droppedBatches: number;
  lateVotes: number;
  foreignVotes: number;
  skewedVotes: number;
  duplicateVotes: number;
  missedRounds: number;
  skippedRounds: number;
  commitRetries: number;
  setAside: number;
  /** Gauge of undecided monitors whose next round is throttled: see `undecided-throttle.ts`. */
  waitingUnknown: number;
}

export const emptyStats = (): LoopStats => ({
  lateness: new Lateness(),
  rounds: { up: 0, degraded: 0, partial: 0, down: 0, unknown: 0 },
  votes: { up: 0, down: 0, abstain: 0 },
  turns: 0,
  batches: 0,
  results: 0,
  busyResults: 0,
  refusedBatches: 0,
  droppedBatches: 0,
  lateVotes: 0,
  foreignVotes: 0,
  skewedVotes: 0,
  duplicateVotes: 0,
  missedRounds: 0,
  skippedRounds: 0,
  commitRetries: 0,
  setAside: 0,
  waitingUnknown: 0,
});

/** Adds what one turn decided and wrote. */
export function countTurn(
  stats: LoopStats,
  { counts, results, batches, rounds, ticks }: Decisions,
  nowMs: number,
): void {
  for (const tick of ticks) stats.lateness.observe(nowMs - tick);
  stats.turns += 1;
  stats.batches += batches.length;
  stats.results += results.length;
  for (const { effect } of rounds) stats.rounds[effect.round.verdict] += 1;
  for (const { result, counted } of results) {
    if (counted) stats.votes[result.outcome] += 1;
    if (result.final && wasAgentBusy(result)) stats.busyResults += 1;
  }
  stats.lateVotes += counts.late;
  stats.foreignVotes += counts.foreign;
  stats.skewedVotes += counts.skewed;
  stats.duplicateVotes += counts.duplicate;
  stats.missedRounds += counts.missedRounds;
  stats.skippedRounds += counts.skippedRounds;
}
