import {
  closedPort,
  makeAuthority,
  makeCertificate,
  startHttpTarget,
} from '@trustmonitor/testkit/targets';
import { completeMonitor } from '@trustmonitor/protocol';
import { describe, expect, it } from 'vitest';
import { createGuard } from '../../src/index.ts';
import { startHttpProxy } from '../support/http-proxy.ts';
import { probeAt, using } from '../support/probing.ts';

const CLOSED_PORT = await closedPort();

const authority = makeAuthority();
const identity = makeCertificate({ commonName: 'leaf', names: ['localhost'], issuer: authority });

describe('an HTTP proxy', () => {
  it('forwards plain HTTP, and tunnels TLS', async () => {
    const proxy = await using(startHttpProxy('me:pass:word'));
    const plain = await using(startHttpTarget());
    const secure = await using(startHttpTarget(undefined, { identity }));
    const http = {
      proxy: proxy.url.replace('//', '//me:pass%3Aword@'),
      tls: { ca: authority.certificate },
    };
    const first = await probeAt({ url: `${plain.url}/a?b=c`, http, assertions: ['body == "ok"'] });
    expect(first.failure).toBeNull();
    const url = `https://localhost:${secure.port}/`;
    const second = await probeAt({ url, http, assertions: ['cert.daysLeft > 1'] });
    expect(second.failure).toBeNull();
    expect(second.phases.tlsUs).toBeGreaterThan(0);
    expect(proxy.seen).toEqual([`GET ${plain.url}/a?b=c`, `CONNECT localhost:${secure.port}`]);
    expect(JSON.stringify([first, second])).not.toContain('pass');
  });

  it('failure is an abstention, but an unreachable target is down', async () => {
    const proxy = await using(startHttpProxy('me:secret'));
    const url = `https://localhost:${CLOSED_PORT}/`;
    const at = (address: string) => probeAt({ url, http: { proxy: address } });
    const refused = await at(proxy.url);
    expect(refused).toMatchObject({ outcome: 'abstain', failure: { attribution: 'network' } });
    expect(refused.failure?.detail).toContain('with status 407');
    const gone = await at(`http://127.0.0.1:${CLOSED_PORT}`);
    expect(gone).toMatchObject({ outcome: 'abstain', failure: { class: 'connect_refused' } });
    const dead = await at(proxy.url.replace('//', '//me:secret@'));
    expect(dead).toMatchObject({ outcome: 'down', failure: { class: 'connect_unreachable' } });
    const plain = await probeAt({
      url: `http://localhost:${CLOSED_PORT}/`,
      http: { proxy: proxy.url },
    });
    expect(plain).toMatchObject({ outcome: 'abstain', failure: { class: 'client_error' } });
  });

  it('does not bypass the guard', async () => {
    const proxy = await using(startHttpProxy());
    const target = await using(startHttpTarget());
    const guard = createGuard({ allow: [`localhost`] });
    const address = proxy.url.replace('127.0.0.1', 'localhost');
    const attempt = await probeAt({ url: target.url, http: { proxy: address } }, { guard });
    expect(attempt.failure?.class).toBe('blocked_target');
    expect(proxy.connections).toBe(0);
  });

  it('is configured as a URL, whose password becomes a secret', () => {
    const monitor = (proxy: string | object) =>
      completeMonitor({ name: 'x', url: 'http://a.test/', http: { proxy: proxy as string } });
    expect(monitor('http://me:secret@Proxy.test:3128/').check).toMatchObject({
      http: {
        proxy: {
          url: 'http://proxy.test:3128',
          username: 'me',
          password: { secretRef: 'http.proxy.password' },
        },
      },
    });
    expect(monitor('http://a.test').check).toEqual(monitor({ url: 'http://a.test' }).check);
    for (const wrong of ['socks5://me:secret@a.test', 'a.test:3128', 'http://a.test/path']) {
      expect(() => monitor(wrong)).toThrow(
        '/http/proxy is not an HTTP proxy: write http://proxy.example:3128',
      );
    }
  });
});
