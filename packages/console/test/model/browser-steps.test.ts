import { expect, test } from 'vitest';
import { withAction, withWay } from '../../src/model/browser-steps.ts';

test('an optional click does not become an optional expectation', () => {
  const click = { click: { text: 'Accept' }, optional: true, popup: true };
  expect(withAction(click, 'expect')).toEqual({ expect: { text: 'Accept' }, popup: true });
});

test('a step without an element loses the options that the form no longer shows', () => {
  const step = { expect: { text: 'Hello', frame: '#chat' }, optional: true, wait: '1s' };
  expect(withWay(step, 'url')).toEqual({ expect: { url: '' }, wait: '1s' });
  expect(withWay(step, 'css')).toEqual({ ...step, expect: { css: '', frame: '#chat' } });
});
