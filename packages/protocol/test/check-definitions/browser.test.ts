import { expect, test } from 'vitest';
import {
  Bundle,
  completeMonitor,
  completeMonitorWithSecrets,
  hasFieldSince5,
  monitorInputParser,
  writtenMonitor,
} from '../../src/index.ts';

const url = 'https://shop.example/login';
const complete = (fields: object) =>
  completeMonitorWithSecrets(monitorInputParser.parse({ name: 'A', type: 'browser', ...fields }));

const SIGN_IN = [
  { open: `${url}?token=abcd` },
  { fill: { label: 'Password', with: 'open-sesame' } },
  { click: { role: 'button', name: 'Sign in' }, timeout: '3s' },
];

test('a password is a secret even if it is not marked, and the monitor is written back as it was', () => {
  const { monitor, secrets } = complete({
    steps: SIGN_IN,
    warn: ['page.cls < 0.1', 'page.lcp < 2s'],
  });
  expect(secrets).toEqual({ 'steps.0.http.query.token': 'abcd', 'steps.1.fill': 'open-sesame' });
  expect(JSON.stringify(monitor)).not.toMatch(/abcd|sesame/);
  expect(monitor.check.timeoutMs).toBe(30_000);
  const written = writtenMonitor(monitor);
  expect(written.warn).toEqual(['page.cls < 0.1', 'page.lcp < 2s']);
  expect(completeMonitor(written)).toEqual(monitor);
  expect(writtenMonitor(complete({ url }).monitor)).toEqual({
    id: 'a',
    name: 'A',
    type: 'browser',
    url,
  });
});

test('only its evidence needs format 5', () => {
  const isNew = (type: string) =>
    hasFieldSince5(Bundle, { definitions: [complete({ url, type }).monitor.check] });
  expect([isNew('browser'), isNew('http')]).toEqual([true, false]);
});

test.each([
  [{ steps: [{ click: { text: 'A' } }] }, '/url is required, unless the first step is `open`'],
  [{ url, steps: [{ click: { name: 'A' } }] }, '/steps/0/click/role is required with `name`'],
  [{ url, steps: [{ click: { role: 'buton' } }] }, 'is not an ARIA role such as button'],
  [
    { url, steps: [{ click: { label: 'A', css: 'b' } }] },
    '/steps/0/click/css cannot be combined with label',
  ],
  [{ url, steps: [{ click: { lable: 'A' } }] }, '/steps/0/click/lable'],
  [{ url, steps: [{ click: { text: 'A' }, expect: { text: 'B' } }] }, 'begin a new step'],
  [{ url, steps: [{ clik: { text: 'A' } }] }, '/steps/0/clik'],
  [{ type: 'journey', steps: [{ name: 'A', request: { url, a: 1, b: 2 } }] }, '/steps/0/request/a'],
  [{ url, steps: [{ press: { key: 'Return' } }] }, 'is not a key such as Enter'],
  [{ url, steps: [{ name: 'A', request: { url } }] }, '/steps/0/request'],
  [{ url: 'https://a:b@shop.example/' }, 'write them under `browser.auth`'],
  [{ url, timeout: '2s' }, '/timeout must be at least 5s'],
  [{ url, type: 'http', steps: SIGN_IN }, 'write type: browser'],
  [{ type: 'journey', steps: [{ name: 'A' }] }, '/steps/0/request'],
  [
    { url, type: 'http', assertions: ['page.errors == 0'] },
    'cannot be asked of a monitor of type http',
  ],
])('%j is refused', (fields, message) => {
  expect(() => complete(fields)).toThrow(message);
});

test('later settings are signed in the fields of format 5, written back, and kept from older agents', () => {
  const click = { text: 'Accept' };
  const input = {
    url,
    steps: [{ click, optional: true, popup: true, wait: '2s' }],
    browser: { device: 'phone', block: ['ads.example'], mask: ['.card'] },
  };
  const { monitor } = complete(input);
  const plain = complete({
    url,
    steps: [{ click }],
    browser: { viewport: { width: 390, height: 844 } },
  }).monitor.check;
  const mask = [
    '.card',
    '@block ads.example',
    '@device phone',
    '@optional 0',
    '@popup 0',
    '@wait 0=2000',
  ];
  expect(monitor.check).toEqual({
    ...plain,
    browser: 'browser' in plain && { ...plain.browser, mask },
  });
  expect(writtenMonitor(monitor)).toMatchObject(input);
});

test('a status among the defaults is not for browsers', () => {
  const { check } = completeMonitor(
    { name: 'A', type: 'browser', url },
    { assertions: ['status == 200'] },
  );
  expect(check.assertions).toEqual([]);
});
