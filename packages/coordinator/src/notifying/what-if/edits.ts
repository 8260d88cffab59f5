/** What an edit of a monitor changes about its pages, and whether its past can show that. */
import { isDeepStrictEqual } from 'node:util';
import type { CheckDefinition, EnrolledRegion, Monitor } from '@trustmonitor/protocol';
import { isProbed } from '@trustmonitor/protocol';
import { buildEngineConfig } from '../../core/rounds/engine-config.ts';
import { listMembers } from '../../core/rounds/scheduler.ts';
import type { StoredMonitor } from '../../platform/store/monitors.ts';

export interface MonitorEdit {
  readonly stored: Pick<
    StoredMonitor,
    'definition' | 'checkDigest' | 'state' | 'teams' | 'createdAt'
  >;
  readonly edited: Monitor;
  /** Those that it would have. */
  readonly teams: readonly string[];
}

export interface ReplayableEdit extends MonitorEdit {
  /** Other incidents may open, so its rounds must be replayed. Otherwise only its routing changes. */
  readonly changesIncidents: boolean;
  /** The regions that no longer check it. */
  readonly without: readonly string[];
}

/** Null for an edit that affects no page, and the reason for one that cannot be replayed. */
export function assessEdit(
  edit: MonitorEdit,
  enrolled: readonly EnrolledRegion[],
): ReplayableEdit | string | null {
  const [before, after] = [edit.stored.definition, edit.edited];
  if (!after.enabled) return null;
  const changesIncidents = !isDeepStrictEqual(readDeciding(before), readDeciding(after));
  if (!changesIncidents) {
    const isSame = isDeepStrictEqual(
      readRouted(before, edit.stored.teams),
      readRouted(after, edit.teams),
    );
    return isSame ? null : { ...edit, changesIncidents, without: [] };
  }
  const [were, are] = [before, after].map((one) =>
    listMembers(one, enrolled).map(({ region }) => region),
  );
  const added = are?.find((region) => !were?.includes(region));
  const without = were?.filter((region) => !are?.includes(region)) ?? [];
  return (
    whyNotReplayable(before, after) ??
    (added === undefined ? { ...edit, changesIncidents, without } : `${added} has made no checks`)
  );
}

const readDeciding = (monitor: Monitor): unknown => {
  const { intervalMs, regions, check, lenient } = monitor;
  return [buildEngineConfig(monitor), intervalMs, regions, check, lenient];
};

const readRouted = ({ alerts, group, labels, dependsOn }: Monitor, teams: readonly string[]) => [
  alerts,
  group,
  labels,
  dependsOn,
  teams,
];

function whyNotReplayable(before: Monitor, after: Monitor): string | null {
  const [was, is] = [before.check, after.check];
  if (!isProbed(was) || !isProbed(is))
    return 'only the routing of heartbeats and composites is replayed';
  if (!isDeepStrictEqual(listOtherAssertions(was), listOtherAssertions(is)))
    return 'an assertion changes, and responses are not stored';
  if (!isDeepStrictEqual([withoutLimits(was), before.lenient], [withoutLimits(is), after.lenient]))
    return 'the check itself changes, and its answers are unknown';
  if (changesLimits(was, is) && ('steps' in is || is.addresses === 'all' || is.expect === 'down'))
    return 'its results cannot be judged again by their response time';
  return after.intervalMs < before.intervalMs
    ? 'a shorter interval needs checks that never ran'
    : null;
}

const listOtherAssertions = ({ assertions }: CheckDefinition) =>
  assertions.filter(({ subject }) => subject !== 'latency');

export const listLatencyLimits = ({ assertions }: CheckDefinition) =>
  assertions.filter((one) => one.subject === 'latency');

const withoutLimits = (check: CheckDefinition): unknown => ({
  ...check,
  assertions: null,
  timeoutMs: null,
  degradedAfterMs: null,
});

/** Whether the same response may get another vote. */
export const changesLimits = (before: CheckDefinition, after: CheckDefinition): boolean =>
  before.timeoutMs !== after.timeoutMs ||
  !isDeepStrictEqual(listLatencyLimits(before), listLatencyLimits(after));

/** The time above which a response that passed may now fail; null if none can. */
export function findStricterLimitMs(
  before: CheckDefinition,
  after: CheckDefinition,
): number | null {
  const old = listLatencyLimits(before);
  const limitsMs = listLatencyLimits(after)
    .filter((one) => !old.some((other) => isDeepStrictEqual(one, other)))
    .map(({ op, value }) => (op === '<' || op === '<=' ? value : 0));
  if (after.timeoutMs < before.timeoutMs) limitsMs.push(after.timeoutMs);
  return limitsMs.length === 0 ? null : Math.min(...limitsMs);
}
