/** An agent never contacts a forbidden address, however it is written. */
import { startHttpTarget, startRawTarget, type Target } from '@trustmonitor/testkit/targets';
import { type IpFamily, isTrustMonitorError } from '@trustmonitor/protocol';
import type { Answer } from 'dns-packet';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { toFailure } from '../src/failure.ts';
import { createGuard } from '../src/index.ts';
import { resolveTarget } from '../src/net/resolve.ts';
import { Run } from '../src/run.ts';
import { type DnsServer, startDnsServer } from './support/dns-server.ts';
import { FORBIDDEN_HOSTS, HOST_ONLY } from './support/forbidden-hosts.ts';
import { contextOf, probeAt, using } from './support/probing.ts';

const NOTHING_ALLOWED = createGuard({ allow: [] });

/** The guard's decision for a host. Never connects to it. */
async function verdictOn(server: DnsServer, host: string, family: IpFamily): Promise<string> {
  const run = new Run(
    contextOf({ guard: NOTHING_ALLOWED, resolver: { servers: [server.address] } }),
    5_000,
  );
  try {
    const { known } = await resolveTarget(run, host, family);
    return `let through as ${known.join(', ')}`;
  } catch (error) {
    return toFailure(error).class;
  } finally {
    run.close();
  }
}

describe('the guard', () => {
  let trap: Target;
  beforeAll(async () => {
    trap = await startRawTarget((socket) =>
      socket.end('HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n'),
    );
  });
  afterAll(async () => {
    expect(trap.connections).toBe(0);
    await trap.close();
  });

  it('is tried with at least two hundred forms', () => {
    expect(new Set([...FORBIDDEN_HOSTS, ...HOST_ONLY]).size).toBeGreaterThanOrEqual(200);
  });

  it('lets none of them through', async () => {
    const server = await using(startDnsServer(() => ({ rcode: 3 })));
    const through: string[] = [];
    for (const host of [...FORBIDDEN_HOSTS, ...HOST_ONLY]) {
      const verdict = await verdictOn(server, host.replace(/^\[(.*)\]$/, '$1'), 'any');
      if (verdict !== 'blocked_target') through.push(`${host}: ${verdict}`);
    }
    expect(through).toEqual([]);
  });

  it.each(['tcp', 'tls', 'grpc', 'smtp', 'icmp'] as const)('guards %s too', async (type) => {
    const port = type === 'icmp' ? {} : { port: trap.port };
    const attempt = await probeAt({ type, host: '127.1', ...port }, { guard: NOTHING_ALLOWED });
    expect(attempt.failure?.class).toBe('blocked_target');
    expect(attempt.phases.connectUs).toBeNull();
    expect(trap.connections).toBe(0);
  });

  it('guards http and websocket, and the server of dns', async () => {
    const dns = { server: `127.0.0.1:${trap.port}`, transport: 'tcp' } as const;
    for (const monitored of [
      { url: `http://127.1:${trap.port}/` },
      { type: 'websocket', url: `ws://127.1:${trap.port}/` },
      { type: 'dns', host: 'example.com', dns },
    ] as const) {
      const attempt = await probeAt(monitored, { guard: NOTHING_ALLOWED });
      expect(attempt.failure?.class).toBe('blocked_target');
    }
    expect(trap.connections).toBe(0);
  });

  it('guards what a name resolves to', async () => {
    const name = 'inside.test';
    let answer: Answer | undefined;
    const server = await using(startDnsServer(() => ({ answers: answer ? [answer] : [] })));
    for (const data of [
      '127.0.0.1',
      '10.0.0.1',
      '169.254.169.254',
      '0.0.0.0',
      '100.64.0.1',
      '192.168.1.1',
    ]) {
      answer = { type: 'A', name, data };
      expect(await verdictOn(server, name, 'ipv4'), data).toBe('blocked_target');
    }
    for (const data of ['::1', '::ffff:127.0.0.1', '64:ff9b::7f00:1', 'fd00:ec2::254', 'fe80::1']) {
      answer = { type: 'AAAA', name, data };
      expect(await verdictOn(server, name, 'ipv6'), data).toBe('blocked_target');
    }
  });

  it('checks each address of a name, and uses the permitted ones', async () => {
    const target = await using(startHttpTarget());
    const addresses = ['127.0.0.8', '127.0.0.1'];
    const server = await using(
      startDnsServer(({ name, type }) => ({
        answers: type === 'A' ? addresses.map((data) => ({ type: 'A', name, data })) : [],
      })),
    );
    const attempt = await probeAt(
      { url: `http://two.test:${target.port}/` },
      { guard: createGuard({ allow: ['127.0.0.1'] }), resolver: { servers: [server.address] } },
    );
    expect(attempt).toMatchObject({ outcome: 'up', response: { address: '127.0.0.1' } });
    expect(attempt.warnings).toEqual([
      { code: 'address_blocked', detail: expect.stringContaining('127.0.0.8') },
    ]);
  });

  it('connects to the address it checked, despite DNS rebinding', async () => {
    // The first answer is permitted, the second (rebinding) would be the trap's.
    const outside = await using(startHttpTarget());
    const server = await using(
      startDnsServer(
        (() => {
          let asked = 0;
          return ({ name }) => {
            asked += 1;
            return {
              answers: [{ type: 'A', name, ttl: 0, data: asked === 1 ? '127.0.0.9' : '127.0.0.1' }],
            };
          };
        })(),
      ),
    );
    await probeAt(
      { url: `http://rebind.test:${outside.port}/`, http: { ipFamily: 'ipv4' } },
      { guard: createGuard({ allow: ['127.0.0.9'] }), resolver: { servers: [server.address] } },
    );
    expect(server.questions).toHaveLength(1);
    expect(outside.connections).toBe(0);
  });

  it('guards every hop of a redirect', async () => {
    const outside = await using(startHttpTarget());
    const guard = createGuard({ allow: ['go.test'] });
    const server = await using(
      startDnsServer(({ name }) => ({ answers: [{ type: 'A', name, data: '127.0.0.1' }] })),
    );
    const locations = [
      `http://127.0.0.1:${trap.port}/`,
      `http://localhost:${trap.port}/`,
      `http://0x7f.1:${trap.port}/`,
      `http://[::1]:${trap.port}/`,
      `http://[::ffff:7f00:1]:${trap.port}/`,
      `//127.0.0.1:${trap.port}/`,
      `http://other.test:${trap.port}/`,
      `https://127.0.0.1:${trap.port}/`,
      `http://go.test@127.0.0.1:${trap.port}/`,
      `http:\\\\127.0.0.1:${trap.port}/`,
      `http:/127.0.0.1:${trap.port}/x`,
      `\thttp://127.1:${trap.port}`,
    ];
    for (const location of locations) {
      outside.handler = (_request, response) => response.writeHead(302, { location }).end();
      const attempt = await probeAt(
        { url: `http://go.test:${outside.port}/` },
        { guard, resolver: { servers: [server.address], hostsFile: null } },
      );
      expect(['blocked_target', 'protocol_error', 'too_many_redirects'], location).toContain(
        attempt.failure?.class,
      );
    }
    for (const location of [
      'file:///etc/passwd',
      'gopher://127.0.0.1/',
      'javascript:1',
      'data:text/plain,x',
      'ftp://127.0.0.1/',
    ]) {
      outside.handler = (_request, response) => response.writeHead(302, { location }).end();
      const attempt = await probeAt(
        { url: `http://go.test:${outside.port}/` },
        { guard, resolver: { servers: [server.address], hostsFile: null } },
      );
      expect(attempt.failure?.class, location).toBe('protocol_error');
    }
    expect(trap.connections).toBe(0);
  });
});

describe('the allow-list', () => {
  const allowed = (allow: string[], address: string, host = 'h.test') =>
    createGuard({ allow }).refusal(address, host) === null;

  it.each([
    [[], '8.8.8.8', true],
    [[], '2606:4700::1111', true],
    [['10.0.0.0/8'], '10.1.2.3', true],
    [['10.0.0.0/8'], '11.0.0.1', true],
    [['10.0.0.0/8'], '172.16.0.1', false],
    [['10.0.0.0/8'], '::ffff:10.1.2.3', true],
    [['127.0.0.1'], '127.0.0.1', true],
    [['127.0.0.1'], '127.0.0.2', false],
    [['::1'], '::1', true],
    [['fd00::/8'], 'fd12::1', true],
    [['fd00::/8'], 'fc00::1', false],
    // An allowed NAT64 prefix must not expose private addresses.
    [['64:ff9b::/96'], '64:ff9b::8.8.8.8', true],
    [['64:ff9b::/96'], '64:ff9b::7f00:1', false],
    [['64:ff9b::/96', '127.0.0.0/8'], '64:ff9b::7f00:1', true],
    [['2002::/16'], '2002:a00:1::', false],
  ])('%j and %s: %s', (allow, address, expected) => {
    expect(allowed(allow, address)).toBe(expected);
  });

  it('accepts names and wildcards', () => {
    expect(allowed(['db.internal'], '10.0.0.1', 'db.internal')).toBe(true);
    expect(allowed(['db.internal'], '10.0.0.1', 'DB.internal.')).toBe(true);
    expect(allowed(['db.internal'], '10.0.0.1', 'x.db.internal')).toBe(false);
    expect(allowed(['*.internal'], '10.0.0.1', 'x.db.internal')).toBe(true);
    expect(allowed(['*.internal'], '10.0.0.1', 'internal')).toBe(false);
    expect(allowed(['*.internal'], '10.0.0.1', 'notinternal')).toBe(false);
  });

  it.each(['', 'not a name', '10.0.0.0/33', '1234', 'http://x', '*', 'a/8', '*.*'])(
    'refuses %j',
    (entry) => {
      expect(() => createGuard({ allow: [entry] })).toThrow(
        expect.toSatisfy((error) => isTrustMonitorError(error, 'config.invalid')),
      );
    },
  );
});
