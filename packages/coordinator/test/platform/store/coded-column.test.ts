/** Columns with coded numbers give back the texts that they were made of. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BitReader, BitWriter } from '../../../src/platform/store/blocks/bits.ts';
import { fromColumns, toColumns } from '../../../src/platform/store/blocks/columns.ts';

function pack(texts: readonly string[]) {
  const writer = new BitWriter();
  const text = toColumns(texts, [], writer);
  const bits = writer.bytes();
  return { size: text.length + bits.length, back: fromColumns(text, [], new BitReader(bits)) };
}

const integers = (min: number, max: number) => fc.integer({ min, max }).map(String);
const hex = (bytes: number) =>
  fc
    .uint8Array({ minLength: bytes, maxLength: bytes })
    .map((some) => `"${Buffer.from(some).toString('hex')}"`);
const base64 = (bytes: number) =>
  fc
    .uint8Array({ minLength: bytes, maxLength: bytes })
    .map((some) => `"${Buffer.from(some).toString('base64')}"`);
const odd = fc.constantFrom(
  ...['-0', '007', '1e3', '1.0', '99999999999999', '-99999999999999', '9007199254740993'],
  ...['null', '"ABCDEF01"', '"\\u0002[]"', '"é😀"', '0'],
  // As long as 32 bytes in Base64, but not how those are written.
  ...['_=', 'B=', '==', 'AA', ' ='].map((end) => `"${'A'.repeat(42)}${end}"`),
);
const usual = fc.constantFrom(
  ...[integers(0, 9), integers(-500, 500), integers(20_000, 25_000), integers(0, 2 ** 40)],
  ...[hex(4), hex(32), base64(32), base64(64), fc.constant('"same"')],
);
const column = usual.chain((values) =>
  fc.array(fc.oneof({ arbitrary: values, weight: 60 }, { arbitrary: odd, weight: 1 }), {
    minLength: 40,
    maxLength: 40,
  }),
);

test('any values come back as they were written', async () => {
  await fc.assert(
    fc.property(fc.array(column, { maxLength: 5 }), fc.nat(40), (columns, split) => {
      const texts = Array.from({ length: 40 }, (_, i) => {
        const values = columns.map((one) => one[i]).join();
        return i < split ? `[${values}]` : `{"other":[${values}]}`;
      });
      expect(pack(texts).back).toEqual(texts);
    }),
    { numRuns: 300 },
  );
});

test('timings of twelve bits take less than two bytes, also beside outliers', () => {
  const timings = Array.from({ length: 1_000 }, (_, i) => 100_000 + ((i * i * 7_919) % 4_093));
  const texts = timings
    .with(3, 1)
    .with(9, 30_000_000_000)
    .map((us) => `[${us}]`);
  const { size, back } = pack(texts);
  expect(back).toEqual(texts);
  // The order of the forms is two characters a text, which brotli removes.
  expect(size / texts.length - 2).toBeLessThan(1.8);
});
