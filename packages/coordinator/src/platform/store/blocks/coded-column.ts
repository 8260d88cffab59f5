/**
 * Codes a column of `columns.ts` as one line and some bits, where that is smaller than compressed text.
 * A timing takes about two bytes this way, and three and a half as digits.
 *
 *     ["same", value]                            all values are equal
 *     ["hex", digits]                            strings of random bytes, which follow as they are
 *     ["base64", bytes]                          likewise
 *     ["rice", prefix, isDelta, base, k, ...far] integers less `base`, in the Rice code with parameter `k`
 *
 * An integer far from the others is an escape in the bits, and one of `far`.
 */
import type { BitReader, BitWriter } from './bits.ts';

/** Starts the line. It cannot occur in JSON text. */
export const CODED = '\u0002';

type Rice = ['rice', prefix: string, isDelta: 0 | 1, base: number, k: number, ...far: number[]];
type Code = ['same', value: string] | ['hex', digits: number] | ['base64', bytes: number] | Rice;

const FEWEST_VALUES = 8;
/** Text is better for a few large values that repeat. */
const FEWEST_DISTINCT = 6;
/** Shorter texts are more often words than digests. */
const FEWEST_BASE64_BYTES = 16;
const ESCAPE = 16;
/** About what a value in `far` takes. */
const FAR_BITS = 48;
/** `1 << k` is exact only below 31. */
const LARGEST_K = 24;

/** As `String` writes them, and small enough for exact differences. `+` is a shorthand for times. */
const INTEGER = /^\+?(?:0|-?[1-9]\d{0,13})$/;
const HEX = /^"(?:[0-9a-f]{2}){4,}"$/;

/** Null if the column is to stay text. */
export function codeColumn(values: readonly string[], bits: BitWriter): string | null {
  const code = values.length < FEWEST_VALUES ? null : chooseAndWrite(values, bits);
  return code === null ? null : CODED + JSON.stringify(code);
}

function chooseAndWrite(values: readonly string[], bits: BitWriter): Code | null {
  const [first = ''] = values;
  if (values.every((value) => value === first)) return ['same', first];
  const distinct = new Set(values).size;
  if (distinct < FEWEST_DISTINCT) return null;
  const prefix = first.startsWith('+') ? '+' : '';
  if (values.every((value) => INTEGER.test(value) && value.startsWith('+') === (prefix === '+'))) {
    return writeIntegers(
      prefix,
      values.map((value) => Number(value.slice(prefix.length))),
      bits,
    );
  }
  if (distinct < values.length || values.some(({ length }) => length !== first.length)) return null;
  if (values.every((value) => HEX.test(value))) {
    for (const value of values) bits.writeBytes(Buffer.from(value.slice(1, -1), 'hex'));
    return ['hex', first.length - 2];
  }
  return writeBase64(values, bits);
}

/** Only what encodes to the same text again: the decoder of Node.js accepts much else. */
function writeBase64(values: readonly string[], bits: BitWriter): Code | null {
  const decoded = values.map((value) => Buffer.from(value.slice(1, -1), 'base64'));
  const length = decoded[0]?.length ?? 0;
  const isExact = (bytes: Buffer, i: number): boolean =>
    bytes.length === length && `"${bytes.toString('base64')}"` === values[i];
  if (length < FEWEST_BASE64_BYTES || !decoded.every(isExact)) return null;
  for (const bytes of decoded) bits.writeBytes(bytes);
  return ['base64', length];
}

function writeIntegers(prefix: string, integers: readonly number[], bits: BitWriter): Rice {
  const plain = fit(integers);
  const deltas = fit(integers.map((value, i) => value - (integers[i - 1] ?? 0)));
  const best = deltas.size < plain.size ? deltas : plain;
  const { values, base, k } = best;
  const far = [];
  for (const value of values) {
    const quotient = quotientOf(value - base, k);
    if (quotient === ESCAPE) {
      bits.write(0, ESCAPE);
      far.push(value);
    } else {
      bits.write(1, quotient + 1);
      bits.write((value - base) % (1 << k), k);
    }
  }
  return ['rice', prefix, best === deltas ? 1 : 0, base, k, ...far];
}

const quotientOf = (offset: number, k: number): number =>
  offset < 0 ? ESCAPE : Math.min(ESCAPE, Math.floor(offset / (1 << k)));

/** The parameters with the fewest bits. A few low values must not widen all others. */
function fit(values: readonly number[]) {
  const sorted = new Float64Array(values).sort();
  const median = sorted[sorted.length >> 1] ?? 0;
  const lowest = median - 4 * (median - (sorted[sorted.length >> 3] ?? 0));
  const base = sorted.find((value) => value >= lowest) ?? median;
  const withK = (wanted: number) => {
    const k = Math.min(wanted, LARGEST_K);
    let size = 0;
    for (const value of values) {
      const quotient = quotientOf(value - base, k);
      size += quotient + (quotient === ESCAPE ? FAR_BITS : 1 + k);
    }
    return { values, base, k, size };
  };
  const k = Math.floor(Math.log2(median - base + 1));
  const [narrow, wide] = [withK(k), withK(k + 1)];
  return wide.size < narrow.size ? wide : narrow;
}

/** The `count` values of a line of `codeColumn`. */
export function decodeColumn(line: string, count: number, bits: BitReader): string[] {
  const code = JSON.parse(line.slice(CODED.length)) as Code;
  if (code[0] === 'same') return Array<string>(count).fill(code[1]);
  if (code[0] === 'rice') return readIntegers(code, count, bits);
  const [encoding, size] = code;
  const bytes = encoding === 'hex' ? size / 2 : size;
  return Array.from({ length: count }, () => `"${bits.readBytes(bytes).toString(encoding)}"`);
}

function readIntegers([, prefix, isDelta, base, k, ...far]: Rice, count: number, bits: BitReader) {
  let before = 0;
  return Array.from({ length: count }, () => {
    let quotient = 0;
    while (quotient < ESCAPE && bits.read(1) === 0) quotient += 1;
    const value =
      quotient === ESCAPE ? (far.shift() ?? 0) : base + quotient * (1 << k) + bits.read(k);
    before = isDelta === 1 ? before + value : value;
    return prefix + String(before);
  });
}
