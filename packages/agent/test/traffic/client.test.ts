/** Who made a request, behind trusted proxies. */
import { expect, test } from 'vitest';
import { routeReader } from '../../src/traffic/floods/client.ts';

const routeOf = routeReader(['10.0.0.0/8', '2001:db8::/32']);

test.each([
  ['198.51.100.1:443', '1.2.3.4', '198.51.100.1', false, '1.2.3.4'],
  ['10.0.0.1', '1.2.3.4, 192.0.2.7:99, 10.1.1.1', '192.0.2.7', true, '1.2.3.4'],
  ['[2001:db8::1]:80', '2001:db9::7', '2001:db9::7', true, null],
  ['198.51.100.1', '198.51.100.1', '198.51.100.1', false, null],
  ['198.51.100.1', 'unknown', '198.51.100.1', false, null],
  ['10.0.0.1', null, '10.0.0.1', false, null],
  ['10.0.0.1', '', '10.0.0.1', false, null],
  [null, '1.2.3.4', null, false, null],
])('the client of %s for %s is the last untrusted address', (peer, header, ...expected) => {
  const { client, isForwarded, speaksFor } = routeOf(peer, header);
  expect([client, isForwarded, speaksFor]).toEqual(expected);
});

test('a proxy must be an address', () => {
  expect(() => routeReader(['proxy.example'])).toThrow(
    'proxy.example is not an address or network',
  );
});
