/** A redirect to the same origin keeps its connection, and no server's oddity makes that change a result. */
import { randomUUID } from 'node:crypto';
import type { Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import {
  makeAuthority,
  makeCertificate,
  startHttpTarget,
  startRawTarget,
} from '@trustmonitor/testkit/targets';
import { until } from '@trustmonitor/testkit/until';
import { describe, expect, test } from 'vitest';
import type { Attempt } from '../../src/index.ts';
import { startHttpProxy } from '../support/http-proxy.ts';
import { type Monitored, type Options, probeAt, using, wordFor } from '../support/probing.ts';

const MOVED = 'HTTP/1.1 302 Found\r\nLocation: /page\r\n';
const REDIRECT = `${MOVED}Content-Length: 5\r\n\r\nmoved`;
const PAGE = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';
const USUAL = { withinMs: 10_000 };
const refusal = (status: number) => `HTTP/1.1 ${status} No\r\nContent-Length: 0\r\n\r\n`;

const untimed = ({ outcome, failure, response, warnings }: Attempt) => ({
  outcome,
  failure,
  response,
  warnings,
});

type Reuse = (socket: Socket) => unknown;

/** Closes a connection only when asked to. `onReuse` handles a connection's second request. */
async function startSite(
  given: { first?: string; onReuse?: Reuse } = {},
  more: Partial<Monitored> = {},
) {
  const site: { first: string | Buffer; page: string | Buffer | null; onReuse?: Reuse } = {
    first: REDIRECT,
    page: PAGE,
    ...given,
  };
  const counts = { leftOpen: 0, reused: 0 };
  const target = await using(
    startRawTarget((socket) => {
      let requests = 0;
      socket.on('data', (data: Buffer) => {
        const closes = data.includes('Connection: close');
        const answer = data.includes(' /page') ? site.page : site.first;
        if (!closes) counts.leftOpen += 1;
        if (++requests > 1) counts.reused += 1;
        if (requests > 1 && site.onReuse) site.onReuse(socket);
        else if (answer !== null && closes) socket.end(answer);
        else if (answer !== null) socket.write(answer);
      });
    }),
  );
  const url = `http://127.0.0.1:${target.port}/${randomUUID()}`;
  const probe = (options?: Options) => probeAt({ url, ...more }, { ...USUAL, ...options });
  const probeUntil = (isDone: () => boolean) =>
    until('a kept connection', async () => {
      const attempt = await probe();
      return isDone() && attempt;
    });
  return { site, counts, target, probe, probeUntil };
}

test.each([
  ['1.1', false],
  ['1.1', true],
  ['2', false],
] as const)(
  'two redirects in HTTP/%s take one handshake (proxy: %s)',
  async (version, isProxied) => {
    const issuer = makeAuthority();
    const identity = makeCertificate({ commonName: 'site', names: ['127.0.0.1'], issuer });
    const target = await using(startHttpTarget(undefined, { identity, http2: true }));
    target.handler = ({ url }, response) => {
      response.setHeader('date', 'today');
      if (url === '/page') response.end('x'.repeat(100_000));
      else
        response
          .writeHead(302, { location: url === '/on' ? '/page' : '/on' })
          .end('m'.repeat(version === '2' ? 200_000 : 5));
    };
    const proxy = isProxied ? { proxy: (await using(startHttpProxy())).url } : {};
    const http = { version, tls: { ca: issuer.certificate }, ...proxy };
    const monitored = { url: `${target.url}/${randomUUID()}`, http };
    const first = await probeAt(monitored, USUAL);
    expect([wordFor(first), target.connections]).toEqual(['up', 3]);
    const kept = await until('one connection', async () => {
      const before = target.connections;
      const attempt = await probeAt(monitored, USUAL);
      return target.connections === before + 1 && attempt;
    });
    expect(untimed(kept)).toEqual(untimed(first));
    expect(Object.values(kept.phases)).not.toContain(null);
  },
);

test.each([
  ['Connection: close', `${MOVED}Connection: Close\r\nContent-Length: 0\r\n\r\n`],
  ['HTTP/1.0', REDIRECT.replace('1.1', '1.0')],
  ['no length', `${MOVED}\r\nmoved`],
  ['a late or short body', REDIRECT.slice(0, -1)],
  ['a long body', REDIRECT + refusal(500)],
  ['endless chunks', `${MOVED}Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n`],
  ['broken chunks', `${MOVED}Transfer-Encoding: chunked\r\n\r\nzz\r\n`],
])('a redirect with %s is followed on a new connection', async (_, first) => {
  const { counts, probe, probeUntil } = await startSite({ first });
  const expected = untimed(await probe());
  expect(untimed(await probeUntil(() => counts.leftOpen > 0))).toEqual(expected);
  expect([expected.outcome, counts.reused]).toEqual(['up', 0]);
});

const REFUSING: [string, Reuse][] = [
  ['closes', (socket) => socket.end()],
  ['resets', (socket) => socket.resetAndDestroy()],
  ['sends stray bytes on', (socket) => socket.end(`http://moved\r\n\r\n${PAGE}`)],
  ['answers 408 on', (socket) => socket.end(refusal(408))],
];

test.each<[string, Reuse]>([
  ...REFUSING,
  ['ignores', () => undefined],
  ['stalls in a body on', (socket) => socket.write(PAGE.slice(0, -1))],
  ['answers 503 on', (socket) => socket.end(refusal(503))],
  ['cuts off an odd answer on', (socket) => socket.end(PAGE.replace(':', ' :').slice(0, -1))],
])('a server that %s a kept connection is up, and gets new ones', async (_, onReuse) => {
  const { counts, probe, probeUntil } = await startSite({ onReuse });
  const expected = untimed(await probe());
  expect(untimed(await probeUntil(() => counts.reused > 0))).toEqual(expected);
  expect(untimed(await probe())).toEqual(expected);
  expect([expected.outcome, counts.reused]).toEqual(['up', 1]);
});

describe('once a connection has been kept', () => {
  async function startProven(more: Partial<Monitored> = {}) {
    const started = await startSite({}, more);
    await started.probeUntil(() => started.counts.reused > 0);
    return started;
  }

  test.each(REFUSING)('a server that %s it is up', async (_, onReuse) => {
    const { site, probe } = await startProven();
    const expected = untimed(await probe());
    site.onReuse = onReuse;
    expect(untimed(await probe())).toEqual(expected);
  });

  test.each([
    ['server_error', refusal(500)],
    ['read_reset', PAGE.slice(0, -1)],
    ['read_timeout', null],
  ])('%s gets no second chance', async (word, page) => {
    const { site, target, probe } = await startProven();
    const before = target.connections;
    site.page = page;
    expect(wordFor(await probe(page === null ? { withinMs: 1_000 } : {}))).toBe(word);
    expect(target.connections).toBe(before + 1);
  });

  test.each([403, 429, 503])('a %i that comes only on it is not confirmed', async (status) => {
    const { site, probe } = await startProven();
    site.onReuse = (socket) => socket.end(refusal(status));
    expect([(await probe()).response?.status, wordFor(await probe())]).toEqual([status, 'up']);
  });

  test('a wrong body that comes only on it is not confirmed', async () => {
    const { site, probe } = await startProven({ assertions: ['body contains "ok"'] });
    site.onReuse = (socket) => socket.end(PAGE.replace('ok', 'no'));
    expect([wordFor(await probe()), wordFor(await probe())]).toEqual(['assertion_failed', 'up']);
  });

  test('a slow answer on it is followed by new connections', async () => {
    const { site, counts, probe } = await startProven({ degradedAfter: '2s' });
    site.onReuse = (socket) => setTimeout(() => socket.end(PAGE), 2_100);
    await probe();
    expect([wordFor(await probe()), counts.reused]).toEqual(['up', 2]);
  });

  test('a stall that comes only on it is not confirmed by an overlapping check', async () => {
    const { site, probe } = await startProven();
    const stalled: Socket[] = [];
    site.onReuse = (socket) => stalled.push(socket);
    const waiting = probe();
    await until('the stall', () => stalled.length > 0);
    expect(wordFor(await probe())).toBe('up');
    for (const socket of stalled) socket.destroy();
    await waiting;
  });

  const head = 'HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 900\r\n\r\n';
  test.each([
    ['up', Buffer.concat([Buffer.from(head), gzipSync('x'.repeat(900))])],
    ['read_reset', PAGE.slice(0, -1)],
  ])('a page in place of the redirect, which only a close ends, is %s', async (word, page) => {
    const { site, probe } = await startProven();
    site.first = page;
    expect(wordFor(await probe())).toBe(word);
  });

  test('a new location gets a new connection, because it may work only once', async () => {
    const { site, counts, probe } = await startProven();
    site.first = REDIRECT.replace('/page', '/page?code=1');
    expect([wordFor(await probe()), counts.reused]).toEqual(['up', 1]);
  });

  test('a redirect to another origin passes the guard', async () => {
    const { site, target, probe } = await startProven();
    site.first = REDIRECT.replace('/page', `http://localhost:${target.port}/page`);
    const guard = { refusal: (_: string, host?: string) => (host === 'localhost' ? 'no' : null) };
    expect(wordFor(await probe({ guard }))).toBe('blocked_target');
  });
});

test('a POST never shares its connection', async () => {
  const first = REDIRECT.replace('302', '307');
  const { counts, probe } = await startSite({ first }, { http: { method: 'POST' } });
  for (let i = 0; i < 3; i += 1) expect(wordFor(await probe())).toBe('up');
  expect(counts).toEqual({ leftOpen: 0, reused: 0 });
});
