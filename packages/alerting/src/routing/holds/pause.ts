/**
 * An escalation stands still while nobody may be paged.
 *
 *     a silence or maintenance, also of the alert that covers it -- then the step whose turn it was is paged again
 *     a flapping monitor is up ------------------------------------ then it goes on where it was
 */
import type { Now, RoutingContext } from './context.ts';
import { dependentsOf } from './dependencies.ts';
import { isBetweenOutages } from './flapping.ts';
import { findMute } from './suppression.ts';
import type { AlertState } from '../model/alert.ts';
import { isLowUrgency } from '../model/kinds.ts';
import { asRouted } from '../receivers/find-receivers.ts';
import { resumeClock } from '../escalation/clock.ts';

/** Returns the same object unless a pause begins or ends. */
export function followPause(alert: AlertState, context: RoutingContext): AlertState {
  const { pause, acknowledged, facts, over } = alert;
  const { atMs, config } = context;
  if (over !== null) return alert;
  const isMuted = isMutedAlert(alert, context) || isCoverMuted(alert, context);
  if (isMuted || isBetweenOutages(facts, context)) {
    const isKnown = pause !== undefined && (pause.isMuted || !isMuted);
    return isKnown ? alert : { ...alert, pause: { atMs: pause?.atMs ?? atMs, isMuted } };
  }
  if (pause === undefined) return alert;
  const running = { ...alert, pause: undefined };
  // The end of an acknowledgement starts the clock again.
  if (acknowledged !== null) return running;
  // A warning that lasts for weeks must not be repeated after each nightly maintenance.
  const repeatsStep = pause.isMuted && !isLowUrgency(asRouted(facts, config));
  return resumeClock(running, { pausedAtMs: pause.atMs, repeatsStep }, atMs);
}

/** An alert of several monitors is muted only if all of them are. */
export function isMutedAlert({ facts }: Pick<AlertState, 'facts'>, now: Now): boolean {
  const all = dependentsOf(facts, now.config);
  return all.length > 0 && all.every(({ monitor }) => findMute(monitor, now) !== null);
}

function isCoverMuted(alert: AlertState, context: RoutingContext): boolean {
  if (alert.facts.dependsOn.length === 0) return false;
  const cover = context.alerts.get(context.suppressAlert(alert)?.alert ?? '')?.facts.monitor;
  return cover ? findMute(cover, context) !== null : false;
}
