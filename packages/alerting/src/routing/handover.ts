/**
 * A person who takes over a rotation is notified of its open alerts, by their first working channel: also
 * of those that are acknowledged, or that reached them earlier.
 */
import type { AlertState, Track } from './types.ts';

/** `known`: the channel's track among `before`, the alert's tracks under the previous settings. */
export function isHandedOver(track: Track, known: Track | undefined, before: readonly Track[]) {
  const { rotation, afterMs } = track;
  if (rotation === undefined) return false;
  // Earlier releases did not store the rotation.
  const isSame = known?.rotation === rotation || known?.afterMs === afterMs;
  if (isSame && known.isLeft !== true) return known.isHandedOver === true;
  return afterMs === 0 || before.some((one) => one.rotation === rotation && one.knows === 'open');
}

export function awaitsHandover({ tracks }: AlertState, track: Track): boolean {
  const isEarlier = ({ rotation, afterMs, isLeft }: Track): boolean =>
    rotation === track.rotation && isLeft !== true && afterMs < track.afterMs;
  return track.isHandedOver === true && !tracks.some(isEarlier);
}
