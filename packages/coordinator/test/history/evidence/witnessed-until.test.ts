/** Where an incident ends that was open when the server was lost. */
import { expect, test } from 'vitest';
import { witnessedUntilMs } from '../../../src/history/evidence/gap/find-gap.ts';

test.each([
  ['one of three cannot lengthen it', [10, 999, 11], 3, 11],
  ['nor shorten it', [10, 0, 11], 3, 10],
  ['two of five cannot lengthen it', [10, 999, 11, 998, 12], 5, 12],
  ['of two, the earlier counts', [999, 10], 2, 10],
  ['one among several is not believed', [999], 3, 0],
  ['the only witness is', [10], 1, 10],
])('%s', (_what, times, witnessCount, expected) => {
  const ahead = times.map((cosignedAtMs) => ({ cosignedAtMs }));
  expect(witnessedUntilMs(ahead, witnessCount)).toBe(expected);
});
