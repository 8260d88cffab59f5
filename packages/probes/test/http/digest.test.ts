import { createHash } from 'node:crypto';
import type { RequestListener } from 'node:http';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { answerDigest, challengesIn } from '../../src/http/digest.ts';
import { askCurl } from '../support/differential/curl.ts';
import { probeAt, using } from '../support/probing.ts';

describe('digest authentication', () => {
  // RFC 7616 section 3.9.1.
  it.each([
    ['MD5', '8ca523f5e9506fed4657c9700eebdbec'],
    ['SHA-256', '753927fa0e85d155564e2e272a28d1802ca10daf4496794697cf8db5856cb6c1'],
  ])('answers as the RFC does with %s', (algorithm, response) => {
    const header =
      `Digest realm="http-auth@example.org", qop="auth, auth-int", algorithm=${algorithm}, ` +
      'nonce="7ypf/xlj9XXwfDPEoM4URrv/xwf94BcCAzFZH4GiTo0v", ' +
      'opaque="FQhe/qaU925kfnzjCev0ciny7QMkPqMAFRtzCUYo5tdS"';
    const request = {
      method: 'GET',
      url: new URL('http://www.example.org/dir/index.html'),
      headers: new Map<string, string>(),
      body: null,
    };
    const credentials = { username: 'Mufasa', password: 'Circle of Life' };
    const clientNonce = 'f2/wE4q74E6zIJEtWaHKaf5wv/H5QzzpXusqGemxURZJ';
    const answer = answerDigest(challengesIn(header), request, credentials, clientNonce);
    expect(answer).toContain(`response="${response}"`);
    expect(answer).toContain('qop=auth, nc=00000001');
  });

  it('authenticates exactly when curl does', { tags: 'scenario' }, async () => {
    const target = await using(startHttpTarget(digestServer('me', 'secret "word"')));
    const url = `${target.url}/a?b=c`;
    for (const [password, status] of [
      ['secret "word"', 200],
      ['wrong', 401],
    ] as const) {
      const auth = { digest: { username: 'me', password } };
      const attempt = await probeAt({ url, http: { auth } });
      expect(attempt.response?.status).toBe(status);
      expect(JSON.stringify(attempt)).not.toContain('response=');
      const options = ['digest', `user = ${JSON.stringify(`me:${password}`)}`];
      expect((await askCurl([{ url, options }]))[0]?.status).toBe(status);
    }
  });

  it('reports a challenge with another scheme', async () => {
    const target = await using(
      startHttpTarget((_, response) =>
        response.writeHead(401, { 'www-authenticate': 'Basic realm="x", Negotiate' }).end(),
      ),
    );
    const auth = { digest: { username: 'me', password: 'secret' } };
    const { failure } = await probeAt({ url: target.url, http: { auth } });
    expect(failure?.detail).toContain('the server asks for basic, negotiate, not for digest');
  });
});

/** Offers SHA-256 and MD5, and takes either. */
function digestServer(username: string, password: string): RequestListener {
  const common = 'realm="shop", nonce="n0nce", qop="auth"';
  const offers = [`Digest ${common}, algorithm=SHA-256`, `Digest ${common}, algorithm=MD5`];
  return ({ headers, method, url }, response) => {
    const given = headers.authorization ?? '';
    const field = (name: string): string =>
      new RegExp(`\\b${name}="?([^",]+)`).exec(given)?.[1] ?? '';
    const hash = (text: string): string =>
      createHash(given.includes('SHA-256') ? 'sha256' : 'md5')
        .update(text)
        .digest('hex');
    const key = hash(`${username}:shop:${password}`);
    const asked = hash(`${method}:${url}`);
    const wanted = hash(`${key}:n0nce:${field('nc')}:${field('cnonce')}:auth:${asked}`);
    if (field('response') === wanted) response.end('welcome');
    else response.writeHead(401, { 'www-authenticate': offers }).end();
  };
}
