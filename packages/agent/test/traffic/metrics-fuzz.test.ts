/** The readers of a proxy's metrics, on drawn input. */
import { INPUT_LIMITS } from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { readProtobuf } from '../../src/traffic/metrics/protobuf-format.ts';
import { readText } from '../../src/traffic/metrics/text-format.ts';

const RUNS = { numRuns: isLongRun ? 30_000 : 300 };

const TOKENS = 'a|a_bucket|a_sum|le="|{|}|"|\\|=|,| |#|\n|\r|\u2028|1|+Inf|NaN'.split('|');
const noise = fc.string({
  unit: fc.oneof(fc.constantFrom(...TOKENS), fc.string({ unit: 'binary', maxLength: 1 })),
  maxLength: 30,
});

const sample = fc.record({
  name: fc.stringMatching(/^[a-z:]{1,10}_total$/),
  labels: fc.dictionary(fc.stringMatching(/^x\w{0,5}$/), noise, { maxKeys: 4 }),
  value: fc.double(),
  after: fc.constantFrom('', '\r', ' 1700000000000', ' # {trace_id="a"} 0.5'),
});

const escape = (text: string) => text.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n');

test('samples are read as they were written', async () => {
  await fc.assert(
    fc.property(fc.uniqueArray(sample, { selector: ({ name }) => name }), (samples) => {
      const lines = samples.map(({ name, labels, value, after }) => {
        const pairs = Object.entries(labels).map(([key, text]) => `${key}="${escape(text)}"`);
        const number = Object.is(value, -0) ? '-0' : String(value).replace('Infinity', 'Inf');
        const inside = pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
        return `# HELP ${name} A\u2028b 1\n${name}${inside} ${number}${after}\n`;
      });
      expect(readText(lines.join(''))).toEqual(
        samples.map(({ name, labels, value }) => ({ name, labels, value, buckets: [], sum: 0 })),
      );
    }),
    RUNS,
  );
});

test('no text changes the line after it', async () => {
  await fc.assert(
    fc.property(noise, (text) => {
      const found = readText(`${text}\nlast{b="c"} 7`).filter(({ name }) => name === 'last');
      expect(found).toMatchObject([{ labels: { b: 'c' }, value: 7 }]);
    }),
    RUNS,
  );
});

test('any bytes are protobuf, or a RangeError', async () => {
  const tag = fc.oneof(fc.nat(12), fc.constantFrom(0x22, 0x3a, 0x62, 0x6a), fc.nat(255));
  await fc.assert(
    fc.property(fc.array(tag, { maxLength: 40 }), (bytes) => {
      try {
        readProtobuf(Uint8Array.of(bytes.length, ...bytes));
      } catch (error) {
        expect(error).toBeInstanceOf(RangeError);
      }
    }),
    RUNS,
  );
});

test.each(['a', ' ', '{', '} ', 'a="', 'a="b",', '\\"'])(
  'a line of %j may fill the limit',
  (unit) => {
    const count = Math.floor((INPUT_LIMITS['metrics-line-characters'].value - 10) / unit.length);
    for (const start of ['m{', 'm{a="'])
      expect(readText(`${start}${unit.repeat(count)}} 1\nlast 7`).at(-1)?.value).toBe(7);
    expect(() => readText(`m{${unit.repeat(count + 11)}`)).toThrow(
      '(limit metrics-line-characters)',
    );
  },
);

test('samples are counted', () => {
  const text = 'a 1\n'.repeat(INPUT_LIMITS['metrics-samples'].value + 1);
  expect(() => readText(text)).toThrow('the metric a: more than 1,000,000 samples');
});
