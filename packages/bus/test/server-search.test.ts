import { expect, test } from 'vitest';
import { ServerSearch } from '../src/server-search.ts';

/** The seconds at which it moves within two minutes. */
function listMoves(isHeard: (second: number) => boolean, hasOtherServers = true): number[] {
  const bus = { connected: true, hasOtherServers, switchServer: () => Promise.resolve() };
  const search = new ServerSearch(bus, 3_000);
  return Array.from({ length: 120 }, (_, s) => s).filter((s) => search.note(isHeard(s), s * 1_000));
}

test('it goes round the cluster quickly, and then once a minute', () => {
  expect(listMoves(() => false)).toEqual([3, 8, 13, 18, 78]);
});

test('it stays where the other side is heard, and is quick again after that', () => {
  expect(listMoves((s) => s >= 20 && s < 110)).toEqual([3, 8, 13, 18, 113, 118]);
});

test('it never leaves the only server', () => {
  expect(listMoves(() => false, false)).toEqual([]);
});
