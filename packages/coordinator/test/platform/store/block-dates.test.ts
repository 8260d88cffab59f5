/** A block abbreviates the `date` header, and gives back whatever a target sent in it. */
import { makeUuid7 } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { packHour, unpackResults, unpackRounds } from '../../../src/platform/store/rounds/block.ts';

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

const TEXT_ONLY = {
  rounds:
    'YhMAgMD3czNfiZcN7+NgslTF5BZssqlFhJqcZBAI/7VAIs0yyTjH3Mbw6Gm0jKAap4U+f0M/XabZvY07ZKtWhdly46i9rdfzKMk2IMbow2XbOUfxy6/IeYmUgAxyBlbSYSEU8nNZAQ==',
  results:
    'gicAgPjGtoe6kt4tIxtioeCNJl88qT490EQCTCyQEKIsTDCg0nY4yFWOdj/oxlg5jwY5aNFdIKTesORIMmvv1SOfAgopIqVnB3OGf3jJC86MH3F3W1tQQTs/42A/hHqZSCaKvO04wxOqWZhmYXLQHvbA7pZFUc33+DMGF5aeRYm/Mg==',
};

test('dates come back as they were', async () => {
  const packed = await packHour(rounds, results);
  expect(await unpackResults(rounds, packed.results)).toEqual(results);
});

test('a block of compressed text alone, as 0.6.0 wrote it after an upgrade, is read', async () => {
  const packed = await unpackRounds('shop', Buffer.from(TEXT_ONLY.rounds, 'base64'));
  expect(packed).toEqual(rounds);
  expect(await unpackResults(packed, Buffer.from(TEXT_ONLY.results, 'base64'))).toEqual(results);
});
