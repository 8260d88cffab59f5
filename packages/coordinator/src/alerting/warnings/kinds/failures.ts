/** Words for what the regions of a round saw. */
import { failureSeen, warningsOf, type Result } from '@trustmonitor/protocol';
import { reasonIn } from '../../../messages/reason.ts';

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

/** What the votes that are up warn of under this code, as one entry. Undefined if none is up. */
export function findWarned(
  results: readonly Result[],
  code: string,
): { reason: string; regions: string[] }[] | undefined {
  const answers = results.filter(({ final, outcome }) => final && outcome === 'up');
  if (answers.length === 0) return undefined;
  const detailIn = (result: Result) => warningsOf(result).find((one) => one.code === code)?.detail;
  const warned = answers.filter(detailIn);
  const [reason] = warned.map(detailIn);
  return reason === undefined ? [] : [{ reason, regions: warned.map(({ region }) => region) }];
}
