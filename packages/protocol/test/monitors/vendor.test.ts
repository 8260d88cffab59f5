import { expect, test } from 'vitest';
import {
  completeMonitor,
  subjectNameOf,
  testRunOf,
  writtenMonitor,
  type MonitorInput,
} from '../../src/index.ts';

const PAGE = { id: 'pay', name: 'Pay', type: 'vendor', url: 'https://status.example' } as const;

test('is signed as a plugin, needs agents that know it, and is written as it was', () => {
  const input = { ...PAGE, components: ['API', 'Cards, 3DS'] };
  const monitor = completeMonitor(input);
  expect(subjectNameOf(monitor.check)).toBe(
    'plugin:trustmonitor-vendor?component1=API&component2=Cards, 3DS&url=https://status.example',
  );
  expect(writtenMonitor(monitor)).toEqual(input);
  expect(writtenMonitor(completeMonitor(PAGE))).toEqual(PAGE);
});

test('regions, and the vendors with formats of their own, need agents that read them', () => {
  const input = { ...PAGE, vendorRegions: ['us-east-1', 'West Europe'] };
  expect(writtenMonitor(completeMonitor(input))).toEqual(input);
});

test.each([
  ['/health/status?eventID=7#top', '/health/status'],
  ['/?utm_source=rss', '/'],
  ['/?format=atom', '/?format=atom'],
  ['/feed.rss?product=7&token=abc123&utm_source=mail', '/feed.rss?product=7'],
])('of the address %s, evidence gets %s', (path, kept) => {
  const monitor = completeMonitor({ ...PAGE, url: PAGE.url + path });
  expect(writtenMonitor(monitor).url).toBe(PAGE.url + kept);
});

test('defaults that were written for other types do not make it ask more', () => {
  const defaults = {
    interval: '10s',
    mode: 'all' as const,
    quorum: 2,
    retries: 3,
    degradedAfter: '1s',
    assertions: ['status == 200'],
    warn: ['latency < 1s'],
  };
  expect(completeMonitor(PAGE, defaults)).toEqual(completeMonitor(PAGE));
  expect(completeMonitor(PAGE).intervalMs).toBe(60_000);
  expect(testRunOf(PAGE, defaults)).toEqual({ type: 'vendor', url: PAGE.url });
});

test.each<[MonitorInput, string]>([
  [{ interval: '59s' }, 'must be at least 1m for type vendor'],
  [{ mode: 'all' }, 'is not used by vendor'],
  [{ vendor: 'other' }, 'is not used by vendor'],
  [{ url: 'status.example' }, 'such as https://status.example.com'],
  [{ url: 'https://me:pw@status.example' }, 'only public pages'],
  [{ type: 'http', components: ['API'] }, 'write type: vendor'],
])('refuses %j', (fields, message) => {
  expect(() => completeMonitor({ ...PAGE, ...fields })).toThrow(message);
});

test('naming a vendor leaves the signed check as it is', () => {
  const api = { url: 'https://api.example' };
  expect(completeMonitor({ ...api, vendor: 'pay' })).toEqual({
    ...completeMonitor(api),
    vendor: 'pay',
  });
});
