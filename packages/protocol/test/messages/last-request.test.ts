import { expect, test } from 'vitest';
import { completeMonitor, lastOriginOf } from '../../src/index.ts';

test.each([
  [[], 'https://shop.example'],
  [['https://www.shop.example:8443/'], 'https://www.shop.example:8443'],
  [['http://[::1]:81/a'], 'http://[::1]:81'],
  [['https://[secret].example/'], null],
])('after the redirects %j the last request went to %s', (redirects, origin) => {
  const { check } = completeMonitor({ name: 'shop', url: 'https://shop.example/a?b' });
  expect(lastOriginOf(check, { response: { redirects } })).toBe(origin);
});

test.each([
  [['login'], 'https://login.example'],
  [['login', 'order', 'logout'], 'https://shop.example'],
  [['login', 'order', 'pay'], null],
])('after the steps %j the last deciding request went to %s', (names, origin) => {
  const { check } = completeMonitor({
    name: 'order',
    type: 'journey',
    steps: [
      { name: 'login', request: { url: 'https://login.example/' }, save: { next: 'json($.next)' } },
      { name: 'order', request: { url: 'https://shop.example/${next}' } },
      { name: 'pay', request: { url: '${next}' } },
      { name: 'logout', request: { url: 'https://login.example/out' }, always: true },
    ],
  });
  expect(lastOriginOf(check, { response: null, steps: names.map((name) => ({ name })) })).toBe(
    origin,
  );
});
