/** The parts of the API's resources that an assistant needs. Ping URLs and signed envelopes are not among them. */
import {
  checkKindOf,
  longestDurationMsOf,
  targetOf,
  warningsOf,
  type MonitorResource,
  type Result,
} from '@trustmonitor/protocol';
import { stateOf } from '../../platform/input/monitor-filter.ts';

export function summariseMonitor(monitor: MonitorResource) {
  const { id, name, group, labels, check, openIncident, lastRoundAt } = monitor;
  const { inMaintenance, planned, flapping, unable, unknownReason, owner } = monitor;
  const state = stateOf(monitor);
  const what = {
    id,
    name,
    group,
    labels,
    owner,
    type: checkKindOf(check).type,
    target: targetOf(check),
  };
  return {
    ...what,
    state,
    unknownReason,
    openIncident,
    inMaintenance,
    ...(planned === true && { planned }),
    flapping,
    unable,
    lastRoundAt,
  };
}

export function summariseResult(result: Result) {
  const { region, outcome, failure, response } = result;
  const durationMs = longestDurationMsOf(result);
  const { address, status, failedAssertions, bodyExcerpt } = response ?? {};
  const seen = { address, status, failedAssertions, bodyExcerpt };
  return { region, outcome, durationMs, failure, ...seen, warnings: warningsOf(result) };
}

/** Asks for one entry more than `limit`, so that a list that was cut says so. */
export async function upTo<T>(limit: number, list: (limit: number) => Promise<T[]>) {
  return cutList(await list(limit + 1), limit);
}

export function cutList<T>(
  entries: readonly T[],
  limit: number,
): { entries: T[]; hasMore: boolean } {
  return { entries: entries.slice(0, limit), hasMore: entries.length > limit };
}
