/** What the coordinator derives from the descriptions of the check types. */
import { hostsOf } from '@trustmonitor/probes/borrowed';
import { CHECK_KINDS, completeMonitor } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { listDomains } from '../../../src/alerting/domain-expiry/problem.ts';

const checkOf = (input: object) => completeMonitor({ name: 'shop', ...input }).check;
const step = (name: string) => ({ name, request: { url: `https://www.${name}.com/` } });

test.each([
  [{ url: 'https://www.shop.com/' }, ['shop.com']],
  [{ type: 'websocket', url: 'wss://live.shop.com/' }, ['shop.com']],
  [{ type: 'tcp', host: 'db.shop.com', port: 5432 }, ['shop.com']],
  [{ type: 'browser', url: 'https://www.shop.com/' }, ['shop.com']],
  [
    { type: 'browser', url: 'https://shop.com/', steps: [{ open: 'https://bank.com/' }] },
    ['shop.com', 'bank.com'],
  ],
  [{ type: 'journey', steps: [step('shop'), step('bank')] }, ['shop.com', 'bank.com']],
  [{ type: 'heartbeat', heartbeat: { period: '1h' } }, []],
])('%j depends on the domains %j', (input, domains) => {
  expect(listDomains(checkOf(input))).toEqual(domains);
});

test('the name server of a look-up is among the hosts that a borrowed place would learn', () => {
  const dns = { type: 'dns', host: 'shop.com' };
  expect(hostsOf(checkOf(dns))).toEqual(['shop.com']);
  expect(hostsOf(checkOf({ ...dns, dns: { server: '10.0.0.2:53' } }))).toEqual([
    'shop.com',
    '10.0.0.2',
  ]);
});

test.each(
  CHECK_KINDS.filter(({ type, target }) => target !== null && !['plugin', 'vendor'].includes(type)),
)('the domain of a $type monitor is watched', ({ type, target, schemes }) => {
  const place =
    target?.field === 'url'
      ? { url: `${schemes.at(-1) ?? 'https'}://www.shop.com${type === 'docker' ? '/web' : ''}` }
      : { host: 'www.shop.com', ...(target?.port === 'required' && { port: 443 }) };
  const own = type === 'udp' ? { udp: { send: 'ping' } } : {};
  expect(listDomains(checkOf({ type, ...place, ...own }))).toEqual(['shop.com']);
});
