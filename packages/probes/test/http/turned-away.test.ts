/** Challenges and rate limits measure nothing. */
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { attemptsAt, probeAt, using, wordFor } from '../support/probing.ts';

/** Challenges every client that lacks the cookie which solving the challenge would set. */
function challenging(status: number, headers: Record<string, string>) {
  return using(
    startHttpTarget((request, response) => {
      if (request.url === '/old') response.writeHead(301, { location: '/' }).end();
      else if (request.url === '/open' || request.headers.cookie === 'passed=1')
        response.end('shop');
      else response.writeHead(status, headers).end('<script>solve()</script>');
    }),
  );
}

describe('a challenge', () => {
  it.each<[number, Record<string, string>]>([
    [403, { 'cf-mitigated': 'challenge', 'cf-ray': '8f2b3c4d5e6f7-SJC' }],
    [429, { 'x-vercel-mitigated': 'challenge' }],
    [202, { 'x-amzn-waf-action': 'challenge' }],
    [405, { 'x-amzn-waf-action': 'captcha' }],
    [202, { 'sg-captcha': 'challenge' }],
  ])(
    'abstains with %i and %o, while a client that passes it gets the page',
    async (status, marks) => {
      const { url } = await challenging(status, marks);
      const passed = await fetch(url, { headers: { cookie: 'passed=1' } });
      expect(await passed.text()).toBe('shop');
      const attempts = await attemptsAt({ url: new URL('/old', url).href, retries: 2 });
      expect(attempts).toMatchObject([
        { outcome: 'abstain', failure: { class: 'blocked' }, response: { status, headers: marks } },
      ]);
    },
  );

  it.each([
    ['techaro.lol-anubis-cookie-verification=01a0ec5a-1fb9-70e5-9704-13b5dbc3ba85', 'blocked'],
    ['shop-cookie-verification-0a1b2c3d=01a0ec5a-1fb9-70e5-9704-13b5dbc3ba85', 'blocked'],
    ['techaro.lol-anubis-cookie-verification=; Max-Age=0', 'up'],
  ])('of Anubis is known by its cookie: %s is %s', async (cookie, word) => {
    const { url } = await challenging(200, { 'set-cookie': cookie });
    const attempt = await probeAt({ url });
    expect(wordFor(attempt)).toBe(word);
    expect(JSON.stringify(attempt)).not.toContain('01a0ec5a');
  });

  it('is not followed if it redirects', async () => {
    const { url } = await challenging(302, { 'cf-mitigated': 'challenge', location: '/open' });
    expect(wordFor(await probeAt({ url }))).toBe('blocked');
  });

  it('abstains in a journey and for a WebSocket', async () => {
    const { url } = await challenging(403, { 'cf-mitigated': 'challenge' });
    const steps = [
      { name: 'open', request: { url: new URL('/open', url).href } },
      { name: 'cart', request: { url } },
    ];
    expect(await probeAt({ type: 'journey', steps })).toMatchObject({
      outcome: 'abstain',
      failure: { class: 'blocked' },
      response: { headers: { 'cf-mitigated': 'challenge' } },
    });
    const socket = await probeAt({ type: 'websocket', url: url.replace('http', 'ws') });
    expect(wordFor(socket)).toBe('blocked');
  });

  it('is not a denial, which may be for all users', async () => {
    const { url } = await challenging(403, { 'x-vercel-mitigated': 'deny' });
    expect(wordFor(await probeAt({ url }))).toBe('client_error');
  });
});

describe('a 429', () => {
  it.each<[string[], string, string]>([
    [[], 'abstain', 'rate_limited'],
    [['status == 200'], 'abstain', 'rate_limited'],
    [['status < 500', 'body contains "shop"'], 'abstain', 'rate_limited'],
    [['status < 400', 'status != 429'], 'down', 'client_error'],
    [['status in 200, 429'], 'up', 'up'],
    [['status < 500'], 'up', 'up'],
  ])('with the assertions %j is %s', async (assertions, outcome, word) => {
    const { url } = await challenging(429, { 'retry-after': '30' });
    const attempt = await probeAt({ url, assertions });
    expect([attempt.outcome, wordFor(attempt)]).toEqual([outcome, word]);
    expect(attempt.response?.headers['retry-after']).toBe('30');
  });
});
