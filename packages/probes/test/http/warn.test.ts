/** The final URL, getting past a cache, and `warn` lines. */
import { completeMonitor, writtenMonitor } from '@trustmonitor/protocol';
import { startHttpTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, it } from 'vitest';
import { validateMonitor } from '../../src/validate/index.ts';
import { probeAt, using, wordFor } from '../support/probing.ts';

describe('url', () => {
  it('is where the redirects end, and its query stays out of the result', async () => {
    const { url } = await using(
      startHttpTarget((request, response) => {
        if (request.url === '/app') response.writeHead(302, { location: '/sign-in?state=s3cret' });
        response.end(request.url);
      }),
    );
    const app = new URL('/app', url).href;
    expect(await (await fetch(app)).text()).toBe('/sign-in?state=s3cret');
    expect(wordFor(await probeAt({ url: app, assertions: ['url contains "in?state"'] }))).toBe(
      'up',
    );
    const moved = await probeAt({ url: app, assertions: ['url contains "/app"'] });
    expect(moved.failure?.detail).toBe(
      `expected url contains "/app", but the final URL was "${new URL('/sign-in', url).href}?..."`,
    );
    expect(JSON.stringify(moved)).not.toContain('s3cret');
  });
});

describe('cache: bypass', () => {
  it('reaches a failing origin behind a cache that ignores no-cache', async () => {
    const cached = new Set<string>();
    let isOriginUp = true;
    const { url } = await using(
      startHttpTarget(({ url: path = '' }, response) => {
        if (isOriginUp) cached.add(path);
        if (path.startsWith('/old')) response.writeHead(301, { location: '/home?a=b' }).end();
        else response.writeHead(cached.has(path) ? 200 : 502).end();
      }),
    );
    const assertions = [`url == "${new URL('/home?a=b', url).href}"`];
    const plain = { url: new URL('/old', url).href, assertions };
    const words = async (): Promise<string[]> => [
      wordFor(await probeAt(plain)),
      wordFor(await probeAt({ ...plain, http: { cache: 'bypass' } })),
    ];
    expect(await words()).toEqual(['up', 'up']);
    isOriginUp = false;
    expect(await words()).toEqual(['up', 'server_error']);
  });
});

describe('warn', () => {
  const shop = { name: 'Shop', url: 'https://shop.example/' };

  it('warns for each line that fails, and leaves the vote up', async () => {
    const { url } = await using(startHttpTarget((_request, response) => response.end('stock: 0')));
    const lines = ['body not contains "stock: 0"', 'status == 200', 'size > 100', 'warnings == 0'];
    const { warn = [] } = completeMonitor({ ...shop, warn: lines });
    const attempt = await probeAt({ url, assertions: ['warnings == 0'] }, { warn });
    expect(attempt.outcome).toBe('up');
    expect(attempt.warnings).toEqual([
      {
        code: 'warn_failed',
        detail: 'expected body not contains "stock: 0", but the content was "stock: 0"',
      },
      { code: 'warn_failed', detail: 'expected size > 100, but the size in bytes was 8' },
    ]);
  });

  it('is no part of the signed definition, and is exported as it was written', () => {
    const warn = ['cert.daysLeft > 14', 'url contains "/app"'];
    expect(completeMonitor({ ...shop, warn }).check).toEqual(completeMonitor(shop).check);
    const input = { ...shop, id: 'shop', warn, http: { cache: 'bypass' as const } };
    expect(writtenMonitor(completeMonitor(input))).toEqual(input);
  });

  it('is validated, and inherited where it applies', () => {
    expect(() => validateMonitor({ ...shop, warn: ['body matches "("'] }, {})).toThrow('/warn/0');
    const ping = { name: 'Ping', type: 'icmp' as const, host: 'db.example' };
    const warn = ['status == 200', 'latency < 1s'];
    expect(() => validateMonitor({ ...ping, warn }, {})).toThrow('type icmp');
    expect(validateMonitor(ping, { warn }).monitor.warn).toMatchObject([{ subject: 'latency' }]);
  });
});
