/** Who made a request, behind trusted proxies. */
import { expect, test } from 'vitest';
import { clientReader } from '../../src/traffic/floods/client.ts';

test('the client is the last untrusted address', () => {
  const clientOf = clientReader(['10.0.0.0/8', '2001:db8::/32']);
  expect(clientOf('198.51.100.1:443', '1.2.3.4')).toBe('198.51.100.1');
  expect(clientOf('10.0.0.1', '1.2.3.4, 192.0.2.7:99, 10.1.1.1')).toBe('192.0.2.7');
  expect(clientOf('[2001:db8::1]:80', '2001:db9::7')).toBe('2001:db9::7');
  expect(clientOf('10.0.0.1', null)).toBe('10.0.0.1');
  expect(clientOf(null, '1.2.3.4')).toBeNull();
  expect(() => clientReader(['proxy.example'])).toThrow(
    'proxy.example is not an address or network',
  );
});
