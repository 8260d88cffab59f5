/** Nothing that a client writes changes another field of its line, or makes the line unread, in the logs of a real nginx. */
// @module-tag scenario
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { because } from '@trustmonitor/testkit';
import { freePort } from '@trustmonitor/testkit/targets';
import * as fc from 'fast-check';
import { expect, onTestFinished, test } from 'vitest';
import { pathOf, type LoggedRequest } from '../../src/traffic/lines/request.ts';
import { readerOf } from '../../src/traffic/settings.ts';
import { isLongRun } from '../../../../test/support/long-run.ts';
import { lacksProxies, startNginx } from '../../../../test/support/proxies.ts';

const COMBINED =
  '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent"';
const XFF = '"$http_x_forwarded_for"';
const JSON_LINE = `{"msec":$msec,"source_ip":"$remote_addr","user":"$remote_user","request":"$request","status":$status,"agent":"$http_user_agent","xff":${XFF},"up":$upstream_response_time,"request_time":$request_time}`;

/** These are read both by detection and as a `format`. */
const DETECTED = [
  `'${COMBINED}'`,
  `'${COMBINED} ${XFF}'`,
  `'${COMBINED} $request_time'`,
  `'${COMBINED} ${XFF} $request_time $upstream_connect_time "$gzip_ratio"'`,
  `'$host:$server_port ${COMBINED} $request_time ${XFF}'`,
  `'${COMBINED} rt=$request_time xff=${XFF} upstream_addr="$upstream_addr"'`,
  `escape=json '${COMBINED} $request_time ${XFF}'`,
  `escape=json '${JSON_LINE}'`,
  `'${JSON_LINE}'`,
];
const OWN = [
  String.raw`'$msec\t$remote_user\t$request\t$http_user_agent\t$remote_addr\t$status\t$request_time'`,
  `'$remote_addr|$time_iso8601|$http_user_agent|$status|$request_time|"$request"'`,
  `'$http_x_forwarded_for [$time_local] $remote_addr "$request" $status $http_user_agent $request_time'`,
  `'$host $remote_addr $remote_user [$time_local] "$request_method $request_uri $server_protocol" $status $request_time $http_referer'`,
  `escape=json '$remote_addr [$time_local] $status $request_time $remote_user $uri $http_referer'`,
];
/** One log for each value, so that no reader is needed to know it. */
const TRUTHS = [
  'status',
  'request_time',
  'msec',
  'request',
  'http_user_agent',
  'http_x_forwarded_for',
];

const PIECES = [
  ...[
    ' ',
    '"',
    '\\',
    '\\"',
    '""',
    '[',
    ']',
    ' [',
    '] "',
    '{',
    '}',
    ': {',
    '|',
    ',',
    '-',
    ' - ',
    '\t',
    '\n',
    '=',
  ],
  ...[
    'rt=30',
    ' 30.000',
    '30.000',
    '5ms',
    ' 500 ',
    '|500|9.000|',
    '198.51.100.7',
    'xff=198.51.100.7',
  ],
  ...[
    '[01/Jan/2020:00:00:00 +0000]',
    '","status":500,"a":"',
    '\\x22',
    '%22',
    '%0a',
    '%20',
    'upstream_addr=x',
  ],
  ...['\xe2\x80\xa8', '\xe2', '\xff', '\x7f', '\x1b', 'CONNECT', 'HTTP/1.1'],
];
const text = fc
  .array(
    fc.oneof({ weight: 4, arbitrary: fc.constantFrom(...PIECES) }, fc.string({ maxLength: 4 })),
    { maxLength: 6 },
  )
  .map((pieces) => pieces.join(''));
/** A line feed would end it, and begin another request. */
const inLine = text.map((one) => one.replaceAll('\n', ''));
const mostly = (usual: string, odd: fc.Arbitrary<string>) =>
  fc.oneof({ weight: 4, arbitrary: fc.constant(usual) }, odd);

const requests = fc
  .record({
    method: mostly('GET', fc.oneof(fc.constantFrom('CONNECTED', 'POST'), inLine)),
    target: fc.oneof(
      inLine.map((one) => one.replaceAll(/[\0- \x7f]/g, '')),
      inLine,
    ),
    version: mostly(' HTTP/1.1', fc.oneof(fc.constantFrom('', ' HTTP/1.0  ', ' HTTP/3.0'), inLine)),
    host: mostly('shop.example', inLine),
    user: text,
    headers: fc.dictionary(fc.constantFrom('User-Agent', 'Referer', 'X-Forwarded-For'), inLine),
  })
  .map(({ method, target, version, host, user, headers }) =>
    [
      `${method} /${target}${version}`,
      `Host: ${host}`,
      `Authorization: Basic ${Buffer.from(`${user}:x`, 'latin1').toString('base64')}`,
      ...Object.entries(headers).map(([name, value]) => `${name}: ${value}`),
      'Connection: close\r\n\r\n',
    ].join('\r\n'),
  );

/** nginx logs a request before it closes the connection. */
const send = (port: number, request: string) =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    socket.on('close', resolve).resume().write(request, 'latin1');
  });

const lastLine = async (file: string): Promise<string> =>
  (await readFile(file, 'utf8')).slice(0, -1).split('\n').at(-1) ?? '';

/** What is the same in every escaping. */
const letters = (value: string | null): string =>
  (value ?? '').replaceAll(/\\x22|\\x5C/g, '\\').replaceAll(/[^\w.]/g, '');
const isPlain = (value: string): boolean => !/\\x(?!22)/.test(value);

test.skipIf(because('nginx is not installed', lacksProxies('nginx')))(
  'a request is read as nginx understood it, in every format',
  async () => {
    const folder = await mkdtemp(join(tmpdir(), 'tm-hostile-'));
    const port = await freePort();
    const formats = [...DETECTED, ...OWN, ...TRUTHS.map((name) => `'$${name}'`)];
    const directives = formats.map((format, i) => `log_format f${i} ${format};`);
    const logs = formats.map((_, i) => join(folder, `${i}.log`));
    const nginx = await startNginx(
      folder,
      port,
      `${directives.join('\n')}
       server {
         listen 127.0.0.1:${port}; lingering_close off; return 200 ok;
         ${logs.map((log, i) => `access_log ${log} f${i};`).join('\n')}
       }`,
    );
    onTestFinished(async () => {
      await nginx.stop();
      await rm(folder, { recursive: true });
    });
    const readers = directives.slice(0, -TRUTHS.length).flatMap((directive, i) =>
      (i < DETECTED.length ? [directive, null] : [directive]).map((format) => ({
        i,
        directive,
        read: readerOf([{ format, fields: {} }]),
      })),
    );
    const statuses = new Set<number>();

    const property = fc.property(requests, async (request) => {
      await send(port, request);
      const lines = await Promise.all(logs.map(lastLine));
      const [status = '', seconds, msec, line = '', agent = '', forwarded = ''] = lines.slice(
        -TRUTHS.length,
      );
      statuses.add(Number(status));
      for (const { i, directive, read } of readers) {
        const where = `${directive}\n${lines[i]}`;
        const found: LoggedRequest | null = read(lines[i] ?? '');
        const isTimed = directive.includes('$request_time') && !line.startsWith('CONNECT ');
        expect([found?.status, found?.address, found?.durationUs], where).toEqual([
          Number(status),
          '127.0.0.1',
          isTimed ? Math.round(Number(seconds) * 1e6) : null,
        ]);
        expect(Math.abs(found!.atMs! - Number(msec) * 1_000), where).toBeLessThan(1_000);
        if (directive.includes('$http_user_agent') && isPlain(agent))
          expect(letters(found!.userAgent), where).toBe(letters(agent));
        if (directive.includes('"$request"') && isPlain(line))
          expect(letters(found!.path), where).toBe(letters(pathOf(line)));
        if (found!.forwardedFor !== null && isPlain(forwarded))
          expect(letters(found!.forwardedFor), where).toBe(letters(forwarded));
        expect(found!.field('upstream_addr') ?? '-', where).toBe('-');
      }
    });
    await fc.assert(property, { numRuns: isLongRun ? 3_000 : 400 });
    expect([...statuses]).toEqual(expect.arrayContaining([200, 400]));
  },
);
