/** An incident stays open while its monitor is `unknown`, but nobody knows whether the outage lasts. */
import type { AlertState } from '../model/alert.ts';
import type { RoutingConfig } from '../model/config.ts';

/** Returns the same object if nothing changed. */
export function withSight(alert: AlertState, { unknown }: RoutingConfig, atMs: number): AlertState {
  if (unknown === undefined || alert.over !== null) return alert;
  const isLost = unknown.has(alert.facts.monitor?.id ?? '');
  return isLost === (alert.sight?.isLost ?? false) ? alert : { ...alert, sight: { isLost, atMs } };
}

/**
 * Whether `inhibitor` is observed as well as `page` is. Monitors that lose the same agents become unknown one after
 * the other, and return so, which must not page for those that are first or last.
 */
export function isObserved(inhibitor: AlertState, page: AlertState, atMs: number): boolean {
  if (inhibitor.sight?.isLost !== true || page.sight?.isLost === true) return true;
  if (page.openedAtMs >= inhibitor.sight.atMs) return false;
  if (atMs < inhibitor.sight.atMs + page.facts.settleMs) return true;
  return atMs < (page.sight?.atMs ?? -Infinity) + inhibitor.facts.settleMs;
}
