/** Formats that are pasted from nginx and Apache. */
import { expect, test } from 'vitest';
import { parseSources, readerOf } from '../../src/traffic/settings.ts';

const AT = Date.parse('2026-12-21T07:20:04Z');
const TIME = '21/Dec/2026:07:20:04 +0000';
const COMBINED =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"';
const combined = `192.0.2.7 - a [b [${TIME}] "GET /cart?a HTTP/1.1" 502 2 "-" "rt=30"`;
const reader = (format: string, fields = {}) => readerOf([{ format, fields }]);

test.each([
  ['a bare format', `${COMBINED} $request_time $upstream_connect_time`, `${combined} 0.012 0.500`],
  ['a gzip ratio', `${COMBINED} $request_time "$gzip_ratio"`, `${combined} 0.012 "21.18"`],
  [
    'a directive over several lines',
    `# timed\r\nlog_format  timed  escape=default '${COMBINED}' # why\r\n    "\\t\${request_time}s";\r\naccess_log a timed;`,
    `${combined}\t0.012s`,
  ],
  ['only its strings', `'${COMBINED} '\n'$request_time';`, `${combined} 0.012`],
  ['the times of upstreams', `${COMBINED} $upstream_response_time`, `${combined} 0.004, - : 0.008`],
  [
    'ingress-nginx',
    `${COMBINED} $request_length $request_time [$proxy_upstream_name] [$proxy_alternative_upstream_name] $upstream_addr $upstream_status $req_id`,
    `${combined} 80 0.012 [shop-80] [] 10.0.0.7:80, 10.0.0.8:80 502, 502 a b c`,
  ],
  [
    'JSON',
    `log_format j escape=json '{"at":$msec,"who":"$remote_addr","u":"$request_uri","s":$status,"t":$request_time}';`,
    `{"at":${AT / 1_000}.000,"who":"192.0.2.7","u":"/cart?\\",\\"s\\":200","s":502,"t":0.012}`,
  ],
  [
    'bars',
    '$remote_addr|$time_iso8601|$status|$request_time|$request',
    '192.0.2.7|2026-12-21T07:20:04+00:00|502|0.012|GET /cart?|200|9.0| HTTP/1.1',
  ],
  [
    'a host and a port',
    '$host:$server_port $remote_addr $remote_user [$time_local] "$request_method $request_uri $server_protocol" $status $request_time',
    `[::1]:80 192.0.2.7 a b [${TIME}] "GET /cart HTTP/1.1" 502 0.012`,
  ],
])('nginx: %s', (_what, format, line) => {
  const read = reader(format);
  expect(read(line)).toMatchObject({
    atMs: AT,
    status: 502,
    durationUs: 12_000,
    address: '192.0.2.7',
    path: '/cart',
  });
  expect(read(`${line} "more"`.replace('502', 'x'))).toBeNull();
});

test.each([
  [
    String.raw`LogFormat "%v:%p %h %l %u %t \"%r\" %>s %O \"%{Referer}i\" \"%{User-Agent}i\" %D" vhost`,
    String.raw`shop:80 192.0.2.7 - "" [${TIME}] "GET /cart HTTP/1.1" 502 9 "-" "a\" 1 \\" 12000`,
    AT + 12,
  ],
  [
    '%a %{end:msec}t "%m %U%q %H" %s %>s %400,501{User-agent}i %{ms}T 100%%',
    `192.0.2.7 ${AT} "GET /cart?a HTTP/1.1" 302 502 - 12 100%`,
    AT,
  ],
  [
    'CustomLog logs/a "%h\\t%{%Y-%m-%dT%H:%M:%S%z}t\\t%r\\t\\\n%>s\\t%{us}T" env=!quiet',
    '192.0.2.7\t2026-12-21T08:20:04+0100\tGET /cart HTTP/1.1\t502\t12000',
    AT + 12,
  ],
  [
    '%h [%{%d/%m/%Y %T}t] "%r" %>s %D',
    '192.0.2.7 [01/12/2026 07:20:04] "GET /cart" 502 12000',
    null,
  ],
])('Apache: %s', (format, line, atMs) => {
  const request = { atMs, status: 502, durationUs: 12_000, address: '192.0.2.7', path: '/cart' };
  expect(reader(format)(line)).toMatchObject(request);
});

test('a field has the name of its variable, of its label, and of a detected line', () => {
  const read = reader(`${COMBINED} up=$upstream_addr "$http_cf_connecting_ip"`, {
    address: 'http_cf_connecting_ip',
  });
  const request = read(`${combined} up=10.0.0.7:80 "203.0.113.9"`)!;
  expect(
    ['upstream_addr', '$upstream_addr', 'up', 'user_agent', 'no'].map((name) =>
      request.field(name),
    ),
  ).toEqual([...Array<string>(3).fill('10.0.0.7:80'), 'rt=30', null]);
  expect([request.address, request.durationUs]).toEqual(['203.0.113.9', null]);
});

test('neighbours that a client can confuse are left out, with a note', () => {
  const read = reader('$status $http_user_agent $http_x_forwarded_for');
  expect(read('200 a 203.0.113.9 -')).toMatchObject({ status: 200, forwardedFor: null });
  expect(read.notes?.().join()).toContain(
    'put $http_user_agent and $http_x_forwarded_for in double quotes',
  );
});

test.each([
  [
    '$request $status $http_user_agent',
    'a client can change where $status begins or ends: put $request and $http_user_agent in double quotes',
  ],
  ['$status $a $request_time $b', 'where $request_time begins'],
  ['%h %u %t %r %>s', 'put %u and %r in double quotes'],
  [`log_format a escape=none '${COMBINED}';`, 'remove escape=none'],
  ["log_format a '$status';\nlog_format b '$status';", 'several log_format directives'],
  ["log_format a '$status", 'is not closed'],
  ["log_format a '$status\\n$msec';", 'line break'],
  ["log_format a '$remote_addr';", 'it has no status'],
  ['combined', 'it has no status'],
])('refuses %s', (format, message) => {
  const text = JSON.stringify([
    { service: 'a', log: 'a' },
    { service: 'a', log: 'b', format },
  ]);
  expect(() => parseSources(text, 'f')).toThrow(/^f: entry 2: format: /);
  expect(() => parseSources(text, 'f')).toThrow(message);
});

test('a log has one format, which has the fields that are named', () => {
  const sources = ['$status', '$status $msec'].map((format) => ({ format, fields: {} }));
  expect(() => readerOf(sources)).toThrow('another format');
  expect(() => reader('$status', { duration: 'took' })).toThrow('it has no field took');
});
