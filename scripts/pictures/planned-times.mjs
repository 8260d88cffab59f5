// Takes the place of the agents' `results.js`. Their checks and votes are real, but each response time is the one that
// the shop plans, because an agent leaves out what it measures on a busy machine.
import { isOneOff } from '@trustmonitor/protocol';
import { resultsOf as measuredResults } from '../../packages/agent/src/run/results.ts';
import { planPhases } from './shop.mjs';

export * from '../../packages/agent/src/run/results.ts';

export function resultsOf(job, attempts, { selfCheck }, reporter) {
  const fitness = { selfCheck: { ...selfCheck, loopDelayUs: 0 }, unfit: null };
  // The coordinator's self-check is of no service. Without its votes, every page has a red banner.
  if (isOneOff(job)) return measuredResults(job, attempts, fitness, reporter);
  const phases = planPhases(job.monitor, reporter.region, Date.now());
  const durationMs = Math.round(phases.totalUs / 1_000);
  const timed = attempts.map((attempt) => ({ ...attempt, phases, durationMs, bounds: undefined }));
  return measuredResults(job, timed, fitness, reporter);
}
