/**
 * A spare is a monitor whose outage only warns, because its composite inhibits it.
 *
 * That is decided again in each turn, and an alert's stored facts stay those of an outage. So a router that cannot see
 * the composite pages as usual: one in memory, or one of an earlier release.
 */
import { indexByTraits, listWantedTraits, type Selectable } from '@trustmonitor/protocol';
import { CLOSE_IN_TIME_MS, isDependent } from '../../incident-groups/relate.ts';
import { isPartOf, listMemberTraits, listOwnTraits } from '../grouping/incident-groups.ts';
import type { AlertState } from '../model/alert.ts';
import type { RoutingConfig, StandIn, WatchingComposite } from '../model/config.ts';
import type { AlertFacts, Moment } from '../model/facts.ts';
import type { Item } from '../model/message.ts';
import { findStandIn } from '../model/stand-in.ts';
import type { RoutingState } from '../model/state.ts';
import { onePerRoute } from '../receivers/match-routes.ts';
import { mayBlind } from '../receivers/notices.ts';
import { currentFacts, newAlert, wasSpare } from '../receivers/settings.ts';
import type { Now } from './context.ts';
import { inhibits, type Candidate } from './inhibition.ts';

export function withSpares(
  config: RoutingConfig,
  { alerts }: Pick<RoutingState, 'alerts'>,
  { news, atMs }: Moment,
): RoutingConfig {
  const known = [...alerts.values()];
  const open = known.filter(({ over }) => over === null);
  // While composites are not evaluated, an open outage of one says nothing about a further loss.
  const failed = config.composites === undefined ? open.filter(wasSpare) : [...open, ...news];
  const spares = findSpares(
    failed.map(({ facts }) => facts),
    config,
    atMs,
    known,
  );
  const watching = config.composites && new Set(config.composites.map((one) => one.monitor.id));
  const notices = open.filter(({ facts }) => facts.kind !== 'incident');
  // Losing sight of a spare is no news of its outage, and blindness has an alert of its own.
  for (const alert of open.filter(wasSpare)) {
    const id = alert.facts.monitor?.id ?? '';
    const { monitor, life } = config.subjects.get(alert.standIn ?? '') ?? {};
    if (spares.has(id) || !monitor || life !== 'watched') continue;
    const isWatching = watching?.has(monitor.id) ?? true;
    const isBlind = !isWatching && notices.some((one) => mayBlind(one, id, atMs));
    if (isBlind || isOutOfSight(alert, config, atMs)) spares.set(id, { monitor });
  }
  // A person who escalates an outage wants somebody paged.
  for (const { facts, escalated } of open)
    if (escalated && facts.kind === 'incident') spares.delete(facts.monitor?.id ?? '');
  const all = [...open, ...news].map(({ facts }) => facts);
  return { ...config, spares, sparesByRoute: pickByRoute(all, spares, config) };
}

function pickByRoute(
  failed: readonly AlertFacts[],
  spares: ReadonlyMap<string, StandIn>,
  config: RoutingConfig,
): Map<string, Selectable[]> {
  const byComposite = new Map<string, AlertFacts[]>();
  for (const facts of spares.size === 0 ? [] : failed) {
    const composite = spares.get(facts.monitor?.id ?? '')?.monitor.id;
    if (composite === undefined || facts.kind !== 'incident') continue;
    if (!byComposite.has(composite)) byComposite.set(composite, []);
    byComposite.get(composite)?.push({ ...currentFacts(facts, config), severity: 'critical' });
  }
  const pick = (all: readonly AlertFacts[]): Selectable[] =>
    onePerRoute(all, config.tree).flatMap(({ monitor }) => monitor ?? []);
  return new Map([...byComposite].map(([composite, all]) => [composite, pick(all)]));
}

/** Also just afterwards, because the other members return one by one. */
function isOutOfSight(
  { facts, sight }: AlertState,
  { unknown }: RoutingConfig,
  atMs: number,
): boolean {
  if (unknown === undefined) return false;
  if (unknown.has(facts.monitor?.id ?? '')) return true;
  return sight !== undefined && (sight.isLost || atMs < sight.atMs + facts.settleMs);
}

export function nameStandIn(facts: AlertFacts, config: RoutingConfig): Pick<Item, 'composite'> {
  const { monitor } = findStandIn(facts, config) ?? {};
  return monitor ? { composite: { id: monitor.id, name: monitor.name ?? monitor.id } } : {};
}

/** By monitor: the composite that inhibits it. `failed`: the open alerts, and those about to be routed. */
export function findSpares(
  failed: readonly AlertFacts[],
  config: RoutingConfig,
  atMs: number,
  known: readonly AlertState[] = [],
): Map<string, StandIn> {
  const spares = new Map<string, StandIn>();
  const incidents = known.filter(({ facts }) => facts.kind === 'incident');
  const { composites = [] } = config;
  const watching = new Set(composites.map((one) => one.monitor.id));
  const outages = incidents.filter(({ facts: { monitor }, over }) =>
    over === null ? config.subjects.get(monitor?.id ?? '')?.rule : watching.has(monitor?.id ?? ''),
  );
  if (composites.length + outages.length === 0) return spares;
  const failingChannels = composites.flatMap((one) => one.failingChannels);
  const now = { config: { failingChannels, ...config }, atMs };
  const findOutages = indexByTraits(outages, ({ facts }) => listMemberTraits(facts, config));
  const findComposites = indexByTraits(composites, ({ members }) => [...members]);
  const findIncidents = indexByTraits(incidents, ({ facts }) => listOwnTraits(facts));
  const losses = new Map<WatchingComposite, Candidate>();
  for (const facts of failed.map((one) => currentFacts(one, config))) {
    const { kind, monitor, alerts: own, settleMs } = facts;
    if (monitor === null || own !== null || (kind !== 'incident' && kind !== 'flapping')) continue;
    const outage = { ...facts, kind: 'incident', severity: 'critical' } as const;
    const candidates = findOutages(listOwnTraits(facts))
      // Members recover one after the other, and the composite with the first.
      .filter(({ over }) => atMs < (over?.atMs ?? Infinity) + Math.min(settleMs, CLOSE_IN_TIME_MS))
      .filter((one) => isPartOf(facts, one.facts, config))
      .map((alert): Candidate => ({ alert, as: 'composite' }));
    for (const one of findComposites([monitor.id])) {
      const loss = losses.get(one) ?? imagineLoss(one, outage, findIncidents, now);
      losses.set(one, loss);
      candidates.push(loss);
    }
    const found = candidates.find(
      (one) =>
        isOwn(one.alert.facts, facts) &&
        inhibits(one, { alert: newAlert(outage, config, atMs) }, now),
    );
    if (!found?.alert.facts.monitor) continue;
    const { key, monitor: composite } = found.alert.facts;
    spares.set(monitor.id, {
      monitor: composite,
      ...(found.as === 'composite' && { outage: key }),
    });
  }
  return spares;
}

/** The composite's own outage. It wakes nobody behind a dependency that a person has answered. */
function imagineLoss(
  { monitor, alerts }: WatchingComposite,
  outage: AlertFacts,
  findIncidents: (traits: readonly string[]) => AlertState[],
  now: Now,
): Candidate {
  const { config, atMs } = now;
  const dependsOn = config.subjects.get(monitor.id)?.dependsOn ?? [];
  const alert = newAlert({ ...outage, monitor, alerts, dependsOn }, config, atMs);
  const isHeld = findIncidents(listWantedTraits(dependsOn)).some((one) => {
    const { monitor: other, verdict } = one.facts;
    if (one.over !== null || verdict !== 'down' || other === null) return false;
    if (!isDependent({ monitor, dependsOn }, { monitor: other })) return false;
    return inhibits({ alert: one, as: 'dependency', isHeld: true }, { alert }, now) !== null;
  });
  return { alert, as: 'next loss', isHeld };
}

/** No team can take the pages of another team's monitor away. */
function isOwn(composite: AlertFacts, member: AlertFacts): boolean {
  const [ours, theirs] = [composite.monitor?.teams ?? [], member.monitor?.teams ?? []];
  return theirs.length === 0 ? ours.length === 0 : theirs.every((id) => ours.includes(id));
}
