/**
 * What the dependencies of a monitor do to its alert. They are asked when it opens, and when it gets worse.
 *
 *     asked -- each passes a check that began after the failure, or can have none --> notified
 *     asked -- no coordinator takes the question, or the answer takes too long -----> notified
 *     any   -- one fails wherever it does, and `inhibits` agrees -------------------> inhibited
 *     inhibited -- that ends, and `settleMs` pass ----------------------------------> notified
 */
import { LIVES } from '../../monitor-lifecycle/life.ts';
import { isWorse } from '../../severity.ts';
import { isPartOf } from '../grouping/incident-groups.ts';
import type { AlertState } from '../model/alert.ts';
import type { DependencyAnswer, DependencyQuestion, RoutingConfig } from '../model/config.ts';
import type { AlertFacts } from '../model/facts.ts';
import type { Item } from '../model/message.ts';
import type { Suppression } from '../model/receiver.ts';
import type { RoutingState } from '../model/state.ts';
import { maySee } from '../receivers/callees.ts';
import type { Dependent, RegionalFailure } from './causes.ts';
import type { RoutingContext } from './context.ts';
import { describeInhibition, inhibits, wakesSomebody } from './inhibition.ts';

/** For a dependency whose coordinator is lost, or of a release that takes no questions. */
const UNHEARD_WAIT_MS = 10_000;
/** Enough to confirm the outage of a target that hangs until a timeout of 30 seconds. */
export const LONGEST_DEPENDENCY_WAIT_MS = 60_000;

/** The alert's monitor; for an SLO, the monitors that spend its budget. */
export function dependentsOf(
  { key, monitor, dependsOn, about = [] }: AlertFacts,
  { subjects, burnCauses }: RoutingConfig,
): Dependent[] {
  const several = (burnCauses?.get(key)?.burners ?? about).flatMap((id): Dependent[] => {
    const subject = subjects.get(id);
    if (subject === undefined || subject.monitor === null) return [];
    const isOver = LIVES[subject.life].notifications === 'ended';
    return isOver ? [] : [{ monitor: subject.monitor, dependsOn: subject.dependsOn }];
  });
  if (several.length > 0) return several;
  return monitor === null ? [] : [{ monitor, dependsOn }];
}

export function askDependencies(
  { monitor: { teams = [] }, dependsOn }: Dependent,
  sinceMs: number,
): DependencyQuestion[] {
  return dependsOn.map((dependency) => {
    const key = typeof dependency === 'string' ? dependency : JSON.stringify([teams, dependency]);
    return { key, dependency, teams, sinceMs };
  });
}

/** The questions whose answers alerts may still wait for: the latest for each key. */
export function listDependencyQuestions(
  { alerts }: RoutingState,
  config: RoutingConfig,
  atMs: number,
): DependencyQuestion[] {
  const all = [...alerts.values()]
    .filter((alert) => alert.over === null && atMs < askedAt(alert) + LONGEST_DEPENDENCY_WAIT_MS)
    .flatMap((alert) =>
      dependentsOf(alert.facts, config).flatMap((one) => askDependencies(one, failedAt(alert))),
    )
    .toSorted((a, b) => a.sinceMs - b.sinceMs);
  return [...new Map(all.map((one) => [one.key, one])).values()];
}

/** Whether its dependencies may still answer, or one has just recovered. Either can hold it until a time. */
export function isAwaitingDependencies(
  alert: AlertState,
  { atMs, causes }: RoutingContext,
): boolean {
  const { monitor, dependsOn, settleMs } = alert.facts;
  if (monitor === null || dependsOn.length === 0) return false;
  const endsMs = causes.listRecovered({ monitor, dependsOn }).map(({ ms }) => ms);
  return (
    atMs < askedAt(alert) + LONGEST_DEPENDENCY_WAIT_MS ||
    [...endsMs, alert.regionalCause?.endedAtMs ?? -Infinity].some((ms) => atMs < ms + settleMs)
  );
}

const askedAt = ({ worsenedAtMs, openedAtMs }: AlertState): number => worsenedAtMs ?? openedAtMs;

const failedAt = (alert: AlertState): number =>
  Math.min(alert.facts.failedAtMs ?? Infinity, askedAt(alert));

/** What an update changes. A cause of the lesser failure says nothing about the greater. */
export function noteWorsening(
  before: AlertFacts,
  { severity, verdict, regionsDown, dependsOn }: AlertFacts,
  atMs: number,
): Pick<AlertState, 'worsenedAtMs' | 'regionalCause'> {
  const hasSpread =
    before.verdict !== 'down' &&
    (verdict === 'down' || regionsDown.some((one) => !before.regionsDown.includes(one)));
  const isAsked = dependsOn.length > 0 && (hasSpread || isWorse(severity, before.severity));
  return isAsked ? { worsenedAtMs: atMs, regionalCause: undefined } : {};
}

/** Null unless it is an open incident or warning that names the regions in which its monitor fails. */
export function findFailure(
  { facts, over }: AlertState,
  config: RoutingConfig,
): RegionalFailure | null {
  const { key, kind, monitor, dependsOn, severity } = facts;
  const regions = config.regionsDown?.get(key) ?? facts.regionsDown;
  if (over !== null || kind === 'flapping' || monitor === null || regions.length === 0) return null;
  return { monitor, dependsOn, severity, regions };
}

/** Returns the same object if nothing changed. */
export function withRegionalCause(alert: AlertState, context: RoutingContext): AlertState {
  const { atMs, config, causes } = context;
  const failure = findFailure(alert, config);
  const alike = failure === null ? [] : [...causes.listRegional(failure)];
  const monitor = findInhibition(alike, alert, context, new Map())?.by ?? null;
  const known = alert.regionalCause;
  if (monitor === null) {
    if (known?.endedAtMs !== null) return alert;
    // Late votes have shown that it fails in more regions than its dependency.
    const isWider = failure?.regions.some((one) => !alert.facts.regionsDown.includes(one)) === true;
    return {
      ...alert,
      regionalCause: isWider || alike.length > 0 ? undefined : { ...known, endedAtMs: atMs },
    };
  }
  const isKnown = known?.monitor === monitor && known.endedAtMs === null;
  return isKnown ? alert : { ...alert, regionalCause: { monitor, endedAtMs: null } };
}

/** By alert key: what holds the dependencies that were asked already. */
type Asked = Map<string, Suppression | null>;

export function inhibition(
  one: Dependent,
  context: RoutingContext,
  alert: AlertState,
  asked: Asked = new Map(),
): Suppression | null {
  // A person who splits an incident off says that it has a fault of its own.
  if (one.dependsOn.length === 0 || alert.member === null) return null;
  return (
    findInhibition(listFailing(one, alert, context), alert, context, asked) ??
    awaitRecovery(one, alert, context) ??
    awaitAnswers(one, alert, context)
  );
}

/** The keys of the alerts of its dependencies. */
function* listFailing(
  one: Dependent,
  alert: AlertState,
  context: RoutingContext,
): Generator<string> {
  const { causes, incidents, config } = context;
  for (const id of causes.listDown(one)) yield incidents.get(id)?.key ?? '';
  const failure = findFailure(alert, config);
  if (failure !== null) yield* causes.listRegional(failure);
}

/** Proposes each dependency, and then the alert that inhibits that one. */
function findInhibition(
  keys: Iterable<string>,
  page: AlertState,
  context: RoutingContext,
  asked: Asked,
): Suppression | null {
  const propose = (alert: AlertState, isHeld: boolean): Suppression | null => {
    const ground = inhibits({ alert, as: 'dependency', isHeld }, { alert: page }, context);
    const why = `it is covered by the outage of its dependency ${alert.facts.monitor?.id}`;
    return ground && describeInhibition(alert, why, ground);
  };
  for (const key of keys) {
    const alert = context.alerts.get(key);
    if (!alert?.facts.monitor) continue;
    const { monitor, dependsOn } = alert.facts;
    if (!asked.has(key))
      asked.set(key, null).set(key, inhibition({ monitor, dependsOn }, context, alert, asked));
    const held = asked.get(key) ?? null;
    const root = context.alerts.get(held?.alert ?? '');
    const found = propose(alert, root !== undefined) ?? (root ? propose(root, false) : held);
    if (found !== null) return found;
  }
  return null;
}

/** After a dependency has recovered, its dependents get the time to follow. */
function awaitRecovery(
  one: Dependent,
  alert: AlertState,
  context: RoutingContext,
): Suppression | null {
  const { atMs, causes, config, memoryOf } = context;
  const { facts, regionalCause } = alert;
  const ends = causes
    .listRecovered(one)
    .filter((other) => atMs < other.ms + facts.settleMs && !isPartOf(other, facts, config))
    .filter(({ monitor }) => !memoryOf(monitor.id)?.wasUnnoticed || !wakesSomebody(alert, context))
    .map(({ monitor, ms }) => ({ monitor: monitor.id, endedAtMs: ms }));
  const last = ends[0] ?? regionalCause;
  const untilMs = (last?.endedAtMs ?? -Infinity) + facts.settleMs;
  if (last === undefined || atMs >= untilMs) return null;
  const why = `its dependency ${last.monitor} has just recovered`;
  return { kind: 'inhibition', why, by: last.monitor, untilMs };
}

/** A message that is sent although a dependency is down names that one, if its readers may see it. */
export function nameDependency(
  { facts }: AlertState,
  channel: string,
  context: RoutingContext,
): Pick<Item, 'dependency'> {
  const { causes, incidents, config } = context;
  const { monitor, dependsOn } = facts;
  const [id = ''] = monitor === null ? [] : causes.listDown({ monitor, dependsOn });
  const other = incidents.get(id);
  if (!other?.monitor || isPartOf(other, facts, config)) return {};
  if (context.alerts.get(other.key)?.sight?.isLost) return {};
  const { name = id, teams = [] } = other.monitor;
  const isSeen = config.channels.get(channel)?.isPersonal
    ? (monitor?.teams ?? []).every((team) => teams.includes(team))
    : maySee(channel, other, config);
  return isSeen ? { dependency: { id, name } } : {};
}

function awaitAnswers(
  one: Dependent,
  alert: AlertState,
  context: RoutingContext,
): Suppression | null {
  const waitsMs = askDependencies(one, failedAt(alert)).map(({ key, sinceMs }) => {
    const answer = context.config.answers?.get(key);
    if (answer === undefined) return UNHEARD_WAIT_MS;
    const isOpen =
      answer.checkedAtMs < sinceMs ||
      answer.failing.some(
        (other) => other.monitor !== one.monitor.id && mayBecomeCause(other, alert, context),
      );
    return isOpen ? LONGEST_DEPENDENCY_WAIT_MS : 0;
  });
  const untilMs = askedAt(alert) + Math.max(...waitsMs);
  if (context.atMs >= untilMs) return null;
  return { kind: 'inhibition', why: 'its dependencies are being checked', by: null, untilMs };
}

/** One whose alert is known already, and does not inhibit, wakes nobody or is in a cycle with the dependent. */
function mayBecomeCause(
  { monitor, regions }: DependencyAnswer['failing'][number],
  alert: AlertState,
  { config, causes }: RoutingContext,
): boolean {
  if (regions === null) return !causes.isDown(monitor);
  const failure = findFailure(alert, config);
  if (failure === null || causes.listAlike(monitor, failure).length > 0) return false;
  // A regional failure is critical only after a minute, and an outage must not wait for that.
  return alert.facts.verdict !== 'down' && failure.regions.every((one) => regions.includes(one));
}
