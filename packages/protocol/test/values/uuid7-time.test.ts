import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { makeUuid7, uuid7Time } from '../../src/index.ts';

test('an id gives back the time that it was made of', async () => {
  await fc.assert(
    fc.property(fc.nat(2 ** 48 - 1), (ms) => {
      expect(uuid7Time(makeUuid7(ms, new Uint8Array(10)))).toBe(ms);
    }),
  );
});

test('the example of RFC 9562, appendix A.6, has its time', () => {
  expect(uuid7Time('017F22E2-79B0-7CC3-98C4-DC0C0C07398F')).toBe(Date.UTC(2022, 1, 22, 19, 22, 22));
});
