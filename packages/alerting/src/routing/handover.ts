/**
 * A person who takes over a rotation is notified of its open alerts, by their first working channel: also
 * of those that are acknowledged, or that reached them earlier.
 */
import { isFiring, isUnrouted, receiversOf } from './receiver.ts';
import type { AlertState, Receiver } from './state.ts';

/** `before`: the alert's receivers under the previous settings. `known`: this channel among them. */
export function isHandedOver(
  receiver: Receiver,
  known: Receiver | undefined,
  before: readonly Receiver[],
) {
  const { rotation, afterMs } = receiver;
  if (rotation === undefined) return false;
  // Earlier releases did not store the rotation, so an equal delay counts as the same rotation.
  const isSame = known?.rotation === rotation || known?.afterMs === afterMs;
  if (isSame && !isUnrouted(known)) return known.isHandedOver === true;
  return afterMs === 0 || before.some((one) => one.rotation === rotation && isFiring(one));
}

export function awaitsHandover(alert: AlertState, receiver: Receiver): boolean {
  const isEarlier = (one: Receiver): boolean =>
    one.rotation === receiver.rotation && !isUnrouted(one) && one.afterMs < receiver.afterMs;
  return receiver.isHandedOver === true && !receiversOf(alert).some(isEarlier);
}
