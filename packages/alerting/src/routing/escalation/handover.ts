/**
 * A person who takes over a rotation is notified of its open alerts, by their first working channel: also
 * of those that are acknowledged, or that reached them earlier.
 */
import { listResponders, mapReceivers, type AlertState } from '../model/alert.ts';
import {
  isFiring,
  isListener,
  isResponder,
  isUnrouted,
  type Receiver,
  type Responder,
  type Suppression,
} from '../model/receiver.ts';
import { firstDelayMs, nextPageAt, planNextPage, startClock } from './clock.ts';

/** `before`: the alert's receivers under the previous settings. `known`: this channel among them. */
export function isHandedOver(
  receiver: Responder,
  known: Receiver | undefined,
  before: readonly Receiver[],
  isHoursChange: boolean,
) {
  const { rotation, afterMs } = receiver;
  if (rotation === undefined) return false;
  // Earlier releases did not store the rotation, so an equal delay counts as the same rotation.
  const isSame =
    known !== undefined && (findRotation(known) === rotation || firstDelayMs(known) === afterMs);
  if (isSame && !isUnrouted(known)) return isResponder(known) && known.isHandedOver === true;
  const earlier = before.filter((one) => findRotation(one) === rotation);
  // A route's hours hand nothing over, unless the rotation has passed to somebody new meanwhile.
  if (isHoursChange && earlier.every(isUnrouted))
    return earlier.some(isFiring) && (known === undefined || !isFiring(known));
  return afterMs === 0 || earlier.some(isFiring);
}

const findRotation = (receiver: Receiver): string | undefined =>
  isResponder(receiver) ? receiver.rotation : undefined;

export function awaitsHandover(alert: AlertState, receiver: Receiver): boolean {
  if (isListener(receiver) || receiver.isHandedOver !== true) return false;
  const isEarlier = (one: Responder): boolean =>
    one.rotation === receiver.rotation && !isUnrouted(one) && one.afterMs < receiver.afterMs;
  return !listResponders(alert).some(isEarlier);
}

/** For a receiver that has just been notified. */
export const endHandover = (receiver: Receiver): Receiver =>
  isResponder(receiver) ? { ...receiver, isHandedOver: undefined } : receiver;

/** For a receiver whose message about an acknowledged alert was withdrawn. */
export const repeatHandover = (receiver: Receiver): Receiver =>
  isResponder(receiver) && receiver.rotation !== undefined
    ? { ...receiver, isHandedOver: true }
    : receiver;

/** The holds of a whole alert. */
const LONG_HOLDS: readonly unknown[] = ['silence', 'maintenance', 'inhibition', 'region'];

/** A person who took over during a hold gets the whole time of their step when it ends. Otherwise returns the same object. */
export function restartAfterHandover(
  alert: AlertState,
  context: {
    readonly atMs: number;
    readonly suppressAlert: (alert: AlertState) => Suppression | null;
  },
): AlertState {
  const { atMs } = context;
  const taken = alert.receivers.find(
    (one) => awaitsHandover(alert, one) && LONG_HOLDS.includes(one.hold?.kind),
  );
  if (taken === undefined || alert.over !== null || context.suppressAlert(alert) !== null)
    return alert;
  return mapReceivers(alert, (receiver) => {
    const moved = startClock(receiver, atMs - firstDelayMs(taken));
    // A later step waits for its turn again.
    const isDue =
      (nextPageAt(receiver) ?? Infinity) <= atMs && firstDelayMs(receiver) <= firstDelayMs(taken);
    return isFiring(moved) && !isDue ? planNextPage(alert, moved, atMs) : moved;
  });
}
