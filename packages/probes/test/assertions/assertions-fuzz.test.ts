/** Assertions as people may write them, from their text to their compiled expressions. The round trip of valid ones is tested with the grammar. */
import {
  completeMonitor,
  formatAssertion,
  isTrustMonitorError,
  monitorInputParser,
  parseAssertion,
  schemaFileOf,
} from '@trustmonitor/protocol';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { validateCheck } from '../../src/index.ts';

const RUNS = { numRuns: isLongRun ? 30_000 : 500 };
/** A little less than a monitor allows. */
const LONG_CHARS = 69_000;

const VALID = [
  'status in 200..204, 3xx',
  'latency.tls < 1.5s',
  'body not matches "a(b|c)+\\\\d"',
  "text contains 'a'",
  'header(x-a) == "b"',
  'json($.a[?@.b > 1].c) >= -1.5e3',
  'jsonSchema({"items":{"$ref":"#"},"pattern":"a+"})',
  'size <= 5KiB',
  'tls.version >= "1.2"',
  'traffic.errorRate < 1%',
];
const TOKENS = ['"', "'", '\\', '(', ')', '[', '{', ' ', '\n', '9', '.', ',', '-', 'a', '!', '[?@'];

/** Whether a monitor may have it. An error without a code is thrown. */
function isAccepted(text: string): boolean {
  try {
    schemaFileOf(text);
    const input = { url: 'https://a.example/', labels: { service: 'a' }, assertions: [text] };
    validateCheck(completeMonitor(monitorInputParser.parse(input), {}).check);
    return true;
  } catch (error) {
    if (!isTrustMonitorError(error) || error.code === 'internal') throw error;
    return false;
  }
}

test.each(VALID)('%s is accepted', (text) => {
  expect(isAccepted(text)).toBe(true);
});

test('a damaged assertion is refused with a code, or is formatted as what it means', async () => {
  const noise = fc.string({
    unit: fc.oneof(fc.constantFrom(...TOKENS), fc.string({ unit: 'binary', maxLength: 1 })),
    maxLength: 3,
  });
  await fc.assert(
    fc.property(
      fc.constantFrom(...VALID),
      fc.nat(),
      fc.nat(3),
      noise,
      (valid, place, lost, added) => {
        const at = place % (valid.length + 1);
        const text = valid.slice(0, at) + added + valid.slice(at + lost);
        if (!isAccepted(text) || text.includes('traffic.')) return;
        const assertion = parseAssertion(text);
        expect(parseAssertion(formatAssertion(assertion))).toEqual(assertion);
      },
    ),
    RUNS,
  );
});

test.each(isLongRun ? TOKENS : [' ', '(', '9'])(
  'a long run of %j is refused with a code',
  (unit) => {
    const run = unit.repeat(LONG_CHARS / unit.length);
    for (const valid of VALID) {
      for (const { index } of valid.matchAll(/(?<=[ ("])|$/g)) {
        expect(isAccepted(`${valid.slice(0, index)}${run}x${valid.slice(index)} ?`)).toBe(false);
      }
    }
  },
);
