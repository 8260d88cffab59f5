import { expect, test } from 'vitest';
import { asideOfRestored } from '../../src/model/type-change.ts';

const url = 'https://shop.example/';

test('a browser’s steps are set aside when a journey’s replace them', () => {
  const steps = [{ click: { text: 'Sign in' } }];
  expect(asideOfRestored({ type: 'browser', url, steps }, 'journey')).toEqual({
    browser: { steps },
  });
});

test('a restored draft of another type knows the settings that it lacks', () => {
  const http = { headers: { accept: 'text/html' } };
  expect(asideOfRestored({ name: 'Shop', url, http }, 'tcp')).toEqual({ http: { http } });
  expect(asideOfRestored({ name: 'Shop', url, http }, 'http')).toEqual({});
});
