/** Divides what shows a witness a gap into messages that the broker takes. */
import type { GapCrossing, SignedRing, TailRequest } from '@trustmonitor/protocol';

/** Half of the broker's limit. */
const MESSAGE_BYTES = 512 * 1_024;

export function splitCrossing(crossing: GapCrossing, rings: readonly SignedRing[]): TailRequest[] {
  const parts: Extract<TailRequest, { kind: 'rings' }>[] = [];
  let bytes = Infinity;
  for (const [offset, ring] of rings.entries()) {
    const place = crossing.places.slice(offset, offset + 1);
    const { length } = JSON.stringify([ring, place]);
    if (bytes + length > MESSAGE_BYTES) {
      parts.push({ v: 1, kind: 'rings', offset, envelopes: [], places: [] });
      bytes = 0;
    }
    parts.at(-1)?.envelopes.push(ring);
    parts.at(-1)?.places?.push(...place);
    bytes += length;
  }
  return [...parts, { ...crossing, places: [] }];
}
