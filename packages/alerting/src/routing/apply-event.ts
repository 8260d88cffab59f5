/** What an event does to its own alert. */
import { ackEndsAt, acknowledge } from './acknowledgement.ts';
import { noteWorsening } from './dependencies.ts';
import { findEnding } from './group-end.ts';
import { withSent } from './notices.ts';
import { rerouted } from './reroute.ts';
import { receiversOf, withLog, withReceivers } from './receiver.ts';
import { newAlert } from './settings.ts';
import type { Now } from './suppression.ts';
import type { AlertChange, AlertState } from './state.ts';

/** Null if the event opens no alert. */
export function beginAlert(
  { id, step, facts }: AlertChange,
  { atMs, config }: Now,
): AlertState | null {
  if (step === 'acknowledged') return null;
  const routed = { ...newAlert(facts, config, atMs), newest: id };
  const receivers = withSent(receiversOf(routed), { id, facts }, atMs);
  const alert = withReceivers(routed, receivers);
  if (step !== 'resolved') return alert;
  // A recovery without a stored alert comes from an earlier release, which kept no state. It notified the first
  // step, so those receivers get the recovery.
  const notified = receivers
    .filter(({ afterMs }) => afterMs === 0)
    .map((receiver) => withLog(receiver, { status: 'firing', eventId: id }));
  return withReceivers({ ...alert, over: { id, atMs } }, notified);
}

export function continueAlert(
  alert: AlertState,
  { id, step, facts }: AlertChange,
  { atMs, config }: Now,
): AlertState | null {
  switch (step) {
    case 'opened':
    case 'updated':
      if (alert.over !== null && step === 'updated') return null;
      return {
        ...rerouted(alert, facts, config, atMs),
        ...noteWorsening(alert.facts, facts, atMs),
        facts,
        newest: id,
        over: null,
      };
    case 'acknowledged':
      // Escalating and splitting end an acknowledgement, also one that was still waiting to be routed.
      if (alert.over !== null || id <= (alert.escalated?.news ?? -1)) return null;
      if (facts.ack?.isForGroup === true && id <= (alert.splitAfter ?? -1)) return null;
      if (alert.acknowledged?.carriedFrom !== undefined)
        return { ...alert, acknowledged: { ...alert.acknowledged, id, carriedFrom: undefined } };
      // A second acknowledgement changes nothing unless it expires, so only then is it notified.
      if (alert.acknowledged !== null && ackEndsAt(alert, config) === null) return alert;
      return acknowledge(alert, { id, step, facts }, config, atMs);
    case 'resolved':
      return { ...alert, over: alert.over ?? { id, atMs, ...findEnding(facts, config) } };
  }
}
