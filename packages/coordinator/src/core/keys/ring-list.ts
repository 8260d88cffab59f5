/** `keyring.json`, for the disk and the API. */
import type { SignedRing } from '@trustmonitor/protocol';
import { startSlices } from '../../platform/runtime/yield.ts';

/** Its text in pieces, because thousands of versions add up to megabytes. */
export async function* writeRingList(rings: Iterable<SignedRing>): AsyncGenerator<string> {
  const pause = startSlices();
  let separator = '[';
  for (const ring of rings) {
    yield separator + JSON.stringify(ring);
    separator = ',';
    await pause();
  }
  yield ']\n';
}
