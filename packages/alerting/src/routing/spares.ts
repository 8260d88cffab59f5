/**
 * A spare is a monitor whose outage only warns, because a composite will page if too many of its members fail.
 *
 * That is decided again in each step, and an alert's stored facts stay those of an outage. So a router that cannot see
 * the composite pages as usual: one in memory, or one of an earlier release.
 */
import { isDependent } from '../incident-groups/relate.ts';
import { reaches } from './callees.ts';
import { findReceivers, findStandIn } from './find-receivers.ts';
import { currentFacts } from './settings.ts';
import { isMuted, suppressInQuietHours } from './suppression.ts';
import type {
  AlertFacts,
  RoutingConfig,
  WatchingComposite,
  Item,
  Moment,
  RoutingState,
} from './types.ts';

export function withSpares(
  config: RoutingConfig,
  { alerts }: RoutingState,
  { news, atMs }: Moment,
): RoutingConfig {
  if (config.composites === undefined || config.composites.length === 0) return config;
  const open = [...alerts.values()].filter(({ over }) => over === null);
  const spares = findSpares(
    [...open, ...news].map(({ facts }) => facts),
    config,
    atMs,
  );
  // A person who escalates an outage wants somebody paged.
  for (const { facts, escalated } of open)
    if (escalated && facts.kind === 'incident') spares.delete(facts.monitor?.id ?? '');
  return { ...config, spares };
}

export function nameStandIn(facts: AlertFacts, config: RoutingConfig): Pick<Item, 'composite'> {
  const { monitor } = findStandIn(facts, config) ?? {};
  return monitor ? { composite: { id: monitor.id, name: monitor.name ?? monitor.id } } : {};
}

/** By monitor: the composite that stands in for it. `alerts`: the open ones, and those about to be routed. */
export function findSpares(
  alerts: readonly AlertFacts[],
  config: RoutingConfig,
  atMs: number,
): Map<string, WatchingComposite> {
  const spares = new Map<string, WatchingComposite>();
  const current = alerts.map((facts) => currentFacts(facts, config));
  for (const facts of current) {
    const { kind, monitor, alerts: own } = facts;
    if (monitor === null || own !== null || (kind !== 'incident' && kind !== 'flapping')) continue;
    const composite = config.composites?.find(
      (one) => one.members.has(monitor.id) && canStandIn(one, facts, config, atMs),
    );
    if (composite !== undefined) spares.set(monitor.id, composite);
  }
  keepCausesPaging(spares, current);
  return spares;
}

function canStandIn(
  composite: WatchingComposite,
  member: AlertFacts,
  config: RoutingConfig,
  atMs: number,
): boolean {
  const { monitor, alerts, failingChannels } = composite;
  const [ours, theirs] = [monitor.teams ?? [], member.monitor?.teams ?? []];
  const isOwn = theirs.length === 0 ? ours.length === 0 : theirs.every((id) => ours.includes(id));
  if (!isOwn || isMuted(monitor, config, atMs)) return false;

  const listReached = (facts: AlertFacts) =>
    findReceivers(facts, config)
      .filter(
        ({ channel }) => reaches(channel, facts, config) && !failingChannels.includes(channel),
      )
      .filter((receiver) => suppressInQuietHours(receiver, facts, atMs) === null)
      .flatMap(({ channel }) => config.channels.get(channel) ?? []);
  const outage = { ...member, kind: 'incident', severity: 'critical' } as const;
  const reached = listReached({ ...outage, monitor, alerts });
  return reached.some(wakes) || (reached.length > 0 && !listReached(outage).some(wakes));
}

const wakes = ({ isPaging = false, isPersonal = false }): boolean => isPaging || isPersonal;

/** An outage inhibits those that depend on it, so it must page in their place. */
function keepCausesPaging(spares: Map<string, unknown>, alerts: readonly AlertFacts[]): void {
  const urgent = alerts.flatMap(({ monitor, dependsOn, severity }) =>
    monitor !== null && (severity === 'critical' || severity === 'error')
      ? { monitor, dependsOn }
      : [],
  );
  const causes = urgent.filter(({ monitor }) => spares.has(monitor.id));
  // A Set iterates over what is added meanwhile, so this follows chains of dependencies.
  const paging = new Set(urgent.filter(({ monitor }) => !spares.has(monitor.id)));
  for (const dependent of paging) {
    for (const cause of causes.filter((one) => isDependent(dependent, one))) {
      spares.delete(cause.monitor.id);
      paging.add(cause);
    }
  }
}
