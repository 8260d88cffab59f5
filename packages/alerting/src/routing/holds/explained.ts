/**
 * What an incident explains belongs to the incident. A symptom (an alert with `lookbackMs`) is suppressed
 * while an incident of its monitor inhibits it, and until that has left the window that the symptom looks at.
 * A symptom that outlasts the window is sent, and so is a budget that would burn without the incident.
 */
import type { AlertState } from '../model/alert.ts';
import type { AlertFacts } from '../model/facts.ts';
import { isPending, isResponder, type Receiver, type Suppression } from '../model/receiver.ts';
import type { RoutingContext } from './context.ts';
import { CALM_AFTER_MS } from './flapping.ts';
import { describeInhibition, inhibits } from './inhibition.ts';

/** A failure that is never confirmed must not hide its symptoms. */
export const MAX_CONFIRMATION_MS = 300_000;

export function findExplanation(
  alert: AlertState,
  receiver: Receiver,
  context: RoutingContext,
): Suppression | null {
  const { key, monitor, about = [], covers: all = [] } = alert.facts;
  const lookbackMs = context.config.lookbacksMs?.get(key) ?? alert.facts.lookbackMs;
  if (lookbackMs === undefined || monitor === null) return null;
  if (isResponder(receiver) && receiver.sendExplained) return null;
  const endAt = (id: string): number => findIncidentEnd(id, context);
  // The other monitors of a shared alert had no symptom when it began.
  const later = all.filter((id) => endAt(id) >= alert.openedAtMs);
  const suspects = context.config.burnCauses?.get(key)?.explainers ?? [
    monitor.id,
    ...about,
    ...later,
  ];
  const open = suspects.flatMap(
    (id) => context.alerts.get(context.incidents.get(id)?.key ?? '') ?? [],
  );
  for (const incident of open) {
    const ground = inhibits({ alert: incident, as: 'explanation' }, { alert }, context);
    const why = `it is explained by the incident of ${incident.facts.monitor?.id}`;
    if (ground !== null) return { ...describeInhibition(incident, why, ground), kind: 'explained' };
  }
  if (suspects.length === 0 || open.length > 0) return null;
  const by = suspects.reduce((latest, id) => (endAt(id) > endAt(latest) ? id : latest));
  const untilMs = endAt(by) + lookbackMs;
  if (untilMs <= context.atMs)
    return (
      awaitConfirmation(alert, suspects, context) ??
      awaitEvaluation(alert, receiver, untilMs, context)
    );
  return { kind: 'explained', why: `an incident of ${by} explains it`, by, untilMs };
}

/**
 * Time alone ends no hold of a burn: after a gap, the alert may be open only because nothing was measured.
 * An evaluation that has measurements ends the alert, or leaves it without explainers.
 */
function awaitEvaluation(
  { facts, openedAtMs }: AlertState,
  receiver: Receiver,
  lapsedAtMs: number,
  { config }: RoutingContext,
): Suppression | null {
  if (facts.kind !== 'slo' || config.lookbacksMs === undefined) return null;
  // The incident is forgotten after a day, and a silence hides this hold.
  const { kind, untilMs } = receiver.hold ?? {};
  // A failure that was never confirmed has explained nothing.
  const wasUnconfirmed = untilMs === openedAtMs + MAX_CONFIRMATION_MS && lapsedAtMs <= openedAtMs;
  const wasExplained =
    (kind === 'explained' && !wasUnconfirmed) || (isPending(receiver) && lapsedAtMs > openedAtMs);
  if (!wasExplained) return null;
  const [why, ends] = ['an outage explained it', 'its burn rate is measured again'];
  return { kind: 'explained', why, by: null, untilMs: null, ends };
}

function awaitConfirmation(
  { openedAtMs }: AlertState,
  suspects: readonly string[],
  { config, atMs }: RoutingContext,
): Suppression | null {
  const by = suspects.find((id) => config.failing?.has(id));
  const untilMs = openedAtMs + MAX_CONFIRMATION_MS;
  if (by === undefined || untilMs <= atMs) return null;
  return { kind: 'explained', why: `an outage of ${by} is being confirmed`, by, untilMs };
}

/** A warning that comes and goes with a flapping monitor stays open for as long as that takes to calm down. */
export function allowForFlapping(facts: AlertFacts, { memoryOf }: RoutingContext): AlertFacts {
  const { kind, monitor, lookbackMs } = facts;
  if (kind !== 'warning' || monitor === null || lookbackMs === undefined) return facts;
  const isFlapping = (memoryOf(monitor.id)?.flappingSinceMs ?? null) !== null;
  return isFlapping ? { ...facts, lookbackMs: lookbackMs + CALM_AFTER_MS } : facts;
}

/** Infinity while one is open; -Infinity if there was none lately. */
function findIncidentEnd(monitor: string, { incidents, memoryOf }: RoutingContext): number {
  if (incidents.has(monitor)) return Infinity;
  const memory = memoryOf(monitor);
  return memory?.incidentEndedAtMs ?? memory?.recoveredAtMs ?? -Infinity;
}
