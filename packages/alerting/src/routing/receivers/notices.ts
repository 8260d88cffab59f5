/**
 * What sets a problem of the monitoring itself apart from other alerts. It takes only the routes that name it, and
 * brings its own channels for when none does. While it leaves monitors unchecked, it also takes the routes of their outages.
 */
import type { Routing } from '@trustmonitor/protocol';
import { startClock } from '../escalation/clock.ts';
import { mapReceivers, type AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';
import type { AlertChange, AlertFacts } from '../model/facts.ts';
import { asFiring, isResponder, type Receiver } from '../model/receiver.ts';

export const isBlind = ({ notice, covers = [] }: AlertFacts): boolean =>
  notice !== undefined && covers.length > 0;

/** A notice names its monitors only once their checks are two minutes overdue. */
const NAMES_WITHIN_MS = 180_000;

/** Whether the alert says that the monitor is not being checked, or may be about to. */
export function mayBlind(
  { facts, openedAtMs }: AlertState,
  monitor: string,
  atMs: number,
): boolean {
  if (facts.key === 'monitoring.unknown' && atMs < openedAtMs + NAMES_WITHIN_MS) return true;
  return isBlind(facts) && facts.covers?.includes(monitor) === true;
}

/** The outages that would go unnoticed. */
export function listMissedOutages(
  { notice: _notice, covers = [], ...facts }: AlertFacts,
  { subjects }: RoutingConfig,
): AlertFacts[] {
  return covers.flatMap((id) => {
    const { monitor, alerts = null } = subjects.get(id) ?? {};
    return monitor ? { ...facts, severity: 'critical', monitor, alerts } : [];
  });
}

/** Without the branches that select only by severity, which were written for monitors. */
export function keepMatchingRoutes(tree: Routing): Routing {
  const routes = (tree.routes ?? [])
    .map((route) => (route.match ? route : keepMatchingRoutes(route)))
    .filter((route) => route.match !== undefined || route.routes?.length !== 0);
  return { ...tree, routes };
}

/** Marks the receivers that got the notice before the router did. */
export function withSent(
  receivers: readonly Receiver[],
  { id, facts: { notice } }: Pick<AlertChange, 'id' | 'facts'>,
  atMs: number,
): readonly Receiver[] {
  if (notice?.isSent !== true) return receivers;

  return receivers.map((one) =>
    notice.channels.includes(one.channel) ? asFiring(one, id, atMs) : one,
  );
}

/** The escalation counts from the blindness, or an older notice would page every step at once. */
export function noteBlindness(alert: AlertState, facts: AlertFacts, atMs: number): AlertState {
  if (isBlind(alert.facts) || !isBlind(facts)) return alert;
  // Just before now, so that the first step is over for those who have the notice.
  return mapReceivers(alert, (one) =>
    isResponder(one) && one.afterMs === 0 && !one.pages ? startClock(one, atMs - 1) : one,
  );
}
