/** The composites that the router may count on. Whether they reach anybody is its own question: see `findSpares`. */
import type { AlertFacts, RoutingConfig, WatchingComposite } from '@trustmonitor/alerting';
import {
  countThreshold,
  indexByTraits,
  isMemberOf,
  listTraits,
  listWantedTraits,
  tallyMembers,
} from '@trustmonitor/protocol';
import type { CompositeReader, CountedComposite } from '../../platform/store/composites.ts';
import type { Queryable } from '../../platform/store/database.ts';
import { selectFailingChannels } from '../../recipients/channels/deliveries-table.ts';
import { notify } from '../../platform/store/notifications.ts';

/** Closing an incident by hand deletes the monitor's state, and its next round follows at once. */
const RESET_GRACE_MS = 10_000;
/** Verdicts expire while no coordinator runs. This is the time for agents to reconnect, and for overdue checks. */
const START_GRACE_MS = 45_000;

interface Scene {
  readonly alerts: readonly AlertFacts[];
  readonly subjects: RoutingConfig['subjects'];
  readonly atMs: number;
  /** The time of this coordinator's first turn at routing. */
  readonly startedAtMs?: number;
}

/** Reads nothing unless a member has an outage. */
export async function readWatchingComposites(
  db: Queryable,
  reader: CompositeReader,
  { alerts, subjects, atMs, startedAtMs = -Infinity }: Scene,
): Promise<WatchingComposite[]> {
  const failed = alerts
    .filter(({ kind }) => kind === 'incident' || kind === 'flapping')
    .flatMap(({ monitor }) => subjects.get(monitor?.id ?? '')?.monitor ?? monitor ?? []);
  const findFailed = indexByTraits(failed, listTraits);
  const ids = [...subjects.values()].flatMap(({ monitor, rule }) => {
    if (!monitor || !rule) return [];
    const candidates = findFailed(listWantedTraits([rule.members].flat()));
    return candidates.some((one) => isMemberOf({ ...monitor, rule }, one)) ? monitor.id : [];
  });
  const isStarting = atMs < startedAtMs + START_GRACE_MS;
  // As of time 0, no member's verdict has expired.
  const composites = await reader.read(db, ids, isStarting ? 0 : atMs);
  const watching = composites.filter(
    (one) => isWatching(one, atMs) || (isStarting && canResume(one)),
  );
  if (watching.length === 0) return [];
  // The signal of a member's change is lost if neither the listener nor the broker was there.
  for (const { monitor } of watching.filter(isBehind)) await notify(db, 'hasten', monitor.id);
  const failingChannels = await selectFailingChannels(db, 'all');
  return watching.map((composite) => ({
    monitor: composite.monitor,
    alerts: subjects.get(composite.monitor.id)?.alerts ?? null,
    members: listAnsweredFor(composite),
    failingChannels,
  }));
}

function isWatching({ monitor, stored }: CountedComposite, atMs: number): boolean {
  if (!monitor.enabled || stored === undefined || stored.verdict === 'unknown') return false;
  if (stored.verdict === null) return atMs < (stored.resetAtMs ?? 0) + RESET_GRACE_MS;
  return atMs <= (stored.standsUntilMs ?? 0);
}

const canResume = ({ monitor, rule, members }: CountedComposite): boolean =>
  monitor.enabled && tallyMembers(rule, members).verdict !== 'unknown';

const isBehind = ({ rule, members, stored }: CountedComposite): boolean =>
  tallyMembers(rule, members).verdict === 'down' && stored?.isDown !== true;

/** A member that is partly down never makes it down, so that one keeps its page when too few others are up. */
function listAnsweredFor({ rule, members, stored }: CountedComposite): Set<string> {
  const impaired = members.filter(({ state }) => state !== 'up').length;
  const hasAll = stored?.isDown === true || impaired < countThreshold(rule, members.length);
  return new Set(members.filter(({ state }) => hasAll || state !== 'partial').map(({ id }) => id));
}
