/** Reasons to suppress a notification, such as silences and inhibition. The first that applies wins. The API calls them holds. */
import { isSelected } from '@trustmonitor/protocol';
import { LIVES, type Life } from '../monitor-lifecycle/life.ts';
import { isWorse } from '../severity.ts';
import type { Causes, Dependent } from './causes.ts';
import { dependentsOf, inhibition } from './dependencies.ts';
import { LASTS_AFTER_MS, STABLE_AFTER_MS, findNotifiedVerdict, stableAt } from './flapping.ts';
import { quietUntil } from './quiet-hours.ts';
import { isPending } from './receiver.ts';
import type {
  AlertFacts,
  AlertState,
  Suppression,
  MonitorMemory,
  RoutingConfig,
  Receiver,
} from './types.ts';

/** What is true at one moment of routing. */
export interface RoutingContext {
  readonly atMs: number;
  readonly config: RoutingConfig;
  readonly causes: Causes;
  /** The open incidents, by monitor. */
  readonly incidents: ReadonlyMap<string, AlertFacts>;
  readonly memoryOf: (monitor: string) => MonitorMemory | undefined;
}

/** A suppression that applies to all receivers. */
export function suppressAlert(alert: AlertState, context: RoutingContext): Suppression | null {
  if (alert.recoveredAtMs !== undefined) {
    const why = 'it recovered while the database was unavailable';
    return { kind: 'inhibition', why, by: null, untilMs: null };
  }
  const each = dependentsOf(alert.facts, context.config).map((one) =>
    suppressMonitor(one, alert, context),
  );
  const found = each.filter((one) => one !== null);
  // Each monitor of a shared alert is reason enough to send it, so it is suppressed only if all of them are.
  if (found.length > 0 && found.length === each.length) return soonest(found);
  return ifSuppressedIn('drained', alert, regionOut(alert.facts, context));
}

/** Returns the suppression if this lifecycle state suppresses alerts of that kind. */
function ifSuppressedIn(
  life: Life,
  { facts }: AlertState,
  suppression: Suppression | null,
): Suppression | null {
  const { notifications, sloAlerts } = LIVES[life];
  return (facts.kind === 'slo' ? sloAlerts : notifications) === 'held' ? suppression : null;
}

const soonest = (all: readonly Suppression[]): Suppression | null =>
  all.toSorted((a, b) => (a.untilMs ?? Infinity) - (b.untilMs ?? Infinity))[0] ?? null;

function suppressMonitor(
  one: Dependent,
  alert: AlertState,
  context: RoutingContext,
): Suppression | null {
  return (
    ifSuppressedIn('maintained', alert, maintenance(one, context)) ??
    ifSuppressedIn('silenced', alert, silence(one, context)) ??
    inhibition(one, alert, context)
  );
}

/** Whether the monitor is in maintenance or silenced. */
export function isMuted(
  monitor: Dependent['monitor'],
  config: RoutingConfig,
  atMs: number,
): boolean {
  const one = { monitor, dependsOn: [] };
  return (maintenance(one, { config, atMs }) ?? silence(one, { config, atMs })) !== null;
}

type Now = Pick<RoutingContext, 'config' | 'atMs'>;

function maintenance({ monitor }: Dependent, { config, atMs }: Now): Suppression | null {
  const [longest] = config.mutesOf(monitor, atMs).toSorted((a, b) => b.untilMs - a.untilMs);
  return longest ?? null;
}

function silence({ monitor }: Dependent, { config, atMs }: Now): Suppression | null {
  const [longest] = config.silences
    .filter(({ fromMs, untilMs }) => fromMs <= atMs && atMs < untilMs)
    .filter(({ match }) => isSelected(monitor, match))
    .toSorted((a, b) => b.untilMs - a.untilMs);
  if (longest === undefined) return null;
  const { id, reason, untilMs } = longest;
  return { kind: 'silence', why: reason, by: id, untilMs };
}

function regionOut(
  { verdict, regionsDown }: AlertFacts,
  { config }: RoutingContext,
): Suppression | null {
  if (verdict !== 'partial' || regionsDown.length === 0) return null;
  if (!regionsDown.every((region) => config.regionsOut.has(region))) return null;
  const by = regionsDown.join(', ');
  const why = regionsDown.map((region) => `${region}: ${config.regionsOut.get(region) ?? ''}`);
  return { kind: 'region', why: `only ${why.join('; ')}`, by, untilMs: null };
}

/** While its monitor flaps, suppresses an incident until it has lasted, and an update until the state is stable. */
export function suppressWhileFlapping(
  { facts: { kind, monitor }, openedAtMs }: AlertState,
  receiver: Receiver,
  context: RoutingContext,
): Suppression | null {
  const memory = monitor === null || kind !== 'incident' ? undefined : context.memoryOf(monitor.id);
  const stableAtMs = memory === undefined ? null : stableAt(memory);
  if (memory === undefined || stableAtMs === null) return null;
  // Receivers of the flapping alert get its updates meanwhile, so they can wait longer than the others.
  const waitMs =
    findNotifiedVerdict(memory, receiver.channel) === undefined ? STABLE_AFTER_MS : LASTS_AFTER_MS;
  const untilMs = isPending(receiver) ? openedAtMs + waitMs : stableAtMs;
  return context.atMs < untilMs
    ? { kind: 'flapping', why: 'it is flapping', by: null, untilMs }
    : null;
}

export function suppressInQuietHours(
  { quietHours }: Receiver,
  { severity }: AlertFacts,
  atMs: number,
): Suppression | null {
  if (quietHours === null) return null;
  const { minSeverity, from, to, timezone } = quietHours;
  const passes = minSeverity !== undefined && !isWorse(minSeverity, severity);
  const untilMs = passes ? null : quietUntil(quietHours, atMs);
  if (untilMs === null) return null;
  return { kind: 'quiet_hours', why: `${from} to ${to}, ${timezone}`, by: null, untilMs };
}
