/** A check is the client that visitors use. Where only a plainer one works, a web page is down, and anything else warns. */
import type { RequestListener } from 'node:http';
import { createSecureServer, type Http2ServerRequest, type SecureServerOptions } from 'node:http2';
import { connect } from 'node:net';
import { TLSSocket } from 'node:tls';
import { constants, zstdCompressSync } from 'node:zlib';
import {
  listen,
  makeCertificate,
  startHelloFilter,
  startRawTarget,
} from '@trustmonitor/testkit/targets';
import { describe, expect, test } from 'vitest';
import { listFindings, type Attempt, type HelloWatch } from '../../src/index.ts';
import { startHttpProxy } from '../support/http-proxy.ts';
import { type Monitored, type Options, probeAt, using, wordFor } from '../support/probing.ts';

const identity = makeCertificate({ commonName: 'shop', names: ['127.0.0.1'] });
const keys = { cert: identity.certificate, key: identity.key };
const TYPES: Record<string, string> = {
  '/page': 'text/html; charset=utf-8',
  '/api': 'application/json',
};
const POST_QUANTUM = 'tls.keyExchange contains "MLKEM"';

const answer: RequestListener = (request, response) => {
  response.writeHead(200, { 'content-type': TYPES[request.url!] ?? 'text/plain' }).end('{}');
};

async function serve(options: SecureServerOptions = {}, handler = answer): Promise<number> {
  const server = createSecureServer({ ...keys, allowHTTP1: true, ...options }, handler as never);
  return (await using(listen(server))).port;
}

function check(
  port: number,
  path: string,
  { http, ...more }: Partial<Monitored> = {},
  options?: Options,
) {
  const tls = { ca: identity.certificate, ...http?.tls };
  const url = `https://127.0.0.1:${port}${path}`;
  return probeAt(
    { url, timeout: '30s', http: { ...http, tls }, ...more },
    { withinMs: 30_000, ...options },
  );
}

const summarise = (attempt: Attempt): string[] => [
  wordFor(attempt),
  ...attempt.warnings.map(({ code }) => code),
];
const WARNS = ['up', 'server_impaired'];

describe('a healthy site', () => {
  test('is checked over HTTP/2 with a post-quantum key exchange, also in a journey', async () => {
    const port = await serve();
    const steps = [
      {
        name: 'Open',
        request: { url: `https://127.0.0.1:${port}/page`, tls: { ca: identity.certificate } },
      },
    ];
    for (const attempt of [await check(port, '/page'), await probeAt({ type: 'journey', steps })])
      expect({ ...attempt, findings: listFindings(attempt)?.slice(0, 1) }).toMatchObject({
        outcome: 'up',
        warnings: [],
        response: { httpVersion: '2' },
        findings: [{ code: 'key_exchange', detail: 'X25519MLKEM768' }],
      });
  });

  test.each<Partial<Monitored>>([
    { http: { version: '1.1' } },
    { http: { headers: { Upgrade: 'websocket' } } },
    { assertions: ['header(connection) == "close"'] },
  ])('is checked over HTTP/1.1 with %j', async (more) => {
    expect(await check(await serve(), '/page', more)).toMatchObject({
      outcome: 'up',
      response: { httpVersion: '1.1' },
    });
  });

  test('has the same shape over both versions', async () => {
    const port = await serve();
    const [older, newer] = [
      await check(port, '/page', { http: { version: '1.1' } }),
      await check(port, '/page'),
    ];
    expect(newer.response?.shape).toEqual(older.response?.shape);
  });

  test.each<[string, SecureServerOptions]>([
    ['X25519', { ecdhCurve: 'X25519' }],
    ['secp256r1', { ecdhCurve: 'P-256', maxVersion: 'TLSv1.2' }],
  ])('fails an assertion of a post-quantum key exchange with %s', async (name, options) => {
    const { failure } = await check(await serve(options), '/page', { assertions: [POST_QUANTUM] });
    expect(failure?.detail).toBe(`expected ${POST_QUANTUM}, but the key exchange was "${name}"`);
  });

  test('gets a body and headers of any size, and is understood in every byte', async () => {
    const bytes = Buffer.from(
      Array.from({ length: 256 }, (_, i) => i).filter((i) => i > 32 && i !== 127),
    );
    // So many short codes make nghttp2 compress the value.
    const value = 'e'.repeat(2_000) + bytes.toString('latin1');
    const port = await serve({ settings: { initialWindowSize: 1_000 } }, (request, response) => {
      let received = 0;
      request.on('data', (chunk: Buffer) => (received += chunk.length));
      request.on('end', () =>
        response
          .writeHead(200, { 'x-all': value })
          .end(`${received} ${request.headers['x-a']?.length}`),
      );
    });
    const headers = {
      'x-a': 'a'.repeat(8_000),
      'x-b': 'b'.repeat(8_000),
      'x-c': 'c'.repeat(8_000),
    };
    const attempt = await check(port, '/', {
      http: { method: 'POST', body: 'ü'.repeat(60_000), headers },
      assertions: ['body == "120000 8000"', { subject: 'header', name: 'x-all', op: '==', value }],
    });
    expect(attempt.failure).toBeNull();
  });
});

describe('a firewall that refuses a hello of two packets', () => {
  test.each([
    ['reset', 'directly'],
    ['reset', 'through a proxy'],
    ['drop', 'directly'],
  ] as const)('by a %s takes a page down and makes an API warn, %s', async (action, way) => {
    const { port } = await using(startHelloFilter(await serve(), action));
    const http = way === 'directly' ? {} : { proxy: (await using(startHttpProxy())).url };
    const [page, api, plain] = await Promise.all([
      check(port, '/page', { http }),
      check(port, '/api', { http, assertions: ['warnings == 0'] }),
      check(port, '/page', { http: { ...http, tls: { plainHello: true } } }),
    ]);
    expect([page, api, plain].map(summarise)).toEqual([['tls_handshake'], WARNS, ['up']]);
    expect(page.failure?.detail).toMatch(
      /^a small TLS hello works, but .* `plainHello: true` under `tls` \(for HTTP, `http\.tls`\)$/,
    );
    expect(api.warnings[0]?.detail).toBe(page.failure?.detail);
  });

  test('is passed by STARTTLS, which still agrees on a post-quantum key exchange', async () => {
    const filter = await using(startHelloFilter(await serve(), 'reset'));
    const { port } = await using(
      startRawTarget((client) =>
        client.once('data', () => {
          const server = connect(filter.port, filter.host).on('error', () => client.destroy());
          client.write('OK\r\n');
          client.pipe(server).pipe(client);
        }),
      ),
    );
    const script = [{ send: 'STARTTLS\r\n' }, { expect: 'OK\\r\\n' }, { startTls: true as const }];
    const tcp = { script, tls: { ca: identity.certificate } };
    expect(
      summarise(
        await probeAt({ type: 'tcp', host: '127.0.0.1', port, tcp, assertions: [POST_QUANTUM] }),
      ),
    ).toEqual(['up']);
  });

  test.each([true, false])(
    "is nothing against the site if it is the agent's (known before: %s)",
    async (isKnown) => {
      const { port } = await using(startHelloFilter(await serve(), 'reset'));
      const helloWatch: HelloWatch = {
        isBlocked: () => isKnown,
        notePass: () => undefined,
        judge: () => Promise.resolve(true),
      };
      const warn = [{ subject: 'tls.keyExchange', op: 'contains', value: 'MLKEM' }] as const;
      const attempt = await check(port, '/page', {}, { helloWatch, warn });
      expect([summarise(attempt), attempt.keyExchange]).toEqual([['up'], undefined]);
      const asserting = await check(port, '/page', { assertions: [POST_QUANTUM] }, { helloWatch });
      expect([asserting.outcome, wordFor(asserting)]).toEqual(['abstain', 'agent_route_failed']);
    },
  );
});

describe('the hello is not blamed', () => {
  /** Treats the first connection in its own way, and passes the others on. */
  async function startFront(
    onFirst: (pass: () => void, reset: () => void) => void,
    onOther?: () => void,
  ) {
    const port = await serve();
    let count = 0;
    const front = startRawTarget((client) => {
      const pass = () =>
        void client
          .pipe(connect(port, '127.0.0.1').on('error', () => client.destroy()))
          .pipe(client);
      if (count++ === 0) onFirst(pass, () => client.once('data', () => client.resetAndDestroy()));
      else {
        onOther?.();
        pass();
      }
    });
    return (await using(front)).port;
  }

  test('for one reset', async () => {
    const attempt = await check(await startFront((_, reset) => reset()), '/api');
    expect(summarise(attempt)).toEqual(['connect_reset']);
  });

  test('for a slow handshake', async () => {
    const held: (() => void)[] = [];
    const port = await startFront(
      (pass) => held.push(pass),
      () => held.pop()?.(),
    );
    expect(summarise(await check(port, '/page'))).toEqual(['up']);
  });
});

describe('a server that browsers cannot agree with', () => {
  const TLS_12 = { maxVersion: 'TLSv1.2', honorCipherOrder: true } as const;

  test('names the key exchange that it needs', async () => {
    const port = await serve({ ecdhCurve: 'P-521' });
    expect((await check(port, '/page')).failure?.detail).toContain(
      'needs the key exchange secp521r1, which browsers',
    );
    expect(summarise(await check(port, '/api'))).toEqual(WARNS);
    expect(summarise(await check(port, '/page', { http: { tls: { verify: false } } }))).toEqual([
      'up',
    ]);
  });

  test('is not one that prefers a cipher which they do not offer', async () => {
    const ciphers = 'ECDHE-ECDSA-AES256-SHA384:ECDHE-RSA-AES256-SHA384:ECDHE+AESGCM';
    const attempt = await check(await serve({ ...TLS_12, ciphers }), '/page');
    expect([summarise(attempt), attempt.response?.httpVersion]).toEqual([['up'], '2']);
  });
});

describe('a server that fails over HTTP/2', () => {
  /** Resets as many requests as it is told. */
  async function serveResetting(code: number, count = Infinity) {
    const seen: string[] = [];
    const port = await serve({}, (request, response) => {
      if (seen.push(request.httpVersion) > count || request.httpVersion === '1.1')
        answer(request, response);
      else (request as unknown as Http2ServerRequest).stream.close(code);
    });
    return { port, seen };
  }
  const [INTERNAL_ERROR, REFUSED_STREAM] = [2, 7];

  test('is down as a page, and warns as an API', async () => {
    const { port } = await serveResetting(INTERNAL_ERROR);
    expect((await check(port, '/page')).failure?.detail).toBe(
      'HTTP/1.1 works, but not HTTP/2, which browsers use: the server ended the HTTP/2 request with INTERNAL_ERROR. ' +
        'To check over HTTP/1.1, write `version: 1.1` under `http`',
    );
    expect(summarise(await check(port, '/api'))).toEqual(WARNS);
  });

  test('only once has an ordinary failure, unless it declined the request', async () => {
    const { failure } = await check((await serveResetting(INTERNAL_ERROR, 1)).port, '/api');
    expect(failure?.detail).toBe('the server ended the HTTP/2 request with INTERNAL_ERROR');
    expect(summarise(await check((await serveResetting(REFUSED_STREAM, 1)).port, '/api'))).toEqual([
      'up',
    ]);
  });

  test('gets an order only once', async () => {
    const { port, seen } = await serveResetting(INTERNAL_ERROR);
    const { failure } = await check(port, '/api', { http: { method: 'POST' } });
    expect(failure?.detail).toContain('write `version: 1.1`');
    expect(seen).toEqual(['2.0']);
  });

  test('because it only pretends to speak it gets the order over HTTP/1.1', async () => {
    const { port } = await using(
      startRawTarget((raw) => {
        const socket = new TLSSocket(raw, {
          isServer: true,
          ...keys,
          ALPNProtocols: ['h2', 'http/1.1'],
        });
        socket
          .on('error', () => undefined)
          .once('data', (request: Buffer) =>
            socket.end(
              `HTTP/1.1 ${request.includes('PRI *') ? '400 Bad Request' : '204 No Content'}\r\n\r\n`,
            ),
          );
      }),
    );
    const attempt = await check(port, '/api', { http: { method: 'POST' } });
    expect(summarise(attempt)).toEqual(WARNS);
    expect(attempt.warnings[0]?.detail).toContain('starts with "HTTP/1.1 400 Bad Request"');
  });
});

test.each([
  [23, '/page', ['up']],
  [24, '/page', ['protocol_error']],
  [24, '/api', WARNS],
])(
  'zstd with a window of 2^%i bytes at %s gives %j, also when the body is known',
  async (windowLog, path, expected) => {
    const packed = zstdCompressSync('Welcome '.repeat(500), {
      params: { [constants.ZSTD_c_contentSizeFlag]: 0 },
    });
    packed[5] = (windowLog - 10) << 3;
    const port = await serve({}, (request, response) =>
      response
        .writeHead(200, { 'content-type': TYPES[request.url!], 'content-encoding': 'zstd' })
        .end(packed),
    );
    for (let i = 0; i < 3; i += 1) expect(summarise(await check(port, path))).toEqual(expected);
  },
);
