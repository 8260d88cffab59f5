/** Words for what the regions of a round saw. */
import { failureSeen, type Result } from '@trustmonitor/protocol';
import { reasonIn } from '../../messages/reason.ts';

/** The results that voted and saw a failure, by region. */
export function failedVotes(results: readonly Result[]): Result[] {
  return results
    .filter(
      (result) => result.final && result.outcome !== 'abstain' && failureSeen(result) !== null,
    )
    .toSorted((a, b) => a.region.localeCompare(b.region));
}

/** `eu-west: HTTP 503 Service Unavailable; us-east: ...` */
export function describeFailures(failed: readonly Result[]): string {
  return failed.map((result) => `${result.region}: ${reasonIn(result) ?? 'it failed'}`).join('; ');
}
