/** Rebuilds the signed bytes of key rings from their differences. Nothing here is trusted: the signatures decide. */
import {
  PAYLOAD_TYPES,
  type Envelope,
  type RingDifference,
  type SignedRing,
} from '@trustmonitor/protocol';
import { payloadOf } from '../dsse.ts';
import { encodeBase64 } from '../encoding/base64.ts';
import { encodeUtf8 } from '../encoding/text.ts';
import { malformed, tooLarge } from '../errors.ts';
import { MAX_EXPANDED_BYTES, MAX_KEYRING_BYTES } from '../limits.ts';

export interface OpenedRing {
  readonly signed: SignedRing;
  readonly payload: Uint8Array;
}

export const isDifference = (signed: SignedRing): signed is RingDifference => 'edits' in signed;

/** The bytes of its payload, without rebuilding it. */
export function measurePayload(signed: SignedRing): number {
  if (!isDifference(signed)) {
    const { payload } = signed;
    return (payload.length / 4) * 3 - (payload.slice(-2).split('=').length - 1);
  }
  return signed.edits.reduce<number>(
    (sum, edit) => sum + (typeof edit === 'string' ? encodeUtf8(edit).length : Math.max(edit, 0)),
    0,
  );
}

const measureExpanded = (rings: readonly SignedRing[]): number =>
  rings.reduce((sum, signed) => sum + measurePayload(signed), 0);

/**
 * One payload at a time, so that memory does not grow with their sum. `before` is the payload that precedes the first.
 * Throws `input.too_large` before it does the work, or `message.malformed`.
 */
export function* openRings(
  rings: readonly SignedRing[],
  before: Uint8Array = new Uint8Array(),
): Generator<OpenedRing, void> {
  requireAtMost(measureExpanded(rings), MAX_EXPANDED_BYTES, 'the key rings expand');
  let payload = before;
  for (const signed of rings) {
    payload = openRing(signed, payload);
    yield { signed, payload };
  }
}

function openRing(signed: SignedRing, before: Uint8Array): Uint8Array {
  if (!isDifference(signed)) return payloadOf(signed, PAYLOAD_TYPES.keyring);
  const length = measurePayload(signed);
  requireAtMost(length, MAX_KEYRING_BYTES, 'a key ring expands');
  const payload = new Uint8Array(length);
  let [read, written] = [0, 0];
  for (const edit of signed.edits) {
    const part =
      typeof edit === 'string' ? encodeUtf8(edit) : before.subarray(read, read + Math.max(edit, 0));
    payload.set(part, written);
    written += part.length;
    if (typeof edit === 'number') read += Math.abs(edit);
  }
  if (read === before.length) return payload;
  throw malformed(
    `the edits of a key ring cover ${read} bytes, and the version before has ${before.length}`,
  );
}

function requireAtMost(bytes: number, limit: number, what: string): void {
  if (!(bytes <= limit)) throw tooLarge(`${what} to ${bytes} bytes; the limit is ${limit}`);
}

export const toEnvelope = ({ signed: { signatures }, payload }: OpenedRing): Envelope => ({
  payloadType: PAYLOAD_TYPES.keyring,
  payload: encodeBase64(payload),
  signatures,
});
