import { expect, test } from 'vitest';
import { withAction } from '../../src/model/browser-steps.ts';

test('an optional click does not become an optional expectation', () => {
  const click = { click: { text: 'Accept' }, optional: true, popup: true };
  expect(withAction(click, 'expect')).toEqual({ expect: { text: 'Accept' }, popup: true });
});
