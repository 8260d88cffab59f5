/** Findings about background jobs that keep failing. Pure. */
import type { SystemResource } from '../api/system.ts';
import { fail, type Finding } from './finding.ts';

/** Without the database every job fails, which has its own finding. */
export function jobFindings({ stored }: Pick<SystemResource, 'stored'>): Finding[] {
  return (stored?.failingJobs ?? []).map(({ name, coordinator, failure, error, since }) =>
    fail(
      'background job',
      `${name}: ${failure}, since ${since}: ${error}`,
      `fix the cause, and this clears at the job's next run; the log of the coordinator ${coordinator} has the details`,
    ),
  );
}
