/**
 * A spare is a monitor whose outage only warns, because a composite will page if too many of its members fail.
 *
 * That is decided again in each step, and an alert's stored facts stay those of an outage. So a router that cannot see
 * the composite pages as usual: one in memory, or one of an earlier release.
 */
import { isDependent } from '../incident-groups/relate.ts';
import { reaches } from './callees.ts';
import { asWarning, findReceivers, findStandIn } from './find-receivers.ts';
import { currentFacts } from './settings.ts';
import { isMuted, suppressInQuietHours } from './suppression.ts';
import type {
  AlertFacts,
  AlertState,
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

/** Marks a spare's new acknowledgement, unless it is that of a group with the composite's own outage. */
export function limitAck(
  alert: AlertState,
  alerts: RoutingState['alerts'],
  config: RoutingConfig,
): AlertState {
  const { acknowledged, member } = alert;
  const composite = findStandIn(alert.facts, config);
  if (composite === undefined || acknowledged === null) return alert;
  const isItsOutage = (one: AlertState): boolean =>
    one.over === null &&
    one.facts.monitor?.id === composite.monitor.id &&
    one.member?.group === member?.group;
  if (acknowledged.isForGroup === true && member && [...alerts.values()].some(isItsOutage))
    return alert;
  return { ...alert, acknowledged: { ...acknowledged, isOfSpare: true } };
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
  keepCausesPaging(spares, current, config, atMs);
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
      .map(({ channel }) => channel);
  const canWake = (channel: string): boolean => wakes(config.channels.get(channel) ?? {});
  const outage = { ...member, kind: 'incident', severity: 'critical' } as const;
  const reached = listReached({ ...outage, monitor, alerts });
  if (reached.some(canWake)) return true;
  // A webhook or a mailbox may be a pager too, so the composite must reach each channel that the member loses.
  const kept = new Set([...reached, ...listReached(asWarning(outage))]);
  return reached.length > 0 && listReached(outage).every((one) => kept.has(one) && !canWake(one));
}

const wakes = ({ isPaging = false, isPersonal = false }): boolean => isPaging || isPersonal;

/** An outage inhibits those that depend on it, so it must page in their place. */
function keepCausesPaging(
  spares: Map<string, unknown>,
  alerts: readonly AlertFacts[],
  config: RoutingConfig,
  atMs: number,
): void {
  if (spares.size === 0) return;
  const urgent = alerts.flatMap(({ monitor, ...facts }) =>
    monitor !== null && (facts.severity === 'critical' || facts.severity === 'error')
      ? { ...facts, monitor }
      : [],
  );
  const paging = new Set(
    urgent
      .filter(({ monitor }) => !spares.has(monitor.id) && !isMuted(monitor, config, atMs))
      .filter((facts) => facts.dependsOn.length > 0 && findReceivers(facts, config).length > 0),
  );
  const causes = urgent.filter((one) => !paging.has(one));
  // A Set iterates over what is added meanwhile, so this follows chains of dependencies.
  for (const dependent of paging) {
    for (const cause of causes.filter((one) => isDependent(dependent, one))) {
      spares.delete(cause.monitor.id);
      paging.add(cause);
    }
  }
}
