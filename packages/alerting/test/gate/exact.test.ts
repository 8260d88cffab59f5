/** Compares the gate's exact tests with exhaustive enumeration. */
import { expect, test } from 'vitest';
import { binomialTail, exceedance, fisherExact } from '../../src/gate/exact.ts';
import { histogramOf, trafficFacts } from '../../src/index.ts';
import { hasFastRequests, hasFewErrors } from '../../src/gate/requests.ts';

/** Every choice of `size` from 0 to `of` - 1. */
function* choices(of: number, size: number, from = 0): Generator<number[]> {
  if (size === 0) yield [];
  else
    for (let first = from; first <= of - size; first += 1)
      for (const rest of choices(of, size - 1, first + 1)) yield [first, ...rest];
}

const shareOf = (all: Iterable<number[]>, isMeant: (choice: number[]) => boolean): number => {
  const found = [...all].map(isMeant);
  return found.filter(Boolean).length / found.length;
};

test("Fisher's exact test counts the ways in which the hits can fall", () => {
  // The lady who tasted tea: all four cups right, or three of them.
  expect(fisherExact({ hits: 4, all: 4 }, { hits: 0, all: 4 })).toBeCloseTo(1 / 70, 10);
  expect(fisherExact({ hits: 3, all: 4 }, { hits: 1, all: 4 })).toBeCloseTo(17 / 70, 10);
  for (const [own, ownHits, others, othersHits] of [
    [5, 4, 7, 2],
    [3, 2, 9, 1],
    [6, 6, 5, 1],
  ] as const) {
    const hits = ownHits + othersHits;
    const isMeant = (own_: number[]) => own_.filter((one) => one < hits).length >= ownHits;
    expect(fisherExact({ hits: ownHits, all: own }, { hits: othersHits, all: others })).toBeCloseTo(
      shareOf(choices(own + others, own), isMeant),
      10,
    );
  }
  // 10 of 100,000 against 1 of a million: no overflow, and no chance.
  expect(fisherExact({ hits: 10, all: 1e5 }, { hits: 1, all: 1e6 })).toBeLessThan(1e-7);
});

test('the exceedance test counts the possible orderings of both samples', () => {
  for (const [own, above, others, rank] of [
    [5, 3, 7, 2],
    [4, 4, 6, 1],
    [6, 5, 4, 3],
  ] as const) {
    const isMeant = (places: number[]): boolean => {
      const rest = Array.from({ length: own + others }, (_, i) => i).filter(
        (i) => !places.includes(i),
      );
      const limit = rest.at(-rank)!;
      return places.filter((place) => place > limit).length >= above;
    };
    expect(exceedance({ above, all: own }, { rank, all: others })).toBeCloseTo(
      shareOf(choices(own + others, own), isMeant),
      10,
    );
  }
});

test('the binomial test adds up the tail', () => {
  expect(binomialTail({ hits: 2, all: 3 }, 0.5)).toBe(1 / 2);
  expect(binomialTail({ hits: 3, all: 10 }, 0.01)).toBeCloseTo(1.1385e-4, 7);
  expect(binomialTail({ hits: 1, all: 100 }, 0.01)).toBe(1);
});

/** Requests with these durations in ms, some of them failed. */
const requests = (count: number, ms: (i: number) => number, errors = 0) => ({
  ...histogramOf(Array.from({ length: count }, (_, i) => ms(i) * 1_000)),
  requests: count,
  errors,
});
const usual = (i: number): number => 50 + (i % 100);
const ALIKE = requests(1_000, usual, 2);

test.each([
  ['all failed after 1.5 s', requests(100, () => 1_500, 100), ['failed', 'failed']],
  ['as good as the others', requests(100, usual), ['passed', 'passed']],
  ['one error in a hundred', requests(100, usual, 1), ['passed', 'passed']],
  ['one in ten is slow', requests(100, (i) => (i % 10 === 0 ? 900 : 80)), ['passed', 'failed']],
  ['two requests, both good', requests(2, usual), ['unknown', 'unknown']],
  ['none', requests(0, usual), ['unknown', 'unknown']],
  ['five, all failed', requests(5, usual, 5), ['failed', 'unknown']],
])('a canary: %s', (_what, own, expected) => {
  const facts = trafficFacts(own, ALIKE, { windowMs: 30_000, maxP99Us: 1_000_000 });
  expect([hasFewErrors(facts).result, hasFastRequests(facts, 1_000_000).result]).toEqual(expected);
});
