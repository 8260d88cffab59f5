import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  indexByTraits,
  isSelected,
  listTraits,
  listWantedTraits,
  TraitIndex,
  type Selector,
} from '../../src/index.ts';

const word = fc.constantFrom('a', 'b', 'ab', 'c');
const pattern = fc.oneof(word, fc.constantFrom('*', 'a*', '*b'));
const patterns = fc.array(pattern, { minLength: 1, maxLength: 2 });
const label = fc.constantFrom('team', 'tier');
const monitors = fc.array(
  fc.record({ id: word, name: word, group: fc.option(word), labels: fc.dictionary(label, word) }),
);
const selectors: fc.Arbitrary<Selector> = fc.record(
  { monitors: patterns, groups: patterns, labels: fc.dictionary(label, pattern) },
  { requiredKeys: [] },
);

test('the candidates include all that a selector matches, in their order', async () => {
  await fc.assert(
    fc.property(monitors, selectors, (all, selector) => {
      const candidates = indexByTraits(all, listTraits)(listWantedTraits([selector]));
      const select = (some: typeof all) => some.filter((one) => isSelected(one, selector));
      expect(select(candidates)).toEqual(select(all));
    }),
    { numRuns: 1_000 },
  );
});

test('an item keeps its place until it is deleted', () => {
  const index = new TraitIndex<string>();
  index.add('first', ['x']);
  index.add('second', ['y']);
  index.add('other', ['z']);
  index.add('first', ['y']);
  expect(index.find(['y'])).toEqual(['first', 'second']);
  index.delete('first');
  expect(index.find(['x', 'y'])).toEqual(['second']);
  index.add('first', ['x']);
  expect(index.find(['x', 'y'])).toEqual(['second', 'first']);
});
