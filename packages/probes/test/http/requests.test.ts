/** What is sent, and where redirects, cookies and passwords go. */
import type { IncomingMessage } from 'node:http';
import {
  makeAuthority,
  makeCertificate,
  startHttpTarget,
  type HttpTargetOptions,
} from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { type Monitored, probeAt, using } from '../support/probing.ts';

const authority = makeAuthority();
const tls = { ca: authority.certificate };
const identity = makeCertificate({
  commonName: 'leaf',
  names: ['localhost', '127.0.0.1'],
  issuer: authority,
});

/** The requests of a check to a target that answers `ok`. */
async function requestsOf(
  http: NonNullable<Monitored['http']>,
  options: HttpTargetOptions = {},
  assertions?: readonly string[],
): Promise<IncomingMessage[]> {
  const requests: IncomingMessage[] = [];
  const target = await using(
    startHttpTarget((request, response) => {
      requests.push(request);
      response.end('{"ok":true}');
    }, options),
  );
  const more = assertions === undefined ? {} : { assertions: [...assertions] };
  expect((await probeAt({ url: target.url, http, ...more })).failure).toBeNull();
  return requests;
}

const namesOf = ({ rawHeaders }: IncomingMessage): string[] =>
  rawHeaders.filter((_, i) => i % 2 === 0);

describe('a request', () => {
  it("has the monitor's headers instead of the defaults, once each", async () => {
    const headers = { Host: 'shop.example', 'User-Agent': 'mine', Accept: 'text/plain' };
    const [plain] = await requestsOf({ headers });
    expect(plain?.headers).toMatchObject({
      host: 'shop.example',
      'user-agent': 'mine',
      accept: 'text/plain',
    });
    expect(namesOf(plain!).filter((name) => /^host$/i.test(name))).toEqual(['Host']);
    const [second] = await requestsOf({ headers, version: '2', tls }, { identity, http2: true });
    expect(second?.headers).toMatchObject({ ':authority': 'shop.example' });
    expect(second?.headers.host ?? 'shop.example').toBe('shop.example');
    expect(namesOf(second!)).not.toContain('host');
  });

  it('declares an empty body for POST, PUT and PATCH', async () => {
    for (const method of ['POST', 'PUT', 'PATCH'] as const) {
      expect((await requestsOf({ method }))[0]?.headers['content-length']).toBe('0');
    }
    expect((await requestsOf({}))[0]?.headers).not.toHaveProperty('content-length');
  });

  it('sends browser-like Accept headers for pages and for data', async () => {
    const [page] = await requestsOf({});
    expect(page?.headers.accept).toMatch(/^text\/html,/);
    expect(page?.headers['accept-encoding']).toBe('gzip, deflate');
    const [data] = await requestsOf({ tls }, { identity }, ['json($.ok) == true']);
    expect(data?.headers.accept).toBe('*/*');
    expect(data?.headers['accept-encoding']).toMatch(/^gzip, deflate, br/);
    const [sized] = await requestsOf({}, {}, ['header(content-length) == "11"']);
    expect(sized?.headers['accept-encoding']).toBe('identity');
  });
});

describe('redirects', () => {
  it('keep the password on an upgrade to https on the same host', async () => {
    const secure = await using(
      startHttpTarget(
        ({ headers }, response) => response.writeHead(headers.authorization ? 200 : 401).end(),
        { identity },
      ),
    );
    const plain = await using(
      startHttpTarget((_, response) => response.writeHead(301, { location: secure.url }).end()),
    );
    const http = { auth: { basic: { username: 'me', password: 'secret' } }, tls };
    expect((await probeAt({ url: plain.url, http })).outcome).toBe('up');

    // To another host it is not sent, and the reason says so.
    const url = plain.url.replace('127.0.0.1', 'localhost');
    const away = await probeAt({ url, http });
    expect(away.failure).toMatchObject({ class: 'client_error' });
    expect(away.failure?.detail).toContain(
      `the credentials were not sent to ${secure.url}, where a redirect led: they are for ${url}`,
    );
  });

  it('carry cookies that are set on the way', async () => {
    const target = await using(
      startHttpTarget(({ url, headers }, response) => {
        if (url === '/') {
          const cookies = ['seen=1; Path=/', 'deep=1; Path=/other', 'own=new'];
          response.writeHead(302, { location: '/next', 'set-cookie': cookies }).end();
        } else {
          response.end(headers.cookie);
        }
      }),
    );
    const attempt = await probeAt({
      url: target.url,
      http: { headers: { cookie: 'own=old; kept=yes' } },
      assertions: ['body matches "^kept=yes; seen=1; own=new"', 'body not contains "deep"'],
    });
    expect(attempt.failure).toBeNull();
    // The next check starts without them.
    const again = await probeAt({ url: `${target.url}/next`, assertions: ['size == 0'] });
    expect(again.failure).toBeNull();
  });

  it('lead to addresses in UTF-8', async () => {
    const target = await using(
      startHttpTarget(({ url }, response) => {
        const location = Buffer.from('/größe?q=ü', 'utf8').toString('latin1');
        if (url === '/') response.writeHead(302, { location }).end();
        else response.end(url);
      }),
    );
    const assertions = ['body == "/gr%C3%B6%C3%9Fe?q=%C3%BC"'];
    expect((await probeAt({ url: target.url, assertions })).failure).toBeNull();
  });
});
