/** The page of a dependency starts the escalation of the alerts that it covers, whose later steps go on. */
import type { RoutingContext } from './context.ts';
import { listResponders, type AlertState } from '../model/alert.ts';
import { isPending } from '../model/receiver.ts';
import { escalationStart } from '../escalation/clock.ts';

/** Returns the same object if nothing changed. The clock outlives the cover, unless somebody has answered for that. */
export function followCover(alert: AlertState, context: RoutingContext): AlertState {
  const responders = listResponders(alert);
  if (alert.over !== null || !responders.every(isPending)) return alert;
  const hold = responders.some(({ afterMs }) => afterMs > 0) ? context.suppressAlert(alert) : null;
  const cover = context.alerts.get(hold?.alert ?? '');
  // An alert of several monitors shows the hold of only one, and another may be covered.
  if (hold === null || (cover ?? alert.facts.about) === undefined) return alert;
  const coveredFromMs = cover ? findStart(alert, cover) : alert.openedAtMs;
  return coveredFromMs === alert.coveredFromMs ? alert : { ...alert, coveredFromMs };
}

function findStart({ openedAtMs }: AlertState, cover: AlertState): number | undefined {
  if (cover.acknowledged !== null || cover.pause !== undefined) return undefined;
  const startsMs = listResponders(cover).map((one) => escalationStart(cover, one) ?? 0);
  return Math.max(openedAtMs, ...startsMs);
}
