/** Metrics of this coordinator's decision loop. */
import { LATENESS_BOUNDS_MS, type Lateness } from '../../core/loop/lateness.ts';
import type { LoopStats } from '../../core/loop/loop-stats.ts';
import { byLabel, counter, gauge, histogram, type Family, type Sample } from './exposition.ts';

export function loopFamilies(stats: LoopStats): Family[] {
  return [
    counter('trustmonitor_rounds_total', 'Rounds closed.', byLabel('verdict', stats.rounds)),
    counter('trustmonitor_votes_total', 'Votes counted.', byLabel('outcome', stats.votes)),
    counter(
      'trustmonitor_votes_refused_total',
      'Final results that were stored and not counted as votes.',
      byLabel('reason', {
        late: stats.lateVotes,
        foreign: stats.foreignVotes,
        skewed: stats.skewedVotes,
        duplicate: stats.duplicateVotes,
      }),
    ),
    counter('trustmonitor_results_total', 'Results stored.', stats.results),
    counter(
      'trustmonitor_results_busy_total',
      'Checks whose agent was busy, so that their response time may be much too long.',
      stats.busyResults,
    ),
    counter(
      'trustmonitor_batches_total',
      'Batches received, by outcome.',
      byLabel('outcome', {
        stored: stats.batches,
        refused: stats.refusedBatches,
        turned_away: stats.droppedBatches,
      }),
    ),
    counter(
      'trustmonitor_rounds_missed_total',
      'Rounds skipped because they were too late.',
      stats.missedRounds,
    ),
    counter(
      'trustmonitor_rounds_skipped_total',
      'Rounds that were due while the one before was still open.',
      stats.skippedRounds,
    ),
    gauge(
      'trustmonitor_unknown_monitors_waiting',
      'Undecided monitors queued for a retry.',
      stats.waitingUnknown,
    ),
    counter('trustmonitor_turns_total', 'Turns of the decision loop.', stats.turns),
    counter(
      'trustmonitor_commit_retries_total',
      'Commits retried because the database was unreachable.',
      stats.commitRetries,
    ),
    counter(
      'trustmonitor_set_aside_total',
      'Decisions and results that the database rejects permanently. Each is a bug to report.',
      stats.setAside,
    ),
    histogram(
      'trustmonitor_round_lateness_seconds',
      'How much later than their ticks rounds were opened.',
      latenessSamples(stats.lateness),
    ),
  ];
}

/** Buckets in the exposition format are cumulative. */
function* latenessSamples({ counts, count, sumMs }: Lateness): Iterable<Sample> {
  let below = 0;
  for (const [i, bucket] of counts.entries()) {
    below += bucket;
    const bound = LATENESS_BOUNDS_MS[i];
    const le = bound === undefined ? '+Inf' : String(bound / 1_000);
    yield { suffix: '_bucket', labels: { le }, value: below };
  }
  yield { suffix: '_sum', value: sumMs / 1_000 };
  yield { suffix: '_count', value: count };
}
