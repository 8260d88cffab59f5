/** Targets with all kinds of answers, and the checks that can be run against them. */
import type { RequestListener } from 'node:http';
import { gzipSync } from 'node:zlib';
import type { MonitorInput } from '@trustmonitor/protocol';
import {
  closedPort,
  makeCertificate,
  replyOnce,
  startHttpTarget,
  startRawTarget,
} from '@trustmonitor/testkit/targets';
import * as fc from 'fast-check';
import { startDnsServer } from '../../../packages/probes/test/support/dns-server.ts';

export type Case = Omit<MonitorInput, 'name'>;

const BODIES: Record<string, Buffer> = {
  empty: Buffer.alloc(0),
  ok: Buffer.from('{"ok":true}'),
  bad: Buffer.from('{"ok":false,"error":"café"}'),
  early: Buffer.from(`"ok" ${'x'.repeat(30_000)}`),
  late: Buffer.from(`${'x'.repeat(30_000)} "ok" error`),
  latin: Buffer.from('<meta charset="iso-8859-1">café', 'latin1'),
};

/** The query says how to answer. */
const answer: RequestListener = (request, response) => {
  const url = new URL(request.url ?? '', 'http://target');
  const asked = (name: string): string => url.searchParams.get(name) ?? '';
  const hops = Number(asked('hops'));
  if (hops > 0) {
    url.searchParams.set('hops', String(hops - 1));
    response.writeHead(302, { location: `/next${url.search}`, 'set-cookie': 'seen=1' }).end();
    return;
  }
  const quirk = asked('quirk');
  const body = BODIES[asked('body')]!;
  const isRefused =
    (quirk === 'cookie' && request.headers.cookie !== 'seen=1') ||
    (quirk === 'picky' && request.headers['user-agent']?.includes('globalping') === true);
  const packs = quirk === 'gzip' && request.headers['accept-encoding']?.includes('gzip') === true;
  if (quirk === 'hang') return;
  response.writeHead(isRefused ? 403 : Number(asked('status')), {
    'x-version': '7',
    ...(asked('header') !== '' && { [asked('header')]: asked('value') }),
    ...(packs && { 'content-encoding': 'gzip' }),
    ...(quirk === 'challenge' && { 'cf-mitigated': 'challenge' }),
    ...(quirk === 'stream' && { 'content-type': 'text/event-stream' }),
  });
  if (quirk === 'stream' || quirk === 'stall')
    response.write(Buffer.concat([body, Buffer.from(' ')]));
  else if (quirk === 'reset') response.write(`${body.toString()} `, () => response.destroy());
  else response.end(packs ? gzipSync(body) : body);
};

/** Clients differ in which of these they accept. */
const ODD_ANSWERS = [
  'HTTP/1.1 200 OK\ncontent-length: 2\n\nok',
  'HTTP/1.1 200 OK\r\nbad header\r\ncontent-length: 2\r\n\r\nok',
  'HTTP/1.1 200 OK\r\ncontent-length: 2\r\ncontent-length: 3\r\n\r\nok',
  'HTTP/1.1 200 OK\r\ncontent-length: 20\r\n\r\nok',
  'HTTP/1.1 200 OK\r\ncontent-encoding: gzip\r\ncontent-length: 2\r\n\r\nok',
  'HTTP/1.1 302 Found\r\nlocation: ftp://127.0.0.1/\r\n\r\n',
  'HTTP/1.0 200 OK\r\n\r\nok',
  'SSH-2.0-OpenSSH\r\n',
  '',
];

const ASSERTIONS = [
  ...[
    'status < 400',
    'status == 200',
    'status != 429',
    'body contains "ok"',
    'body not contains "error"',
  ],
  ...['body contains "café"', 'body matches "ok.*true"', 'json($.ok) == true', 'size < 100'],
  ...['header(x-version) == "7"', 'header(x-none) exists', 'header(content-encoding) exists'],
  ...['url contains "/next"', 'latency < 60s'],
];

export async function startCases() {
  const plain = await startHttpTarget(answer);
  const untrusted = await startHttpTarget(answer, {
    identity: makeCertificate({ commonName: 'shop', names: ['127.0.0.1'] }),
  });
  const greeter = await startRawTarget(
    (socket) => void socket.on('error', () => undefined).end('220 ready\r\n'),
  );
  const odd = await Promise.all(ODD_ANSWERS.map((bytes) => startRawTarget(replyOnce(bytes))));
  const dns = await startDnsServer(({ name, type }) => {
    if (name !== 'shop.example')
      return { rcode: name === 'gone.example' ? 3 : name === 'bare.example' ? 0 : 2 };
    if (type === 'MX')
      return { answers: [{ name, type, data: { preference: 10, exchange: 'mail.example' } }] };
    if (type === 'TXT') return { answers: [{ name, type, data: ['v=spf1 ', '-all'] }] };
    return { answers: [{ name, type: 'A', data: '192.0.2.1' }] };
  });
  const closed = await closedPort();
  const often = <T>(usual: T, ...others: T[]) =>
    fc.oneof({ weight: 2, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));

  const web = fc
    .record({
      base: fc.oneof(
        { weight: 5, arbitrary: fc.constant(plain.url) },
        fc.constantFrom(untrusted.url, `http://127.0.0.1:${closed}/`),
      ),
      query: fc.record({
        status: often('200', '201', '301', '403', '404', '429', '500', '503', '522'),
        body: fc.constantFrom(...Object.keys(BODIES)),
        hops: often('0', '1', '2', '7'),
        quirk: often(
          '',
          'gzip',
          'cookie',
          'picky',
          'challenge',
          'hang',
          'stream',
          'stall',
          'reset',
        ),
      }),
      assertions: fc.uniqueArray(fc.constantFrom(...ASSERTIONS), { maxLength: 2 }),
      http: often<NonNullable<Case['http']>>(
        {},
        ...([
          { method: 'HEAD' },
          { method: 'POST', body: 'a' },
          { followRedirects: false },
          { maxRedirects: 1 },
        ] as const),
        ...[
          { tls: { verify: false } },
          { auth: { bearer: 'hunter2hunter2' } },
          { maxBodyBytes: 20_000 },
        ],
      ),
    })
    .map(({ base, query, assertions, http }): Case => ({
      url: `${base}?${new URLSearchParams(query).toString()}`,
      http,
      ...(assertions.length > 0 && { assertions }),
    }));
  const hostile = fc
    .constantFrom(...odd)
    .map(({ port }): Case => ({ url: `http://127.0.0.1:${port}/` }));
  const tcp = fc
    .record({
      port: fc.constantFrom(greeter.port, closed),
      expect: fc.constantFrom(null, '^220', '^500'),
    })
    .map(({ port, expect }): Case => ({
      type: 'tcp',
      host: '127.0.0.1',
      port,
      ...(expect && { tcp: { script: [{ expect }] } }),
    }));
  const names = fc
    .record({
      host: often('shop.example', 'gone.example', 'bare.example', 'broken.example'),
      recordType: fc.constantFrom('A', 'MX', 'TXT'),
      assertions: fc.subarray(
        [
          'dns.answers contains "10 mail.example"',
          'dns.answers == "v=spf1 -all"',
          'dns.count == 1',
          'dns.rcode == "NXDOMAIN"',
        ],
        { maxLength: 1 },
      ),
    })
    .map(({ host, recordType, assertions }): Case => ({
      type: 'dns',
      host,
      dns: { server: dns.address, recordType },
      assertions,
    }));
  const ping = fc.constant<Case>({ type: 'icmp', host: '127.0.0.1' });
  return {
    cases: fc.oneof(
      { weight: 12, arbitrary: web },
      { weight: 3, arbitrary: hostile },
      { weight: 3, arbitrary: names },
      { weight: 2, arbitrary: tcp },
      ping,
    ),
    /** A check of the plain target. */
    answering: (query: string): Case => ({ url: `${plain.url}?body=ok&${query}` }),
    close: () => Promise.all([plain, untrusted, greeter, dns, ...odd].map((one) => one.close())),
  };
}
