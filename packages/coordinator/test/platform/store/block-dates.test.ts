/** A block abbreviates the `date` header, and gives back whatever a target sent in it. */
import { brotliDecompressSync } from 'node:zlib';
import { makeUuid7 } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { packHour, unpackResults } from '../../../src/platform/store/blocks/block.ts';

const T0 = Date.UTC(2026, 2, 10, 12, 0, 0, 700);
const USUAL = 'Tue, 10 Mar 2026 12:00:01 GMT';
const DATES = [
  ...[USUAL, 'Tue, 10 Mar 2026 12:00:00 GMT', 'Tue, 10 Mar 2026 11:59:58 GMT'],
  ...[
    'Mon, 10 Mar 2026 12:00:01 GMT',
    'Thu, 01 Jan 1970 00:00:00 GMT',
    `${'x'.repeat(25)} GMT`,
    '~1',
  ],
];

const id = makeUuid7(T0, new Uint8Array(10));
const times = { openedAtMs: T0, closedAtMs: T0 };
const rounds = [
  {
    id,
    monitor: 'shop',
    ...times,
    revision: 1,
    verdict: 'up' as const,
    required: 1,
    members: [],
    votes: [],
  },
];
const results = DATES.map((date, index) => ({
  round: id,
  leaf: JSON.stringify({ date }),
  batch: 1,
  index,
  counted: true,
  receivedAtMs: T0,
}));

test.each([false, true])('dates come back as they were (legacy: %s)', async (isLegacy) => {
  const packed = await packHour(rounds, results, isLegacy);
  expect(await unpackResults(rounds, packed.results)).toEqual(results);
});

test('earlier releases get them in full', async () => {
  const packed = await packHour(rounds, results, true);
  expect(brotliDecompressSync(packed.results).toString()).toContain(USUAL);
});
