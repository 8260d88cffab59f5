/**
 * Results that agents send in a keepalive while nothing can be stored. The broker authenticates them. A signed batch
 * would need the agent's disk, and would wait for a receipt that only a commit allows. They vote, but are no evidence.
 */
import { emptyPhases } from '@trustmonitor/probes';
import {
  formatTimestamp,
  type Keepalive,
  type Result,
  type UnrecordedVote,
} from '@trustmonitor/protocol';
import type { ScheduledMonitor, Scheduler } from '../rounds/scheduler.ts';

export interface UnsignedResult {
  readonly result: Result;
  readonly arrivedAtMs: number;
}

/** `region` is where the key ring lets the agent vote. */
export function readUnsigned(
  { network, agent, unrecorded = [], unrecordedResults }: Keepalive,
  region: string,
  scheduler: Pick<Scheduler, 'get'>,
  arrivedAtMs: number,
): UnsignedResult[] {
  const origin = { network, agent, region, startedAt: formatTimestamp(arrivedAtMs) };
  const results =
    unrecordedResults?.filter((one) => one.agent === agent && one.region === region) ??
    unrecorded.flatMap((vote) => {
      const scheduled = scheduler.get(vote.monitor);
      return scheduled === undefined ? [] : toResult(vote, scheduled, origin);
    });
  return results.map((result) => ({ result, arrivedAtMs }));
}

/** An agent before 0.8.0 sends no failure class. So a region that was outside a private network stays outside until it is up. */
function toResult(
  { monitor, round, vote, reason: detail }: UnrecordedVote,
  { checkDigest, state }: ScheduledMonitor,
  origin: Pick<Result, 'network' | 'agent' | 'region' | 'startedAt'>,
): Result {
  const isOutside = state.outside?.regions.includes(origin.region) === true;
  const name = isOutside ? 'blocked_target' : 'assertion_failed';
  return {
    v: 1,
    ...origin,
    monitor,
    check: checkDigest,
    round,
    attempt: 1,
    final: true,
    outcome: vote,
    failure: vote === 'up' ? null : { class: name, attribution: 'target', detail },
    durationMs: 0,
    phases: emptyPhases(),
    response: null,
    selfCheck: { canaries: null, loopDelayUs: 0, queued: 0 },
  };
}
