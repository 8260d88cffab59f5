/**
 * Which alerts must be in one turn together. Each alert, and each monitor's memory, has names, and lists the names of
 * those that its rules read or change. A list may be too long, but never too short.
 *
 * A new rule that reads another alert, or that changes with time and sets no timer, must be added here.
 */
import {
  listTraits,
  listWantedTraits,
  type Dependency,
  type Selectable,
} from '@trustmonitor/protocol';
import { listMemberTraits } from '../grouping/incident-groups.ts';
import { nameSign } from '../grouping/outage-index.ts';
import type { RoutingContext } from '../holds/context.ts';
import { dependentsOf, isAwaitingDependencies } from '../holds/dependencies.ts';
import type { AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertChange, AlertFacts } from '../model/facts.ts';
import { isEarlyOutage, readRecordId } from '../model/kinds.ts';
import { isPending, isResponder, type Receiver } from '../model/receiver.ts';
import { currentFacts } from '../receivers/settings.ts';

const nameMonitor = (id: string): string => `monitor ${id}`;
const nameGroup = (id: string): string => `group ${id}`;
const nameTrait = (trait: string): string => `trait ${trait}`;
/** The sign of a failed dependency is added during the turn, so an outage is found by that dependency's name. */
const nameSigns = ({ signs = [] }: AlertFacts): string[] =>
  signs.map((one) =>
    one.reason === 'dependency' ? nameDependents(nameMonitor(one.place)) : `sign ${nameSign(one)}`,
  );

const nameWanted = (wanted: readonly Dependency[]): string[] =>
  wanted.flatMap((one) =>
    typeof one === 'string' ? nameMonitor(one) : listWantedTraits([one]).map(nameTrait),
  );

/** A dependent has this name for each that it wants, so that its dependencies find it too. */
const nameDependents = (wanted: string): string => `needs ${wanted}`;

const nameOwn = (monitor: Selectable): string[] => [
  nameMonitor(monitor.id),
  ...listTraits(monitor).map(nameTrait),
];

/** No rule reads a plain warning, so the alerts of one source stay apart. */
const isRead = ({ facts, member, continuedAs }: AlertState): boolean =>
  facts.kind !== 'warning' || isEarlyOutage(facts) || Boolean(member ?? continuedAs);

/** The facts as they are stored, and as the turn's settings will make them. */
function listVersions(facts: AlertFacts, config: RoutingConfig): AlertFacts[] {
  const now = currentFacts(facts, config);
  return now === facts ? [facts] : [facts, now];
}

export function nameAlert(alert: AlertState, config: RoutingConfig): string[] {
  const { facts, member } = alert;
  const versions = listVersions(facts, config);
  const names = versions.flatMap(({ dependsOn }) => nameWanted(dependsOn)).map(nameDependents);
  if (!isRead(alert)) return names;
  for (const { monitor } of versions) if (monitor) names.push(...nameOwn(monitor));
  if (member) names.push(nameGroup(member.group));
  return [...new Set(names), ...nameSigns(facts)];
}

export const nameMemory = (id: string, { subjects }: RoutingConfig): string[] =>
  nameOwn(subjects.get(id)?.monitor ?? { id, group: null, labels: {} });

export const listMemoryLinks = (id: string, config: RoutingConfig): string[] => [
  nameMonitor(id),
  ...nameMemory(id, config).map(nameDependents),
];

export function listAlertLinks(
  { facts, member }: Pick<AlertState, 'facts' | 'member'>,
  config: RoutingConfig,
): string[] {
  return [
    ...(member ? [nameGroup(member.group)] : []),
    // The group that it would found.
    nameGroup(readRecordId(facts.key)),
    ...listVersions(facts, config).flatMap((one) => listFactsLinks(one, config)),
  ];
}

function listFactsLinks(facts: AlertFacts, config: RoutingConfig): string[] {
  const { key, monitor, dependsOn, about = [], covers = [], lookbackMs } = facts;
  const isSymptom = (config.lookbacksMs?.get(key) ?? lookbackMs) !== undefined;
  const suspects = isSymptom
    ? [...about, ...covers, ...(config.burnCauses?.get(key)?.explainers ?? [])]
    : [];
  return [
    ...[...(monitor ? [monitor.id] : []), ...suspects].map(nameMonitor),
    ...nameWanted([...dependsOn, ...dependentsOf(facts, config).flatMap((one) => one.dependsOn)]),
    ...listMemberTraits(facts, config).map(nameTrait),
    ...(monitor ? nameOwn(monitor).map(nameDependents) : []),
  ];
}

/** An outage that begins looks for others with the same signs. `known`: its alert before the event. */
export function listEventLinks(
  { step, facts, mergedInto }: AlertChange,
  known: AlertState | undefined,
  config: RoutingConfig,
): string[] {
  const mayBegin = step === 'opened' || step === 'updated';
  return [
    ...listAlertLinks({ facts }, config),
    ...(mergedInto === undefined ? [] : [nameGroup(mergedInto)]),
    ...(mayBegin ? [facts, known?.facts ?? facts].flatMap(nameSigns) : []),
  ];
}

/** Each turn decides again which members of a composite are spares. */
export function listCompositeLinks({ composites = [], subjects }: RoutingConfig): string[] {
  return composites.flatMap(({ monitor, members }) =>
    nameWanted([monitor.id, ...members, ...(subjects.get(monitor.id)?.dependsOn ?? [])]),
  );
}

/** Whether the alert can change without a timer, an event or a change of its inputs (`agenda.ts`). Every turn takes it. */
export function isRestless(alert: AlertState, context: RoutingContext): boolean {
  const { facts, member, sight, standIn, receivers } = alert;
  const { kind, monitor, dependsOn, subject, about = [], lookbackMs, notice } = facts;
  if (kind !== 'incident' && kind !== 'warning') return true;
  if ((subject ?? notice ?? lookbackMs ?? standIn) !== undefined || about.length > 0) return true;
  if (
    context.config.subjects.get(monitor?.id ?? '')?.rule ||
    isAwaitingDependencies(alert, context)
  )
    return true;
  if (!isRead(alert) && dependsOn.length === 0) return false;
  // What one alert does for another changes with the time that it has been out of sight, and with quiet hours.
  const mayBeQuiet = (one: Receiver): boolean =>
    isResponder(one) && one.quietHours !== null && (Boolean(member) || isPending(one));
  return sight !== undefined || receivers.some(mayBeQuiet);
}
