/** Each judgement of HTTP checks, on and off, against one target. */
import { completeMonitor, type JudgementName } from '@trustmonitor/protocol';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { expect, it } from 'vitest';
import { probeAt, using, wordFor, type Monitored } from '../support/probing.ts';

async function startSite(): Promise<string> {
  const [site, other] = [await using(startHttpTarget()), await using(startHttpTarget())];
  other.handler = ({ headers }, response) =>
    response.writeHead('x-app-key' in headers ? 200 : 401).end();
  site.handler = ({ url = '' }, response) => {
    const hops = Number(/^\/hops\/(\d)/.exec(url)?.[1] ?? 0);
    if (hops > 0) response.writeHead(302, { location: `/hops/${hops - 1}` });
    if (url === '/away') response.writeHead(302, { location: other.url });
    if (url === '/limited') response.writeHead(429);
    if (url === '/challenge') response.writeHead(403, { 'cf-mitigated': 'challenge' });
    if (url === '/stall/owed') response.writeHead(200, { 'content-length': 99 });
    if (url.startsWith('/stall')) response.write('<html>');
    else response.end();
  };
  return site.url;
}

const SHORT = { timeout: '500ms' };

it.each<[JudgementName, path: string, on: string, off: string, Monitored]>([
  ['wholeBody', '/stall', 'read_timeout', 'up', SHORT],
  ['wholeBody', '/stall/owed', 'read_timeout', 'read_timeout', SHORT],
  [
    'wholeBody',
    '/stall/read',
    'read_timeout',
    'read_timeout',
    { ...SHORT, assertions: ['body contains "html"'] },
  ],
  ['rateLimit', '/limited', 'rate_limited', 'client_error', {}],
  ['botChallenge', '/challenge', 'blocked', 'client_error', {}],
])('%s at %s: %s when on, %s when off', async (name, path, on, off, settings) => {
  const url = new URL(path, await startSite()).href;
  const judge = async (isOn: boolean) => {
    const input = { url, ...settings, strict: { [name]: isOn } };
    return wordFor(await probeAt(input, { lenient: completeMonitor(input).lenient }));
  };
  expect(await Promise.all([judge(true), judge(false)])).toEqual([on, off]);
});

it.each<[string, path: string, verdict: string, Monitored]>([
  ['plainHttp2', '/', 'protocol_error', { http: { version: '2' } }],
  ['redirectLimit', '/hops/8', 'too_many_redirects', { http: { maxRedirects: 5 } }],
  ['secretDetection', '/away', 'client_error', { http: { headers: { 'x-app-key': 'a1b2c3d4' } } }],
])('neither a file nor a job turns off %s: %s is %s', async (name, path, verdict, settings) => {
  const url = new URL(path, await startSite()).href;
  const input = { url, ...settings, strict: { [name]: false } };
  expect(wordFor(await probeAt(input, { lenient: [name] }))).toBe(verdict);
});
