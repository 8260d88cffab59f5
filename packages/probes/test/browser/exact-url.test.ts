import { expect, test } from 'vitest';
import { isExactlyAt } from '../../src/browser/runner/steps.ts';

test.each([
  ['/account', '/account/?new=1#top', true],
  ['/account', '/account/login', false],
  ['/account', '/old/account', false],
  ['https://shop.example/', '/', true],
  ['https://shop.example/', '/go', false],
  ['/', '/#/login', false],
  ['/orders/*', '/orders/a17', true],
  ['/orders/*', '/orders/error', false],
  ['/#/orders/*', '/?a=1#/orders/12?b=2', true],
  ['/find?q=1', '/find?q=12', false],
])('exactly %s, at %s: %s', (expected, path, matches) => {
  expect(isExactlyAt(`https://shop.example${path}`, expected)).toBe(matches);
});
