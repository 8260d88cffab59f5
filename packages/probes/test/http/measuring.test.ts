/** Streams, phases, and reasons that name the setting to change. */
import { createGzip } from 'node:zlib';
import { makeAuthority, makeCertificate, startHttpTarget } from '@trustmonitor/testkit/targets';
import { formatAssertion, parseAssertion } from '@trustmonitor/protocol';
import { describe, expect, it } from 'vitest';
import { startDnsServer } from '../support/dns-server.ts';
import { probeAt, using, wordAtDeadline } from '../support/probing.ts';

describe('a stream', () => {
  it.each([
    ['text/event-stream', ['data: rea', 'dy\n\n'], ['body contains "ready"'], 'up'],
    ['text/event-stream', ['data: busy\n\n'], ['body contains "ready"'], 'assertion_failed'],
    ['text/event-stream', ['data: ready\n\n'], ['body not contains "error"'], 'up'],
    ['text/event-stream', [], ['body contains "ready"'], 'read_timeout'],
    ['text/event-stream', [], [], 'up'],
    ['audio/mpeg', ['ID3'], [], 'up'],
    ['audio/mpeg', [], [], 'read_timeout'],
  ])('of %s that sends %j, with %j, is %s', async (type, pieces, assertions, word) => {
    const { url } = await using(
      startHttpTarget((_, response) => {
        response.writeHead(200, { 'content-type': type }).flushHeaders();
        for (const piece of pieces) response.write(piece);
      }),
    );
    await expect.poll(() => wordAtDeadline({ url, assertions })).toBe(word);
  });

  it('is judged although its compression never ends', async () => {
    const { url } = await using(
      startHttpTarget((_, response) => {
        response.writeHead(200, {
          'content-type': 'text/event-stream',
          'content-encoding': 'gzip',
        });
        const gzip = createGzip();
        gzip.pipe(response);
        gzip.write('data: ready\n\n');
        gzip.flush();
      }),
    );
    // The probe may wait out its timeout, which is too short for a starved machine to meet each time.
    await expect
      .poll(() => probeAt({ url, assertions: ['body contains "ready"'] }, { withinMs: 1_000 }))
      .toMatchObject({ outcome: 'up', warnings: [] });
  });
});

it.each(['1.1', '2'] as const)('the wait after 103 is `processing` in HTTP/%s', async (version) => {
  const issuer = makeAuthority();
  const identity = makeCertificate({ commonName: 'leaf', names: ['127.0.0.1'], issuer });
  const { url } = await using(
    startHttpTarget(
      (_, response) => {
        response.writeEarlyHints({ link: '</a.css>; rel=preload' });
        setTimeout(() => response.end('ok'), 400);
      },
      { identity, http2: true },
    ),
  );
  const { phases } = await probeAt({ url, http: { version, tls: { ca: issuer.certificate } } });
  expect(phases.processingUs).toBeGreaterThan(phases.transferUs ?? Infinity);
});

it("the agent's lookup of a proxied target is no latency", async () => {
  const proxy = await using(startHttpTarget());
  const silent = await using(startDnsServer(() => null));
  const began = performance.now();
  const { outcome, durationMs } = await probeAt(
    { url: 'http://hidden.test/', http: { proxy: proxy.url } },
    { resolver: { servers: [silent.address], hostsFile: null } },
  );
  expect(outcome).toBe('up');
  // The lookup has a tenth of the timeout.
  expect(performance.now() - began - durationMs).toBeGreaterThan(250);
});

it('a redirect to the name in `Host` keeps the port, the credentials and the cookies', async () => {
  const { url } = await using(
    startHttpTarget(({ url: path, headers }, response) => {
      const redirect = { location: 'http://shop.test/en/', 'set-cookie': 'a=1; Domain=shop.test' };
      if (path === '/') response.writeHead(301, redirect).end();
      else response.end(`${headers.host} ${headers.authorization} ${headers.cookie}`);
    }),
  );
  const unknown = await using(startDnsServer(() => ({ rcode: 3 })));
  const http = { headers: { Host: 'shop.test' }, auth: { bearer: 'token' } };
  const attempt = await probeAt(
    { url, http, assertions: ['body == "shop.test Bearer token a=1"'] },
    { resolver: { servers: [unknown.address] } },
  );
  expect(attempt.failure).toBeNull();
});

describe('a reason', () => {
  it('names `followRedirects` if the expected redirect was followed', async () => {
    const { url } = await using(
      startHttpTarget(({ url: path }, response) =>
        response.writeHead(path === '/' ? 301 : 200, { location: '/new' }).end(),
      ),
    );
    const reasonFor = async (line: string) =>
      (await probeAt({ url, assertions: [line] })).failure?.detail;
    expect(await reasonFor('status == 301')).toContain('write `followRedirects: false`');
    expect(await reasonFor('body contains "a"')).not.toContain('followRedirects');
  });

  it('names the family in which a name has no address', async () => {
    const empty = await using(startDnsServer(() => ({})));
    const monitor = { url: 'http://shop.test/', ipFamily: 'ipv6' } as const;
    const { failure } = await probeAt(monitor, { resolver: { servers: [empty.address] } });
    expect(failure?.detail).toBe('shop.test exists but has no IPv6 address');
  });
});

it('zstd is read', async () => {
  // One raw block that holds `ok` (RFC 8878 section 3.1.1).
  const body = Buffer.from('28b52ffd20021100006f6b', 'hex');
  const { url } = await using(
    startHttpTarget((_, response) =>
      response.writeHead(200, { 'content-encoding': 'zstd' }).end(body),
    ),
  );
  const attempt = await probeAt({ url, assertions: ['body == "ok"'] });
  expect(attempt.outcome).toBe('up');
});

describe('a header as a number', () => {
  it.each([
    ['header(age) < 300', { age: '45' }, null],
    ['header(age) < 300', { age: '1000' }, '1000'],
    ['header(age) < 300', { age: '1000, 5' }, '1000, 5'],
    ['header(age) < 300', {}, null],
    ['header(age) < 300', { age: 'old' }, 'not a number: "old"'],
    ['header(x-load) <= 0.5', { 'x-load': '0.50' }, null],
    ['header(x-load) <= 0.5', {}, 'missing'],
    ['header(x-left) == 7', { 'x-left': '07' }, null],
    ['header(x-left) != 0', {}, null],
  ])('%s with %j finds %s', async (line, headers, actual) => {
    const { url } = await using(
      startHttpTarget((_, response) => response.writeHead(200, headers).end()),
    );
    const { failure } = await probeAt({ url, assertions: [line] });
    expect(failure?.detail.replace(/, but .*? was/, ':') ?? null).toBe(
      actual && `expected ${line}: ${actual}`,
    );
  });

  it('is spelled as released verifiers accept it, and kept from older agents', () => {
    const line = parseAssertion('header(Age)<300');
    expect(line).toEqual({
      subject: 'header',
      name: 'trustmonitor-number',
      op: '==',
      value: 'age < 300',
    });
    expect(formatAssertion(line)).toBe('header(age) < 300');
    expect(() => parseAssertion('header(age) < 5m')).toThrow('a number without quotes or a unit');
  });
});
