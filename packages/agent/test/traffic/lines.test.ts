/** Parses the documented log formats of each proxy. */
import { expect, test } from 'vitest';
import { lineReader } from '../../src/traffic/lines/detect.ts';

const AT = Date.parse('2026-12-21T07:20:04Z');
const read = lineReader();

/** Status, milliseconds, time, address, path. */
const factsOf = (line: string) => {
  const request = lineReader()(line);
  if (request === null) return null;
  const { status, durationUs, atMs, address, path } = request;
  return [status, durationUs === null ? null : durationUs / 1_000, atMs, address, path];
};

const caddy = {
  level: 'info',
  ts: AT / 1_000,
  logger: 'http.log.access',
  msg: 'handled request',
  request: {
    remote_ip: '10.0.0.1',
    remote_port: '41342',
    client_ip: '192.0.2.7',
    proto: 'HTTP/2.0',
    method: 'GET',
    host: 'shop.example',
    uri: '/cart?id=1',
    headers: { 'X-Version': ['v2'], 'User-Agent': ['curl/8'] },
  },
  bytes_read: 0,
  user_id: '',
  duration: 0.012,
  size: 10_900,
  status: 200,
};
const traefik = {
  ClientAddr: '192.0.2.7:54321',
  ClientHost: '192.0.2.7',
  DownstreamStatus: 502,
  Duration: 12_000_000,
  OriginDuration: 11_000_000,
  OriginStatus: 502,
  RequestPath: '/cart',
  ServiceName: 'shop@docker',
  StartUTC: '2026-12-21T07:20:03.988Z',
  time: '2026-12-21T07:20:04Z',
};
const envoy = {
  start_time: '2026-12-21T07:20:03.988Z',
  duration: 12,
  response_code: 503,
  method: 'GET',
  path: '/cart',
  upstream_host: '10.0.0.7:8080',
  downstream_remote_address: '192.0.2.7:9',
};
const haproxy = {
  client_ip: '192.0.2.7',
  client_port: 9,
  server_name: 's1',
  time_active: 12,
  status_code: 404,
  request_line: 'GET /cart?x HTTP/1.1',
  timestamp: AT / 1_000,
};
const nginx = {
  time_iso8601: '2026-12-21T07:20:04+00:00',
  remote_addr: '192.0.2.7',
  status: '499',
  request_uri: '/cart?id=1',
  request_time: '0.012',
  upstream_addr: '10.0.0.7:8080',
};
const common = '192.0.2.7 - - [21/Dec/2026:08:20:04 +0100] "GET /cart?id=1 HTTP/1.1" 200 512';
const combined = `${common} "https://shop.example/" "Mozilla/5.0 (\\"X\\") [en] {a}"`;
const whole = (status: number) => [status, 12, AT, '192.0.2.7', '/cart'];

test.each([
  ['Caddy', JSON.stringify(caddy), whole(200)],
  ['Traefik', JSON.stringify(traefik), whole(502)],
  ['Envoy', JSON.stringify(envoy), [503, 12, AT, '192.0.2.7:9', '/cart']],
  ['HAProxy', JSON.stringify(haproxy), whole(404)],
  ['HAProxy by syslog', `Dec 21 07:20:04 lb haproxy[7]: ${JSON.stringify(haproxy)}`, whole(404)],
  ['nginx', JSON.stringify(nginx), whole(499)],
  ['common', common, [200, null, AT, '192.0.2.7', '/cart']],
  ['combined', combined, [200, null, AT, '192.0.2.7', '/cart']],
  ['combined with $request_time', `${combined} 0.012`, whole(200)],
  ['combined with names', `${combined} rt=0.012 urt="0.010, 0.001"`, whole(200)],
  ['Traefik, common', `${common} "-" "-" 5 "shop@docker" "http://10.0.0.7:80" 12ms`, whole(200)],
  ['with its host', `shop.example:443 ${combined} 0.012`, whole(200)],
  ['a malformed request', common.replace(/"GET.*1"/, '"\\x16\\x03"'), expect.anything()],
  ['an error log', '2026/12/21 07:20:04 [error] 7#7: *1 connect() failed', null],
  ['half a line', nginx.status + JSON.stringify(nginx).slice(0, 40), null],
  ['JSON of something else', '{"level":"info","msg":"started"}', null],
  ['no status', common.replace(' 200 ', ' abc '), null],
])('%s', (_proxy, line, expected) => {
  expect(factsOf(line)).toEqual(expected);
});

test('a log may change its format, and other fields are available by name', () => {
  const lines = [combined, JSON.stringify(caddy), JSON.stringify(nginx), common];
  expect(lines.map((line) => read(line)?.status)).toEqual([200, 200, 499, 200]);
  expect(read(JSON.stringify(nginx))?.field('upstream_addr')).toBe('10.0.0.7:8080');
  expect(read(JSON.stringify(caddy))?.field('request.headers.X-Version')).toBe('v2');
  expect(read(JSON.stringify(caddy))?.userAgent).toBe('curl/8');
  expect(read(combined)?.userAgent).toMatch(/^Mozilla/);
  expect(read(`${combined} up=10.0.0.7:80`)?.field('up')).toBe('10.0.0.7:80');
  const own = lineReader({ status: 'code', duration: 'took', unit: 'us' });
  expect(own('{"code":200,"took":1500}')).toMatchObject({ status: 200, durationUs: 1_500 });
});

const proxied = (request: string, rest: string): string =>
  `10.0.0.5 - - [21/Dec/2026:07:20:04 +0000] "${request} HTTP/1.1" ${rest}`;
const withHeaders = (headers: object): string =>
  JSON.stringify({ ...caddy, request: { ...caddy.request, headers } });

test.each([
  ['"-" "curl" "203.0.113.9"', '203.0.113.9'],
  ['"-" "curl" 0.012 "unknown, 2001:db8::9" 10.0.0.7:80', 'unknown, 2001:db8::9'],
  ['"-" "curl" 10.0.0.7:80 xff="203.0.113.9, 10.0.0.4"', '203.0.113.9, 10.0.0.4'],
  ['"-" "curl" "-" 10.0.0.1', null],
  ['"203.0.113.9" "xff=203.0.113.9"', null],
])('the forwarded address in %s is %s', (rest, forwarded) => {
  expect(read(proxied('GET /', `200 2 ${rest}`))?.forwardedFor).toBe(forwarded);
});

test('finds all forwarded addresses in Caddy’s headers, also if the first line had none', () => {
  const next = lineReader();
  expect(next(withHeaders({}))?.forwardedFor).toBeNull();
  const line = withHeaders({ 'X-Forwarded-For': ['192.0.2.66', '203.0.113.9'] });
  expect(next(line)?.forwardedFor).toBe('192.0.2.66, 203.0.113.9');
});

test.each([
  proxied('GET /ws', '101 0 "-" "curl" 1800.188'),
  proxied('CONNECT /ws', '200 0 "-" "curl" 1800.188'),
  JSON.stringify({ ...caddy, status: 101 }),
  JSON.stringify({ ...caddy, status: 200, request: { ...caddy.request, method: 'CONNECT' } }),
  JSON.stringify({ ...caddy, resp_headers: { 'Content-Type': ['text/event-stream'] } }),
])('a tunnel or stream has no latency: %s', (line) => {
  expect(read(line)).toMatchObject({ durationUs: null });
});

const timed = (rest: string, user = '-'): string =>
  `192.0.2.7 - ${user} [21/Dec/2026:07:20:04 +0000] "GET /cart HTTP/1.1" 200 2 ${rest}`;

test.each([
  ['"-" "rt=30" 0.012', 12],
  ['"30.000" "5ms"', null],
  ['"-" "curl" 0.012 "rt=30"', 12],
  ['"-" "curl" 0.012 "30.000"', 12],
  ['"-" "curl" "30.000"', null],
  ['"-" "curl" "21.18"', null],
  ['"-" "curl" 0.012 21.18', 12],
  ['"-" "curl" 0.012 0.000', 12],
  ['"-" "curl" 0.004, 0.007 0.012', 12],
  ['"-" "curl" 0.012 1797837604.123', 12],
  ['0.012', 12],
])('the latency of a line that ends in %s is %s ms', (rest, ms) => {
  expect(factsOf(timed(rest))?.[1]).toBe(ms);
});

test.each(['a [b', '""', 'x [01/Jan/2020:00:00:00 +0000]', '- -', String.raw`a\"] \"b`])(
  'the user name %s changes nothing else',
  (user) => expect(factsOf(timed('"-" "curl" 0.012', user))).toEqual(whole(200)),
);

test('a source that relies on an unnamed latency goes on working, and says which field it takes', () => {
  const [bare, micros, quoted] = [lineReader(), lineReader({ unit: 'us' }), lineReader()];
  bare(timed('"-" "curl" "-" 0.012'));
  expect(bare.notes?.()).toEqual([
    expect.stringContaining('taken from field 2 after the standard'),
  ]);
  expect(micros(timed('"-" "curl" 512 12000'))?.durationUs).toBe(12_000);
  const latencies = Array.from(
    { length: 30 },
    (_, i) => quoted(timed(`"-" "curl" "${i === 0 ? '-' : '30.000'}" "0.012"`))?.durationUs,
  );
  expect(new Set(latencies)).toEqual(new Set([null, 12_000]));
  expect(latencies.at(-1)).toBe(12_000);
});

test.each([
  [
    String.raw`{"status":200,"source_ip":"192.0.2.7","agent":"a\x22b\\x22"}`,
    200,
    String.raw`a"b\x22`,
  ],
  ['{"status":009,"up":,"took":-,"source_ip":"192.0.2.7","agent":"a","n":0.1, 0.2}', 9, 'a'],
  ['{"response":{"status_code":000},"source_ip":"192.0.2.7","agent":"a"}', 0, 'a'],
])('JSON that a request has made invalid is read: %s', (line, status, userAgent) => {
  expect(read(line)).toMatchObject({ status, userAgent, address: '192.0.2.7' });
});

test('what one line of JSON lacks does not decide how the next is read', () => {
  const next = lineReader();
  next(JSON.stringify({ ...envoy, path: null, duration: null }));
  expect(next(JSON.stringify(envoy))).toMatchObject({ path: '/cart', durationUs: 12_000 });
});
