/** What happens to alerts when they change their incident group. */
import type { Relation } from '../../incident-groups/relate.ts';
import { endAck } from '../escalation/acknowledgement.ts';
import { cancelNextPage, startClock } from '../escalation/clock.ts';
import { findReceiver, withReceivers, type AlertState } from '../model/alert.ts';
import { isDeduplicated, isFiring, isUnrouted, NOT_NOTIFIED } from '../model/receiver.ts';

/** Neither the group's pages nor its acknowledgement stand for this alert any more. */
export function pageAgain(alert: AlertState, atMs: number): AlertState {
  if (alert.over !== null) return alert;
  const unheard = undoDeduplication(alert, atMs, () => true);
  return alert.acknowledged?.isForGroup === true ? endAck(unheard, atMs) : unheard;
}

export function undoDeduplication(
  alert: AlertState,
  atMs: number,
  isMeant: (channel: string) => boolean,
): AlertState {
  const receivers = alert.receivers;
  const unsent = receivers.filter((one) => isDeduplicated(one) && isMeant(one.channel));
  if (unsent.length === 0) return alert;

  return withReceivers(
    alert,
    receivers.flatMap((one) => {
      if (!unsent.includes(one)) return one;
      // One that has left the route is owed no page, and has had none to close.
      return isUnrouted(one) ? [] : startClock(cancelNextPage({ ...one, ...NOT_NOTIFIED }), atMs);
    }),
  );
}

/**
 * Returns the alert and the `rest` of its group. A channel that was paged for only one side is paged for the other.
 * `splitAfter`: the id of the alert's latest event, which may be an acknowledgement that is not routed yet.
 */
export function splitOff(
  alert: AlertState,
  rest: readonly AlertState[],
  atMs: number,
  splitAfter?: number,
): AlertState[] {
  const paged = new Set(
    rest
      .flatMap(({ receivers }) => receivers)
      .flatMap((one) => (isFiring(one) && !isDeduplicated(one) ? one.channel : [])),
  );
  const isLost = (channel: string): boolean =>
    !paged.has(channel) && findReceiver(alert, channel) !== undefined;
  const others = rest.map((one) =>
    one.over === null && one.acknowledged === null ? undoDeduplication(one, atMs, isLost) : one,
  );
  return [pageAgain({ ...alert, member: null, splitAfter }, atMs), ...others];
}

/** Makes one wave of the open ones. Those that have recovered stay behind, or they would end its fault at once. */
export function mergeInto(
  group: string,
  members: readonly (Relation & { readonly alert: AlertState })[],
): AlertState[] {
  const sinceMs = members.reduce((ms, { alert }) => Math.min(ms, alert.openedAtMs), Infinity);
  const waveOf = ({ member }: AlertState): number => member?.wave ?? 0;
  const open = members.filter(({ alert }) => alert.over === null);
  const wave = open.reduce((last, { alert }) => Math.max(last, waveOf(alert)), 0);
  return members.map(({ alert, reason, place }) => {
    const behind = alert.member?.group === group ? waveOf(alert) : -1;
    const member = {
      ...alert.member,
      group,
      reason,
      place,
      sinceMs,
      faultEndedAtMs: undefined,
      wave: alert.over === null ? wave : behind,
    };
    return { ...alert, member };
  });
}
