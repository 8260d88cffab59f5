/** Which two failures count as the same failure at the same place. */
import { relate } from '@trustmonitor/alerting';
import { completeMonitor, type Observation, type Result } from '@trustmonitor/protocol';
import { expect, test } from 'vitest';
import { readSigns } from '../../src/messages/signs.ts';

interface Seen extends Partial<Observation> {
  readonly url?: string;
  readonly detail?: string;
  readonly region?: string;
  readonly onlyFrom?: string[];
}

function outage(id: string, name: string, seen: Seen) {
  const {
    url = `https://${id}.shop.co.uk/`,
    detail = id,
    region = 'eu',
    onlyFrom = [],
    ...more
  } = seen;
  const monitor = completeMonitor({ name: id, url });
  const response = { address: '93.184.216.34', redirects: [], ...more };
  const vote = { outcome: 'down', region, failure: { class: name, detail }, response } as Result;
  const signs = readSigns(monitor.check, [vote], onlyFrom);
  return { monitor, dependsOn: [], signs, openedAtMs: 0, settleMs: 0 };
}

const OTHER_PORT = { url: 'https://b.shop.co.uk:8443/' };
const ELSEWHERE = { address: '93.184.216.35' };
const PRIVATE = { address: '10.0.0.1' };
const certificate = (sha256: string) => ({ certificates: [{ sha256, notAfter: '' }] });

test.each<[string, Seen, Seen, string | undefined]>([
  ['server_error', { status: 502 }, { status: 502, region: 'us' }, 'address'],
  ['server_error', { status: 502 }, { status: 500 }, undefined],
  ['server_error', {}, ELSEWHERE, undefined],
  ['server_error', PRIVATE, PRIVATE, 'address'],
  ['server_error', PRIVATE, { ...PRIVATE, region: 'us' }, undefined],
  ['connect_refused', {}, OTHER_PORT, undefined],
  ['connect_timeout', {}, OTHER_PORT, 'address'],
  ['assertion_failed', {}, {}, undefined],
  ['heartbeat_missed', { address: null, detail: '' }, { address: null, detail: '' }, undefined],
  ['tls_cert_expired', certificate('a'), { ...certificate('a'), ...ELSEWHERE }, 'certificate'],
  ['tls_cert_expired', certificate('a'), certificate('b'), undefined],
  ['dns_timeout', {}, {}, 'zone'],
  ['dns_timeout', {}, { url: 'https://other.co.uk/' }, undefined],
  ['read_timeout', { onlyFrom: ['eu'] }, { onlyFrom: ['eu'], ...ELSEWHERE }, 'regions'],
  ['read_timeout', { onlyFrom: ['eu'] }, { onlyFrom: ['eu', 'us'], ...ELSEWHERE }, undefined],
])('%s with %j and %j: %s', (name, a, b, reason) => {
  expect(relate(outage('a', name, a), outage('b', name, b))?.reason).toBe(reason);
});

test('502, 503, 504 and a hang are one fault, unless a check passed a minute later', () => {
  const first = outage('a', 'server_error', { status: 502 });
  for (const other of [
    outage('b', 'server_error', { status: 503 }),
    outage('b', 'server_error', { status: 504 }),
    outage('b', 'read_timeout', {}),
    outage('b', 'connect_timeout', {}),
  ]) {
    expect(relate(other, first)?.reason).toBe('address');
    expect(relate({ ...other, passedAtMs: 60_000 }, first)).toBeNull();
  }
  expect(relate(outage('b', 'read_timeout', OTHER_PORT), first)).toBeNull();
});
