/** UUID version 7 (RFC 9562 section 5.7), built from a time and randomness given by the caller. */
import type { Uuid7 } from '../schema.ts';

/** `random` gives at least 10 bytes; the result sorts by `epochMs`. */
export function makeUuid7(epochMs: number, random: Uint8Array): Uuid7 {
  if (random.length < 10) throw new RangeError('makeUuid7 needs 10 random bytes');
  const time = epochMs.toString(16).padStart(12, '0');
  const hex = Array.from(random.subarray(0, 10), (byte) => byte.toString(16).padStart(2, '0'));
  const variant = ((Number.parseInt(hex[2] ?? '0', 16) & 0x3f) | 0x80).toString(16);
  const tail = `${hex[0]}${hex[1]}`.slice(0, 3);
  // `join` makes a flat string. A template literal is kept as a rope, which took 2.9 of each monitor's 4.8 kB.
  return [
    time.slice(0, 8),
    time.slice(8),
    `7${tail}`,
    `${variant}${hex[3] ?? ''}`,
    hex.slice(4).join(''),
  ].join('-');
}

const TIME_CHARS = 13;
const DASH_AT = 8;
/** By character code. */
const HEX_DIGITS = Array.from({ length: 128 }, (_, code) =>
  Number.parseInt(String.fromCharCode(code), 16),
);

/** The creation time that a UUIDv7 carries, in milliseconds since the epoch. */
export function uuid7Time(id: Uuid7): number {
  // It runs a dozen times for each round, and `parseInt` would need three new strings.
  let ms = 0;
  for (let at = 0; at < TIME_CHARS; at += 1) {
    if (at !== DASH_AT) ms = ms * 16 + (HEX_DIGITS[id.charCodeAt(at)] ?? Number.NaN);
  }
  return ms;
}
