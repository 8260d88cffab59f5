import { describe, expect, test } from 'vitest';
import { isEverything, isSelected, type Selector } from '../../src/index.ts';

const monitor = {
  id: 'checkout-eu',
  name: 'Checkout (EU)',
  group: 'Shop',
  labels: { team: 'payments', tier: '1' },
};

describe('a selector fits', () => {
  test.each<[string, Selector, boolean]>([
    ['everything when it says nothing', {}, true],
    ['an id', { monitors: ['checkout-eu'] }, true],
    ['a name', { monitors: ['Checkout (EU)'] }, true],
    ['a part of a name', { monitors: ['Checkout*'] }, true],
    ['no other id', { monitors: ['checkout'] }, false],
    ['one of several patterns', { monitors: ['api-*', 'checkout-*'] }, true],
    ['a star that stands for nothing', { monitors: ['checkout-eu*'] }, true],
    ['a part in the middle', { monitors: ['*out*eu'] }, true],
    ['no part twice', { monitors: ['checkout-*-eu'] }, false],
    ['no ends that overlap', { monitors: ['checkout-eu*eu'] }, false],
    ['a group', { groups: ['Sh*'] }, true],
    ['every label that is named', { labels: { team: 'pay*', tier: '1' } }, true],
    ['not when one label differs', { labels: { team: 'payments', tier: '2' } }, false],
    ['not when a label is missing', { labels: { region: '*' } }, false],
    ['only when every field fits', { monitors: ['*'], groups: ['Other'] }, false],
  ])('%s', (_name, selector, expected) => {
    expect(isSelected(monitor, selector)).toBe(expected);
  });

  test('no monitor without a group by its group', () => {
    expect(isSelected({ ...monitor, group: null }, { groups: ['*'] })).toBe(false);
  });
});

test('a label that is named like a property of objects is a label like any other', () => {
  const selector = { labels: { constructor: '*' } };
  expect(isSelected({ id: 'a', group: null, labels: {} }, selector)).toBe(false);
  expect(isSelected({ id: 'a', group: null, labels: { constructor: 'x' } }, selector)).toBe(true);
});

test('any number of stars is everything', () => {
  expect(['*', '**', '*a'].map((one) => isEverything({ monitors: [one] }))).toEqual([
    true,
    true,
    false,
  ]);
});
