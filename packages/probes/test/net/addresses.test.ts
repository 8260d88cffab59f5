/** Address selection, and the handling of unreachable addresses. */
import http from 'node:http';
import { freePort, startFullTarget, startHttpTarget } from '@trustmonitor/testkit/targets';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startDnsServer } from '../support/dns-server.ts';
import { type Monitored, type Options, probeAt, using, wordFor } from '../support/probing.ts';

/** Listens on a single loopback address. */
async function serveAt(address: string, port: number, status = 200): Promise<void> {
  const server = http.createServer((_, response) => response.writeHead(status).end('Welcome'));
  await new Promise<void>((resolve) => server.listen(port, address, resolve));
  onTestFinished(() => void server.close());
}

/** A name server that knows `shop.test` by these addresses. */
async function named(addresses: readonly string[], isLate = false): Promise<Options> {
  const isIpv6 = (address: string): boolean => address.includes(':');
  const server = await using(
    startDnsServer(({ name, type }) => ({
      answers: addresses
        .filter((address) => isIpv6(address) === (type === 'AAAA'))
        .map((data) => ({ type: isIpv6(data) ? 'AAAA' : 'A', name, data })),
      ...(isLate && type === 'A' ? { afterMs: 150 } : {}),
    })),
  );
  return { resolver: { servers: [server.address] } };
}

describe('a name with several addresses', () => {
  const shop = (port: number, more: Partial<Monitored> = {}): Monitored => ({
    url: `http://shop.test:${port}/`,
    ...more,
  });

  it('is up when one of them answers, and warns of the one that does not', async ({ skip }) => {
    skip(process.platform === 'darwin', 'macOS has only one IPv4 loopback address');
    const port = await freePort();
    await serveAt('127.0.0.22', port);
    const attempt = await probeAt(shop(port), await named(['127.0.0.21', '127.0.0.22']));
    expect(attempt.failure).toBeNull();
    expect(attempt.response?.address).toBe('127.0.0.22');
    const detail = '127.0.0.21: the connection was refused; 127.0.0.22 answered';
    expect(attempt.warnings).toEqual([{ code: 'address_failed', detail }]);
  });

  it('falls back to the other address family', async () => {
    const port = await freePort();
    await serveAt('::1', port);
    const attempt = await probeAt(shop(port), await named(['127.0.0.1', '::1']));
    expect(attempt.response).toMatchObject({ address: '::1', family: 6 });
    expect(attempt.warnings).toEqual([
      { code: 'address_failed', detail: '127.0.0.1: the connection was refused; ::1 answered' },
    ]);
    expect(attempt.response?.addresses).toEqual(['127.0.0.1', '::1']);
    const only = shop(port, { ipFamily: 'ipv4' });
    expect(wordFor(await probeAt(only, await named(['127.0.0.1', '::1'])))).toBe('connect_refused');
  });

  it('does not wait for one that is silent', async () => {
    const silent = await using(startFullTarget());
    await serveAt('::1', silent.port);
    const attempt = await probeAt(shop(silent.port), await named([silent.host, '::1']));
    expect(attempt.failure).toBeNull();
    expect(attempt.warnings).toMatchObject([{ code: 'address_slow' }]);
  });

  it('tries each address, however short the timeout', async () => {
    const silent = await using(startFullTarget());
    await serveAt('::1', silent.port);
    // Less than the usual 250 ms between two addresses. A starved machine needs several tries to be that quick.
    const short = { withinMs: 240, ...(await named([silent.host, '::1'])) };
    await expect.poll(() => probeAt(shop(silent.port), short).then(wordFor)).toBe('up');
  });

  it('uses the addresses of the slower answer when the others fail', async () => {
    const port = await freePort();
    await serveAt('127.0.0.1', port);
    const attempt = await probeAt(shop(port), await named(['127.0.0.1', '::1'], true));
    expect(attempt.response?.address).toBe('127.0.0.1');
    expect(attempt.response?.addresses).toEqual(['::1', '127.0.0.1']);
  });

  it('is down if none responds, and lists each failure', async () => {
    const port = await freePort();
    const attempt = await probeAt(shop(port), await named(['127.0.0.1', '::1']));
    expect(attempt.failure).toEqual({
      class: 'connect_refused',
      attribution: 'target',
      detail:
        'none of 2 addresses could be connected to: ' +
        '127.0.0.1: the connection was refused; ::1: the connection was refused',
    });
  });
});

describe('addresses: all', () => {
  it('is up, with a step for each address, while some answer', async () => {
    const port = await freePort();
    await serveAt('127.0.0.1', port);
    await serveAt('::1', port, 503);
    const all = { url: `http://shop.test:${port}/`, addresses: 'all' } as const;
    const attempt = await probeAt(all, await named(['127.0.0.1', '::1']));
    expect(attempt).toMatchObject({ outcome: 'up', failure: null });
    expect(attempt.steps).toMatchObject([
      { name: '127.0.0.1', outcome: 'up', status: 200 },
      { name: '::1', outcome: 'down', status: 503, failure: { class: 'server_error' } },
    ]);
    expect(attempt.response).toMatchObject({ addresses: ['127.0.0.1', '::1'] });
  });

  it('is down when all fail', async () => {
    const port = await freePort();
    const all = { type: 'tcp', host: 'shop.test', port, addresses: 'all' } as const;
    const attempt = await probeAt(all, await named(['127.0.0.1', '::1']));
    expect(attempt.outcome).toBe('down');
    expect(attempt.failure?.detail).toContain('each of 2 addresses fails');
  });
});

describe('expect: down', () => {
  it('is up while a port is closed, and down once something accepts', async () => {
    const port = await freePort();
    const closed = { type: 'tcp', host: 'shop.test', port, expect: 'down' } as const;
    const addresses = await named(['127.0.0.1', '::1']);
    expect(await probeAt(closed, addresses)).toMatchObject({ outcome: 'up', failure: null });
    await serveAt('::1', port);
    expect((await probeAt(closed, addresses)).failure).toMatchObject({
      class: 'unexpectedly_up',
      detail: `::1 accepts connections on port ${port}, and must not`,
    });
  });

  it('treats a timeout as closed, and NXDOMAIN as a failure', async () => {
    const silent = await using(startFullTarget());
    const { host, port } = silent;
    const closed = { type: 'tcp', host, port, expect: 'down' } as const;
    const waited = await probeAt(closed, { withinMs: 300 });
    expect(waited).toMatchObject({ outcome: 'up', phases: { totalUs: 0 } });
    const server = await using(startDnsServer(() => ({ rcode: 3 })));
    const gone = { ...closed, host: 'gone.test' };
    expect(wordFor(await probeAt(gone, { resolver: { servers: [server.address] } }))).toBe(
      'dns_nxdomain',
    );
  });

  it('rejects assertions and HTTP checks', async () => {
    const target = await using(startHttpTarget());
    const closed = { type: 'tcp', host: 'localhost', port: target.port, expect: 'down' } as const;
    await expect(probeAt({ ...closed, assertions: ['latency < 1s'] })).rejects.toThrow(
      '/assertions cannot be asked of a target that is expected down',
    );
    await expect(probeAt({ url: target.url, expect: 'down' })).rejects.toThrow('type: tcp');
  });
});
