/**
 * What the dependencies of a monitor do to its alert. They are asked when it opens, and when it gets worse.
 *
 *     asked -- each passes a check that began after the failure, or can have none --> notified
 *     asked -- no coordinator takes the question, or the answer takes too long -----> notified
 *     any   -- one is down, or has an alert for all of its regions -----------------> inhibited
 *     inhibited -- that ends, and `settleMs` pass ----------------------------------> notified
 */
import { LIVES } from '../monitor-lifecycle/life.ts';
import { isWorse } from '../severity.ts';
import type { Causes, Dependent, RegionalFailure } from './causes.ts';
import type {
  AlertFacts,
  AlertState,
  DependencyAnswer,
  DependencyQuestion,
  RoutingConfig,
  RoutingState,
  Suppression,
} from './types.ts';

/** For a dependency whose coordinator is lost, or of a release that takes no questions. */
const UNHEARD_WAIT_MS = 10_000;
/** Enough to confirm the outage of a target that hangs until a timeout of 30 seconds. */
export const LONGEST_DEPENDENCY_WAIT_MS = 60_000;

interface Context {
  readonly atMs: number;
  readonly config: RoutingConfig;
  readonly causes: Causes;
}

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
export function withRegionalCause(
  alert: AlertState,
  { atMs, config, causes }: Context,
): AlertState {
  const failure = findFailure(alert, config);
  const monitor = failure && causes.findRegional(failure);
  const known = alert.regionalCause;
  if (monitor === null) {
    if (known?.endedAtMs !== null) return alert;
    // Late votes have shown that it fails in more regions than its dependency.
    const isWider = failure?.regions.some((one) => !alert.facts.regionsDown.includes(one)) === true;
    return { ...alert, regionalCause: isWider ? undefined : { ...known, endedAtMs: atMs } };
  }
  const isKnown = known?.monitor === monitor && known.endedAtMs === null;
  return isKnown ? alert : { ...alert, regionalCause: { monitor, endedAtMs: null } };
}

export function inhibition(
  one: Dependent,
  alert: AlertState,
  context: Context,
): Suppression | null {
  // Whoever splits an incident off says that it has a fault of its own.
  if (one.dependsOn.length === 0 || alert.member === null) return null;
  const { atMs, causes } = context;
  const {
    facts: { settleMs },
    regionalCause,
  } = alert;
  const down = causes.downOf(one);
  if (down !== null) return inhibit(down, 'is down, and it depends on that', null);
  if (regionalCause !== undefined) {
    const { monitor, endedAtMs } = regionalCause;
    if (endedAtMs === null)
      return inhibit(monitor, 'fails in the same regions, and it depends on that', null);
    if (atMs < endedAtMs + settleMs)
      return inhibit(monitor, 'has just recovered', endedAtMs + settleMs);
  }
  const recovered = causes.recoveredOf(one, atMs - settleMs);
  if (recovered === null) return awaitAnswers(one, alert, context);
  return inhibit(recovered.id, 'has just recovered', recovered.ms + settleMs);
}

function inhibit(by: string, what: string, untilMs: number | null): Suppression {
  return { kind: 'inhibition', why: `${by} ${what}`, by, untilMs };
}

function awaitAnswers(one: Dependent, alert: AlertState, context: Context): Suppression | null {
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

/** One whose alert is known already, and does not inhibit, is in a cycle with the dependent. */
function mayBecomeCause(
  { monitor, regions }: DependencyAnswer['failing'][number],
  alert: AlertState,
  { config, causes }: Context,
): boolean {
  if (regions === null) return !causes.isDown(monitor);
  const failure = findFailure(alert, config);
  if (failure === null || causes.covers(monitor, failure)) return false;
  // A regional failure is critical only after a minute, and an outage must not wait for that.
  return alert.facts.verdict !== 'down' && failure.regions.every((one) => regions.includes(one));
}
